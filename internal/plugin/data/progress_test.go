package data

import (
	"archive/tar"
	"bytes"
	"io"
	"strings"
	"testing"
	"testing/fstest"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

func TestProgressEstimatesFromTheManifest(t *testing.T) {
	for manifest, want := range map[string]string{
		`{"format":1,"bytes":4194304}`: "received 1.0 MiB of 4.0 MiB, about 30s left\n",
		`{"format":1}`:                 "received 1.0 MiB\n",
	} {
		var backup bytes.Buffer
		archive := tar.NewWriter(&backup)
		require.NoError(t, archive.WriteHeader(&tar.Header{Name: "backup.json", Size: int64(len(manifest))}), require.Err(io.WriteString(archive, manifest)))
		backup.Write(make([]byte, 4<<20))
		var printed strings.Builder
		var now time.Time
		reader := newProgressReader(cli.Streams{Err: &printed, Now: func() time.Time { return now }}, "received", &backup)
		now = now.Add(10 * time.Second)
		require.NoError(t, require.Err(reader.Read(make([]byte, 1<<20))), require.Err(reader.Read(make([]byte, 1<<20))))
		if printed.String() != want {
			t.Errorf("%s: got %q, want %q", manifest, printed.String(), want)
		}
	}
}

func TestProgressOfALargeFile(t *testing.T) {
	for _, name := range []string{"snapshot.1", "log.1"} {
		var printed strings.Builder
		var now time.Time
		files := progressFS{fstest.MapFS{name: {Data: make([]byte, 20<<20)}}, cli.Streams{Err: &printed, Now: func() time.Time { return now }}}
		file, err := files.Open(name)
		require.NoError(t, err)
		now = now.Add(10 * time.Second)
		require.NoError(t, require.Err(file.Read(make([]byte, 5<<20))), file.Close())
		if want := name + ": read 5.0 MiB of 20.0 MiB, about 30s left\n"; printed.String() != want {
			t.Errorf("got %q, want %q", printed.String(), want)
		}
	}
}
