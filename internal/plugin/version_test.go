package plugin

import (
	"runtime/debug"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/golden"
)

func TestVersion(t *testing.T) {
	onBothScreens(t, testVersion)
}

func testVersion(t *testing.T, d *desk) {
	t.Helper()
	screens := d.types("", "version --client").out + "\n" + d.types("", "version").out + "\n"
	d.operator()
	screens += d.types("", "version").out
	build, ok := debug.ReadBuildInfo()
	if !ok {
		t.Fatal("the test binary has no build information")
	}
	golden.Compare(t, "testdata/version.txt", strings.ReplaceAll(screens, "zk  "+build.Main.Version, "zk  VERSION"))
}
