package poll

import (
	"context"
	"errors"
	"io"
	"testing"
	"time"
)

func TestTimeoutWrapsTheLastError(t *testing.T) {
	t.Parallel()
	err := Until(t.Context(), time.Hour, time.Millisecond, func(context.Context) error { return io.EOF })
	if !errors.Is(err, io.EOF) || !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("got %v", err)
	}
}
