package store

import (
	"context"
	"errors"
	"io/fs"
	"os"
	"path"
	"path/filepath"
	"slices"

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
