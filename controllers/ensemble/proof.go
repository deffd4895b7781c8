package ensemble

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// commitProofs caches successful write checks. A leader that cannot commit responds like a healthy one
// (ZOOKEEPER-4708), so the check creates a session, which is a write. A result is valid until the next
// election, even one that the same leader wins, or until the serving voters or the membership change. The
// operator therefore opens no sessions in steady state. Losing this state on an operator restart costs one
// extra check.
//
// A cached result is never sufficient to take a member down; see [plan.Prove].
type commitProofs struct{ memory[commitProof] }

// commitProof is a successful write check of one quorum.
type commitProof struct {
	quorum string
	began  time.Time // taken before the session was created
}

// outOfTime reports whether this reconcile has used up its time for queries. A query in progress is not
// canceled. A slow ensemble continues in the next reconcile, where the earlier results are cached.
func (r *observerT) outOfTime(seen *observed) bool {
	return time.Since(seen.asked) > cmp.Or(r.QueryBudget, maxAsking)
}

// maxAsking is the default time after which a reconcile starts no further queries.
const maxAsking = 6 * time.Second

// decide plans the next step from the snapshot and runs any write checks that the planner requests.
func (r *observerT) decide(ctx context.Context, seen *observed) plan.Decision {
	f := &seen.facts
	r.observeDNS(ctx, seen)
	for {
		decision := plan.Next(f)
		if decision.Action != plan.Prove {
			return decision
		}
		if r.outOfTime(seen) {
			f.Unproved |= decision.Members // not checked, so the result is unknown
			continue
		}
		proved := r.proveThrough(ctx, seen, decision.Members)
		f.Proved, f.Unproved = f.Proved|proved, f.Unproved|decision.Members&^proved
		if f.Unproved != 0 {
			r.commitProofs.forget(seen.ensemble.UID)
			f.Commits = f.Proved != 0
		}
	}
}

// proveCommits verifies that the serving voters can commit a write, unless a valid result is cached. It first
// tries the most recently started member. If that fails or is slow it tries all the others, because one voter
// that rejects sessions does not mean that the quorum cannot commit. If no known voter is serving, the
// membership may have changed, so it checks through the leader.
func (r *observerT) proveCommits(ctx context.Context, seen *observed, leader *observedMember) bool {
	uid, serving := seen.ensemble.UID, seen.serving()
	if len(serving) == 0 {
		serving = []*observedMember{leader}
	}
	quorum := quorumOf(seen, leader, serving)
	if r.commitProofs.holds(uid, quorum, seen.elected(leader)) {
		return true
	}
	began := time.Now()
	latest := slices.MaxFunc(serving, func(a, b *observedMember) int { return a.started().Compare(b.started()) })
	first := make(chan plan.Set, 1)
	go func() { first <- r.proveThrough(ctx, seen, plan.SetOf(latest.Ordinal)) }()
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
		proved = r.proveThrough(ctx, seen, asked&^plan.SetOf(latest.Ordinal))
	}
	if !answered {
		proved |= <-first
	}
	return r.noteProof(seen, commitProof{quorum, began}, asked, proved)
}

// hedgeAfter is how long to wait for the first voter before checking through the others as well.
const hedgeAfter = 2 * time.Second

// noteProof records which of the queried voters passed the write check, and reports whether the quorum
// commits.
func (r *observerT) noteProof(seen *observed, p commitProof, asked, proved plan.Set) bool {
	f := &seen.facts
	f.Proved, f.Unproved = f.Proved|proved, f.Unproved|asked&^proved
	if f.Unproved == 0 {
		r.commitProofs.note(seen.ensemble.UID, p)
	} else {
		r.commitProofs.forget(seen.ensemble.UID)
	}
	return f.Proved != 0
}

// proveThrough creates a session through each of the voters in parallel, and returns those that succeeded.
func (r *observerT) proveThrough(ctx context.Context, seen *observed, voters plan.Set) plan.Set {
	var asking sync.WaitGroup
	var mu sync.Mutex
	var proved plan.Set
	for ordinal := range voters.All() {
		asking.Go(func() {
			m := seen.member(plan.Voters, ordinal)
			if m == nil || m.pod == nil || r.servers(seen).ProveCommit(ctx, m.target().ClientAddr) != nil {
				return
			}
			mu.Lock()
			defer mu.Unlock()
			proved = proved.With(ordinal)
		})
	}
	asking.Wait()
	r.Counters.countProofs(seen.ensemble.UID, proved.Len(), voters.Len()-proved.Len())
	return proved
}

// holds reports whether the quorum has a cached write check that started after the leader was elected. Both
// clocks must agree: the monotonic clock stops during suspend, and the wall clock can be set back.
func (p *commitProofs) holds(uid types.UID, quorum string, elected time.Time) bool {
	last, ok := p.recall(uid)
	return ok && last.quorum == quorum && !elected.After(last.began) && !elected.Round(0).After(last.began.Round(0))
}

// elected returns the latest possible time of the leader's election. It is computed from the uptime that the
// leader reports and the time of the response, so it does not depend on the leader's clock.
func (seen *observed) elected(leader *observedMember) time.Time {
	return seen.asked.Add(leader.report.Duration - leader.report.LeaderUptime)
}

// quorumOf returns a cache key made of the recorded membership, the leader and the container instances of the
// serving voters.
func quorumOf(seen *observed, leader *observedMember, serving []*observedMember) string {
	return fmt.Sprintf("%d leads, %s", leader.id, whoServes(seen, serving))
}

// unproved reports whether a write check through this member was needed and did not succeed.
func (seen *observed) unproved(m *observedMember) bool {
	return m.Group == plan.Voters && seen.facts.Unproved.Has(m.Ordinal)
}
