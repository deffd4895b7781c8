package main

import (
	"context"
	"sync/atomic"
	"time"

	"golang.org/x/sync/errgroup"
)

// run writes, reads and watches until the context ends.
func run(ctx context.Context, out *printer, members []member) error {
	addrs := make([]string, 0, len(members))
	for _, m := range members {
		addrs = append(addrs, m.addr)
	}
	var acked atomic.Int64
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return write(ctx, out, addrs, &acked) })
	group.Go(func() error { return serveWorkload(ctx, addrs...) })
	group.Go(func() error { return watch(ctx, out, members) })
	for _, m := range members {
		group.Go(func() error { return read(ctx, out, m, &acked) })
	}
	return group.Wait()
}

// runOneSession runs the workload and oneSession through a Service.
func runOneSession(ctx context.Context, out *printer, service string) error {
	group, ctx := errgroup.WithContext(ctx)
	group.Go(func() error { return oneSession(ctx, out, service) })
	group.Go(func() error { return serveWorkload(ctx, service) })
	return group.Wait()
}

// every calls a function at a steady pace until the context ends.
func every(ctx context.Context, pace time.Duration, f func() error) error {
	ticker := time.NewTicker(pace)
	defer ticker.Stop()
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-ticker.C:
			if err := f(); err != nil {
				return err
			}
		}
	}
}
