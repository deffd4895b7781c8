package progress

import (
	"cmp"
	"maps"
	"slices"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/fourletter"
)

// check is one kind of work. Its text describes a server that does not do it.
type check string

const (
	requests       check = "has completed no request"
	commits        check = "has applied no transaction"
	logWrites      check = "has logged no transaction"
	connections    check = "has not answered new connections"
	tlsConnections check = "has not answered a TLS connection"
	peerAccepts    check = "has not accepted a connection from another member"
	dataVolume     check = "has had no response from its data volume"
	joining        check = "has not joined a quorum"
)

func threadCheck(name string) check { return check("has not run its thread " + name) }

const (
	// leaderHeartbeat is the time without a transaction after which the leader's agent commits one.
	leaderHeartbeat = 5 * time.Second
	// heartbeat is that time for the other agents, whose leader may have no agent. A transaction is due from then on.
	heartbeat = 7 * time.Second
	// delayedAfter is longer than any wait of a healthy, idle server.
	delayedAfter = 5 * time.Second
	// slowLatency is the latency from which a response shows that the server is overloaded.
	slowLatency = time.Second
	// busyLimit is how long large transactions can explain that none of the agent's requests completes.
	busyLimit = 10 * time.Minute
)

// tracker knows since when each kind of work is due. It does no I/O, and is not safe for concurrent use.
type tracker struct {
	now time.Duration // since the server first responded
	due map[check]time.Duration

	status    fourletter.Status // the zero value while the server does not serve
	served    bool              // since it was started
	committed bool              // in its current role and epoch
	position  string            // in the transaction log
	logged    time.Duration     // when that last changed
	deleted   string            // see [Monitor.DeletedLog]
	completed time.Duration     // when the agent's last request completed, or the role changed
	busyUntil time.Duration     // see [agentapi.Progress.BusyLeader]
	queries   map[int]time.Duration
	lastQuery int // the newest one that was answered

	unreachable       []peer
	hasRequestThreads bool
}

func newTracker() tracker {
	return tracker{due: map[check]time.Duration{}, queries: map[int]time.Duration{}}
}

// begin records that work is due, unless earlier work of this kind still is.
func (t *tracker) begin(c check) {
	if !t.pending(c) {
		t.due[c] = t.now
	}
}

func (t *tracker) pending(c check) bool {
	_, waits := t.due[c]
	return waits
}

// set records whether work is due.
func (t *tracker) set(c check, waits bool) {
	if t.begin(c); !waits {
		delete(t.due, c)
	}
}

// excuse starts the wait for pending work again.
func (t *tracker) excuse(checks ...check) {
	for _, c := range checks {
		if due, waits := t.due[c]; waits {
			t.due[c] = max(due, t.now)
		}
	}
}

// excuseRequests is called when the agent's requests are behind others, or cannot be sent.
func (t *tracker) excuseRequests() { t.excuse(requests, commits, logWrites) }

// excuseBusy is called when a request waits for large transactions, which this server or else its leader applies.
func (t *tracker) excuseBusy(here bool) {
	if t.now-t.completed >= busyLimit {
		return
	}
	t.excuseRequests()
	if here {
		t.busyUntil = t.now + 2*delayedAfter // a busy server also responds slowly to the next query
	}
}

func (t *tracker) busyLeader() bool { return t.leads() && t.now < t.busyUntil }

// answered records the response to a query. A slow response explains the queries that still wait. A fast
// one does not, because only one of several network threads may be stuck.
func (t *tracker) answered(query int, status fourletter.Status) {
	if sent, waits := t.queries[query]; waits && t.now-sent >= slowLatency {
		clear(t.queries)
	}
	delete(t.queries, query)
	if query < t.lastQuery {
		return
	}
	if !status.Serving() {
		status = fourletter.Status{}
	}
	switch {
	case status.Mode != t.status.Mode || status.Epoch() != t.status.Epoch():
		t.excuse(slices.Collect(maps.Keys(t.due))...)
		clear(t.queries)
		t.due[commits], t.due[logWrites], t.logged, t.unreachable = t.now+heartbeat, t.now+heartbeat, t.now, nil
		t.due[joining], t.committed, t.completed = t.now, false, t.now
	case status.Zxid > t.status.Zxid:
		t.due[commits], t.committed = t.now+heartbeat, true
	default:
		status.Zxid = t.status.Zxid // the session can be ahead of a query
	}
	t.lastQuery, t.status, t.served = query, status, t.served || status.Serving()
}

// applied records a zxid from the agent's session. A server at its connection limit answers no query.
func (t *tracker) applied(zxid uint64) {
	if t.status.Serving() && zxid > t.status.Zxid && zxid>>32 == t.status.Zxid>>32 {
		t.status.Zxid, t.due[commits], t.committed = zxid, t.now+heartbeat, true
	}
}

func (t *tracker) logAt(position string) {
	if log := deletedLogIn(position); log != "" {
		t.deleted = log
	}
	if position != t.position {
		t.position, t.logged, t.due[logWrites] = position, t.now, t.now+heartbeat
		t.excuse(joining) // a server first logs its queued transactions
	}
}

// cannotReach records the unreachable voters. One that returns gets the whole limit for an election.
func (t *tracker) cannotReach(peers []peer) {
	if slices.ContainsFunc(t.unreachable, func(p peer) bool {
		return !slices.ContainsFunc(peers, func(other peer) bool { return other.id == p.id })
	}) {
		t.due[joining] = t.now
	}
	t.unreachable = peers
}

func (t *tracker) needsHeartbeat() bool {
	due := min(t.due[commits], t.due[logWrites])
	if t.leads() {
		due -= heartbeat - leaderHeartbeat
	}
	return t.now >= due
}

func (t *tracker) leads() bool { return t.status.Mode == "leader" }

func (t *tracker) logging() bool {
	return t.status.Serving() && t.now-t.logged < heartbeat+delayedAfter
}

func (t *tracker) waited(c check) time.Duration {
	if due, waits := t.due[c]; waits {
		return max(0, t.now-due)
	}
	return 0
}

// longestWait returns the work that has been due for the longest time.
func (t *tracker) longestWait() (check, time.Duration) {
	if !t.status.Serving() {
		return joining, t.now - t.due[joining]
	}
	due := maps.Clone(t.due)
	delete(due, joining)
	if len(t.queries) > 1 { // a single connection can be lost in an election
		due[connections] = slices.Min(slices.Collect(maps.Values(t.queries)))
	}
	oldest := slices.MinFunc(slices.Sorted(maps.Keys(due)), func(a, b check) int { return cmp.Compare(due[a], due[b]) })
	return oldest, max(0, t.now-due[oldest])
}
