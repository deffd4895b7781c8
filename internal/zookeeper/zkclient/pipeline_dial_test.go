package zkclient

import (
	"context"
	"errors"
	"net"
	"testing"
	"testing/synctest"

	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/tunnel"
)

func TestADialTimeoutIsNoInterrupt(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := &Client{Dial: func(ctx context.Context, _ string, _ tunnel.Purpose) (net.Conn, error) {
			<-ctx.Done()
			return nil, ctx.Err()
		}}
		if _, err := c.openAnonymous(t.Context(), "zk-0"); !errors.Is(err, ErrNoSession) || errors.Is(err, context.Canceled) {
			t.Errorf("got %v", err)
		}
	})
}
