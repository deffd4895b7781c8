package diagnose

import (
	"context"
	"errors"
	"io"
	"math"
	"os"
	"path/filepath"
	"slices"
	"strings"

	"github.com/zkensemble/zookeeper-operator/internal/agent/snappystream"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// fileFault reads the files in the order in which a starting server does, and reports the first one
// that stops it. Damage in a file that the server skips is no fault, nor is a file that cannot be read.
//
// trustLog says that no client can have written to the server's log.
func (s Server) fileFault(ctx context.Context, trustLog bool) *agentapi.Diagnosis {
	data, dataErr := zkfiles.ReadFolder(os.DirFS(s.snapshotDir()))
	logs, logsErr := zkfiles.ReadFolder(os.DirFS(s.txnLogDir()))
	if dataErr != nil || logsErr != nil {
		return nil
	}
	base, err := s.findSnapshot(ctx, data.Snapshots)
	switch {
	case err != nil:
		return nil
	case !base.found && base.tooLarge != nil:
		return base.tooLarge
	case base.corrupt != nil && base.tooLarge == nil && trustLog && s.Log.has(snapshotFailed):
		return base.corrupt // the server tries an older snapshot only after an IOException
	case !base.found && len(logs.Logs) == 0:
		return s.epochFault(zkfiles.NoData)
	case !base.found && base.corrupt != nil:
		return base.corrupt
	case !base.found:
		return diagnosis(agentapi.CorruptSnapshot, "%s has no snapshot for the transaction logs", s.snapshotDir())
	}
	return s.replayFault(ctx, base, logs.Logs, trustLog)
}

// baseSnapshot is the snapshot that a server loads, and why it skips newer ones.
type baseSnapshot struct {
	found             bool
	zxid              zkfiles.Zxid
	corrupt, tooLarge *agentapi.Diagnosis
}

func (s Server) findSnapshot(ctx context.Context, snapshots []zkfiles.File) (base baseSnapshot, err error) {
	for _, file := range slices.Backward(snapshots) {
		path := filepath.Join(s.snapshotDir(), file.String())
		largest, err := largestZnode(ctx, path)
		problem, damaged := errors.AsType[*zkfiles.Error](err)
		switch {
		case damaged && problem.Problem != zkfiles.TrailingBytes:
			if base.corrupt == nil {
				base.corrupt = diagnosis(agentapi.CorruptSnapshot, "%s is corrupt at offset %d (%s)", path, problem.Offset, problem.Problem)
			}
		case err != nil && !damaged:
			return base, err
		case largest > s.recordLimit():
			base.tooLarge = s.recordTooLarge(path+" has a znode", largest)
		default:
			base.found, base.zxid = true, file.Zxid
			return base, nil
		}
	}
	return base, nil
}

func largestZnode(ctx context.Context, path string) (largest int64, err error) {
	file, err := snappystream.DirFS(filepath.Dir(path)).Open(filepath.Base(path))
	if err != nil {
		return 0, err
	}
	defer file.Close()
	name := strings.TrimSuffix(path, "."+string(zkfiles.Snappy)) // the file decompresses itself
	_, err = zkfiles.ReadSnapshot(untilDone(ctx, file), name, zkfiles.Visitor{Node: func(node *zkfiles.Node) error {
		largest = max(largest, int64(len(node.Path)), int64(len(node.Data)))
		return nil
	}})
	return largest, err
}

// replayFault checks the logs that a server replays after a snapshot, and then the epochs.
func (s Server) replayFault(ctx context.Context, base baseSnapshot, logs []zkfiles.File, trustLog bool) *agentapi.Diagnosis {
	// The server also reads all of the last log that starts before the snapshot.
	for len(logs) > 1 && logs[1].Zxid <= base.zxid {
		logs = logs[1:]
	}
	last := base.zxid
	for i, file := range logs {
		// Most releases delete an empty last log. The others fail with this exception.
		if file.Size == 0 && i == len(logs)-1 && (!trustLog || s.Log.text(loadFailed) != "java.io.EOFException") {
			break
		}
		scan := logScan{Server: s, path: filepath.Join(s.txnLogDir(), file.String())}
		if err := scan.run(ctx); err != nil {
			return nil
		}
		if scan.fault != nil && base.tooLarge != nil {
			return base.tooLarge // with a higher limit the server may not need this log
		}
		if scan.fault != nil {
			return scan.fault
		}
		last = max(last, scan.last)
	}
	return s.epochFault(last)
}

func (s Server) recordLimit() int64 { return s.Limits.MaxBuffer + s.Limits.ExtraSize }

// recordTooLarge suggests at least twice the size, because the next such record may be larger.
func (s Server) recordTooLarge(what string, size int64) *agentapi.Diagnosis {
	extra := int64(16 << 20)
	for extra < 2*size {
		extra *= 2
	}
	return diagnosis(agentapi.RecordTooLarge, `%s of %d bytes, and the server reads at most %d: set %s: "%d" in spec.config`,
		what, size, s.recordLimit(), agentapi.ExtraSizeKey, min(extra, math.MaxInt32-s.Limits.MaxBuffer))
}

type readerFunc func([]byte) (int, error)

func (f readerFunc) Read(p []byte) (int, error) { return f(p) }

// untilDone lets a stop request interrupt the reading of a large file.
func untilDone(ctx context.Context, r io.Reader) io.Reader {
	return readerFunc(func(p []byte) (int, error) {
		if err := ctx.Err(); err != nil {
			return 0, err
		}
		return r.Read(p)
	})
}
