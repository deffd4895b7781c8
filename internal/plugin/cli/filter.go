package cli

import (
	"bytes"
	"crypto/rand"
	"io"

	"github.com/zkensemble/zookeeper-operator/internal/controlchars"
)

// csi starts a terminal's control sequence.
const csi = "\x1b["

// ownCSI starts the plugin's own sequences until a [filter] replaces it with [csi]. Text from a server or a client
// cannot contain the random part.
var ownCSI = csi + rand.Text()

// Filtered returns streams that escape control characters in both outputs, so that no command can pass on those of a
// server or a client. The plugin's own colours are kept.
func (s Streams) Filtered() Streams {
	s.Out, s.Err = &filter{s.Out, controlchars.NewWriter(s.Out)}, &filter{s.Err, controlchars.NewWriter(s.Err)}
	return s
}

// Unfiltered returns the writer below one of [Streams.Filtered], for output that is not text.
func Unfiltered(w io.Writer) io.Writer {
	if f, filtered := w.(*filter); filtered {
		return f.raw
	}
	return w
}

type filter struct{ raw, escaped io.Writer }

// Write implements [io.Writer].
func (f *filter) Write(p []byte) (int, error) {
	for i, part := range bytes.Split(p, []byte(ownCSI)) {
		if i > 0 {
			if _, err := io.WriteString(f.raw, csi); err != nil {
				return 0, err
			}
		}
		if _, err := f.escaped.Write(part); err != nil {
			return 0, err
		}
	}
	return len(p), nil
}
