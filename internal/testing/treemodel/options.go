package treemodel

import (
	"cmp"
	"context"
	"errors"
	"net"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"
)

// Options configure a workload. Only Servers is required.
type Options struct {
	// Servers are the HOST:PORT addresses that the clients write through.
	Servers []string
	// Connect opens a session, for example with TLS or credentials. The session must reconnect
	// by itself, and be closed by done or by the end of the context.
	Connect func(ctx context.Context, servers ...string) (conn *zk.Conn, done func(), err error) `json:"-"`
	// Root is the znode that the workload creates and owns. The default is /model.
	Root string
	// Seed determines the requests of each client.
	Seed uint64
	// Clients is the number of sessions, each with its own subtree. The default is 4.
	Clients int
	// Rate limits the writes per second of all clients together. Zero means no limit.
	Rate int
	// Fill is the number of znodes of FillBytes each that Start creates. The clients recreate
	// each of them once, and then continue with small new ones.
	Fill, FillBytes int
	// Reuse recreates the filled znodes repeatedly, which slows the growth of the tree. It can
	// overwrite a difference, so check more often than every 3*Fill writes.
	Reuse bool
	// TTL adds TTL znodes. The servers need extendedTypesEnabled.
	TTL bool
	// NoNewACLs uses only the open ACL. An unmodified follower then loses children silently, whereas
	// new ACLs make it reject one snapshot after another with "Failed to fetch acls".
	NoNewACLs bool
	// Unprotected omits what an unmodified ZooKeeper can lose when it replays transactions over
	// a snapshot: recreated parents and new ACLs.
	Unprotected bool
	// Dial replaces the dialer, unless Connect is set.
	Dial zk.Dialer `json:"-"`
}

func (o Options) withDefaults() (Options, error) {
	o.Root, o.Clients = cmp.Or(o.Root, "/model"), cmp.Or(o.Clients, 4)
	if o.Dial == nil {
		o.Dial = net.DialTimeout
	}
	if o.Connect == nil {
		o.Connect = o.connect
	}
	switch {
	case len(o.Servers) == 0:
		return o, errors.New("the workload needs at least one address in Servers")
	case min(o.Clients, o.Rate, o.Fill, o.FillBytes) < 0:
		return o, errors.New("the options Clients, Rate, Fill and FillBytes must not be negative")
	case o.Reuse && o.Fill < o.Clients:
		return o, errors.New("the option Reuse needs a Fill of at least one znode per client")
	}
	return o, nil
}

func (o Options) connect(ctx context.Context, servers ...string) (*zk.Conn, func(), error) {
	conn, _, err := zk.Connect(slices.Clone(servers), 20*time.Second, zk.WithLogger(discard{}), zk.WithDialer(o.Dial))
	if err != nil {
		return nil, nil, err
	}
	stop := context.AfterFunc(ctx, conn.Close)
	return conn, func() { stop(); conn.Close() }, nil
}

type discard struct{}

// Printf drops a log line of the client library.
func (discard) Printf(string, ...any) {}
