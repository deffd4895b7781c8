package zkfiles

import (
	"bytes"
	"errors"
	"io"
	"io/fs"
	"slices"
	"strings"
	"testing"
	"testing/fstest"
	"time"
)

// leaderFiles has logs, and snapshots of which only the names matter.
func leaderFiles(snapshots []Zxid, logs ...[]Zxid) fstest.MapFS {
	files := fstest.MapFS{}
	for _, zxid := range snapshots {
		files[Name{Kind: Snapshot, Zxid: zxid}.String()] = &fstest.MapFile{}
	}
	for _, log := range logs {
		files[Name{Kind: Log, Zxid: log[0]}.String()] = &fstest.MapFile{Data: padded(testLog(log...))}
	}
	return files
}

func tailed(t *testing.T, tail *Tail, files fs.FS, wanted Wanted) ([]Zxid, error) {
	t.Helper()
	var out bytes.Buffer
	err := tail.Copy(&out, files, files, wanted)
	if out.Len() == 0 {
		return nil, err
	}
	log, wrong := NewLogReader(&out, "copy")
	var got []Zxid
	for wrong == nil {
		var txn *Txn
		if txn, wrong = log.Next(); wrong == nil {
			got = append(got, txn.Zxid)
		}
	}
	if !errors.Is(wrong, io.EOF) || log.End() != Whole {
		t.Fatalf("the copy is no whole log: %v", wrong)
	}
	return got, err
}

func TestTailCopiesOnlyCommittedTransactions(t *testing.T) {
	t.Parallel()
	const e1, e2, e3 Zxid = 1 << 32, 2 << 32, 3 << 32
	type z = []Zxid
	begun, damaged := leaderFiles(nil, zxids(e1+1, 3)), leaderFiles(nil, zxids(e1+1, 3))
	begun["log.100000004"] = &fstest.MapFile{}
	damaged["log.100000001"].Data[len(testLog(e1+1))+50]++
	for name, c := range map[string]struct {
		files       fstest.MapFS
		after, upTo Zxid
		want        []Zxid
		err         error
	}{
		"nothing that is not committed":      {leaderFiles(nil, zxids(e1+1, 9)), e1 + 2, e1 + 4, zxids(e1+3, 2), nil},
		"nothing where all is there":         {leaderFiles(nil, zxids(e1+1, 9)), e1 + 4, e1 + 4, nil, nil},
		"from one log to the next":           {leaderFiles(nil, zxids(e1+1, 3), zxids(e1+4, 3)), e1 + 2, e1 + 6, zxids(e1+3, 4), nil},
		"as far as the leader's disk is":     {leaderFiles(nil, zxids(e1+1, 3)), e1 + 2, e1 + 9, z{e1 + 3}, nil},
		"beside a log that was just begun":   {begun, e1 + 3, e1 + 4, nil, nil},
		"where the log begins right after":   {leaderFiles(nil, zxids(e1+3, 2)), e1 + 2, e1 + 4, zxids(e1+3, 2), nil},
		"not over purged logs":               {leaderFiles(nil, zxids(e1+4, 2)), e1 + 2, e1 + 5, nil, ErrGap},
		"up to a hole":                       {leaderFiles(nil, zxids(e1+1, 3), zxids(e1+5, 2)), e1 + 2, e1 + 6, z{e1 + 3}, nil},
		"not over damage":                    {damaged, e1 + 1, e1 + 3, nil, ErrGap},
		"the end of the epoch before":        {leaderFiles(z{e1 + 1, e1 + 4, e2 + 1}, zxids(e1+1, 4), zxids(e2+1, 3)), e1 + 2, e2 + 2, z{e1 + 3, e1 + 4, e2 + 1, e2 + 2}, nil},
		"the same before anything is new":    {leaderFiles(z{e1 + 4}, zxids(e1+1, 4), zxids(e2+1, 1)), e1 + 3, e2, z{e1 + 4}, nil},
		"nothing of an epoch without writes": {leaderFiles(z{e1 + 4}, zxids(e1+1, 4)), e1 + 4, e2, nil, nil},
		"over a failed election":             {leaderFiles(z{e1 + 4}, zxids(e1+1, 4), zxids(e3+1, 1)), e1 + 4, e3 + 1, z{e3 + 1}, nil},
		"not without the election snapshot":  {leaderFiles(z{e2 + 1}, zxids(e1+1, 4), zxids(e2+1, 3)), e1 + 4, e2 + 2, nil, ErrGap},
		"not what a snapshot skipped":        {leaderFiles(z{e1 + 6}, zxids(e1+1, 4), zxids(e2+1, 3)), e1 + 4, e2 + 2, nil, ErrGap},
		"nor where nothing has followed":     {leaderFiles(z{e1 + 6}, zxids(e1+1, 4)), e1 + 4, e2, nil, ErrGap},
		"not what is after the election":     {leaderFiles(z{e1 + 3}, zxids(e1+1, 4), zxids(e2+1, 3)), e1 + 3, e2 + 2, nil, ErrGap},
		"not for who is ahead of it":         {leaderFiles(z{e1 + 3}, zxids(e1+1, 3), zxids(e2+1, 3)), e1 + 5, e2 + 2, nil, ErrGap},
		"not where an epoch lacks its first": {leaderFiles(z{e1 + 4}, zxids(e1+1, 4), zxids(e2+2, 3)), e1 + 4, e2 + 3, nil, ErrGap},
		// It led epoch 1, whose last two transactions were not committed, received a snapshot in epoch 2, and leads again.
		"no write that a deposed leader kept": {leaderFiles(z{0, e2, e2 + 2}, zxids(e1+1, 4), zxids(e2+1, 2), zxids(e3+1, 1)), e1 + 2, e3 + 1, nil, ErrGap},
		"but what came after them":            {leaderFiles(z{0, e2, e2 + 2}, slices.Concat(zxids(e1+1, 4), zxids(e2+1, 2), z{e3 + 1})), e2 + 1, e3 + 1, z{e2 + 2, e3 + 1}, nil},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			var tail Tail
			for range 2 { // the second time from the cached offset
				if got, err := tailed(t, &tail, c.files, Wanted{After: c.after, UpTo: c.upTo, Bytes: 1 << 20}); !slices.Equal(got, c.want) || !errors.Is(err, c.err) {
					t.Errorf("got %v, %v, want %v, %v", got, err, c.want, c.err)
				}
			}
		})
	}
}

