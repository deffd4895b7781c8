package store

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"regexp"
	"slices"
	"time"

	"gocloud.dev/blob/fileblob"

	"github.com/zkensemble/zookeeper-operator/internal/durable"
)

func (s *Store) openFolder(folder string) (err error) {
	s.folder = folder
	// A file is written beside its place, since nothing can be renamed from another volume.
	s.bucket, err = fileblob.OpenBucket(folder, &fileblob.Options{NoTempDir: true, Metadata: fileblob.MetadataDontWrite, DirFileMode: 0o770})
	return err
}

// syncFolders makes the name of a file last, with the folders that were made for it.
func (s *Store) syncFolders(key string) error {
	for key != "." {
		key = path.Dir(key)
		if err := durable.SyncFolder(filepath.Join(s.folder, key)); err != nil {
			return err
		}
	}
	return nil
}

// unfinished is the name that the library gives a file until it is whole.
var unfinished = regexp.MustCompile(`\.[0-9a-f]{16}\.tmp$`)

// abandonedAfter is how long nothing was written to such a file before its writer counts as dead. One
// that lives after all gets an error, and writes again.
const abandonedAfter = time.Hour

// Sweep removes the files that killed writers have left anywhere below a folder. In a bucket its own
// rules do that.
func (s *Store) Sweep(ctx context.Context, folder string) error {
	if s.folder == "" {
		return nil
	}
	root, err := os.OpenRoot(s.folder)
	if err != nil {
		return s.failed(ctx, "sweep", folder, err)
	}
	defer root.Close()
	err = fs.WalkDir(root.FS(), folder, func(name string, entry fs.DirEntry, err error) error {
		if err == nil && unfinished.MatchString(name) {
			var info fs.FileInfo
			if info, err = entry.Info(); err == nil && time.Since(info.ModTime()) > abandonedAfter {
				err = root.Remove(name)
			}
		}
		if errors.Is(err, fs.ErrNotExist) {
			return nil
		}
		return err
	})
	return s.failed(ctx, "sweep", folder, err)
}

// listFolder reads the directory itself. The library takes one that cannot be read for an empty
// one, and looks at every file for every page.
func (s *Store) listFolder(_ context.Context, folder, after string, yield func(Entry) bool) error {
	dir, err := os.Open(filepath.Join(s.folder, folder))
	if errors.Is(err, fs.ErrNotExist) {
		_, err = os.Stat(s.folder)
		return err
	}
	if err != nil {
		return err
	}
	defer dir.Close()
	names, err := dir.Readdirnames(0)
	if err != nil {
		return err
	}
	names = slices.DeleteFunc(names, func(name string) bool { return name <= after })
	slices.Sort(names)
	for _, name := range names {
		info, err := os.Stat(filepath.Join(dir.Name(), name))
		if errors.Is(err, fs.ErrNotExist) {
			continue
		}
		if err != nil || !yield(Entry{name, info.Size()}) {
			return err
		}
	}
	return nil
}
