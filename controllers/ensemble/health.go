package ensemble

import (
	"errors"
	"syscall"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// health evaluates a member from its response and, only if it did not respond, from its container status.
// With neither, the result is Unknown. A responding server is considered down only if a majority has served
// without it for longer than the timeout, and this process has observed it failing to rejoin for that long.
//
// majorityServes is how long the current leader has led a serving majority, or 0 if there is none. followed
// is true if the leader counts a voter that did not respond.
func health(m *observedMember, majorityServes, patience time.Duration, followed bool) plan.Health {
	r := &m.report
	switch {
	case r.Serving:
		return servingHealth(r)
	case m.diagnosis().Reason == agentapi.LoadTimeout: // the kubelet is about to kill it
		return plan.Down
	case r.NotServing && !m.loads() && min(majorityServes, conditionFor(m.pod, corev1.ConditionFalse), m.runningFor(), m.seenFor) > patience:
		return plan.Down
	case r.NotServing || starting(m):
		return plan.Electing
	case m.pod != nil && doesNotRun(m.pod) && m.believed(followed):
		return plan.Down
	default:
		return plan.Unknown
	}
}

// starting reports whether the agent responds but its server does not yet, because it is preparing, waiting
// or loading its database. With an older agent, only a closed port indicates this.
func starting(m *observedMember) bool {
	return m.report.Agent != nil && errors.Is(m.report.Err, syscall.ECONNREFUSED) || m.diagnosis().Reason == agentapi.Loading
}

// agentWaits reports whether this Pod's agent is waiting for a precondition before it starts the server. In
// an ensemble that has served, this does not prove that the member is down, because the server may start at
// any moment. In an ensemble that has never served, nothing depends on the member yet.
func agentWaits(m *observedMember) bool {
	return starting(m) && m.report.Agent.Phase == agentapi.Waiting
}

// hasServed reports whether the ensemble has a members record, which implies that it once had a quorum.
func (seen *observed) hasServed() bool { return seen.record != nil }

// answers reports whether a member reported its own state.
func (m *observedMember) answers() bool {
	return m.report.Serving || m.report.NotServing || starting(m)
}

// servingHealth maps the report of a serving member to its health.
func servingHealth(r *zkclient.Report) plan.Health {
	switch {
	case r.Role == zkclient.Leader:
		return plan.Leading
	case !r.Broadcasting:
		return plan.Syncing
	case r.Role == zkclient.Follower:
		return plan.Following
	case r.Role == zkclient.Observer:
		return plan.Observing
	default:
		return plan.Syncing
	}
}

// doesNotRun reports whether Kubernetes knows that the server container is not running: the Pod is
// unscheduled or finished, or the container is waiting or terminated. A missing container status is not
// evidence.
func doesNotRun(pod *corev1.Pod) bool {
	if pod.Spec.NodeName == "" || pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded {
		return true
	}
	status := containerStatus(pod)
	return status != nil && (status.State.Waiting != nil || status.State.Terminated != nil)
}

// needsNewPod reports whether the agent exited with the code that requests a new Pod.
func needsNewPod(pod *corev1.Pod) bool {
	if pod == nil {
		return false
	}
	status := containerStatus(pod)
	if status == nil || status.State.Running != nil {
		return false
	}
	for _, ended := range []*corev1.ContainerStateTerminated{status.State.Terminated, status.LastTerminationState.Terminated} {
		if ended != nil {
			return ended.ExitCode == agentapi.ExitNeedsNewPod
		}
	}
	return false
}

// containerStatus returns the status of the server container, or nil if there is none.
func containerStatus(pod *corev1.Pod) *corev1.ContainerStatus {
	for i := range pod.Status.ContainerStatuses {
		if s := &pod.Status.ContainerStatuses[i]; s.Name == workload.ServerContainer {
			return s
		}
	}
	return nil
}
