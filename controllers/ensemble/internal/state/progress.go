package state

import "github.com/zkensemble/zookeeper-operator/internal/agentapi"

// ReportedProgress returns the agent's report, without a stall that the server's own response has outdated.
func (m *Member) ReportedProgress() agentapi.Progress {
	if m.Report.Agent == nil {
		return agentapi.Progress{}
	}
	p := m.Report.Agent.Progress
	if (p.Stall.Reason == agentapi.NotJoining) != m.Report.NotServing {
		p.Stall = agentapi.Stall{}
	}
	return p
}

// IsStalled reports whether a server is part of a quorum and makes no progress.
func IsStalled(m *Member) bool { return m.ReportedProgress().Stall.Reason == agentapi.NoProgress }

// IsDelayed reports whether a server may be about to count as stalled.
func IsDelayed(m *Member) bool { return m.ReportedProgress().Delayed }

// Progresses reports whether a member's agent sees requests complete and transactions commit.
func Progresses(m *Member) bool {
	return m.Health.Serves() && m.ReportedProgress().Logging && m.ReportedProgress().Committed && !IsDelayed(m)
}

// VoterMayStall reports whether a voter still counts as serving, and no step may rely on that.
func (snap *Snapshot) VoterMayStall(m *Member) bool {
	return snap.Facts.Voter(&m.Member) && m.Health.Serves() && IsDelayed(m)
}
