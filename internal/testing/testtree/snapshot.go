package testtree

import (
	"bufio"
	"encoding/binary"
	"errors"
	"hash/adler32"
	"io"
	"os"

	"github.com/go-zookeeper/zk"
)

// WriteSnapshot writes the znodes and their parents as a snapshot file, and returns its size.
// Creating millions of znodes through clients would take minutes.
func (t Tree) WriteSnapshot(name string, zxid uint64) (size int64, err error) {
	const fileVersion, aclKey = 2, 1
	file, err := os.Create(name)
	if err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, file.Close()) }()
	sum := adler32.New()
	out := bufio.NewWriterSize(io.MultiWriter(file, sum), 1<<20) // Flush returns the first error
	be := binary.BigEndian
	text := func(to []byte, s string) []byte { return append(be.AppendUint32(to, uint32(len(s))), s...) }

	record := be.AppendUint64(be.AppendUint32([]byte("ZKSN"), fileVersion), 0)
	record = be.AppendUint32(be.AppendUint32(record, 0), 1) // no session, one ACL
	record = be.AppendUint32(be.AppendUint32(be.AppendUint64(record, aclKey), 1), zk.PermAll)
	_, _ = out.Write(text(text(record, "world"), "anyone"))
	node := func(name string, data []byte) {
		record = be.AppendUint64(text(text(record[:0], name), string(data)), aclKey)
		record = be.AppendUint64(be.AppendUint64(record, zxid), zxid)
		record = append(record, make([]byte, 2*8+3*4+8)...) // times, versions and owner
		_, _ = out.Write(be.AppendUint64(record, zxid))
	}
	for _, name := range []string{"", "/zookeeper", "/zookeeper/config", "/zookeeper/quota"} {
		node(name, nil)
	}
	t.withParents(node)
	_, _ = out.Write(text(nil, "/"))
	if err := out.Flush(); err != nil {
		return 0, err
	}
	if _, err := file.Write(text(be.AppendUint64(nil, uint64(sum.Sum32())), "/")); err != nil {
		return 0, err
	}
	return file.Seek(0, io.SeekCurrent)
}
