// Package reach connects to a server in plaintext, with a fallback to TLS.
package reach

import (
	"context"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net"
	"os"
	"syscall"
)

// PEM files in the probe's Pod. Without them there is no fallback.
const (
	Authority = "/probe/authority.pem" // the servers' CA
	Pair      = "/probe/pair.pem"      // the client's certificate and key
)

// Dial connects in plaintext. If the connection is refused, it uses TLS on port 2281.
func Dial(ctx context.Context, addr string) (net.Conn, error) {
	conn, err := new(net.Dialer).DialContext(ctx, "tcp", addr)
	if !errors.Is(err, syscall.ECONNREFUSED) {
		return conn, err
	}
	pair, noPair := tls.LoadX509KeyPair(Pair, Pair)
	authority, noAuthority := os.ReadFile(Authority)
	if noPair != nil || noAuthority != nil {
		return nil, err
	}
	config := &tls.Config{Certificates: []tls.Certificate{pair}, RootCAs: x509.NewCertPool()}
	config.RootCAs.AppendCertsFromPEM(authority)
	host, _, _ := net.SplitHostPort(addr)
	return (&tls.Dialer{Config: config}).DialContext(ctx, "tcp", net.JoinHostPort(host, "2281"))
}
