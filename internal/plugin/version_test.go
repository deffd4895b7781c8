package plugin

import (
	"runtime/debug"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/golden"
)

func TestVersion(t *testing.T) {
	inPipeAndTerminal(t, testVersion)
}

func testVersion(t *testing.T, d *fixture) {
	t.Helper()
	screens := d.run("", "version --client").out + "\n" + d.run("", "version").out + "\n"
	d.createOperator()
	screens += d.run("", "version").out
	build, ok := debug.ReadBuildInfo()
	if !ok {
		t.Fatal("the test binary has no build information")
	}
	golden.Compare(t, "testdata/version.txt", strings.ReplaceAll(screens, "zk  "+build.Main.Version, "zk  VERSION"))
}
