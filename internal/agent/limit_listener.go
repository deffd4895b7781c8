package agent

import (
	"net"
	"slices"
	"sync"
)

// These limit the open connections of each port. Every connection uses memory of the ZooKeeper
// container, and a TLS connection uses more than a plaintext one.
const (
	maxConnections    = 512
	maxTLSConnections = 64
)

// limitListener limits the number of open connections. At the limit it closes the oldest
// connection of the client that has the most, so a flood evicts its own connections.
// netutil.LimitListener would stop accepting instead, and so block the kubelet's probes.
type limitListener struct {
	net.Listener
	limit int

	mu    sync.Mutex
	conns []*limitedConn // oldest first
}

// Accept waits for the next connection.
func (l *limitListener) Accept() (net.Conn, error) {
	conn, err := l.Listener.Accept()
	if err != nil {
		return nil, err
	}
	accepted := &limitedConn{Conn: conn, listener: l, remoteHost: host(conn.RemoteAddr())}
	l.mu.Lock()
	var evicted *limitedConn
	if len(l.conns) >= l.limit {
		evicted = l.evictionCandidate()
	}
	l.conns = append(l.conns, accepted)
	l.mu.Unlock()
	if evicted != nil {
		_ = evicted.Close()
	}
	return accepted, nil
}

// evictionCandidate returns the oldest connection of the host that has the most.
func (l *limitListener) evictionCandidate() *limitedConn {
	count, most := map[string]int{}, 0
	for _, c := range l.conns {
		count[c.remoteHost]++
		most = max(most, count[c.remoteHost])
	}
	return l.conns[slices.IndexFunc(l.conns, func(c *limitedConn) bool { return count[c.remoteHost] == most })]
}

// limitedConn counts against its listener's limit until it is closed.
type limitedConn struct {
	net.Conn
	listener   *limitListener
	remoteHost string
}

// host returns an address without its port.
func host(addr net.Addr) string {
	host, _, err := net.SplitHostPort(addr.String())
	if err != nil {
		return addr.String()
	}
	return host
}

// Close closes the connection and removes it from the listener.
func (c *limitedConn) Close() error {
	c.listener.mu.Lock()
	c.listener.conns = slices.DeleteFunc(c.listener.conns, func(other *limitedConn) bool { return other == c })
	c.listener.mu.Unlock()
	return c.Conn.Close()
}
