package agent

import (
	"context"
	"crypto/tls"
	"net"
	"net/http"
	"time"
)

// serve answers short requests until the process ends.
func serve(ctx context.Context, address string, handler http.Handler) error {
	return listen(ctx, address, &http.Server{Handler: handler, ReadHeaderTimeout: headTimeout, ReadTimeout: 5 * time.Second, WriteTimeout: 10 * time.Second})
}

// headTimeout is how long whoever asks may take to say what for.
const headTimeout = 2 * time.Second

// listen answers requests until the process ends.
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
