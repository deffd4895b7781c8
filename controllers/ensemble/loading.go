package ensemble

import (
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// diagnosis returns the agent's explanation of why the server is not serving, or the zero value. The server's
// own response can be newer than the agent's and then takes precedence.
func (m *observedMember) diagnosis() agentapi.Diagnosis {
	agent := m.report.Agent
	if agent == nil || agent.Diagnosis == nil || m.report.Serving {
		return agentapi.Diagnosis{}
	}
	if reason := agent.Diagnosis.Reason; m.report.NotServing && (reason == agentapi.Loading || reason == agentapi.LoadTimeout) {
		return agentapi.Diagnosis{}
	}
	return *agent.Diagnosis
}

// loads reports whether the server is loading or synchronizing its data. Such a member is not down, however
// long the others have served without it; the agent enforces the timeout.
func (m *observedMember) loads() bool {
	reason := m.diagnosis().Reason
	return reason == agentapi.Loading || reason == agentapi.Reloading || reason == agentapi.Synchronizing
}

// loadsAbandonedRevision reports whether a server that has never responded runs a revision that never served
// and is no longer desired. The revision may be the reason that it hangs, and it has no vote to lose.
func (m *observedMember) loadsAbandonedRevision() bool {
	return m.diagnosis().Reason == agentapi.Loading && m.Revision == plan.Outdated && m.NeverServed && !m.Ran
}

// deadlineMessage returns the message for ProgressDeadlineExceeded. It blames the spec unless all late
// members are still loading their data.
func deadlineMessage(seen *observed, _ plan.Decision) string {
	late := func(m *observedMember) bool { return m.Revision == plan.Current && !m.Health.Serves() }
	advice := "Members of the newest revision did not come up within spec.update.progressDeadlineSeconds; correct the spec, or put it back: "
	if seen.any(late) && !seen.any(func(m *observedMember) bool { return late(m) && !m.loads() }) {
		advice = "Members are still loading their data after spec.update.progressDeadlineSeconds; the operator continues when they serve. " +
			"Raise the deadline if this load time is normal: "
	}
	return advice + seen.notServing() + seen.untilSpread()
}
