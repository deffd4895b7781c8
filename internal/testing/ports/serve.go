package ports

import (
	"net"
	"testing"
)

// Serve handles each connection to an address in its own goroutine, and then closes it. It listens until the test ends.
func Serve(tb testing.TB, address string, handle func(net.Conn)) net.Addr {
	tb.Helper()
	listener, err := new(net.ListenConfig).Listen(tb.Context(), "tcp", address)
	if err != nil {
		tb.Fatal(err)
	}
	tb.Cleanup(func() { _ = listener.Close() })
	go func() {
		for conn, err := listener.Accept(); err == nil; conn, err = listener.Accept() {
			go func() {
				defer conn.Close()
				handle(conn)
			}()
		}
	}()
	return listener.Addr()
}
