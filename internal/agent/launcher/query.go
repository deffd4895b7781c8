package launcher

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"net/netip"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

const (
	// queriesReport has the loopback port of QueryListener.java, a space and its token.
	queriesReport = "QUERIES"
	// maxQueries is the number of that listener's threads that answer queries.
	maxQueries = 3
)

// QueryHandler serves [agentapi.QueryPath]. It streams the server's response, and does not authenticate the caller.
func (l *Launcher) QueryHandler() http.Handler {
	running := make(chan struct{}, maxQueries)
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var query agentapi.Query
		err := json.NewDecoder(io.LimitReader(r.Body, 1<<10)).Decode(&query)
		if err == nil {
			err = query.Validate()
		}
		if err != nil {
			http.Error(w, err.Error(), http.StatusBadRequest)
			return
		}
		select {
		case running <- struct{}{}:
			defer func() { <-running }()
			l.forward(r.Context(), w, query)
		default:
			http.Error(w, fmt.Sprintf("%d other queries are in progress; try again when one has ended", maxQueries), http.StatusTooManyRequests)
		}
	})
}

func (l *Launcher) forward(ctx context.Context, w http.ResponseWriter, query agentapi.Query) {
	ctx, cancel := context.WithTimeout(ctx, query.Timeout())
	defer cancel()
	// A caller that stops reading must not keep its slot. This fails only on a closed connection.
	_ = http.NewResponseController(w).SetWriteDeadline(time.Now().Add(query.Timeout() + time.Second))
	conn, err := l.send(ctx, query)
	if err != nil {
		http.Error(w, err.Error(), http.StatusServiceUnavailable)
		return
	}
	w.Header().Set("Content-Type", "application/json")
	if n, _ := io.Copy(w, conn); n == 0 { // the caller detects a partial response as invalid JSON
		http.Error(w, "the server does not respond; kill -3 1 in its container may still log a thread dump", http.StatusGatewayTimeout)
	}
}

// send starts a query. The connection is closed when ctx ends, which also ends the query.
func (l *Launcher) send(ctx context.Context, query agentapi.Query) (*net.TCPConn, error) {
	return l.connect(ctx, fmt.Sprintln(query.Kind, query.Interval.Milliseconds(), query.Depth))
}

// connect sends the token and the start of a request to the server's listener. The connection is closed when ctx ends.
func (l *Launcher) connect(ctx context.Context, request string) (*net.TCPConn, error) {
	l.mu.Lock()
	disabled := l.disabled
	report, _ := l.report(queriesReport)
	l.mu.Unlock()
	if disabled != "" {
		return nil, errors.New("this command needs replay protection, which is off: " + disabled)
	}
	port, token, _ := strings.Cut(report, " ")
	addr, err := netip.ParseAddrPort("127.0.0.1:" + port)
	if err != nil {
		return nil, errors.New("the server has not started, or runs without replay protection; see kubectl zk why")
	}
	conn, err := new(net.Dialer).DialTCP(ctx, "tcp", netip.AddrPort{}, addr)
	if err != nil {
		return nil, fmt.Errorf("connect to the server: %w", err)
	}
	context.AfterFunc(ctx, func() { _ = conn.Close() })
	_, err = io.WriteString(conn, token+" "+request)
	return conn, err
}
