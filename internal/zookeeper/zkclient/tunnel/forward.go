package tunnel

import (
	"context"
	"errors"
	"fmt"
	"io"
	"math/rand/v2"
	"net"
	"time"
)

// attemptTimeout bounds the connection to one of several agents.
const attemptTimeout = 2 * time.Second

// Forward relays a client's connection to the server of any member to which the host in addr resolves, and
// then closes it. The client's bytes go only to an agent that has proved its key.
func Forward(ctx context.Context, client net.Conn, addr, password string) error {
	defer client.Close()
	server, err := dialAny(ctx, addr, password)
	if err != nil {
		return err
	}
	defer server.Close()
	go func() {
		_, _ = io.Copy(server, client)
		_ = server.Close()
	}()
	_, _ = io.Copy(client, server) // the client reports a lost connection
	return nil
}

// dialAny tries the members in random order, so that a client which reconnects leaves a server that does not serve.
func dialAny(ctx context.Context, addr, password string) (net.Conn, error) {
	host, port, err := net.SplitHostPort(addr)
	if err != nil {
		return nil, err
	}
	ips, err := net.DefaultResolver.LookupHost(ctx, host)
	for _, i := range rand.Perm(len(ips)) { //nolint:gosec // The order is no secret.
		attempt, cancel := context.WithTimeout(ctx, attemptTimeout)
		conn, failure := Dial(attempt, net.JoinHostPort(ips[i], port), password, Shell)
		if cancel(); failure == nil {
			return conn, nil
		}
		err = errors.Join(err, fmt.Errorf("%s: %w", ips[i], failure))
	}
	return nil, err
}
