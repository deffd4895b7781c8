package resolve

import (
	"context"
	"errors"
	"net"
	"os"
	"strconv"
	"syscall"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// connectTimeout is shorter than the time for which the operator waits for an agent.
const connectTimeout = 1500 * time.Millisecond

// connect opens and closes a connection to a member's peer port. It uses the system resolver, as the server does.
// The kernel completes the handshake even for a stuck server, so it also waits until the server closes its end.
func connect(ctx context.Context, host string, port int) agentapi.Connection {
	deadline := time.Now().Add(connectTimeout)
	conn, err := (&net.Dialer{Deadline: deadline}).DialContext(ctx, "tcp", net.JoinHostPort(host, strconv.Itoa(port)))
	if err != nil {
		return agentapi.Connection{Port: port, Error: err.Error(), Refused: errors.Is(err, syscall.ECONNREFUSED)}
	}
	defer conn.Close()
	if tcp, ok := conn.(*net.TCPConn); ok && tcp.CloseWrite() == nil && tcp.SetDeadline(deadline) == nil {
		if _, err := tcp.Read(make([]byte, 1)); errors.Is(err, os.ErrDeadlineExceeded) {
			return agentapi.Connection{Port: port, Error: "the server did not accept the connection"}
		}
	}
	return agentapi.Connection{Port: port, Established: true}
}
