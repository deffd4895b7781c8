package zkfiles

import (
	"bufio"
	"compress/gzip"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"path"
)

// Decompressor returns the content of a compressed stream.
type Decompressor func(io.Reader) io.Reader

// Decompress returns the content of a snapshot. As in a server, the file name determines the compression.
// A Snappy snapshot needs snappy, unless it was opened through [WithSnappy].
func Decompress(r io.Reader, file string, snappy Decompressor) (io.Reader, error) {
	name, _ := ParseName(path.Base(file))
	at := &input{file: file}
	switch name.Compression {
	case Snappy:
		if _, decompressed := r.(*snappyFile); decompressed {
			return r, nil
		}
		if snappy != nil {
			return snappy(r), nil
		}
		return nil, at.fail(WrongFormat,
			"set snapshot.compression.method=gz, or remove the property, and restart the server, which then writes a snapshot that can be read",
			"snapshots that are compressed with snappy cannot be read here")
	case Gzip:
		content, err := gzip.NewReader(bufio.NewReader(r))
		if err == nil {
			return content, nil
		}
		if errors.Is(err, io.EOF) || errors.Is(err, io.ErrUnexpectedEOF) {
			return nil, at.fail(Truncated, fixSnapshot, "the file ends within the gzip header")
		}
		if errors.Is(err, gzip.ErrHeader) {
			return nil, at.fail(WrongFormat, fixSnapshot, "the name ends with gz, but the content is not gzip")
		}
		return nil, fmt.Errorf("%s: %w", file, err)
	default:
		return r, nil
	}
}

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
