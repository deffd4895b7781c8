package zkfiles

import (
	"fmt"
	"hash/maphash"
	"os"
	"path/filepath"
	"testing"
)

// In the files of real servers, at each of their transactions.
func TestCountMatchesTheTree(t *testing.T) {
	t.Parallel()
	compared := 0
	for _, release := range recordedReleases {
		files := os.DirFS(filepath.Join("testdata", release))
		folder, err := ReadFolder(files)
		if err != nil {
			t.Fatal(err)
		}
		for txn, err := range Transactions(files, folder.Logs) {
			if err != nil {
				t.Fatal(err)
			}
			cut, err := PlanCut(files, files, txn.Zxid)
			if err != nil {
				continue // not every one can be reached
			}
			tree, errTree := cut.Tree("/")
			got, errCount := cut.Count()
			want := Count{Reserved: max(3, got.Reserved)}
			for _, node := range tree {
				if node.Owner == 0 {
					want.Nodes++
					want.Bytes += int64(len(node.Path) + len(node.Data))
				}
				if node.Container || node.TTL > 0 {
					want.Expiring++
				}
			}
			if compared++; got != want || errTree != nil || errCount != nil {
				t.Errorf("%s at %s: got %+v, want %+v: %v, %v", release, txn.Zxid, got, want, errTree, errCount)
			}
		}
	}
	if compared < 30 {
		t.Errorf("only %d states were compared", compared)
	}
}

func TestCountForgetsShortLivedNodes(t *testing.T) {
	t.Parallel()
	logged := loggedNodes{seed: maphash.MakeSeed(), nodes: map[uint64]countedNode{}}
	for i := range 100 {
		item, lock := fmt.Sprint("/item-", i), fmt.Sprint("/lock-", i)
		for _, change := range []Change{
			{Type: OpCreate, Path: item},
			{Type: OpSetData, Path: item},
			{Type: OpDelete, Path: item},
			{Type: OpCreate, Path: lock, Ephemeral: true},
			{Type: OpCloseSession, Deleted: []string{lock}},
			{Type: OpDelete, Path: "/old"},
			{Type: OpCreate, Path: "/old"},
		} {
			logged.apply(1, &change)
		}
	}
	logged.apply(1, &Change{Type: OpDelete, Path: "/old"})
	if len(logged.nodes) != 1 || logged.nodes[maphash.String(logged.seed, "/old")].fate != nodeRemoved {
		t.Errorf("want only the deletion of the snapshot's node, got %d entries", len(logged.nodes))
	}
}
