package zkfiles

import (
	"errors"
	"io"
	"io/fs"
)

// WithSnappy returns a directory whose Snappy snapshots the functions of this package can read.
// A [Cut] holds such a snapshot uncompressed, so that any server can load its copy.
func WithSnappy(fsys fs.FS, snappy Decompressor) fs.FS { return snappyFolder{fsys, snappy} }

type snappyFolder struct {
	fs.FS
	snappy Decompressor
}

// Open implements [fs.FS].
func (f snappyFolder) Open(name string) (fs.File, error) {
	file, err := f.FS.Open(name)
	if parsed, _ := ParseName(name); err != nil || parsed.Compression != Snappy {
		return file, err
	}
	return &snappyFile{File: file, name: name, content: f.snappy(file)}, nil
}

// Stat implements [fs.StatFS]. Opening a FIFO instead would block.
func (f snappyFolder) Stat(name string) (fs.FileInfo, error) { return fs.Stat(f.FS, name) }

// snappyFile reads the uncompressed content of a snapshot.
type snappyFile struct {
	fs.File
	name    string
	content io.Reader
	offset  int64
}

// Read implements [io.Reader].
func (f *snappyFile) Read(buffer []byte) (int, error) {
	n, err := f.content.Read(buffer)
	f.offset += int64(n)
	if err == nil || errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) || isReadError(err) {
		return n, err
	}
	return n, &Error{File: f.name, Offset: f.offset, Problem: WrongChecksum, Detail: "the compressed content is corrupt", Fix: fixSnapshot}
}

// decompressBase replaces a Snappy snapshot, which must have been read successfully, with its content.
func (c *Cut) decompressBase() error {
	if c.Base.Compression != Snappy {
		return nil
	}
	file, err := c.data.Open(c.Base.String())
	if err != nil {
		return err
	}
	defer file.Close()
	c.data = singleFile{c.data, c.Base.String()}
	c.Base.Compression = Uncompressed
	c.Base.Size, err = io.Copy(io.Discard, file)
	return err
}

// singleFile opens the same file for every name.
type singleFile struct {
	fsys fs.FS
	name string
}

// Open implements [fs.FS].
func (s singleFile) Open(string) (fs.File, error) { return s.fsys.Open(s.name) }
