package diagnose

import (
	"path/filepath"

	"github.com/zkensemble/zookeeper-operator/internal/datadir"
)

func (s Server) epochFile(name string) string { return filepath.Join(s.snapshotDir(), name) }

// CurrentEpoch returns the epoch of the last leader that the server synchronized with, or 0.
func (s Server) CurrentEpoch() int64 {
	epoch, _ := datadir.ReadEpoch(s.epochFile(datadir.CurrentEpoch), 0) // 0 means unknown
	return epoch
}
