package zkfiles

import (
	"bytes"
	"errors"
	"hash/adler32"
	"io/fs"
	"path"
	"sync"
	"time"
)

// WithEmptySnapshot handles a ZooKeeper 3.4 server that has not written its first snapshot yet. If the
// logs hold its whole history, it returns the data directory with an added snapshot.0 of the empty tree,
// and true. Otherwise it returns data unchanged.
//
// Later releases always write a snapshot first, so their logs alone indicate lost files. Without digests they look
// the same, so logs that begin after epoch 1 are accepted only if the caller knows that they are writtenBy34.
func WithEmptySnapshot(data, logs fs.FS, writtenBy34 bool) (fs.FS, bool, error) {
	snapshots, err := ReadFolder(data)
	if err != nil || len(snapshots.Snapshots) > 0 {
		return data, false, err
	}
	folder, err := ReadFolder(logs)
	if err != nil || len(folder.Logs) == 0 || folder.Logs[0].Zxid.Counter() != 1 {
		return data, false, err
	}
	// Earlier epochs may have had no transactions, or their logs may have been purged. In the second
	// case there are snapshots, so data must be the real dataDir, which has the epoch files.
	if _, err := fs.Stat(data, "currentEpoch"); (err != nil || !writtenBy34) && folder.Logs[0].Zxid.Epoch() > 1 {
		return data, false, nil
	}
	if whole, err := isWholeHistory(logs, folder.Logs); err != nil || !whole {
		return data, false, err
	}
	return emptySnapshotFolder{data}, true, nil
}

// isWholeHistory reports whether ZooKeeper 3.4 can have written the logs, and whether they create every znode that they
// use. It checks only the readable part of corrupt logs.
func isWholeHistory(fsys fs.FS, logs []File) (bool, error) {
	created := map[string]bool{"/": true, Reserved: true, quotaPath: true}
	read := false
	for txn, err := range Transactions(fsys, logs) {
		var changes []Change
		var digest *TxnDigest
		if err == nil {
			changes, digest, err = txn.Changes()
		}
		if _, corrupt := errors.AsType[*Error](err); corrupt {
			break
		}
		if err != nil || digest != nil {
			return false, err
		}
		for i := range changes {
			if !appliesIn34(&changes[i], created) {
				return false, nil
			}
		}
		read = true
	}
	return read, nil
}

// appliesIn34 reports whether ZooKeeper 3.4 can apply a change after the given znodes were created. It adds
// the znode that the change creates.
func appliesIn34(c *Change, created map[string]bool) bool {
	if c.RolledBack {
		return true
	}
	switch c.Type {
	case OpCreate:
		created[c.Path] = true
		return created[path.Dir(c.Path)]
	case OpDelete, OpSetData, OpSetACL, OpCheck:
		return created[c.Path]
	case OpCreateSession, OpCloseSession, OpError:
		return true
	default:
		return false
	}
}

const (
	quotaPath         = Reserved + "/quota"
	emptySnapshotName = "snapshot.0"
)

// emptySnapshot is the snapshot that ZooKeeper 3.4 would write before its first transaction.
var emptySnapshot = sync.OnceValue(func() []byte {
	content := fileHeader(Snapshot, FileHeader{Version: 2, DBID: -1})
	content = appendInt(appendInt(content, 0), 0) // sessions and ACLs
	stat := Stat{Ctime: time.UnixMilli(0), Mtime: time.UnixMilli(0)}
	for _, name := range []string{"", Reserved, quotaPath} {
		content = appendNode(content, &Node{Path: name, Data: []byte{}, ACL: openKey, Stat: stat})
	}
	content = appendText(content, "/")
	return appendText(appendLong(content, int64(adler32.Checksum(content))), "/")
})

type emptySnapshotFolder struct{ fs.FS }

// Open implements [fs.FS].
func (f emptySnapshotFolder) Open(name string) (fs.File, error) {
	if name == emptySnapshotName {
		return emptySnapshotFile{bytes.NewReader(emptySnapshot())}, nil
	}
	file, err := f.FS.Open(name)
	if dir, isDir := file.(fs.ReadDirFile); isDir && name == "." {
		return &emptySnapshotListing{ReadDirFile: dir}, err
	}
	return file, err
}

// emptySnapshotListing lists the empty snapshot before the files on disk.
type emptySnapshotListing struct {
	fs.ReadDirFile
	listed bool
}

// ReadDir implements [fs.ReadDirFile].
func (l *emptySnapshotListing) ReadDir(n int) ([]fs.DirEntry, error) {
	if l.listed {
		return l.ReadDirFile.ReadDir(n)
	}
	l.listed = true
	first := fs.FileInfoToDirEntry(emptySnapshotFile{bytes.NewReader(emptySnapshot())})
	if n > 0 {
		return []fs.DirEntry{first}, nil
	}
	rest, err := l.ReadDirFile.ReadDir(n)
	return append([]fs.DirEntry{first}, rest...), err
}

// emptySnapshotFile implements [fs.File] and [fs.FileInfo].
type emptySnapshotFile struct{ *bytes.Reader }

func (f emptySnapshotFile) Stat() (fs.FileInfo, error) { return f, nil }
func (emptySnapshotFile) Close() error                 { return nil }
func (emptySnapshotFile) Name() string                 { return emptySnapshotName }
func (emptySnapshotFile) Mode() fs.FileMode            { return 0o400 }
func (emptySnapshotFile) ModTime() time.Time           { return time.Time{} }
func (emptySnapshotFile) IsDir() bool                  { return false }
func (emptySnapshotFile) Sys() any                     { return nil }
