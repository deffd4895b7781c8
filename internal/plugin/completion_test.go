package plugin

import (
	"slices"
	"strings"
	"testing"
)

func TestKubectlCompletes(t *testing.T) {
	d := newDesk(t)
	d.ensembleOf("zk")
	for typed, want := range map[string]string{"status z": "zk", "explain tick": "tickTime", "appr": "approve"} {
		arguments := Arguments(strings.Fields("/bin/kubectl_complete-zk " + typed))
		if got := d.types("", strings.Join(arguments, " ")); !slices.Contains(strings.Fields(got.out), want) {
			t.Errorf("%s is not completed to %s: %+v", typed, want, got)
		}
	}
}
