package treecompare

import (
	"context"
	"errors"
	"fmt"
	"net"
	"sync"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/tunnel"
)

// breakable dials connections that a test can close.
type breakable struct {
	mu    sync.Mutex
	conns []net.Conn
}

func (b *breakable) dial(ctx context.Context, addr string, _ tunnel.Purpose) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if err != nil {
		return nil, err
	}
	b.mu.Lock()
	defer b.mu.Unlock()
	b.conns = append(b.conns, conn)
	return conn, nil
}

func (b *breakable) closeAll() {
	b.mu.Lock()
	defer b.mu.Unlock()
	for _, conn := range b.conns {
		_ = conn.Close()
	}
}

func TestRealServersAreComparedAcrossBrokenConnectionsButNotRestarts(t *testing.T) {
	const znodes = 4 * batchSize
	servers, members := startWithChecksums(t, zkserver.Newest, protectedServer)
	require.NoError(t, testtree.Tree{Count: znodes, Batch: 500, Znode: func(n int) (string, []byte) { return fmt.Sprint("/", n), nil }}.Create(t.Context(), servers[0].Connect()))
	for _, compared := range [][]Member{members, byWalk(members)} {
		var network breakable
		var once sync.Once
		steps, client := 0, &zkclient.Client{Dial: network.dial}
		r, err := Compare(t.Context(), client, compared, Options{Password: zkserver.Password, Progress: func(Progress) {
			if steps++; compared[0].AgentAddr == "" || steps == 1 {
				network.closeAll()
			}
		}})
		if err != nil || !r.Equal() || r.Znodes != znodes+4 || r.Checksums != (compared[0].AgentAddr != "") {
			t.Fatalf("after %d steps: %+v, %v", steps, r, err)
		}

		follower := servers[(servers.AwaitLeader()+1)%3]
		r, err = Compare(t.Context(), client, compared, Options{Password: zkserver.Password, Progress: func(Progress) {
			once.Do(func() {
				follower.Stop()
				follower.Start()
			})
		}})
		if !errors.Is(err, zkclient.ErrRejoined) {
			t.Errorf("with a restart: %+v, %v", r, err)
		}
	}
}
