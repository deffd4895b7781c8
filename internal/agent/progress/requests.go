package progress

import (
	"context"
	"errors"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/fourletter"
)

const (
	// retryInterval limits the connections to a server that refuses or ignores them.
	retryInterval = 5 * time.Second
	// refusalTime distinguishes a refused session from one that the server closed for a timeout.
	refusalTime = 3 * time.Second
	// maxQueries stays well below maxClientCnxns and the listen backlog.
	maxQueries = 6
)

// queryStatus sends srvr on new connections. It does not wait for one response before the next query.
func (m *Monitor) queryStatus(ctx context.Context) {
	open := make(chan struct{}, maxQueries)
	var sent time.Time
	for query := 0; query == 0 || sleep(ctx, interval); query++ {
		backingOff := len(open) > 1 && time.Since(sent) < m.server.limit()/2
		if len(open) == cap(open) || backingOff {
			continue
		}
		sent = time.Now()
		open <- struct{}{}
		m.track(func(t *tracker) { t.queries[query] = t.now })
		go func() {
			ctx, cancel := context.WithTimeout(ctx, 2*m.server.limit())
			defer cancel()
			status, err := fourletter.Srvr(ctx, m.server.Addr)
			m.track(func(t *tracker) {
				if err == nil || errors.Is(err, fourletter.ErrNotServing) {
					t.answered(query, status)
				}
				delete(t.queries, query)
			})
			<-open
		}()
	}
}

// sendRequests keeps a session while the server serves. A server that refuses it, for example at its
// connection limit, does respond, and may get no heartbeat.
func (m *Monitor) sendRequests(ctx context.Context) {
	for sleep(ctx, interval) {
		serving := false
		m.track(func(t *tracker) { serving = t.status.Serving() })
		if began := time.Now(); serving && !m.useSession(ctx) && time.Since(began) < refusalTime {
			for range retryInterval / interval {
				m.track((*tracker).excuseRequests)
				m.track(func(t *tracker) { delete(t.due, requests) })
				sleep(ctx, interval)
			}
		}
	}
}

// useSession sends requests until one fails, and reports whether any has completed.
func (m *Monitor) useSession(ctx context.Context) (completed bool) {
	var session zkclient.ProgressSession
	defer func() { session.Close() }()
	if !m.complete(func() (err error) {
		session, err = m.server.Client.OpenProgressSession(ctx, m.server.Addr)
		return err
	}) {
		return false
	}
	for written := time.Now(); ; completed = true {
		request := session.Read
		m.track(func(t *tracker) {
			t.applied(session.Zxid())
			if t.needsHeartbeat() && time.Since(written) >= leaderHeartbeat {
				request, written = session.Heartbeat, time.Now()
			} else if t.status.Mode == "observer" { // a leader drops a silent follower, but not a silent observer
				request = session.Sync
			}
		})
		if !m.complete(request) || !sleep(ctx, interval) {
			return completed
		}
	}
}

// complete runs a request. One that fails stays due.
func (m *Monitor) complete(request func() error) bool {
	m.track(func(t *tracker) { t.begin(requests) })
	if request() != nil {
		m.track(func(t *tracker) { t.committed = false }) // an election closes sessions, and can fall between two queries
		return false
	}
	m.track(func(t *tracker) {
		if t.waited(requests) >= delayedAfter {
			t.excuseRequests() // no heartbeat could be sent meanwhile
		}
		delete(t.due, requests)
		t.completed = t.now
	})
	return true
}
