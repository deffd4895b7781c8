package plugin

import (
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/golden"
)

func TestVersion(t *testing.T) {
	t.Parallel()
	d := newDesk(t)
	screens := d.types("", "version --client").out + "\n" + d.types("", "version").out + "\n"
	d.operator()
	screens += d.types("", "version").out
	golden.Compare(t, "testdata/version.txt", strings.ReplaceAll(screens, "zk  "+ownVersion(), "zk  VERSION"))
}
