package loadmix

import (
	"bufio"
	"context"
	"crypto/tls"
	"errors"
	"fmt"
	"io"
	"net"
	"os"
	"sync"
	"sync/atomic"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

const (
	// sessionTimeout is the longest that a default server grants.
	sessionTimeout = 40 * time.Second
	// silence is how long a Java client with that timeout waits for any byte before it disconnects.
	silence    = sessionTimeout * 2 / 3
	pingPeriod = 3 * time.Second
	// bufferBytes also limits the kernel's receive buffer, which could otherwise hold a slow client's whole backlog.
	bufferBytes = 128 << 10
)

var errEnded = errors.New("the session has ended")

// session is a client that never reconnects. Unlike the client library, it can pipeline requests from one
// goroutine, read at any pace, and discard a response without storing it.
type session struct {
	conn net.Conn
	// window has an element for each request without a response, and pending has their handlers.
	window  chan struct{}
	pending chan func(response) error
	events  atomic.Int64
	pacing  atomic.Pointer[pacing]

	writing sync.Mutex
	xid     int

	end   context.CancelCauseFunc
	ended <-chan struct{}
	cause func() error
}

// pacing limits reading to a rate, which may be zero, until a time.
type pacing struct {
	rate  int
	until time.Time
}

// dial opens a session, which lasts until the context ends. It uses TLS unless config is nil.
func dial(ctx context.Context, addr string, config *tls.Config, timeout time.Duration, window int) (*session, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	ctx, end := context.WithCancelCause(ctx)
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	s := &session{
		conn: conn, window: make(chan struct{}, window), pending: make(chan func(response) error, window),
		end: end, ended: ctx.Done(), cause: func() error { return context.Cause(ctx) },
	}
	if tcp, ok := conn.(*net.TCPConn); ok {
		err = tcp.SetReadBuffer(bufferBytes)
	}
	if config != nil {
		s.conn = tls.Client(conn, config)
	}
	errDeadline := conn.SetReadDeadline(time.Now().Add(silence))
	_, errHandshake := zkserver.Handshake(s.conn, 0, zkserver.Session{Timeout: int32(timeout.Milliseconds())})
	if err := errors.Join(err, errDeadline, errHandshake); err != nil {
		end(err)
		return nil, fmt.Errorf("open a session: %w", err)
	}
	go func() { end(s.receive()) }()
	go s.ping()
	return s, nil
}

// send waits for room in the window, but not for the response. An error of handle ends the session.
func (s *session) send(r request, handle func(response) error) error {
	select {
	case s.window <- struct{}{}:
	case <-s.ended:
		return s.cause()
	}
	s.writing.Lock()
	defer s.writing.Unlock()
	s.pending <- handle
	s.xid++
	return s.write(s.xid, r)
}

func (s *session) write(xid int, r request) error {
	if _, err := s.conn.Write(append(record{}.int(8+len(r.body)).int(xid).int(r.op), r.body...)); err != nil {
		s.end(fmt.Errorf("the connection was lost: %w", err))
	}
	return s.cause()
}

// call waits for the response, and so for those of all earlier requests.
func (s *session) call(r request, handle func(response) error) error {
	handled := make(chan error, 1)
	_ = s.send(r, func(got response) error { handled <- handle(got); return nil }) // an error ends the session
	select {
	case err := <-handled:
		return err
	case <-s.ended:
		if len(handled) > 0 { // the server closes the connection after its response to opClose
			return <-handled
		}
		return s.cause()
	}
}

func succeeds(r response) error { return r.code.err() }

// sync returns when the client has received all responses, and the events of all committed transactions.
func (s *session) sync() error { return s.call(request{opSync, record{}.text("/")}, succeeds) }

func (s *session) ping() {
	for s.wait(pingPeriod) {
		s.writing.Lock()
		_ = s.write(xidPing, request{op: opPing}) // an error ends the session
		s.writing.Unlock()
	}
}

// wait reports whether the session is still open after a time.
func (s *session) wait(length time.Duration) bool {
	select {
	case <-time.After(length):
		return true
	case <-s.ended:
		return false
	}
}

// Read reads from the connection at the session's pace.
func (s *session) Read(p []byte) (int, error) {
	const step = 50 * time.Millisecond
	for pace := s.pacing.Load(); pace != nil && time.Now().Before(pace.until); {
		if !s.wait(step) {
			return 0, s.cause()
		}
		if pace.rate > 0 {
			p = p[:min(len(p), pace.rate/int(time.Second/step))]
			break
		}
	}
	if err := s.conn.SetReadDeadline(time.Now().Add(silence)); err != nil {
		return 0, err
	}
	n, err := s.conn.Read(p)
	switch {
	case errors.Is(err, os.ErrDeadlineExceeded):
		return n, fmt.Errorf("%w: it sent nothing for %v", ErrSlow, silence.Round(time.Second))
	case err != nil:
		return n, fmt.Errorf("the connection was lost: %w", err)
	}
	return n, nil
}

func (s *session) receive() error {
	const kept = 16 << 10 // enough for the results of a failed multi
	in, header := bufio.NewReaderSize(s, bufferBytes), response{start: make([]byte, 4+4+8+4)}
	for next := 1; ; {
		if _, err := io.ReadFull(in, header.start); err != nil {
			return err
		}
		xid, r := header.intAt(4), response{code: code(header.intAt(16)), size: header.intAt(0) - 16}
		start, err := in.Peek(min(r.size, kept))
		if err != nil {
			return err
		}
		if xid > 0 {
			r.start = append(r.start, start...)
		}
		if _, err := in.Discard(r.size); err != nil {
			return err
		}
		switch {
		case xid == xidPing:
		case xid == xidEvent:
			s.events.Add(1)
		case xid != next || len(s.pending) == 0:
			return fmt.Errorf("got the response to request %d, want %d", xid, next)
		default:
			if err := (<-s.pending)(r); err != nil {
				return err
			}
			<-s.window
			next++
		}
	}
}
