package data

import (
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/archive/contract"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

func TestWriteBackups_Recipients(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	err := writeBackups(cli.Streams{Out: &out}, &contract.State{Listed: true, Bases: []contract.Base{
		{Name: "zk-2", Zxid: "0x3", UntilZxid: "0x4", Recipients: "1c2d3e4f"}, {Name: "zk-1", Zxid: "0x1", UntilZxid: "0x2"},
	}})
	const want = `BASE  SIZE     FROM                       UNTIL                      RECIPIENTS
zk-1  0.0 KiB  0001-01-01T00:00:00Z  0x1  0001-01-01T00:00:00Z  0x2  none
zk-2  0.0 KiB  0001-01-01T00:00:00Z  0x3  0001-01-01T00:00:00Z  0x4  1c2d3e4f
`
	if err != nil || out.String() != want {
		t.Errorf("%v:\n%s", err, &out)
	}
}
