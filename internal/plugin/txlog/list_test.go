package txlog

import (
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// A closed session has a line for each of its ephemeral znodes, so that --path finds them.
func TestOperationLines_CloseSession(t *testing.T) {
	txn := &zkfiles.Txn{TxnHeader: zkfiles.TxnHeader{Zxid: 0x500000007, Session: 0x10000157d4b0000, Type: zkfiles.OpCloseSession}}
	lines := operationLines(txn, []zkfiles.Change{{Type: zkfiles.OpCloseSession, Deleted: []string{"/locks/a", "/members/b"}}})
	var out strings.Builder
	for _, line := range lines {
		if line.touches("/locks") {
			if err := line.write(&out, "text"); err != nil {
				t.Fatal(err)
			}
		}
	}
	want := "0x500000007         0001-01-01T00:00:00.000Z  0x10000157d4b0000   closeSession:delete /locks/a\n"
	if out.String() != want || len(lines) != 3 {
		t.Errorf("%d lines, got\n%swant\n%s", len(lines), out.String(), want)
	}
}
