package prepare

import (
	"os"
	"path/filepath"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
)

func TestTemporarySnapshotsAreRenamedOrDeleted(t *testing.T) {
	t.Parallel()
	file := filepath.Join(t.TempDir(), "snapshot.0")
	_, err := testtree.Tree{}.WriteSnapshot(file, 0)
	require.NoError(t, err)
	complete, err := os.ReadFile(file)
	require.NoError(t, err)

	logsOnly := diskCase{twoVolumes: true, ids: "equal", data: absent, log: kept, formation: absent, members: me, list: me, marker: absent}
	s, result, err := prepareCase(t, logsOnly, map[string]string{
		"data/version-2/snapshot.0.tmp":    string(complete),
		"data/version-2/snapshot.1.tmp":    string(complete[:len(complete)-1]),
		"data/version-2/snapshot.2.tmp":    "",
		"data/version-2/snapshot.3.gz.tmp": "never loaded",
	})
	require.NoError(t, err)
	if result.Blank || len(result.MovedAside) > 0 {
		t.Errorf("the logs that continue the temporary snapshot are not used: %+v", result)
	}
	left, err := filepath.Glob(s.path("data/version-2/snapshot.*"))
	if err != nil || len(left) != 1 || look(t, s.root)["data/version-2/snapshot.0"] != string(complete) {
		t.Errorf("the snapshots are %q: %v", left, err)
	}
}

func TestTemporarySnapshotIsNotSavedData(t *testing.T) {
	t.Parallel()
	dir := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(dir, dataVersion), 0o700))
	require.NoError(t, os.WriteFile(filepath.Join(dir, dataVersion, "snapshot.1.tmp"), []byte("ZKSN"), 0o600))
	if Saved(dir) {
		t.Error("a member without a complete snapshot reports data")
	}
}
