package agentapi

import (
	"fmt"
	"slices"
	"time"
)

// QueryPath is where the superuser posts a [Query] on [BackupPort], and gets a [QueryResult].
const QueryPath = "/query"

// QueryKind selects what a running server reports.
type QueryKind string

// The kinds of [Query].
const (
	QueryClients   QueryKind = "clients"   // what each client address holds now
	QueryWrites    QueryKind = "writes"    // the writes during an interval
	QueryThreads   QueryKind = "threads"   // a thread dump
	QueryHistogram QueryKind = "histogram" // the live objects by class, which pauses the JVM
)

// The limits of a [Query].
const (
	MaxQueryInterval = 10 * time.Minute
	MaxQueryDepth    = 100
)

// Query is a request for diagnostic data.
type Query struct {
	Kind QueryKind `json:"kind"`
	// Interval is how long writes are counted.
	Interval time.Duration `json:"interval,omitempty"`
	// Depth groups all writes of the ensemble by this many path components. If it is 0, the writes of
	// this member's clients are grouped by address.
	Depth int `json:"depth,omitempty"`
}

// Validate checks the kind and the limits.
func (q Query) Validate() error {
	switch {
	case !slices.Contains([]QueryKind{QueryClients, QueryWrites, QueryThreads, QueryHistogram}, q.Kind):
		return fmt.Errorf("unknown query %q", q.Kind)
	case q.Interval < 0 || q.Interval > MaxQueryInterval:
		return fmt.Errorf("the interval %s is out of range: use at most %s", q.Interval, MaxQueryInterval)
	case q.Depth < 0 || q.Depth > MaxQueryDepth:
		return fmt.Errorf("the depth %d is out of range: use at most %d", q.Depth, MaxQueryDepth)
	}
	return nil
}

// Timeout is how long the agent waits for the server.
func (q Query) Timeout() time.Duration {
	if q.Kind == QueryHistogram {
		return 2 * time.Minute
	}
	return q.Interval + 20*time.Second
}

// QueryResult is the server's response to a [Query].
type QueryResult struct {
	// Error is why the server has no result.
	Error string `json:"error,omitempty"`
	// Text is a thread dump or a histogram.
	Text string `json:"text,omitempty"`
	// Rows has client addresses or paths as keys. Keys in parentheses are neither.
	Rows map[string]Load `json:"rows,omitempty"`
	// Seconds is the measured length of the interval.
	Seconds float64 `json:"seconds,omitempty"`
	// WatchesUnknown means that the server's watch manager cannot count by client.
	WatchesUnknown bool `json:"watchesUnknown,omitempty"`
}

// Load has the counters of one client address or path. See docs/operations/load.md.
type Load struct {
	Writes int64 `json:"writes"`
	Bytes  int64 `json:"bytes"`
	// Znodes counts those that a client created and no client has deleted. For a path, it is creates minus deletes.
	Znodes            int64 `json:"znodes"`
	Connections       int64 `json:"connections"`
	Requests          int64 `json:"requests"`
	Ephemerals        int64 `json:"ephemerals"`
	DataWatches       int64 `json:"dataWatches"`
	ChildWatches      int64 `json:"childWatches"`
	PersistentWatches int64 `json:"persistentWatches"`
}
