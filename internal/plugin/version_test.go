package plugin

import (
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
	golden.Compare(t, "testdata/version.txt", strings.ReplaceAll(screens, "zk  "+ownVersion(), "zk  VERSION"))
}
