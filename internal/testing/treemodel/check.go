package treemodel

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"hash/crc32"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"
)

const (
	// parallelReads is the number of reads in progress on the session of a check.
	parallelReads = 64
	// expiryDelay is how long an ephemeral znode may outlive its session. Each election restarts
	// the timeout of a session whose closing was not committed.
	expiryDelay = 2 * time.Minute
)

// Difference is one way in which a server contradicts the model.
type Difference struct{ Path, Problem string }

// String returns the path and the problem.
func (d Difference) String() string { return d.Path + ": " + d.Problem }

// Differences is the error for a tree that differs from the model. It is sorted by path.
type Differences []Difference

// Error returns the number of differences and the first of them.
func (d Differences) Error() string {
	var text strings.Builder
	fmt.Fprintf(&text, "%d differences from the model", len(d))
	for _, one := range d[:min(len(d), 20)] {
		text.WriteString("\n  " + one.String())
	}
	return text.String()
}

// Check pauses the clients, and compares the listings, data, ACLs and versions below the root on
// one server with the model. It waits for the server until the context ends. The error is
// [Differences] if the tree differs, or if any server has refused a valid write. Calls may be concurrent.
func (w *Workload) Check(ctx context.Context, server string) error {
	if err := w.Pause(ctx); err != nil {
		return err
	}
	defer w.Resume()
	// Opening a session is a transaction, so the server applies all earlier ones before it responds.
	conn, done, err := w.options.Connect(ctx, server)
	if err != nil {
		return err
	}
	defer done()
	c := comparison{conn: conn, znodes: w.model.znodes, found: slices.Clone(w.model.unexpected)}
	group, ctx := errgroup.WithContext(ctx)
	group.SetLimit(parallelReads)
	for name, want := range c.znodes {
		group.Go(func() error { return c.compare(ctx, name, want) })
	}
	if err := group.Wait(); err != nil {
		return fmt.Errorf("read the tree of %s: %w", server, err)
	}
	if len(c.found) == 0 {
		return nil
	}
	slices.SortFunc(c.found, func(a, b Difference) int {
		return cmp.Or(cmp.Compare(a.Path, b.Path), cmp.Compare(a.Problem, b.Problem))
	})
	return c.found
}

type comparison struct {
	conn   *zk.Conn
	znodes map[string]*znode
	mutex  sync.Mutex
	found  Differences
}

func (c *comparison) report(name, format string, args ...any) {
	c.mutex.Lock()
	defer c.mutex.Unlock()
	c.found = append(c.found, Difference{name, fmt.Sprintf(format, args...)})
}

// observed is a znode as a server returns it.
type observed struct {
	data     []byte
	acl      []zk.ACL
	stat     *zk.Stat
	children []string
}

func (o *observed) read(conn *zk.Conn, name string) (err error) {
	if o.data, _, err = conn.Get(name); err != nil {
		return err
	}
	if o.acl, o.stat, err = conn.GetACL(name); err != nil || o.stat.NumChildren == 0 {
		return err
	}
	o.children, o.stat, err = conn.Children(name)
	return err
}

func (c *comparison) compare(ctx context.Context, name string, want *znode) error {
	var got observed
	switch err := untilAnswered(ctx, func() error { return got.read(c.conn, name) }); {
	case errors.Is(err, errNoResponse):
		return err
	case errors.Is(err, zk.ErrNoNode):
		return c.absent(ctx, name, "does not exist")
	case err != nil:
		c.report(name, "cannot be read: %v", err)
		return nil
	}
	if crc32.ChecksumIEEE(got.data) != want.checksum {
		c.report(name, "has other data: %.32q", got.data)
	}
	if !slices.Equal(got.acl, want.acl) {
		c.report(name, "has the ACL %v, want %v", got.acl, want.acl)
	}
	c.compareStat(name, got.stat, want)
	return c.compareChildren(ctx, name, got.children, want)
}

func (c *comparison) compareStat(name string, got *zk.Stat, want *znode) {
	field := func(field string, got, want int64) {
		if got != want {
			c.report(name, "has %s %d, want %d", field, got, want)
		}
	}
	field("version", int64(got.Version), int64(want.version))
	field("aversion", int64(got.Aversion), int64(want.aversion))
	if !want.children["ttl"] {
		// Each child counts once for its creation and once for its deletion.
		field("cversion", int64(got.Cversion), int64(2*want.created-got.NumChildren))
	}
	switch {
	case !want.ephemeral():
		field("ephemeralOwner", got.EphemeralOwner, 0)
	case want.owner.session != 0:
		field("ephemeralOwner", got.EphemeralOwner, want.owner.session)
		if at, ended := want.owner.client.sessionEnded[want.owner.session]; ended && time.Since(at) > expiryDelay {
			c.report(name, "exists although its session has expired")
		}
	}
}

func (c *comparison) compareChildren(ctx context.Context, name string, got []string, want *znode) error {
	slices.Sort(got)
	for _, child := range got {
		if !want.children[child] {
			c.report(name+"/"+child, "is listed, but was deleted or never created")
		}
	}
	for child := range want.children {
		if _, listed := slices.BinarySearch(got, child); listed {
			continue
		}
		if err := c.absent(ctx, name+"/"+child, "is not listed by its parent"); err != nil {
			return err
		}
	}
	return nil
}

// absent reports a missing znode, unless the servers may have deleted it themselves.
func (c *comparison) absent(ctx context.Context, name, problem string) error {
	want := c.znodes[name]
	if want.ephemeral() {
		if alive, err := want.owner.alive(ctx); !alive {
			return err
		}
	}
	if !want.collectable() {
		c.report(name, "%s", problem)
	}
	return nil
}
