package zkfiles

import (
	"errors"
	"io"
	"math"
	"path"
	"time"
)

// End is how a log ended.
type End string

// The ends of logs. A server treats all of them alike.
const (
	// Unread: the log was not read to its end.
	Unread End = ""
	// Whole: the file ends with its last record, as a log that was cut does.
	Whole End = "Whole"
	// Padded: zeros follow the last record, because servers preallocate.
	Padded End = "Padded"
	// Torn: the last record is not whole, as after a crash. It was never
	// acknowledged by this server.
	Torn End = "Torn"
)

// LogReader reads a transaction log, record by record.
type LogReader struct {
	recordParser

	header FileHeader
	txn    Txn
	last   Zxid
	whole  int64 // where the last whole record ends
	end    End
	err    error      // that of the last Next
	torn   tornRecord // the one that ended the log, if any
}

// NewLogReader reads the header of a log. The name is used in errors. If it is a valid log name, the first record must
// have its zxid.
func NewLogReader(r io.Reader, file string) (*LogReader, error) {
	l := &LogReader{recordParser: newRecordParser(r, file, math.MaxInt)}
	var err error
	l.header, err = l.in.header(Log)
	l.whole = headerSize
	return l, err
}

// Header returns the header of the file.
func (l *LogReader) Header() FileHeader { return l.header }

// Offset returns where the last whole record ends.
func (l *LogReader) Offset() int64 { return l.whole }

// End returns how the log ended, once Next has returned io.EOF.
func (l *LogReader) End() End { return l.end }

// Next returns the next transaction, which is valid until the next call. It returns io.EOF at the end, and an [*Error]
// for a corrupt record.
func (l *LogReader) Next() (*Txn, error) {
	if l.err == nil {
		l.err = l.next()
	}
	if l.err != nil {
		return nil, l.err
	}
	return &l.txn, nil
}

func (l *LogReader) next() error {
	r, err := l.parse()
	switch {
	case err != nil:
		return err
	case r.length < 0:
		return l.fail(r.problem, "the length of the record is %d, which is negative", r.length)
	case r.problem == WrongLength:
		return l.fail(r.problem, "the length of the record is %d, and the file has no such record", r.length)
	case r.problem == WrongChecksum:
		return l.fail(r.problem, "the checksum of the record is %#x, but the computed checksum is %#x; a server that reads it does not start", r.stored, r.computed)
	case r.problem != "":
		return l.fail(r.problem, "the record has %d bytes, but a transaction has at least %d", r.length, txnHeaderSize)
	case r.end == Unread:
		return l.accept(r.header, l.buffer[:r.length])
	case r.length > 0:
		l.torn = tornRecord{sum: r.stored, length: int(r.length), body: l.buffer}
	}
	l.end = r.end
	return io.EOF
}

// accept checks the zxid of a valid record, and makes it the current transaction.
func (l *LogReader) accept(header TxnHeader, bytes []byte) error {
	name, named := ParseName(path.Base(l.in.file))
	switch {
	case header.Zxid <= l.last:
		return l.fail(WrongOrder, "%s comes after %s", header.Zxid, l.last)
	case l.last == 0 && named && header.Zxid != name.Zxid:
		return l.fail(WrongOrder, "the first transaction is %s, which does not match the file name that a server uses to find it", header.Zxid)
	}
	l.txn = Txn{TxnHeader: header, File: l.in.file, Offset: l.whole, Bytes: bytes}
	l.last, l.whole = header.Zxid, l.in.offset
	return nil
}

// fail returns an error at the offset of the current record.
func (l *LogReader) fail(problem Problem, format string, arguments ...any) error {
	fix := fixMember
	if l.last > 0 {
		fix += "; the transactions up to " + l.last.String() + " are intact and can be copied with kubectl zk txlog --cut"
	}
	at := &input{file: l.in.file, offset: l.whole}
	return at.fail(problem, fix, format, arguments...)
}

// CheckRest reads from the end of the log to the end of the file, and reports bytes
// that are not zero, and a corrupt record that looks torn. A server never reads them.
func (l *LogReader) CheckRest() error {
	if !errors.Is(l.err, io.EOF) {
		return l.err
	}
	if l.torn.isCorrupt(l.last) {
		return l.fail(TrailingBytes, "the length or the end of the record is corrupt; a server ignores it and the rest of the log")
	}
	for {
		offset := l.in.offset
		bytes, read, err := l.in.fill(l.buffer, 1<<16)
		if err != nil || read == 0 {
			return err
		}
		if !allZero(bytes) {
			at := &input{file: l.in.file, offset: offset}
			return at.fail(TrailingBytes, "compare the log with that of another member, which has what this one lost",
				"the log ends at offset %d for a server, and the bytes from here on are not zero", l.whole)
		}
	}
}

func allZero(bytes []byte) bool {
	for _, b := range bytes {
		if b != 0 {
			return false
		}
	}
	return true
}

// LogInfo is what a log holds.
type LogInfo struct {
	Header      FileHeader
	Txns        int
	First, Last Zxid // 0 for none
	// LastTime is that of the last transaction.
	LastTime time.Time
	// Holes are the gaps, or the first ones if there are many.
	Holes []Hole
	End   End
	// Offset is where the last whole record ends.
	Offset int64
}

// Hole is a gap between two consecutive transactions of a log.
type Hole struct{ After, Before Zxid }

// maxHoles bounds the memory for a log with many gaps.
const maxHoles = 100

// CheckLog reads a log to the end of the file and checks everything in it. With an
// error it returns what came before the problem.
func CheckLog(r io.Reader, file string) (LogInfo, error) {
	log, err := NewLogReader(r, file)
	if err != nil {
		return LogInfo{}, err
	}
	info := LogInfo{Header: log.Header()}
	for {
		txn, err := log.Next()
		info.End, info.Offset = log.End(), log.Offset()
		if errors.Is(err, io.EOF) {
			return info, log.CheckRest()
		}
		if err == nil {
			_, _, err = txn.Changes()
		}
		if err != nil {
			return info, err
		}
		switch {
		case info.Txns == 0:
			info.First = txn.Zxid
		case !info.Last.IsFollowedBy(txn.Zxid) && len(info.Holes) < maxHoles:
			info.Holes = append(info.Holes, Hole{info.Last, txn.Zxid})
		}
		info.Last, info.LastTime = txn.Zxid, txn.Time
		info.Txns++
	}
}
