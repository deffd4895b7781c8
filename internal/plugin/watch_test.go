package plugin

import (
	"errors"
	"io"
	"strings"
	"testing"
)

// A terminal shows the newest output and a pipe gets each version once. Findings do not stop the watch.
func TestWatch(t *testing.T) {
	t.Parallel()
	for width, want := range map[int]string{0: "a\nb", defaultWidth: clearScreen + "a" + clearScreen + "b"} {
		var out strings.Builder
		screens := strings.NewReader("aabb")
		err := streams{out: &out, width: width}.watch(t.Context(), 0, func(s streams) error {
			if _, err := io.CopyN(s.out, screens, 1); err != nil {
				return err
			}
			return errFindings
		})
		if !errors.Is(err, io.EOF) || out.String() != want {
			t.Errorf("at %d columns: %q, %v", width, out.String(), err)
		}
	}
}
