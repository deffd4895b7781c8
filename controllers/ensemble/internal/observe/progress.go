package observe

import (
	"context"
	"slices"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// restartTime is how long other restarts wait for a server that does not come back.
const restartTime = time.Minute

// serverRestarts remembers the last [plan.RestartServer], because no agent responds while its container restarts.
// If this is lost, a second stalled server may restart early, but only if the quorum does not depend on it.
type serverRestarts struct{ state.Cache[serverRestart] }

type serverRestart struct {
	pod types.UID
	at  time.Time
}

func (r *serverRestarts) record(snap *state.Snapshot, d plan.Decision) {
	if d.Action == plan.RestartServer {
		r.Set(snap.Ensemble.UID, serverRestart{snap.Member(d.Group, d.Ordinal).LivePod.UID, time.Now()})
	}
}

// observeProgress translates the agents' reports for the planner.
func (ob *Observer) observeProgress(_ context.Context, snap *state.Snapshot) error {
	last, _ := ob.serverRestarts.Get(snap.Ensemble.UID)
	for i := range snap.Members {
		m := &snap.Members[i]
		p := m.ReportedProgress()
		restarted := m.LivePod != nil && m.LivePod.UID == last.pod && time.Since(last.at) < restartTime
		m.Progress = plan.Progress{
			Stalled: state.IsStalled(m), NotJoining: p.Stall.Reason == agentapi.NotJoining && couldJoin(snap, m, p.Stall), Leader: p.Stall.Leader,
			Logging:     p.Logging && !p.Stall.Restarting && !m.Report.NotServing || m.Health.Serves() && !p.Delayed, // earlier agents report nothing
			Restartable: p.Stall.Nonce != "" && snap.Superuser != nil,
			Restarting:  restarted && !m.Health.Serves() && (p.Stall.Reason == "" || p.Stall.Restarting),
		}
		// In a Pod that has never served, the revision is the likely cause, which other rules handle.
		if m.NeverServed && !m.Ran && !m.Progress.Stalled {
			m.Progress.Restartable = false
		}
	}
	return nil
}

// couldJoin reports whether only the servers themselves can have kept a member from a quorum.
func couldJoin(snap *state.Snapshot, m *state.Member, stall agentapi.Stall) bool {
	if m.Diagnosis().Reason != agentapi.NotJoining || !snap.HasServed() || snap.Facts.Migration.Active() {
		return false
	}
	if leader := snap.Leader(); leader != nil {
		return !slices.Contains(stall.Unreachable, leader.ID) && leader.Report.LeaderUptime >= time.Duration(stall.LimitSeconds)*time.Second
	}
	voters := snap.Facts.Electorate()
	return voters-len(stall.Unreachable) >= zkconfig.Majority(voters) && !snap.AnyMember(func(other *state.Member) bool {
		return snap.Facts.Voter(&other.Member) && (other.IsLoading() || other.Health.Serves())
	})
}
