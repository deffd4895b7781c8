package observe

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"sync"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// checkPeerPorts has the voters open new connections to those that a step leaves, and reports whether the decision
// must be made again. Servers log each attempt, so it runs only when nothing else holds the step back.
func (ob *Observer) checkPeerPorts(ctx context.Context, snap *state.Snapshot, d plan.Decision) bool {
	targets := snap.DNS.Voters
	if targets == 0 || snap.DNS.Connected || d.Action == plan.Wait || d.Action == plan.Done {
		return false
	}
	problems := make([][]string, len(snap.Members))
	var wg sync.WaitGroup
	for i := range snap.Members {
		m := &snap.Members[i]
		returns := snap.Facts.Voter(&m.Member) && m.Ordinal < snap.Facts.Groups[plan.Voters].Desired
		if m.Group == plan.Voters && m.Health.Serves() && (targets.Has(m.Ordinal) || returns) {
			wg.Go(func() { problems[i] = ob.connectionProblems(ctx, snap, m, targets&^plan.SetOf(m.Ordinal)) })
		}
	}
	wg.Wait()
	snap.DNS.Connected, snap.DNS.Problems = true, slices.Concat(problems...)
	snap.Facts.PeerUnreachable = len(snap.DNS.Problems) > 0
	return snap.Facts.PeerUnreachable
}

// connectionProblems returns none for an agent that is too old to try.
func (ob *Observer) connectionProblems(ctx context.Context, snap *state.Snapshot, m *state.Member, targets plan.Set) (problems []string) {
	report, err := ob.Members.AskPeers(ctx, m.Target().AgentAddr, slices.Collect(targets.All()))
	if err == nil && report.PodUID != string(m.LivePod.UID) {
		err = errAnotherPod
	}
	switch {
	case errors.Is(err, zkclient.ErrNoDNSReport):
		return nil
	case err != nil:
		return []string{fmt.Sprintf("%s did not report its connections: %v", m.LivePod.Name, err)}
	}
	for _, l := range report.Lookups {
		peer := snap.Member(plan.Voters, l.Ordinal)
		if peer == nil || !targets.Has(l.Ordinal) {
			continue
		}
		if l.Quorum.Refused && peer.Health != plan.Leading { // only a leader listens there
			l.Quorum.Error = ""
		}
		for _, c := range []agentapi.Connection{l.Election, l.Quorum} {
			if c.Error != "" {
				problems = append(problems, fmt.Sprintf("%s cannot connect to %s at port %d (%s)", m.LivePod.Name, peer.LivePod.Name, cmp.Or(c.Port, agentapi.ElectionPort), c.Error))
			}
		}
	}
	return problems
}
