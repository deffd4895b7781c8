package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// queryFollowers queries the serving members for the committed configuration when no single leader can be
// queried. The query creates a session, so a response proves that some server is leading and committing. That
// shows that clients are served, but does not permit any step.
//
// If a member reports a configuration that differs from the members record, its leader may be a non-member.
// The response is then used only if it contains a foreign voter. Otherwise a member is about to become the
// leader and can be queried directly.
func (r *Observer) queryFollowers(ctx context.Context, snap *state.Snapshot) {
	uid := snap.Ensemble.UID
	asked, doubt := servingMembers(snap)
	switch {
	case len(asked) == 0:
		return
	case !doubt || r.ignoredReports.ignores(uid, allFollowers):
		if state.MayServeWhileUnreachable(snap.Facts.QuorumMissing()) && !r.followerChecks.load(snap, asked) {
			r.queryCommitted(ctx, snap, asked)
		}
		return
	}
	committed := r.queryCommitted(ctx, snap, asked)
	if !snap.SessionCommitted {
		r.ignoredReports.ignore(uid, allFollowers, followersIgnoredFor)
		return
	}
	if known, _ := classifyCommitted(snap, committed); known.ForeignVoters == 0 {
		r.ignoredReports.ignore(uid, allFollowers, ignoredFor)
		return
	}
	setCommitted(snap, committed)
	snap.Facts.Commits, snap.Facts.RecordSuspect = true, true
}

// servingMembers returns the serving members, most recently started first, and whether their leader may be a
// non-member.
func servingMembers(snap *state.Snapshot) (following []*state.Member, doubt bool) {
	leads := snap.AnyMember(func(m *state.Member) bool { return m.Health == plan.Leading })
	for i := range snap.Members {
		if m := &snap.Members[i]; m.Health.Serves() {
			following = append(following, m)
			doubt = doubt || !leads && (snap.Facts.Record == nil || reportsOtherMembership(snap, m))
		}
	}
	slices.SortStableFunc(following, func(a, b *state.Member) int { return containerStartedAt(b).Compare(containerStartedAt(a)) })
	return following, doubt
}

// queryCommitted queries the first member for the committed configuration, and all the others if that fails. It
// records whether any member responded.
func (r *Observer) queryCommitted(ctx context.Context, snap *state.Snapshot, asked []*state.Member) zkconfig.Membership {
	began := time.Now()
	committed := r.newestMembership(ctx, snap, asked[:1])
	if len(committed.Servers) == 0 {
		committed = r.newestMembership(ctx, snap, asked[1:])
	}
	snap.SessionCommitted = len(committed.Servers) > 0
	r.followerChecks.store(snap, asked, began)
	return committed
}

// newestMembership queries the members in parallel and returns the newest committed configuration. The result is empty
// if none responds.
func (r *Observer) newestMembership(ctx context.Context, snap *state.Snapshot, members []*state.Member) zkconfig.Membership {
	answers := make([]zkconfig.Membership, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		asking.Go(func() {
			if answer, err := r.zooKeeper(snap).Membership(ctx, m.Target().ClientAddr); err == nil {
				answers[i] = answer
			}
		})
	}
	asking.Wait()
	var newest zkconfig.Membership
	for _, answer := range answers {
		if answer.Version > newest.Version {
			newest = answer
		}
	}
	return newest
}

// followerChecks caches the result of the write check through followers, which is used when no single leader
// can be queried. The check is a write, so it is not repeated on every reconcile. Losing this state on an
// operator restart costs one extra session.
//
// Elections cannot be detected without a reachable leader, so results expire.
type followerChecks struct{ state.Cache[followerCheck] }

// followerCheck is the cached result of one write check through followers.
type followerCheck struct {
	members   string // the members that were queried
	began     time.Time
	committed bool
}

// Lifetimes of cached write check results.
const (
	// followerCheckTTL is how long a successful write check is cached.
	followerCheckTTL = time.Minute
	// failedFollowerCheckTTL is how long a failed write check is cached. It equals the maximum staleness of the status.
	failedFollowerCheckTTL = state.RequeueSteadyState
)

// load copies the cached result for the same members into the snapshot, and reports whether there was one
// that is still valid.
func (h *followerChecks) load(snap *state.Snapshot, asked []*state.Member) bool {
	last, ok := h.Get(snap.Ensemble.UID)
	if !ok || last.members != servingMembersKey(snap, asked) {
		return false
	}
	good := failedFollowerCheckTTL
	if last.committed {
		good = followerCheckTTL
	}
	// Check both clocks: the monotonic clock stops during suspend, and the wall clock can be set.
	for _, since := range []time.Duration{time.Since(last.began), time.Now().Round(0).Sub(last.began.Round(0))} {
		if since < 0 || since >= good {
			return false
		}
	}
	snap.SessionCommitted = last.committed
	return true
}

// store caches the result of a write check that started at the given time.
func (h *followerChecks) store(snap *state.Snapshot, asked []*state.Member, began time.Time) {
	h.Set(snap.Ensemble.UID, followerCheck{servingMembersKey(snap, asked), began, snap.SessionCommitted})
}

// servingMembersKey returns a cache key made of the recorded membership version and each member's container instance.
func servingMembersKey(snap *state.Snapshot, members []*state.Member) string {
	var b strings.Builder
	fmt.Fprintf(&b, "%x", snap.RecordedMembership.Version)
	for _, m := range members {
		fmt.Fprintf(&b, " %d/%s/%d", m.ID, m.LivePod.UID, containerStartedAt(m).UnixNano())
	}
	return b.String()
}
