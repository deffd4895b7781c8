package ensemble

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// available computes the Available condition, which says whether clients are served regardless of other
// problems. It is True only after a successful write check, and False only on evidence from the servers or
// from their container status. Otherwise it is Unknown, because an unresponsive voter may still be serving.
func available(seen *observed) metav1.Condition {
	missing := seen.facts.QuorumMissing()
	c := kube.Condition(v1alpha1.ConditionAvailable, false, string(missing), quorumLine(seen))
	switch serves := missing == "" || seen.servesUnseen(missing); {
	case serves && !seen.formed():
		c.Reason, c.Message = string(plan.Forming), "The formation record is not closed yet"
		if seen.facts.FromBackup {
			c.Message = "The data of the backup is not on all voters yet"
		}
	case serves:
		return kube.Condition(v1alpha1.ConditionAvailable, true, v1alpha1.ReasonQuorumServes, servesLine(seen, missing))
	case missing == plan.MembersUnreachable:
		c.Status, c.Message = metav1.ConditionUnknown, unreachableLine(seen)+"; they may serve all the same"
	case missing == plan.NotCommitting && seen.any(seen.silent):
		c.Status, c.Message = metav1.ConditionUnknown, quorumLine(seen)+", but through none that was asked a session was committed; "+
			seen.unreached()
	case seen.facts.Stop:
		c.Reason, c.Message = v1alpha1.ReasonStopped, "spec.mode is Stop; the volumes are kept"+seen.exceptTerminating()
	case missing == plan.RecordUnreadable:
		c.Message = "Who the voters are is not known: " + seen.recordUnreadable.Error()
		if seen.any(func(m *observedMember) bool { return m.Health.Serves() || seen.silent(m) }) {
			c.Status = metav1.ConditionUnknown
		}
	}
	return c
}

// servesUnseen reports whether a quorum is committing writes even though the planner cannot rely on it.
// Either the leader counts a synced majority that includes unreachable voters, or a follower of an
// unreachable leader accepted a session.
func (seen *observed) servesUnseen(missing plan.Reason) bool {
	f := &seen.facts
	return mayServeUnseen(missing) && (seen.sessionCommitted || f.Commits && f.Synced >= zkconfig.Majority(f.QuorumSize))
}

// mayServeUnseen reports whether a quorum may be serving even though the planner cannot confirm one.
func mayServeUnseen(missing plan.Reason) bool {
	return missing == plan.MembersUnreachable || missing == plan.NoSingleLeader || missing == plan.RecordUnreadable
}

// silent reports whether a member is a voter whose state is unknown and that may be serving.
func (seen *observed) silent(m *observedMember) bool { return seen.facts.Silent(&m.Member) }

// servesLine describes which members are serving and the source of that information.
func servesLine(seen *observed, missing plan.Reason) string {
	switch leader := seen.leader(); {
	case missing == "":
		return quorumLine(seen)
	case leader != nil:
		return seen.countLine() + "; " + seen.unreached()
	default:
		return "A session was committed through a member that follows; " + seen.unreached()
	}
}

// unreachableLine describes the case in which the unreachable members could form or lead a quorum.
func unreachableLine(seen *observed) string {
	switch {
	case !seen.any(func(m *observedMember) bool { return m.Health != plan.Unknown }):
		return "No member can be reached from the operator"
	case seen.leader() != nil:
		return seen.countLine() + "; " + seen.unreached()
	default:
		return quorumLine(seen) + "; " + seen.unreached()
	}
}

// countLine formats the number of synced voters as reported by the leader.
func (seen *observed) countLine() string {
	f := &seen.facts
	return fmt.Sprintf("The leader counts %d of %d voters in sync, %d needed", f.Synced, f.QuorumSize, zkconfig.Majority(f.QuorumSize))
}

// unreached lists the voters that cannot be queried or, if there are none, describes the problem.
func (seen *observed) unreached() string {
	if silent := seen.list(seen.silent); silent != "" {
		return "cannot be reached: " + silent
	}
	if len(seen.foreignServers) > 0 {
		return "cannot be asked: " + describeServers(seen.foreignServers)
	}
	return "the members do not agree on one leader"
}
