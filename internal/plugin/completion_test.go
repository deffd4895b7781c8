package plugin

import (
	"slices"
	"strings"
	"testing"
)

func TestCompletion(t *testing.T) {
	d := newFixture(t)
	d.createEnsemble("zk")
	for typed, want := range map[string]string{"status z": "zk", "explain tick": "tickTime", "appr": "approve"} {
		arguments := Arguments(strings.Fields("/bin/kubectl_complete-zk " + typed))
		if got := d.run("", strings.Join(arguments, " ")); !slices.Contains(strings.Fields(got.out), want) {
			t.Errorf("%s is not completed to %s: %+v", typed, want, got)
		}
	}
}
