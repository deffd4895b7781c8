package diagnose

import (
	"context"
	"encoding/binary"
	"hash/adler32"
	"os"
	"path/filepath"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

func TestChecksumDistinguishesALargeRecordFromACorruptLength(t *testing.T) {
	t.Parallel()
	const large, limit = 2_500_000, 2 * 0xfffff
	for name, c := range map[string]struct {
		size, length int
		end          string
		reason       agentapi.Reason
	}{
		"at the limit":          {limit, limit, "B", ""},
		"above the limit":       {limit + 1, limit + 1, "B", agentapi.RecordTooLarge},
		"large, no end mark":    {large, large, "", agentapi.RecordTooLarge},
		"length in the padding": {100, large, "B", agentapi.CorruptLog},
		"length beyond the end": {100, 1 << 30, "B", agentapi.CorruptLog},
		"negative length":       {100, -5, "B", agentapi.CorruptLog},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			txn := make([]byte, c.size)
			content := binary.BigEndian.AppendUint64([]byte("ZKLG\x00\x00\x00\x02\x00\x00\x00\x00\x00\x00\x00\x00"), uint64(adler32.Checksum(txn)))
			content = append(append(binary.BigEndian.AppendUint32(content, uint32(c.length)), txn...), c.end...)
			s := blankServer(t, "")
			must(t, os.CopyFS(s.snapshotDir(), os.DirFS("../../../zkfiles/testdata/3.9.5")))
			path := filepath.Join(s.txnLogDir(), "log.300000001")
			must(t, os.WriteFile(path, content, 0o600))
			must(t, os.Truncate(path, 4<<20)) // servers preallocate
			if fault := s.fileFault(t.Context(), false); c.reason != "" {
				want(t, fault, c.reason, path)
			} else if fault != nil {
				t.Errorf("got %+v", fault)
			}
			canceled, cancel := context.WithCancel(t.Context())
			cancel()
			if fault := s.fileFault(canceled, false); fault != nil {
				t.Errorf("an interrupted check reports %+v", fault)
			}
		})
	}
}
