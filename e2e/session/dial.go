package session

import (
	"context"
	"crypto/tls"
	"net"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/reach"
)

// connect is the library's dialer with a limit on every read.
func (l limits) connect(ctx context.Context, addr string) (conn net.Conn, err error) {
	ctx, cancel := context.WithTimeout(ctx, l.dial)
	defer cancel()
	if l.secure != nil {
		conn, err = (&tls.Dialer{Config: l.secure}).DialContext(ctx, "tcp", addr)
	} else {
		conn, err = reach.Dial(ctx, addr)
	}
	if err != nil {
		return nil, err
	}
	return cappedConn{conn, l.session * 2 / 3}, nil
}

// cappedConn limits read deadlines. The library would wait ten times its usual timeout for the handshake of a frozen server.
type cappedConn struct {
	net.Conn

	timeout time.Duration
}

// SetReadDeadline caps the deadline at the library's usual read timeout.
func (c cappedConn) SetReadDeadline(deadline time.Time) error {
	if limit := time.Now().Add(c.timeout); deadline.After(limit) {
		deadline = limit
	}
	return c.Conn.SetReadDeadline(deadline)
}
