package cli

import (
	"bytes"
	"context"
	"errors"
	"io"
	"time"
)

// clearScreen moves to the upper left corner of a terminal and removes what is there.
var clearScreen = ownCSI + "H" + ownCSI + "2J"

// Watch calls render at an interval and prints the output whenever it changes, until an error occurs. A
// terminal shows only the newest output, and a pipe gets every version.
func (s Streams) Watch(ctx context.Context, interval time.Duration, output string, render func(Streams) error) error {
	last := []byte(nil)
	for {
		var screen bytes.Buffer
		inner := s
		inner.Out = &screen
		if err := render(inner); err != nil && !errors.Is(err, ErrFindings) {
			return err
		}
		if !bytes.Equal(screen.Bytes(), last) {
			separator := ""
			switch {
			case s.Width > 0:
				separator = clearScreen
			case last != nil && output == YAML:
				separator = "---\n"
			case last != nil:
				separator = "\n"
			}
			if _, err := io.WriteString(s.Out, separator+screen.String()); err != nil {
				return err
			}
			last = bytes.Clone(screen.Bytes())
		}
		if err := Sleep(ctx, interval); err != nil {
			return err
		}
	}
}

// Sleep waits for d, or until ctx is cancelled.
func Sleep(ctx context.Context, d time.Duration) error {
	select {
	case <-ctx.Done():
		return context.Cause(ctx)
	case <-time.After(d):
		return nil
	}
}
