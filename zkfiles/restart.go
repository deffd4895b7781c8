package zkfiles

import (
	"bufio"
	"bytes"
	"encoding/binary"
	"errors"
	"fmt"
	"hash/maphash"
	"io"
	"io/fs"
)

// ErrLogsTooShort means that a snapshot contains changes that the logs lack, so it cannot be repaired.
var ErrLogsTooShort = errors.New("the logs do not contain all changes that were made while the snapshot was written")

// NeedsRepair reports whether a server that starts from a snapshot may end up with a wrong tree; see
// [Repair]. It is much faster than [ReadSnapshot], but verifies no checksum. It reads the logs only if
// the snapshot has a node with children that was created after the snapshot began.
func NeedsRepair(data, logs fs.FS, snapshot File) (bool, error) {
	found, err := scanSnapshot(data, snapshot)
	if err != nil || found.lacksACL || len(found.newParents) == 0 {
		return err == nil && found.lacksACL, err
	}
	recreated := false
	cut, err := longestCut(data, logs, snapshot, func(txn *Txn) bool {
		recreated = found.deletesEarlierParent(txn)
		return !recreated && txn.Zxid < found.newest
	})
	if err != nil {
		return false, err
	}
	return recreated || cut.At < found.newest, nil
}

// maxUnknownACLs bounds the paths that [RepairForRestart] keeps in memory.
const maxUnknownACLs = 100_000

// RepairForRestart is [Cut.Repair] for a server that keeps its sessions and replays all of its logs.
// The result is exact if [Repair.Closed] is empty.
func RepairForRestart(data, logs fs.FS, snapshot File) (*Repair, error) {
	cut, err := longestCut(data, logs, snapshot, func(*Txn) bool { return true })
	if err != nil {
		return nil, err
	}
	repair, unknown, err := cut.findDefects(maxUnknownACLs)
	if err != nil {
		return nil, err
	}
	if cut.At < repair.info.MaxZxid {
		return nil, fmt.Errorf("%w: they end at %s, and %s contains %s", ErrLogsTooShort, cut.At, snapshot.Name, repair.info.MaxZxid)
	}
	return repair, repair.findClosed(unknown)
}

// longestCut follows the logs from a snapshot to a gap, a corrupt record or their end, or until more
// returns false.
func longestCut(data, logs fs.FS, base File, more func(*Txn) bool) (*Cut, error) {
	folder, err := ReadFolder(logs)
	if err != nil {
		return nil, err
	}
	cut := &Cut{At: base.Zxid, Base: base, data: data, logs: logs}
	needed := (&planner{all: folder.Logs}).after(base.Zxid)
	for txn, err := range Transactions(logs, needed) {
		if _, corrupt := errors.AsType[*Error](err); err != nil && !corrupt {
			return nil, err
		}
		if err == nil && txn.Zxid <= base.Zxid {
			continue
		}
		if err != nil || !cut.At.IsFollowedBy(txn.Zxid) {
			break
		}
		if cut.At, cut.Logs = txn.Zxid, needed; !more(txn) {
			break
		}
	}
	return cut, nil
}

// scan is what [scanSnapshot] finds.
type scan struct {
	lacksACL bool
	// newParents are the nodes with children that were created after the snapshot began: their
	// czxid by the hash of their path. Only these can lose a child. The children of an older node are
	// deleted in the logs before it is.
	newParents map[uint64]Zxid
	newest     Zxid // of newParents
	seed       maphash.Seed
}

// deletesEarlierParent reports whether a transaction deletes a node that had the path of a new parent.
// A transaction that cannot be decoded may do so.
func (s *scan) deletesEarlierParent(txn *Txn) bool {
	changes, _, err := txn.Changes()
	for i := range changes {
		for _, path := range changes[i].deletedPaths() {
			if !changes[i].RolledBack && txn.Zxid <= s.newParents[maphash.String(s.seed, path)] {
				return true
			}
		}
	}
	return err != nil
}

// scanSnapshot reads only the ACL keys, and the path, ACL key and czxid of each node.
func scanSnapshot(data fs.FS, snapshot File) (*scan, error) {
	file, err := data.Open(snapshot.String())
	if err != nil {
		return nil, err
	}
	defer file.Close()
	content, err := Decompress(file, snapshot.String(), nil)
	if err != nil {
		return nil, err
	}
	in := &skimmer{r: bufio.NewReaderSize(content, 1<<18)}
	in.skip(headerSize)
	in.skip(12 * in.length()) // sessions
	keys := in.aclKeys()
	found := &scan{newParents: map[uint64]Zxid{}, seed: maphash.MakeSeed()}
	var path, previous []byte
	var created Zxid // of the previous node
	for path = in.path(path); in.err == nil && string(path) != "/"; path = in.path(path) {
		// The tree is written depth first, so a node with children is followed by the first of them.
		if created > snapshot.Zxid && bytes.LastIndexByte(path, '/') == len(previous) && bytes.HasPrefix(path, previous) {
			hash := maphash.Bytes(found.seed, previous)
			found.newParents[hash], found.newest = max(found.newParents[hash], created), max(found.newest, created)
		}
		in.skip(in.length()) // data
		fixed := in.take(8 + statSize)
		found.lacksACL = found.lacksACL || !keys.has(int64(binary.BigEndian.Uint64(fixed)))
		created, path, previous = Zxid(binary.BigEndian.Uint64(fixed[8:])), previous, path
	}
	in.skip(sealSize)
	if errors.Is(in.err, io.EOF) || errors.Is(in.err, io.ErrUnexpectedEOF) {
		return nil, &Error{File: snapshot.String(), Problem: Truncated, Detail: "the file ends before its checksum", Fix: fixSnapshot}
	}
	return found, in.err
}

// skimmer reads fields without allocations. After the first error it returns zeros.
type skimmer struct {
	r   *bufio.Reader
	err error
}

// take returns a few bytes, which are valid until the next call.
func (s *skimmer) take(n int) []byte {
	if s.err == nil {
		var field []byte
		if field, s.err = s.r.Peek(n); s.err == nil {
			s.skip(n)
			return field
		}
	}
	return make([]byte, n)
}

func (s *skimmer) skip(n int) {
	if s.err == nil {
		_, s.err = s.r.Discard(n)
	}
}

// length reads the length of a buffer or a list. One that is absent has the length 0.
func (s *skimmer) length() int { return max(0, int(int32(binary.BigEndian.Uint32(s.take(4))))) }

// path reads a path into a buffer, which grows only as bytes arrive.
func (s *skimmer) path(buffer []byte) []byte {
	const part = 4096
	buffer = buffer[:0]
	n := s.length()
	if n > MaxRecord {
		s.err = io.ErrUnexpectedEOF
	}
	for ; n > 0 && s.err == nil; n -= part {
		buffer = append(buffer, s.take(min(n, part))...)
	}
	return buffer
}

func (s *skimmer) aclKeys() *aclKeys {
	keys := &aclKeys{}
	for acls := s.length(); acls > 0 && s.err == nil; acls-- {
		keys.add(int64(binary.BigEndian.Uint64(s.take(8))))
		for entries := s.length(); entries > 0 && s.err == nil; entries-- {
			s.skip(4)          // permissions
			s.skip(s.length()) // scheme
			s.skip(s.length()) // id
		}
	}
	return keys
}