func TestTailCrossesAnElectionWithoutASnapshot(t *testing.T) {
	t.Parallel()
	const e1, e2 Zxid = 1 << 32, 2 << 32
	files := leaderFiles([]Zxid{e1 + 1}, zxids(e1+1, 4), zxids(e2+1, 2))
	for elected, want := range map[Zxid][]Zxid{e1 + 4: {e2 + 1}, e1 + 5: nil, e1 + 3: nil, 0: nil} {
		got, err := tailed(t, &Tail{}, files, Wanted{After: e1 + 4, UpTo: e2 + 1, Bytes: 1 << 20, Elected: elected})
		if !slices.Equal(got, want) || errors.Is(err, ErrGap) != (want == nil) {
			t.Errorf("elected at %s: got %v, %v, want %v", elected, got, err, want)
		}
	}
}

func TestTailDetectsAConflictingHistoryByTimestamp(t *testing.T) {
	t.Parallel()
	files := leaderFiles(nil, zxids(1, 3))
	for at, want := range map[time.Time]error{testTime.Add(2 * time.Second): nil, testTime: ErrOtherHistory} {
		if _, err := tailed(t, &Tail{}, files, Wanted{After: 2, Time: at, UpTo: 3, Bytes: 1}); !errors.Is(err, want) {
			t.Errorf("%s: %v", at, err)
		}
	}
}

// metered counts the bytes that are read from logs, and lets no snapshot be opened.
type metered struct {
	fstest.MapFS
	read int
}

type meteredFile struct {
	fs.File
	io.Seeker
	of *metered
}

func (m *metered) Open(name string) (fs.File, error) {
	file, err := m.MapFS.Open(name)
	if err != nil || !strings.HasPrefix(name, "log.") {
		return nil, fs.ErrPermission
	}
	return meteredFile{file, file.(io.Seeker), m}, nil
}

func (f meteredFile) Read(p []byte) (int, error) {
	n, err := f.File.Read(p)
	f.of.read += n
	return n, err
}

// Two readers at different positions each repeat their request, as during a store outage.
func TestATailDoesNotReadALogAgain(t *testing.T) {
	t.Parallel()
	files := &metered{MapFS: leaderFiles([]Zxid{0}, zxids(1, 50_000))}
	var tail Tail
	places := []Zxid{20_000, 40_000}
	for round := range 20 {
		for i, after := range places {
			for range 2 {
				files.read = 0
				got, err := tailed(t, &tail, files, Wanted{After: after, UpTo: 50_000, Bytes: 1000})
				if err != nil || len(got) < 2 || len(got) > 20 || got[0] != after+1 {
					t.Fatalf("after %s: %v, %v", after, got, err)
				}
				if places[i] = got[len(got)-1]; round > 0 && files.read > 200_000 {
					t.Fatalf("%d bytes were read for %d transactions", files.read, len(got))
				}
			}
		}
	}
}
