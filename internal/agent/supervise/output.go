package supervise

import (
	"bytes"
	"io"
	"os"
	"os/signal"
	"sync"
	"syscall"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/controlchars"
)

// drainTimeout is how long output may take after the exit. A descendant can keep a pipe open forever.
const drainTimeout = 2 * time.Second

// output copies what the command writes to this process's output, and to an observer.
type output struct {
	stdout, stderr *os.File // the command's ends of the pipes
	copies         sync.WaitGroup
}

func newOutput(observe func() io.Writer) (o *output, err error) {
	// Otherwise Go exits when its output pipe is closed.
	signal.Notify(make(chan os.Signal, 1), syscall.SIGPIPE)
	o = &output{}
	if o.stdout, err = o.pipeTo(os.Stdout, observe()); err != nil {
		return nil, err
	}
	if sameFile(os.Stdout, os.Stderr) { // one pipe keeps the order between the two
		o.stderr = o.stdout
	} else if o.stderr, err = o.pipeTo(os.Stderr, observe()); err != nil {
		_ = o.stdout.Close()
		return nil, err
	}
	return o, nil
}

func (o *output) pipeTo(destination, observer io.Writer) (*os.File, error) {
	reader, writer, err := os.Pipe()
	if err != nil {
		return nil, err
	}
	o.copies.Go(func() {
		defer reader.Close()
		buffer := make([]byte, 64<<10)
		var mask digestMask
		escaped := controlchars.NewWriter(destination) // a server logs text from its clients
		for midLine := false; ; {
			n, err := reader.Read(buffer)
			mask.apply(buffer[:n])
			// A failed write must not stop the reading, which would block the command.
			_, _ = observer.Write(buffer[:n])
			endsMidLine := !bytes.HasSuffix(buffer[:n], []byte("\n"))
			_, _ = escaped.Write(withoutPolls(buffer[:n], midLine))
			midLine = endsMidLine
			if err != nil {
				return
			}
		}
	})
	return writer, nil
}

// drain returns when all output is copied, or after [drainTimeout].
func (o *output) drain() {
	_, _ = o.stdout.Close(), o.stderr.Close() // they may be the same
	done := make(chan struct{})
	go func() {
		o.copies.Wait()
		close(done)
	}()
	select {
	case <-done:
	case <-time.After(drainTimeout):
	}
}

func sameFile(a, b *os.File) bool {
	first, errA := a.Stat()
	second, errB := b.Stat()
	return errA == nil && errB == nil && os.SameFile(first, second)
}
