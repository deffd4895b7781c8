package zkserver

import (
	"fmt"
	"os"
	"path/filepath"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// NewestSnapshot returns the content of the newest snapshot of any member. A new leader writes one.
func (e Ensemble) NewestSnapshot() (content []byte, zxid int64) {
	var newest string
	for _, m := range e {
		for at, path := range m.snapshots() {
			if at >= zxid {
				zxid, newest = at, path
			}
		}
	}
	content, err := os.ReadFile(newest)
	require.NoError(e[0].tb, err)
	return content, zxid
}

// SetSnapshot replaces a stopped member's snapshots at and after a zxid. Content that is newer than
// the zxid simulates a snapshot that was written during the changes in between.
func (m *Member) SetSnapshot(content []byte, zxid int64) {
	for at, path := range m.snapshots() {
		if at >= zxid {
			require.NoError(m.tb, os.Remove(path))
		}
	}
	require.NoError(m.tb, os.WriteFile(fmt.Sprintf("%s/snapshot.%x", m.Files(), zxid), content, 0o600))
}

// snapshots returns the paths by zxid. It cannot use zkfiles, whose tests import this package.
func (m *Member) snapshots() map[int64]string {
	entries, err := os.ReadDir(m.Files())
	require.NoError(m.tb, err)
	paths := map[int64]string{}
	for _, entry := range entries {
		var zxid int64
		if _, err := fmt.Sscanf(entry.Name(), "snapshot.%x", &zxid); err == nil {
			paths[zxid] = filepath.Join(m.Files(), entry.Name())
		}
	}
	return paths
}
