package main

import (
	"context"
	"crypto/rand"
	"fmt"
	"strconv"
	"time"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"
)

const (
	// fillTimeout bounds the making of a tree.
	fillTimeout = 10 * time.Minute
	// fillSize is that of each of its znodes, in bytes.
	fillSize = 2000
)

// fill makes a tree of some megabytes. Its data is random, so a backup of it is no smaller.
func fill(ctx context.Context, server, megabytes string) error {
	size, err := strconv.Atoi(megabytes)
	if err != nil {
		return fmt.Errorf("megabytes of the tree: %w", err)
	}
	return within(ctx, fillTimeout, server, func(conn *zk.Conn) error {
		if _, err := conn.Create("/tree", nil, 0, zk.WorldACL(zk.PermAll)); err != nil {
			return fmt.Errorf("create /tree: %w", err)
		}
		var group errgroup.Group
		group.SetLimit(crowdWidth)
		for n := range size * 1e6 / fillSize {
			group.Go(func() error {
				data := make([]byte, fillSize)
				_, _ = rand.Read(data)
				_, err := conn.Create(fmt.Sprint("/tree/", n), data, 0, zk.WorldACL(zk.PermAll))
				return err
			})
		}
		return group.Wait()
	})
}
