package ensemble

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// askFollowers queries the serving members for the committed configuration when no single leader can be
// queried. The query creates a session, so a response proves that some server is leading and committing. That
// shows that clients are served, but does not permit any step.
//
// If a member reports a configuration that differs from the members record, its leader may be a non-member.
// The response is then used only if it contains a foreign voter. Otherwise a member is about to become the
// leader and can be queried directly.
func (r *observerT) askFollowers(ctx context.Context, seen *observed) {
	uid := seen.ensemble.UID
	asked, doubt := seen.following()
	switch {
	case len(asked) == 0:
		return
	case !doubt || r.disprovedClaims.ignores(uid, followers):
		if mayServeUnseen(seen.facts.QuorumMissing()) && !r.followerAnswers.holds(seen, asked) {
			r.askCommitted(ctx, seen, asked)
		}
		return
	}
	committed := r.askCommitted(ctx, seen, asked)
	if !seen.sessionCommitted {
		r.disprovedClaims.note(uid, followers, followersIgnoredFor)
		return
	}
	if known, _ := seen.membershipOf(committed); known.ForeignVoters == 0 {
		r.disprovedClaims.note(uid, followers, ignoredFor)
		return
	}
	seen.noteCommitted(committed)
	seen.facts.Commits, seen.facts.RecordSuspect = true, true
}

// following returns the serving members, most recently started first, and whether their leader may be a
// non-member.
func (seen *observed) following() (following []*observedMember, doubt bool) {
	leads := seen.any(func(m *observedMember) bool { return m.Health == plan.Leading })
	for i := range seen.members {
		if m := &seen.members[i]; m.Health.Serves() {
			following = append(following, m)
			doubt = doubt || !leads && (seen.facts.Record == nil || claimsAnother(seen, m))
		}
	}
	slices.SortStableFunc(following, func(a, b *observedMember) int { return b.started().Compare(a.started()) })
	return following, doubt
}

// askCommitted queries the first member for the committed configuration, and all the others if that fails. It
// records whether any member responded.
func (r *observerT) askCommitted(ctx context.Context, seen *observed, asked []*observedMember) zkconfig.Membership {
	began := time.Now()
	committed := r.newest(ctx, seen, asked[:1])
	if len(committed.Servers) == 0 {
		committed = r.newest(ctx, seen, asked[1:])
	}
	seen.sessionCommitted = len(committed.Servers) > 0
	r.followerAnswers.noteAnswer(seen, asked, began)
	return committed
}

// newest queries the members in parallel and returns the newest committed configuration. The result is empty
// if none responds.
func (r *observerT) newest(ctx context.Context, seen *observed, members []*observedMember) zkconfig.Membership {
	answers := make([]zkconfig.Membership, len(members))
	var asking sync.WaitGroup
	for i, m := range members {
		asking.Go(func() {
			if answer, err := r.servers(seen).Membership(ctx, m.target().ClientAddr); err == nil {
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

// foreignLeader describes which server is the leader when no member is. The candidates are the voters that
// have not themselves reported that they are following or not serving.
func (seen *observed) foreignLeader() string {
	if !seen.facts.ForeignLeads() {
		return ""
	}
	may := slices.DeleteFunc(seen.committed.Voters(), func(s zkconfig.Server) bool {
		foreign := slices.ContainsFunc(seen.foreignServers, func(o zkconfig.Server) bool { return o.ID == s.ID })
		return !foreign && seen.any(func(m *observedMember) bool { return m.id == s.ID && (m.report.Serving || m.report.NotServing) })
	})
	if len(may) == 1 {
		return fmt.Sprintf("; server %d leads", may[0].ID)
	}
	return "; one of the servers " + idList(may) + " leads"
}
