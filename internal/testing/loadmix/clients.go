package loadmix

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"sync/atomic"
	"time"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"
)

const (
	// shortTimeout is that of the sessions that expire.
	shortTimeout = 10 * time.Second
	// startSpread is the time in which the clients of a group start. In step, they would share each cached response.
	startSpread = 2 * time.Second
)

// clients are the sessions of a group.
type clients struct {
	*run
	group
	root     string // the parent of the group's znodes
	sessions []*session
}

func (c *clients) path(client, n int) string {
	return fmt.Sprintf("%s/%03d-%0*d", c.root, client, c.name-4, n)
}

// each runs a function for all clients at once.
func (c *clients) each(do func(client int, s *session) error) error {
	var all errgroup.Group
	for i, s := range c.sessions {
		all.Go(func() error { return do(i, s) })
	}
	if err := all.Wait(); err != nil {
		return fmt.Errorf("%s: %w", c.kind, err)
	}
	return nil
}

// connect opens the sessions, and sets their watches.
func (c *clients) connect(ctx context.Context) error {
	addrs := map[target][]string{targetLeader: c.Addrs[:1], targetFollower: c.Addrs[1:2], targetAll: c.Addrs}[c.target]
	timeout := sessionTimeout
	if c.kind == kindExpire {
		timeout = shortTimeout
	}
	if slices.Contains(watchKinds, c.kind) {
		c.window = setupWindow
	}
	for i := range c.clients {
		s, err := dial(ctx, addrs[i%len(addrs)], c.TLS, timeout, c.window)
		if err != nil {
			return err
		}
		c.sessions = append(c.sessions, s)
	}
	return c.each(func(_ int, s *session) error {
		err := s.sync()
		if c.kind == kindWatch {
			return errors.Join(err, s.call(request{opAddWatch, record{}.text(watchedRoot).int(watchRecursive)}, succeeds))
		}
		for n := 0; c.kind == kindWatchOnce && n < c.requests && err == nil; n++ {
			err = s.send(read(opExists, c.path(0, n), true), func(r response) error {
				if r.code != codeNoNode {
					return fmt.Errorf("exists returned the code %d for an absent znode", int(r.code))
				}
				return nil
			})
		}
		return errors.Join(err, s.sync())
	})
}

// load returns when each client that reads has all its responses.
func (c *clients) load(ctx context.Context) error {
	now := time.Now()
	paces := map[pace]*pacing{paceSlow: {c.rate, now.Add(loadTime)}, pacePaused: {0, now.Add(pauseTime)}, paceStalled: {0, now.Add(mixLimit)}}
	for _, s := range c.sessions {
		s.pacing.Store(paces[c.pace])
	}
	switch {
	case c.kind == kindWatch:
		return nil
	case c.kind == kindWatchOnce:
		return c.createAll(ctx, c.requests, 200, func(n int) change { return create(c.path(0, n), 0, 0) })
	case c.pace == paceStalled:
		go func() { _ = c.each(c.work) }() // the server may close these connections
		return nil
	}
	if err := c.each(c.work); err != nil || (c.kind != kindClose && c.kind != kindExpire) {
		return err
	}
	return c.endSessions(ctx)
}

func (c *clients) work(client int, s *session) error {
	s.wait(startSpread * time.Duration(client) / time.Duration(c.clients))
	step := c.stepOf(client, s)
	for n := 0; n < c.requests && time.Since(c.began) < loadTime; n++ {
		if err := step(n); err != nil {
			return err
		}
	}
	return s.sync()
}

// stepOf returns the function that sends a client's nth request.
func (c *clients) stepOf(client int, s *session) func(n int) error {
	value := func(n int) string { return valuePath((client*c.requests + n) % c.mix.values) }
	whole := atLeast(c.mix.responseBytes(c.group))
	switch c.kind {
	case kindGet:
		return func(n int) error { return s.send(read(opGetData, value(n), false), whole) }
	case kindMultiRead:
		return func(n int) error {
			parts := make([]request, c.batch)
			for i := range parts {
				parts[i] = read(opGetData, value(n*c.batch+i), false)
			}
			return s.send(multi(opMultiRead, parts), whole)
		}
	case kindList:
		return func(int) error { return s.send(read(opChildren, listedRoot, false), whole) }
	case kindListWithStat:
		return func(int) error { return s.send(read(opChildrenStat, listedRoot, false), whole) }
	case kindSet:
		return func(n int) error { return c.model.write(s, rewrite(value(n), c.data), 0, nil) }
	case kindACL:
		return func(n int) error {
			if err := c.model.write(s, setACL(value(n), c.batch, fmt.Sprintf("%s-%d-%d", c.root, client, n)), 0, nil); err != nil {
				return err
			}
			return s.send(request{opGetACL, record{}.text(value(n))}, succeeds)
		}
	case kindClose, kindExpire:
		owned := 0
		return func(n int) error {
			ephemerals := batch(n*c.batch, c.batch, func(i int) change { return create(c.path(client, i), 0, zk.FlagEphemeral) })
			owned += ephemerals.ephemeral
			return c.model.write(s, ephemerals, owned, nil)
		}
	default:
		return c.churn(client, s)
	}
}

// churn creates znodes, and deletes every second batch once it is acknowledged.
func (c *clients) churn(client int, s *session) func(n int) error {
	created := make(chan int, c.requests)
	return func(n int) error {
		for len(created) > 0 {
			deletion := batch(<-created*c.batch, c.batch, func(i int) change { return remove(c.path(client, i), c.data) })
			if err := c.model.write(s, deletion, 0, nil); err != nil {
				return err
			}
		}
		creation := batch(n*c.batch, c.batch, func(i int) change { return create(c.path(client, i), c.data, 0) })
		return c.model.write(s, creation, 0, func(acknowledged bool) {
			if acknowledged && n%2 == 0 {
				created <- n
			}
		})
	}
}

func atLeast(bytes int) func(response) error {
	return func(r response) error {
		if r.code == codeOK && r.size < bytes {
			return fmt.Errorf("a response has %d bytes, want at least %d", r.size, bytes)
		}
		return r.code.err()
	}
}

// endSessions closes or abandons the sessions, and waits until their ephemeral znodes are gone.
func (c *clients) endSessions(ctx context.Context) error {
	err := c.each(func(_ int, s *session) error {
		defer s.end(errEnded)
		if c.kind == kindExpire {
			return nil
		}
		return s.call(request{op: opClose}, succeeds)
	})
	if err != nil {
		return err
	}
	c.sessions = nil
	c.model.endSessions(c.root)
	s, err := c.open(ctx, 0)
	var left atomic.Int64
	for left.Store(1); err == nil && left.Load() > 0 && s.wait(pollPeriod); {
		err = s.call(read(opExists, c.root, false), func(r response) error {
			if r.code == codeOK {
				left.Store(int64(r.stat().Children))
			}
			return r.code.err()
		})
	}
	return err
}

// check expects that the clients that read still have their sessions, and got each event once.
func (c *clients) check() error {
	if c.pace == paceStalled {
		return nil
	}
	znodes, events := c.model.snapshot()
	want := map[kind]int{kindWatch: events - c.setupEvents, kindWatchOnce: znodes[c.root].Children}[c.kind]
	return c.each(func(_ int, s *session) error {
		if err := s.sync(); err != nil {
			return err
		}
		if got := int(s.events.Load()); got != want {
			return fmt.Errorf("a client got %d events, want %d", got, want)
		}
		return nil
	})
}
