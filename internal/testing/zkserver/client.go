package zkserver

import (
	"context"
	"encoding/binary"
	"io"
	"log"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// Dial connects to a loopback port. The connection has a deadline of five seconds.
func Dial(ctx context.Context, port int) (net.Conn, error) {
	dialer := net.Dialer{Timeout: 5 * time.Second}
	connection, err := dialer.DialContext(ctx, "tcp", net.JoinHostPort("127.0.0.1", strconv.Itoa(port)))
	if err == nil {
		err = connection.SetDeadline(time.Now().Add(5 * time.Second))
	}
	return connection, err
}

func awaitListening(tb testing.TB, port int, server *Server) {
	tb.Helper()
	Await(tb, time.Minute, server.Command.Path+" listens", func() bool {
		conn, err := Dial(tb.Context(), port)
		return err == nil && conn.Close() == nil
	}, server)
}

// Session is the wire format of a session in a connect request and its response.
type Session struct {
	Timeout        int32 // in ms; 0 in the response for an expired session
	ID             int64 // 0 requests a new session
	PasswordLength int32
	Password       [16]byte
}

// Handshake opens or resumes a session. A server that is behind lastZxid closes the connection.
func Handshake(conn net.Conn, lastZxid int64, session Session) (Session, error) {
	session.PasswordLength = 16
	err := binary.Write(conn, binary.BigEndian, struct {
		Length, Protocol int32
		LastZxid         int64
		Session
	}{44, 0, lastZxid, session})
	var response struct {
		Length, Protocol int32
		Session
	}
	if err == nil {
		err = binary.Read(conn, binary.BigEndian, &response)
	}
	return response.Session, err
}

// HasSession reports whether a server grants a session, which requires that it serves and can write its log.
func HasSession(ctx context.Context, port int) bool {
	conn, err := Dial(ctx, port)
	if err != nil {
		return false
	}
	defer conn.Close()
	session, err := Handshake(conn, 0, Session{Timeout: 10_000})
	return err == nil && session.ID != 0
}

// Connect returns a client of comma-separated addresses, which is closed when the test ends.
// Its session timeout is the server's maxSessionTimeout, up to 20 minutes.
func Connect(tb testing.TB, addrs string, options ...func(*zk.Conn)) *zk.Conn {
	tb.Helper()
	client, _, err := zk.Connect(strings.Split(addrs, ","), 20*time.Minute, zk.WithLogger(log.New(io.Discard, "", 0)), func(c *zk.Conn) {
		for _, option := range options {
			option(c)
		}
	})
	require.NoError(tb, err)
	tb.Cleanup(client.Close)
	return client
}

// Create creates empty persistent znodes with the open ACL.
func Create(tb testing.TB, client *zk.Conn, paths ...string) {
	tb.Helper()
	for _, path := range paths {
		require.NoError(tb, require.Err(client.Create(path, nil, 0, zk.WorldACL(zk.PermAll))))
	}
}
