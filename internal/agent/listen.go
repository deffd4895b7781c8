package agent

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"time"
)

// serve serves short requests until the process exits.
func serve(ctx context.Context, address string, handler http.Handler) error {
	return listen(ctx, address, &http.Server{Handler: handler, ReadHeaderTimeout: headerTimeout, ReadTimeout: 5 * time.Second, WriteTimeout: 10 * time.Second})
}

// headerTimeout limits the time to read a request's headers.
const headerTimeout = 2 * time.Second

// listen serves requests until the process exits.
func listen(ctx context.Context, address string, server *http.Server) error {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return err
	}
	server.MaxHeaderBytes = 4 << 10
	server.SetKeepAlivesEnabled(server.IdleTimeout > 0)
	limited := net.Listener(&limitListener{Listener: listener, limit: maxConnections})
	if server.TLSConfig != nil {
		limited = tls.NewListener(&limitListener{Listener: listener, limit: maxTLSConnections}, server.TLSConfig)
	}
	go func() {
		if err := server.Serve(limited); err != nil {
			logf("stopped listening on %s: %v", address, err)
		}
	}()
	return nil
}
