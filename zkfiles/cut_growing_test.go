package zkfiles

import (
	"bytes"
	"io"
	"io/fs"
	"testing"
	"testing/fstest"
)

// changingFolder calls change before it opens a file, but not before it lists the files.
type changingFolder struct {
	fstest.MapFS
	change func()
}

func (f changingFolder) Open(name string) (fs.File, error) {
	f.change()
	return f.MapFS.Open(name)
}

type closableBuffer struct{ bytes.Buffer }

func (*closableBuffer) Close() error { return nil }

// A backup announces the size of each file before it copies the file.
func TestCutCopiesThePlannedSizeOfAGrowingSnapshot(t *testing.T) {
	t.Parallel()
	const name, at = "snapshot.100000009", 0x100000009
	whole := idle(at)
	for when, sizes := range map[string]struct{ listed, planned int }{
		"completed after the listing": {len(whole) / 2, len(whole)},
		"completed after the plan":    {len(whole) / 2, len(whole) - lastProcessedSection},
	} {
		files := fstest.MapFS{name: {Data: whole[:sizes.listed]}}
		size := sizes.planned
		folder := changingFolder{files, func() { files[name] = &fstest.MapFile{Data: whole[:size]} }}
		cut, err := PlanCut(folder, folder, at)
		if err != nil {
			t.Fatalf("%s: %v", when, err)
		}
		size = len(whole)
		var copied closableBuffer
		err = cut.Write(func(string) (io.WriteCloser, error) { return &copied, nil })
		if err != nil || cut.Base.Size != int64(sizes.planned) || copied.Len() != sizes.planned {
			t.Errorf("%s: planned %d bytes and copied %d, want %d: %v", when, cut.Base.Size, copied.Len(), sizes.planned, err)
		}
	}
}

func TestCutSeesALogThatBeginsWhileTheSnapshotIsRead(t *testing.T) {
	t.Parallel()
	files := fstest.MapFS{"snapshot.100000009": {Data: idle(0x100000009)}}
	folder := changingFolder{files, func() { files["log.10000000a"] = &fstest.MapFile{Data: testLog(0x10000000a)} }}
	if cut, err := PlanCut(folder, folder, 0x100000009); err == nil {
		t.Errorf("planned %s, which may contain part of the next transaction", cut.Base)
	}
}
