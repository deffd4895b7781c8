// Package testtree creates and reads the znodes of tests and benchmarks.
package testtree

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"path"
	"slices"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"
)

// Tree describes znodes with the open ACL, numbered from 0.
type Tree struct {
	Count int
	// Znode returns the path and the data of a znode. It may be called concurrently.
	Znode func(i int) (path string, data []byte)
	// Flags are those of each create request.
	Flags int32
	// Batch is the number of znodes in one multi request. Zero sends single requests.
	Batch int
	// Concurrency is the number of requests in flight. The default is 1.
	Concurrency int
}

// Create creates the znodes through the sessions in turn. Their parents must exist.
func (t Tree) Create(ctx context.Context, sessions ...*zk.Conn) error {
	batch, open := max(t.Batch, 1), zk.WorldACL(zk.PermAll)
	return Repeat(ctx, (t.Count+batch-1)/batch, max(t.Concurrency, 1), func(n int) error {
		conn := sessions[n%len(sessions)]
		if t.Batch == 0 {
			name, data := t.Znode(n)
			_, err := conn.Create(name, data, t.Flags, open)
			return err
		}
		requests := make([]any, min(batch, t.Count-n*batch)) // the client library's type
		for i := range requests {
			name, data := t.Znode(n*batch + i)
			requests[i] = &zk.CreateRequest{Path: name, Data: data, Acl: open, Flags: t.Flags}
		}
		_, err := conn.Multi(requests...)
		return err
	})
}

// Repeat sends numbered requests concurrently, and stops at the first error.
func Repeat(ctx context.Context, count, concurrency int, request func(n int) error) error {
	group, running := errgroup.WithContext(ctx)
	group.SetLimit(concurrency)
	for n := 0; n < count && running.Err() == nil; n++ {
		group.Go(func() error {
			if err := request(n); err != nil {
				return fmt.Errorf("request %d of %d: %w", n+1, count, err)
			}
			return nil
		})
	}
	return errors.Join(group.Wait(), ctx.Err())
}

// Random returns data that does not compress.
func Random(size int) []byte {
	data := make([]byte, size)
	_, _ = rand.Read(data) // never fails
	return data
}

// Znode is all that a client can read of a znode.
type Znode struct {
	Data string
	ACL  []zk.ACL
	Stat zk.Stat
}

// Walk visits root and its descendants, parents first and siblings in sorted order.
func Walk(conn *zk.Conn, root string, visit func(path string, z Znode)) error {
	data, stat, errData := conn.Get(root)
	acl, _, errACL := conn.GetACL(root)
	children, _, errChildren := conn.Children(root)
	if err := cmp.Or(errData, errACL, errChildren); err != nil {
		return fmt.Errorf("read %s: %w", root, err)
	}
	visit(root, Znode{string(data), acl, *stat})
	slices.Sort(children)
	for _, child := range children {
		if err := Walk(conn, path.Join(root, child), visit); err != nil {
			return err
		}
	}
	return nil
}
