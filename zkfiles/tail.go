package zkfiles

import (
	"cmp"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"
	"time"
)

// LogWriter writes transactions as a log without padding. It writes nothing before the first.
type LogWriter struct {
	dst    io.Writer
	size   int64
	record []byte
}

// NewLogWriter begins a log.
func NewLogWriter(dst io.Writer) *LogWriter { return &LogWriter{dst: dst} }

// Append writes a transaction.
func (w *LogWriter) Append(txn *Txn) error {
	if w.record = w.record[:0]; w.size == 0 {
		w.record = append(w.record, fileHeader(Log, FileHeader{Version: 2})...)
	}
	size := len(w.record) + len(txn.Bytes) + recordFrame
	var err error
	if w.record, err = writeRecord(w.dst, w.record, txn.Bytes); err == nil {
		w.size += int64(size)
	}
	return err
}

// Size counts the bytes that were written.
func (w *LogWriter) Size() int64 { return w.size }

// Errors of [Tail.Copy].
var (
	// ErrGap means that the files do not prove which transaction comes next.
	ErrGap = errors.New("the leader's files do not continue from that zxid")
	// ErrOtherHistory means that the leader has another transaction under the same zxid.
	ErrOtherHistory = errors.New("the leader has a different history")
)

// Wanted selects the transactions for [Tail.Copy].
type Wanted struct {
	// After is a transaction that was committed. Time is its time, zero if that is not known.
	After Zxid
	Time  time.Time
	// UpTo is the zxid that the server reported as leader. It is at least After.
	UpTo Zxid
	// Bytes ends the copy with the transaction that reaches this size.
	Bytes int64
	// Elected is the leader's last zxid before the epoch of UpTo. If it is 0, the snapshot from the election gives it.
	Elected Zxid
}

// Tail incrementally copies a leader's committed transactions from its logs. It caches offsets, so a copy reads little
// more than it writes. The zero value is ready. It is not safe for concurrent use.
type Tail struct {
	epoch  uint32  // of the leader; in another one the logs may have been truncated
	places []place // the newest last
}

// place is where a transaction begins.
type place struct {
	log    Name
	offset int64
	zxid   Zxid
}

// keptPlaces is enough for several readers, each of which may repeat a request.
const keptPlaces = 8

// Copy writes the next transactions as a log, or nothing if there are none. The two folders are version-2 of dataDir
// and of dataLogDir. It may stop early, for example if the leader's disk is behind its quorum. After [ErrGap] and
// [ErrOtherHistory] nothing was written.
//
// A log can hold uncommitted transactions, because a member keeps its old logs when it receives a snapshot. Only two
// ranges are therefore copied: the leader's epoch up to UpTo, without gaps, and the previous epoch up to
// the leader's election, which is the history that its quorum accepted.
func (t *Tail) Copy(dst io.Writer, data, logs fs.FS, wanted Wanted) error {
	if epoch := wanted.UpTo.Epoch(); t.epoch != epoch {
		*t = Tail{epoch: epoch}
	}
	c := &tailCopy{Wanted: wanted, out: NewLogWriter(dst), last: wanted.After}
	if err := c.findElection(data); err != nil {
		return err
	}
	folder, err := ReadFolder(logs)
	if err != nil {
		return err
	}
	err = c.read(logs, folder.Logs, t.places)
	for _, m := range []place{c.begin, c.end} {
		if m.zxid != 0 {
			t.places = append(slices.DeleteFunc(t.places, func(old place) bool { return old == m }), m)
		}
	}
	t.places = t.places[max(0, len(t.places)-keptPlaces):]
	if damage, is := errors.AsType[*Error](err); is {
		err = fmt.Errorf("%w: %s: offset %d: %s", ErrGap, damage.File, damage.Offset, damage.Detail)
	}
	if errors.Is(err, ErrGap) && c.out.Size() > 0 {
		return nil // the next copy starts there and reports the gap
	}
	return err
}

