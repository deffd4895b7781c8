package observe

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// observeConsistency marks the members whose data is wrong, or the leader as suspect if that is not known.
//
// An agent's report only raises a dispute, and only a comparison of the trees settles one. Digests do not
// show a lost child or ACL, so a majority of them can be against the only member that has a znode.
func (ob *Observer) observeConsistency(_ context.Context, snap *state.Snapshot) error {
	e, f := snap.Ensemble, &snap.Facts
	c, _ := ob.Trees.checks.Get(e.UID)
	c.disputed = c.disputed || meta.IsStatusConditionFalse(e.Status.Conditions, v1alpha1.ConditionConsistent)
	unprotected := markUnprotected(snap)
	if !c.disputed && !unprotected && !snap.AnyMember(snap.Differs) {
		ob.Trees.forget(e.UID)
		return nil
	}
	if c.diverged == nil {
		c.diverged, c.voted = map[string]bool{}, map[string]bool{}
	}
	scope := scopeOf(snap)
	c.update(scope)
	c.evaluate(snap, c.disputed || len(scope.reports) > 0)
	c.markDiverged(snap)
	if c.disputed = snap.Disputed(); !c.disputed && len(snap.Members) < 2 {
		f.Trees = plan.TreesKnown // a single member has nothing to be compared with
	} else if !c.disputed && c.last != nil && f.Trees == plan.TreesKnown && time.Since(c.last.ended) > treeValidity {
		f.Trees, snap.Data.Expired = plan.TreesUncompared, true
	}
	ob.Trees.checks.Set(e.UID, c)
	return nil
}

// markUnprotected marks the serving members without replay protection, and reports whether there is one.
func markUnprotected(snap *state.Snapshot) (found bool) {
	for _, m := range comparedMembers(snap) {
		agent := m.Report.Agent
		m.Unprotected = agent == nil || agent.Replay == nil || !agent.Replay.Protected
		found = found || m.Unprotected
	}
	return found
}

// evaluate derives the facts from the last comparison. Without a usable one, a reported difference makes the leader suspect.
func (c *treeCheck) evaluate(snap *state.Snapshot, reported bool) {
	f, data := &snap.Facts, &snap.Data
	if c.last == nil {
		f.Trees, f.LeaderSuspect = plan.TreesUncompared, reported
		return
	}
	data.Result, data.Failure = c.last.result, c.last.failure()
	switch accepted := snap.AcceptedMember(); {
	case accepted != nil:
		c.keepOnly(equalTo(snap, accepted))
	case data.Failure != "":
		f.Trees, f.LeaderSuspect = plan.TreesIncomparable, reported || data.Result != nil && len(data.Result.Groups) > 1
	default:
		right, undecided := rightMembers(snap)
		if absent := c.absentVoter(snap); absent != "" && (reported || len(data.Result.Groups) > 1) {
			undecided = absent + " does not serve, and may have data that the others lack"
		}
		if data.Undecided, f.LeaderSuspect = undecided, undecided != ""; f.LeaderSuspect {
			right = slices.Concat(data.Result.Groups...)
		}
		c.keepOnly(right)
	}
}

// keepOnly marks all other compared members as diverged.
func (c *treeCheck) keepOnly(right []string) {
	for name := range c.last.processes {
		c.diverged[name] = !slices.Contains(right, name)
	}
}

// absentVoter names a voter that was not compared and whose data may be right, or returns "".
func (c *treeCheck) absentVoter(snap *state.Snapshot) string {
	for i := range snap.Members {
		m := &snap.Members[i]
		name := state.PodName(snap.Ensemble, m.Group, m.Ordinal)
		if snap.Facts.Voter(&m.Member) && c.last.processes[name] == "" && !c.diverged[name] && !m.AwaitsRepair() && !m.Resyncs() {
			return name
		}
	}
	return ""
}

// markDiverged copies what is known about each member into the snapshot.
func (c *treeCheck) markDiverged(snap *state.Snapshot) {
	for i := range snap.Members {
		m := &snap.Members[i]
		name, votes := state.PodName(snap.Ensemble, m.Group, m.Ordinal), snap.Facts.Voter(&m.Member)
		m.Diverged = snap.Facts.Wanted(&m.Member) && c.diverged[name]
		c.voted[name] = m.Diverged && (votes || c.voted[name])
		m.VoteSuspended = c.voted[name] && !votes
	}
}
