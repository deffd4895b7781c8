package ensemble

import (
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// activity returns a one-line description of what the operator is doing or waiting for.
func activity(seen *observed, d plan.Decision) string {
	words := []string{activityLine(seen, d)}
	if f := &seen.facts; f.MembersWait() && !f.Stop && d.Reason != plan.SuperuserUnknown && d.Action != plan.Done {
		words = append(words, "the size waits for the leader to be restarted: it does not know the super user of the Secret")
	}
	if !d.Apply { // otherwise they are reported with the rejected writes
		for _, o := range seen.terminatingObjects {
			words = append(words, kube.Terminating(o).Error())
		}
	}
	return kube.Line(strings.Join(words, "; "))
}

// beside appends a rejected write to the activity message. If there is nothing else to do, it reports only
// the rejection.
func beside(activity string, d plan.Decision, refused error) string {
	first, then := "Refused: ", "; refused: "
	if kube.IsWaiting(refused) {
		first, then = "Waiting: ", "; waiting: "
	}
	if d.Reason == plan.RevisionUnknown {
		return first + refused.Error()
	}
	return activity + then + refused.Error()
}

// activityLine returns the message for the reason of a decision.
func activityLine(seen *observed, d plan.Decision) string {
	if seen.awaitsEndpoints(d) {
		return seen.endpoints.problem
	}
	if row, known := reasons[d.Reason]; known {
		return row.message(seen, d)
	}
	return string(d.Reason)
}

// name returns the Pod name of the member that a step applies to.
func (seen *observed) name(d plan.Decision) string { return podName(seen.ensemble, d.Group, d.Ordinal) }

// names returns the comma-separated Pod names of the members that a step applies to.
func (seen *observed) names(d plan.Decision) string {
	var names []string
	for ordinal := range d.Members.All() {
		names = append(names, podName(seen.ensemble, d.Group, ordinal))
	}
	return strings.Join(names, ", ")
}

// outdated lists the members that run an older revision.
func (seen *observed) outdated() string {
	return seen.list(func(m *observedMember) bool { return m.Revision == plan.Outdated })
}

// quorumLine formats the number of serving voters and the number required for a quorum.
func quorumLine(seen *observed) string {
	voters := seen.facts.Electorate()
	return fmt.Sprintf("%d of %d voters serve, %d needed", seen.facts.ServingVoters(), voters, zkconfig.Majority(voters))
}

// notServing lists the members that are not serving, with their health and what their agents are waiting for.
func (seen *observed) notServing() string {
	return seen.list(func(m *observedMember) bool { return !m.Health.Serves() })
}

// list formats the name and health of each member that satisfies a predicate.
func (seen *observed) list(is func(*observedMember) bool) string {
	var b strings.Builder
	for i := range seen.members {
		m := &seen.members[i]
		if !is(m) {
			continue
		}
		if b.Len() > 0 {
			b.WriteString(", ")
		}
		fmt.Fprintf(&b, "%s (%s)", podName(seen.ensemble, m.Group, m.Ordinal), m.describe())
	}
	return b.String()
}

// describe formats a member's health, including the cause if it is known.
func (m *observedMember) describe() string {
	switch agent := m.report.Agent; {
	case m.pod == nil:
		return "no Pod" + m.why
	case m.Health.Serves():
		return m.Health.String() + whyGoing(m.pod)
	case m.node == nodeLost:
		return fmt.Sprintf("its node %[1]s does not answer; if that is permanently off: kubectl taint nodes %[1]s %[2]s=nodeshutdown:NoExecute, "+
			"and the same with - at its end before the node is used again", m.pod.Spec.NodeName, corev1.TaintNodeOutOfService)
	case agent != nil && agent.Waiting != "":
		return agent.Waiting
	case m.diagnosis().Message != "":
		return m.diagnosis().Message + lastEnd(m.pod)
	case agent != nil && agent.Blank && agent.Joiner && !agent.Saved:
		return "blank disk, which does not vote until it has copied the data from a quorum"
	case m.Health == plan.Down:
		return "down: " + whyDown(m.pod) + m.why
	default:
		return m.Health.String() + whyGoing(m.pod) + lastEnd(m.pod)
	}
}

// serverIDs formats the ID and role of each server in a membership.
func serverIDs(m zkconfig.Membership) string {
	ids := make([]string, 0, len(m.Servers))
	for _, s := range m.Servers {
		ids = append(ids, fmt.Sprintf("%d (%s)", s.ID, s.Role))
	}
	return strings.Join(ids, ", ")
}
