package launcher

import (
	"context"
	"crypto/hmac"
	"io"
	"net"
	"net/http"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/tunnel"
)

// maxChecksumScans is the number of the listener's threads that compute checksums: one for the operator, and one for a user.
const maxChecksumScans = 2

// ChecksumsHandler serves [agentapi.ChecksumsPath]. Its pattern must end with the wildcard "signature".
func (l *Launcher) ChecksumsHandler(superuserDigest func() string) http.Handler {
	running := make(chan struct{}, maxChecksumScans)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		digest := superuserDigest()
		if digest == "" || !hmac.Equal([]byte(r.PathValue("signature")), []byte(agentapi.ChecksumsSignature(digest))) {
			http.Error(w, "the signature is wrong", http.StatusForbidden)
			return
		}
		if !l.Status(false).Checksums {
			http.Error(w, "checksums need replay protection", http.StatusNotFound)
			return
		}
		select {
		case running <- struct{}{}:
			defer func() { <-running }()
			l.tunnelChecksums(r.Context(), w, digest)
		default:
			http.Error(w, "other comparisons are in progress", http.StatusTooManyRequests)
		}
	})
}

func (l *Launcher) tunnelChecksums(ctx context.Context, w http.ResponseWriter, digest string) {
	conn, _, err := http.NewResponseController(w).Hijack()
	if err != nil {
		http.Error(w, err.Error(), http.StatusInternalServerError)
		return
	}
	_, _ = io.WriteString(conn, "HTTP/1.1 101 Switching Protocols\r\nConnection: Upgrade\r\nUpgrade: TLS/1.3\r\n\r\n") // the tunnel notices a failure
	tunnel.Serve(ctx, conn, digest, func(context.Context, tunnel.Purpose) (net.Conn, error) {
		return l.connect(ctx, "checksums ")
	})
}