// tailCopy is one copy.
type tailCopy struct {
	Wanted
	out        *LogWriter
	last       Zxid  // that the reader has
	elected    Zxid  // the last transaction before the leader's epoch; 0 where After is of that epoch
	begin, end place // the last transaction up to After, and the last that was written
}

// findElection finds the transaction with which the epoch of After ended.
func (c *tailCopy) findElection(data fs.FS) error {
	if c.After.Epoch() == c.UpTo.Epoch() {
		return nil
	}
	folder, err := ReadFolder(data)
	if err != nil {
		return err
	}
	for _, snapshot := range folder.Snapshots {
		if snapshot.Zxid.Epoch() < c.UpTo.Epoch() {
			c.elected = snapshot.Zxid
		}
	}
	c.elected = cmp.Or(c.Elected, c.elected)
	if c.elected < c.After || c.elected.Epoch() != c.After.Epoch() {
		return fmt.Errorf("%w: no snapshot from its election shows how the epoch of %s ended", ErrGap, c.After)
	}
	return nil
}

// read goes through the logs, from the one that may have After.
func (c *tailCopy) read(fsys fs.FS, logs []File, places []place) error {
	for len(logs) > 1 && logs[1].Zxid <= c.After {
		logs = logs[1:]
	}
	for i, log := range logs {
		from := place{log: log.Name}
		for _, m := range places {
			if m.log == log.Name && m.zxid <= c.After && m.zxid > from.zxid {
				from = m
			}
		}
		done, err := c.readLog(fsys, from)
		if problem, is := errors.AsType[*Error](err); is && i == len(logs)-1 && (problem.Problem == Empty || problem.Problem == Truncated) {
			break // it was begun just now
		}
		if done || err != nil {
			return err
		}
	}
	if c.last < c.elected {
		return fmt.Errorf("%w: its logs lack the transactions between %s and its election at %s", ErrGap, c.last, c.elected)
	}
	return nil
}

// readLog reads a log from a place, and reports whether the copy is complete.
func (c *tailCopy) readLog(fsys fs.FS, from place) (done bool, err error) {
	file, err := fsys.Open(from.log.String())
	if err != nil {
		return false, err
	}
	defer file.Close()
	log, err := NewLogReader(file, from.log.String())
	if err != nil {
		return false, err
	}
	if seeker, can := file.(io.Seeker); can && from.zxid != 0 {
		if _, err := seeker.Seek(from.offset, io.SeekStart); err != nil {
			return false, err
		}
		log.in.r.Reset(file)
		log.in.offset, log.whole, log.last = from.offset, from.offset, from.zxid-1
	}
	for !done {
		txn, err := log.Next()
		if errors.Is(err, io.EOF) {
			return false, nil
		}
		if err == nil {
			done, err = c.take(txn, place{from.log, txn.Offset, txn.Zxid})
		}
		if err != nil {
			return false, err
		}
	}
	return true, nil
}

// take copies a transaction if it is the next one, and reports whether the copy is complete.
func (c *tailCopy) take(txn *Txn, at place) (done bool, err error) {
	if txn.Zxid == c.After && !c.Time.IsZero() && !txn.Time.Equal(c.Time) {
		return false, fmt.Errorf("%w: its %s has the timestamp %s, not %s", ErrOtherHistory, txn.Zxid,
			txn.Time.Format(time.RFC3339Nano), c.Time.UTC().Format(time.RFC3339Nano))
	}
	if txn.Zxid <= c.After {
		c.begin = at
		return txn.Zxid == c.UpTo, nil
	}
	next := c.last + 1
	if c.last == c.elected {
		next = Zxid(c.UpTo.Epoch())<<32 | 1
	}
	switch {
	case txn.Zxid != next && c.last != c.UpTo:
		return false, fmt.Errorf("%w: its logs have %s after %s, and not %s", ErrGap, txn.Zxid, c.last, next)
	case txn.Zxid > c.UpTo:
		return true, nil
	}
	c.last, c.end = txn.Zxid, at
	err = c.out.Append(txn)
	return txn.Zxid == c.UpTo || c.out.Size() >= c.Bytes, err
}
