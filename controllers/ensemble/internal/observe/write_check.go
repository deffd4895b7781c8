package observe

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// writeChecks caches successful write checks. A leader that cannot commit responds like a healthy one
// (ZOOKEEPER-4708), so the check creates a session, which is a write. A result is valid until the next
// election, even one that the same leader wins, or until the serving voters or the membership change. The
// operator therefore opens no sessions in steady state. Losing this state on an operator restart costs one
// extra check.
//
// A cached result is never sufficient to take a member down; see [plan.Prove].
type writeChecks struct{ state.Cache[writeCheck] }

// writeCheck is a successful write check of one quorum.
type writeCheck struct {
	quorum string
	began  time.Time // taken before the session was created
}

// checkQuorumWrites verifies that the serving voters can commit a write, unless a valid result is cached. It first
// tries the most recently started member. If that fails or is slow it tries all the others, because one voter
// that rejects sessions does not mean that the quorum cannot commit. If no known voter is serving, the
// membership may have changed, so it checks through the leader.
func (r *Observer) checkQuorumWrites(ctx context.Context, snap *state.Snapshot, leader *state.Member) bool {
	uid, serving := snap.Ensemble.UID, servingVoters(snap)
	if len(serving) == 0 {
		serving = []*state.Member{leader}
	}
	quorum := quorumKey(snap, leader, serving)
	if r.WriteChecks.isValid(uid, quorum, electedAt(snap, leader)) {
		return true
	}
	began := time.Now()
	latest := slices.MaxFunc(serving, func(a, b *state.Member) int { return containerStartedAt(a).Compare(containerStartedAt(b)) })
	first := make(chan plan.Set, 1)
	go func() { first <- r.checkWritesThrough(ctx, snap, plan.SetOf(latest.Ordinal)) }()
	var proved plan.Set
	asked, answered := plan.SetOf(latest.Ordinal), true
	select {
	case proved = <-first:
	case <-time.After(hedgeAfter):
		answered = false
	}
	if proved == 0 {
		for _, m := range serving {
			asked = asked.With(m.Ordinal)
		}
		proved = r.checkWritesThrough(ctx, snap, asked&^plan.SetOf(latest.Ordinal))
	}
	if !answered {
		proved |= <-first
	}
	return r.recordWriteCheck(snap, writeCheck{quorum, began}, asked, proved)
}

// hedgeAfter is how long to wait for the first voter before checking through the others as well.
const hedgeAfter = 2 * time.Second

// recordWriteCheck records which of the queried voters passed the write check, and reports whether the quorum
// commits.
func (r *Observer) recordWriteCheck(snap *state.Snapshot, p writeCheck, asked, proved plan.Set) bool {
	f := &snap.Facts
	f.Proved, f.Unproved = f.Proved|proved, f.Unproved|asked&^proved
	if f.Unproved == 0 {
		r.WriteChecks.Set(snap.Ensemble.UID, p)
	} else {
		r.WriteChecks.Delete(snap.Ensemble.UID)
	}
	return f.Proved != 0
}

// checkWritesThrough creates a session through each of the voters in parallel, and returns those that succeeded.
func (r *Observer) checkWritesThrough(ctx context.Context, snap *state.Snapshot, voters plan.Set) plan.Set {
	var asking sync.WaitGroup
	var mu sync.Mutex
	var proved plan.Set
	for ordinal := range voters.All() {
		asking.Go(func() {
			m := snap.Member(plan.Voters, ordinal)
			if m == nil || m.LivePod == nil || r.zooKeeper(snap).ProveCommit(ctx, m.Target().ClientAddr) != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			proved = proved.With(ordinal)
		})
	}
	asking.Wait()
	r.Counters.CountWriteChecks(snap.Ensemble.UID, proved.Len(), voters.Len()-proved.Len())
	return proved
}

// isValid reports whether the quorum has a cached write check that started after the leader was elected. Both
// clocks must agree: the monotonic clock stops during suspend, and the wall clock can be set back.
func (p *writeChecks) isValid(uid types.UID, quorum string, elected time.Time) bool {
	last, ok := p.Get(uid)
	return ok && last.quorum == quorum && !elected.After(last.began) && !elected.Round(0).After(last.began.Round(0))
}

// electedAt returns the latest possible time of the leader's election. It is computed from the uptime that the
// leader reports and the time of the response, so it does not depend on the leader's clock.
func electedAt(snap *state.Snapshot, leader *state.Member) time.Time {
	return snap.QueriedAt.Add(leader.Report.Duration - leader.Report.LeaderUptime)
}

// quorumKey returns a cache key made of the recorded membership, the leader and the container instances of the
// serving voters.
func quorumKey(snap *state.Snapshot, leader *state.Member, serving []*state.Member) string {
	return fmt.Sprintf("%d leads, %s", leader.ID, servingMembersKey(snap, serving))
}
