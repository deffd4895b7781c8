package zkfiles

import (
	"bufio"
	"errors"
	"hash/adler32"
	"io"
	"io/fs"
	"math"
)

// ScanLog calls visit with the zxid and the end offset of each complete record, until visit
// returns false. r is positioned at offset, which is 0 or the end of a record.
//
// Unlike [LogReader], it uses constant memory and accepts all that a server accepts, such as
// repeated transactions. A torn record ends the log. Corruption is returned as an [*Error].
func ScanLog(r io.Reader, file string, offset int64, visit func(zxid Zxid, end int64) bool) error {
	return scanLog(r, file, offset, math.MaxInt32, visit)
}

// scanLog is [ScanLog] for a server that reads no record above limit, not even a torn one.
func scanLog(source io.Reader, file string, offset, limit int64, visit func(zxid Zxid, end int64) bool) error {
	p := newRecordParser(source, file, 1<<16)
	if p.in.offset = offset; offset == 0 {
		if err := scanHeader(p.in); err != nil {
			return err
		}
	}
	for {
		at := input{file: file, offset: p.in.offset}
		r, err := p.parse()
		switch {
		case err != nil:
			return err
		case int64(r.length) > limit && r.computed == r.stored:
			return &TooLargeError{File: file, Size: int64(r.length)}
		case r.length < 0:
			return at.fail(WrongLength, fixMember, "the record at offset %d has a negative length", at.offset)
		case int64(r.length) > limit, r.problem == WrongLength:
			return at.fail(WrongLength, fixMember, "the record at offset %d has the impossible length %d", at.offset, r.length)
		case r.problem != "":
			return at.fail(WrongChecksum, fixMember, "the record at offset %d has a wrong checksum", at.offset)
		case r.end != Unread, !visit(r.header.Zxid, p.in.offset):
			return nil
		}
	}
}

// scanHeader reads the header of a log. Like a server, it ignores the format version.
func scanHeader(in *input) error {
	at := input{file: in.file}
	switch header, read, err := in.fill(nil, headerSize); {
	case err != nil:
		return err
	case read < headerSize:
		return at.fail(Truncated, fixMember, "the file has only %d bytes", read)
	case string(header[:4]) != magic[Log]:
		return at.fail(WrongFormat, fixMember, "the header is invalid")
	default:
		return nil
	}
}

// CheckSeal verifies the last checksum of a snapshot, which covers the whole file. It is several
// times faster than [ReadSnapshot]. A Snappy snapshot is checked only if [Decompress] can read it.
func CheckSeal(r io.Reader, file string, snappy Decompressor) error {
	_, decompressed := r.(*snappyFile)
	if name, _ := ParseName(file); name.Compression == Snappy && snappy == nil && !decompressed {
		return nil
	}
	content, err := Decompress(r, file, snappy)
	if err != nil {
		return err
	}
	in, sum := bufio.NewReaderSize(content, 1<<16), adler32.New()
	for {
		part, err := in.Peek(in.Size())
		summed := max(0, len(part)-sealSize)
		_, _ = sum.Write(part[:summed]) // never fails
		if err == nil {
			_, _ = in.Discard(summed) // these bytes are buffered
			continue
		}
		if isReadError(err) {
			return err
		}
		if want := appendLong(nil, int64(sum.Sum32())); errors.Is(err, io.EOF) && string(part[summed:]) == string(want)+"\x00\x00\x00\x01/" {
			return nil
		}
		return &Error{File: file, Problem: WrongChecksum, Detail: "the snapshot is incomplete or has a wrong checksum", Fix: fixSnapshot}
	}
}

// isReadError distinguishes I/O errors from corruption.
func isReadError(err error) bool {
	_, is := errors.AsType[*fs.PathError](err)
	return is
}
