package ensemble

import (
	"fmt"
	"strings"
	"time"
)

// followerAnswers caches the result of the write check through followers, which is used when no single leader
// can be queried. The check is a write, so it is not repeated on every reconcile. Losing this state on an
// operator restart costs one extra session.
//
// Elections cannot be detected without a reachable leader, so results expire.
type followerAnswers struct{ memory[followerAnswer] }

// followerAnswer is the cached result of one write check through followers.
type followerAnswer struct {
	who   string // the members that were queried
	began time.Time
	heard bool
}

// Lifetimes of cached write check results.
const (
	// goodFor is how long a successful write check is cached.
	goodFor = time.Minute
	// inVainFor is how long a failed write check is cached. It equals the maximum staleness of the status.
	inVainFor = whileSettled
)

// holds copies the cached result for the same members into the snapshot, and reports whether there was one
// that is still valid.
func (h *followerAnswers) holds(seen *observed, asked []*observedMember) bool {
	last, ok := h.recall(seen.ensemble.UID)
	if !ok || last.who != whoServes(seen, asked) {
		return false
	}
	good := inVainFor
	if last.heard {
		good = goodFor
	}
	// Check both clocks: the monotonic clock stops during suspend, and the wall clock can be set.
	for _, since := range []time.Duration{time.Since(last.began), time.Now().Round(0).Sub(last.began.Round(0))} {
		if since < 0 || since >= good {
			return false
		}
	}
	seen.sessionCommitted = last.heard
	return true
}

// noteAnswer caches the result of a write check that started at the given time.
func (h *followerAnswers) noteAnswer(seen *observed, asked []*observedMember, began time.Time) {
	h.note(seen.ensemble.UID, followerAnswer{whoServes(seen, asked), began, seen.sessionCommitted})
}

// whoServes returns a cache key made of the recorded membership version and each member's container instance.
func whoServes(seen *observed, members []*observedMember) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%x", seen.recorded.Version)
	for _, m := range members {
		fmt.Fprintf(&b, " %d/%s/%d", m.id, m.pod.UID, m.started().UnixNano())
	}
	return b.String()
}
