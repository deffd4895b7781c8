package treecompare

import (
	"sync"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

// Each of these writes would hide the one orphan if it counted as a znode that the walk could not find.
func TestRealDeletionsDuringAWalkHideNoOrphan(t *testing.T) {
	servers, members := startEnsemble(t, "3.9.7")
	client := servers[0].Connect()
	zkserver.Create(t, client, "/p", "/a", "/a/b", "/a/b/c")
	_, early, err := client.Exists("/a")
	require.NoError(t, err, client.Delete("/p", -1))
	zkserver.Create(t, client, "/p", "/p/orphan")
	client.Close()
	servers.Shutdown()
	servers.Start()
	servers.Shutdown()
	late, _ := servers.NewestSnapshot()
	servers[0].SetSnapshot(late, early.Czxid+2)
	servers.Start()

	writer := servers[0].Connect()
	for _, c := range []struct {
		name, path string
		existed    bool
	}{{"behind the walk", "/x", true}, {"ahead of the walk", "/a/b/c/x", true}, {"created during the walk", "/a/b/c/x", false}} {
		for i, m := range members[:2] {
			if c.existed {
				zkserver.Create(t, writer, c.path)
			}
			var once sync.Once
			recounted := false
			r := compare(t, Options{Progress: func(p Progress) {
				if recounted = recounted || p.Recounting; p.Compared > 1 { // the top-level znodes are read
					once.Do(func() {
						if !c.existed {
							zkserver.Create(t, writer, c.path)
						}
						require.NoError(t, writer.Delete(c.path, -1))
					})
				}
			}}, m)
			if orphans := int64(1 - i); r.Totals[Orphans] != orphans || recounted != (orphans > 0) {
				t.Errorf("%s, on %s: second pass %t, %+v", c.name, m.Name, recounted, r)
			}
		}
	}
}
