package main

import (
	"context"
	"fmt"
	"io"
	"sync/atomic"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/session"
)

// Each server gets as many concurrent requests as its default globalOutstandingLimit.
const (
	saturateSessions = 4
	saturateWidth    = 250
	saturatePath     = "/saturate"
)

// saturate reads and overwrites one znode as fast as the servers respond, and prints the numbers of
// completed reads and writes. Only one session per server writes, because a write delays its session's reads.
func saturate(ctx context.Context, out io.Writer, duration string, servers []string) error {
	length, err := time.ParseDuration(duration)
	if err != nil {
		return fmt.Errorf("duration of the load: %w", err)
	}
	if err := overwrite(ctx, servers[0], saturatePath, "1", "0"); err != nil {
		return err
	}
	ctx, cancel := context.WithTimeout(ctx, length)
	defer cancel()
	var reads, writes atomic.Int64
	for i := range saturateSessions * len(servers) {
		conn, _, err := session.Connect(ctx, servers[i%len(servers)])
		if err != nil {
			return err
		}
		completed, request := &reads, func() error { _, _, err := conn.Get(saturatePath); return err }
		if i < len(servers) {
			completed, request = &writes, func() error { _, err := conn.Set(saturatePath, []byte("load"), -1); return err }
		}
		for range saturateWidth {
			go repeat(ctx, request, completed)
		}
	}
	<-ctx.Done()
	_, err = fmt.Fprintln(out, reads.Load(), writes.Load())
	return err
}

// repeat continues after an error, because an overloaded server can drop a connection.
func repeat(ctx context.Context, request func() error, completed *atomic.Int64) {
	for ctx.Err() == nil {
		if request() == nil {
			completed.Add(1)
			continue
		}
		select {
		case <-ctx.Done():
		case <-time.After(time.Second):
		}
	}
}
