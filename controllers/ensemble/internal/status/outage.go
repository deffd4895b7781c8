package status

import (
	"fmt"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// stuckMessage returns the message for the MemberStuck reason.
func stuckMessage(snap *state.Snapshot, d plan.Decision) string {
	if snap.Member(d.Group, d.Ordinal).CutOff {
		return fmt.Sprintf("Replacing the Pod of %s, which still has the previous quorum TLS mode; %s", stepPodName(snap, d), quorumMessage(snap))
	}
	return fmt.Sprintf("Replacing the Pod of %s, which runs an outdated revision and does not serve; %s", stepPodName(snap, d), quorumMessage(snap))
}

// awaitsUpdate reports whether a member will not serve before it gets the newest revision.
func awaitsUpdate(m *state.Member) bool {
	return m.Revision == plan.Outdated && (m.Lasting || m.Idleness == plan.Stuck)
}

// outageHint explains when running members get the newest revision during an outage.
func outageHint(snap *state.Snapshot) string {
	f := &snap.Facts
	switch {
	case snap.AnyMember(func(m *state.Member) bool { return m.CutOff }):
		return "; the quorum TLS mode is changing, and the remaining members restart once the first has started"
	case f.Update.Paused && (f.Update.Withheld || snap.AnyMember(awaitsUpdate)):
		return "; spec.update.paused keeps the newest spec from the members"
	case !snap.AnyMember(func(m *state.Member) bool { return m.Revision == plan.Outdated && m.Health == plan.Electing }):
		return ""
	}
	if shutOut := snap.DescribeMembers(func(m *state.Member) bool {
		return m.ShutOut && m.Health == plan.Electing && m.Revision == plan.Current
	}); shutOut != "" {
		return "; no other member gets the newest revision, because it did not serve while there was a quorum. Correct or revert the spec: " + shutOut
	}
	return "; if the outage persists, running members are restarted with the newest revision" +
		labelled(", after these have started: ", snap.DescribeMembers(func(m *state.Member) bool { return f.DelaysRestart(&m.Member) }))
}
