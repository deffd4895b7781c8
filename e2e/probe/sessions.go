package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"strconv"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
)

const (
	// heldSessionTimeout is Kafka's default.
	heldSessionTimeout = 18 * time.Second
	// heldSessionBuffer replaces the library's two buffers of 1.5 MiB.
	heldSessionBuffer = 1 << 10
	sessionsRoot      = "/sessions"
)

// heldSession owns an ephemeral znode, and watches it.
type heldSession struct {
	conn   *zk.Conn
	path   string
	events <-chan zk.Event
}

// holdSessions opens sessions with the library's own reconnection, and prints a line. When the input ends, it fails
// unless each session still has its znode and its watch.
func holdSessions(ctx context.Context, in io.Reader, out io.Writer, server, count string) error {
	n, err := strconv.Atoi(count)
	if err != nil {
		return fmt.Errorf("number of sessions: %w", err)
	}
	if err := once(ctx, server, func(conn *zk.Conn) error { return ensure(conn, sessionsRoot) }); err != nil {
		return err
	}
	sessions := make([]heldSession, n)
	if err := testtree.Repeat(ctx, n, crowdWidth, func(i int) error { return sessions[i].open(server, i) }); err != nil {
		return err
	}
	fmt.Fprintln(out, "open")
	if _, err := io.Copy(io.Discard, in); err != nil {
		return err
	}
	return testtree.Repeat(ctx, n, crowdWidth, func(i int) error { return sessions[i].check() })
}

func (s *heldSession) open(server string, number int) (err error) {
	s.path = fmt.Sprint(sessionsRoot, "/", number)
	s.conn, _, err = zk.Connect([]string{server}, heldSessionTimeout,
		zk.WithLogger(log.New(io.Discard, "", 0)), zk.WithMaxBufferSize(heldSessionBuffer), zk.WithMaxConnBufferSize(heldSessionBuffer))
	if err == nil {
		_, err = s.conn.Create(s.path, nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
	}
	if err == nil {
		_, _, s.events, err = s.conn.GetW(s.path)
	}
	return err
}

func (s *heldSession) check() error {
	defer s.conn.Close()
	if _, err := s.conn.Set(s.path, []byte("changed"), 0); err != nil {
		return fmt.Errorf("set the ephemeral znode %s: %w", s.path, err)
	}
	select {
	case event := <-s.events:
		return event.Err
	case <-time.After(heldSessionTimeout):
		return fmt.Errorf("the watch on %s did not fire", s.path)
	}
}
