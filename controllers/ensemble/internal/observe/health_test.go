package observe

import (
	"context"
	"fmt"
	"syscall"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/fourletter"
)

// podWith is a scheduled Pod whose server's container is in a state.
func podWith(state corev1.ContainerState) *corev1.Pod {
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Name: "zk-0", UID: "this"},
		Spec:       corev1.PodSpec{NodeName: "node"},
		Status: corev1.PodStatus{
			Phase:             corev1.PodRunning,
			ContainerStatuses: []corev1.ContainerStatus{{Name: workload.ServerContainer, State: state}},
		},
	}
}

var (
	running  = corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}
	crashing = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	ended    = corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: 1}}
)

// notReadySince is a running Pod that has not been ready for a while.
func notReadySince(d time.Duration) *corev1.Pod {
	since := metav1.NewTime(time.Now().Add(-d))
	pod := podWith(corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: since}})
	pod.Status.Conditions = []corev1.PodCondition{{
		Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: since,
	}}
	return pod
}

func TestDownNeedsEvidence(t *testing.T) {
	t.Parallel()
	const patience, ages = 2 * time.Hour, 100 * time.Hour
	justRestarted := notReadySince(2 * patience)
	justRestarted.Status.ContainerStatuses[0].State.Running = &corev1.ContainerStateRunning{StartedAt: metav1.Now()}
	unscheduled := podWith(running)
	unscheduled.Spec.NodeName, unscheduled.Status = "", corev1.PodStatus{Phase: corev1.PodPending}
	silent := podWith(running)
	silent.Status.ContainerStatuses = nil
	refused := zkclient.Report{Err: fmt.Errorf("dial: %w", syscall.ECONNREFUSED)}
	preparing := refused
	preparing.Agent = &agentapi.State{PodUID: "this"}
	answers := zkclient.Report{NotServing: true}
	follows := zkclient.Report{Serving: true, Role: zkclient.Follower, Broadcasting: true}
	syncs := follows
	syncs.Broadcasting = false
	leads := zkclient.Report{Serving: true, Role: zkclient.Leader, Broadcasting: true}
	observes := zkclient.Report{Serving: true, Role: zkclient.Observer, Broadcasting: true}

	for _, c := range []struct {
		name           string
		pod            *corev1.Pod
		report         zkclient.Report
		majorityServes time.Duration
		want           plan.Health
	}{
		{"silence of a running container is no evidence", podWith(running), zkclient.Report{}, ages, plan.Unknown},
		{"half an answer is no evidence", notReadySince(2 * patience), zkclient.Report{Err: fourletter.ErrUnexpected}, ages, plan.Unknown},
		{"a refused question is no evidence", notReadySince(2 * patience), zkclient.Report{Err: fourletter.ErrNotAllowed}, ages, plan.Unknown},
		{"a refused connection is no evidence", podWith(running), refused, ages, plan.Unknown},
		{"no word of the container is no evidence", silent, zkclient.Report{}, ages, plan.Unknown},
		{"a missing Pod is no evidence: it may run on a node that was cut off", nil, zkclient.Report{}, ages, plan.Unknown},
		{"a container that waits does not run", podWith(crashing), zkclient.Report{}, 0, plan.Down},
		{"a container that ended does not run", podWith(ended), zkclient.Report{}, 0, plan.Down},
		{"a Pod without a node does not run", unscheduled, zkclient.Report{}, 0, plan.Down},
		{"an answer outweighs what Kubernetes last heard", podWith(crashing), follows, ages, plan.Following},
		{"an agent that answers says that its server is only starting", podWith(running), preparing, ages, plan.Electing},
		{"without a quorum every healthy server says that it does not serve", notReadySince(2 * patience), answers, 0, plan.Electing},
		{"beside a serving majority it has time to find its way back", notReadySince(patience / 2), answers, ages, plan.Electing},
		{"the majority must have served for that long as well", notReadySince(2 * patience), answers, patience / 2, plan.Electing},
		{"a container that was just restarted has its time again", justRestarted, answers, ages, plan.Electing},
		{"shut out by a serving majority for too long it is down", notReadySince(2 * patience), answers, ages, plan.Down},
		{"a follower that is not in sync does not count", podWith(running), syncs, ages, plan.Syncing},
		{"a follower in sync counts", podWith(running), follows, ages, plan.Following},
		{"an observer serves without a vote", podWith(running), observes, ages, plan.Observing},
		{"a leader leads", podWith(running), leads, ages, plan.Leading},
	} {
		t.Run(c.name, func(t *testing.T) {
			t.Parallel()
			m := &state.Member{LivePod: c.pod, Report: c.report, NodeState: state.NodeReady, UnchangedFor: ages}
			if got := health(m, c.majorityServes, patience, false); got != c.want {
				t.Errorf("got %q, want %q", got, c.want)
			}
		})
	}
}

// TestAContainerIsBelievedOnlyOfANodeThatSpeaks goes through what a node can be.
func TestAContainerIsBelievedOnlyOfANodeThatSpeaks(t *testing.T) {
	t.Parallel()
	lost, evicted, unscheduled := podWith(crashing), podWith(crashing), podWith(crashing)
	lost.Status.Reason, unscheduled.Spec.NodeName = reasonNodeLost, ""
	evicted.Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue}}
	failed := podWith(ended)
	failed.Status.Phase = corev1.PodFailed
	for _, c := range []struct {
		name     string
		pod      *corev1.Pod
		node     state.NodeState
		followed bool
		want     plan.Health
	}{
		{"ready", podWith(crashing), state.NodeReady, true, plan.Down},
		{"gone", podWith(ended), state.NodeGone, true, plan.Down},
		{"lost", podWith(crashing), state.NodeLost, false, plan.Unknown},
		{"lost, with a Pod that had ended", failed, state.NodeLost, false, plan.Unknown},
		{"not ready", podWith(ended), state.NodeNotReady, false, plan.Unknown},
		{"could not be read", podWith(crashing), state.NodeUnknown, false, plan.Unknown},
		{"may not be read", podWith(crashing), state.NodeForbidden, false, plan.Down},
		{"may not be read, and a silent voter follows", podWith(crashing), state.NodeForbidden, true, plan.Unknown},
		{"may not be read, and the Pod says that it is lost", lost, state.NodeForbidden, false, plan.Unknown},
		{"may not be read, and its Pods are evicted", evicted, state.NodeForbidden, false, plan.Unknown},
		{"not there: the Pod was never scheduled", unscheduled, state.NodeUnknown, true, plan.Down},
	} {
		m := &state.Member{LivePod: c.pod, NodeState: c.node}
		if got := health(m, 0, time.Hour, c.followed); got != c.want {
			t.Errorf("%s: got %q, want %q", c.name, got, c.want)
		}
	}
}

// Whoever is told to taint a lost node is told as well to take the taint off: no Pod
// stays on the node until then.
func TestATaintIsToBeTakenOff(t *testing.T) {
	t.Parallel()
	m := &state.Member{LivePod: podWith(running), NodeState: state.NodeLost}
	want := "its node " + m.LivePod.Spec.NodeName + " does not answer; if that is permanently off: " +
		"kubectl taint nodes node node.kubernetes.io/out-of-service=nodeshutdown:NoExecute, " +
		"and the same with - at its end before the node is used again"
	if got := m.Describe(); got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}

func TestOnlyTheAgentsOwnExitAsksForANewPod(t *testing.T) {
	t.Parallel()
	asked := corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{ExitCode: agentapi.ExitNeedsNewPod}}
	backOff := podWith(crashing)
	backOff.Status.ContainerStatuses[0].LastTerminationState = asked
	again := podWith(running)
	again.Status.ContainerStatuses[0].LastTerminationState = asked
	for name, c := range map[string]struct {
		pod  *corev1.Pod
		want bool
	}{
		"it ended with that code":                  {podWith(asked), true},
		"it waits to be restarted after that code": {backOff, true},
		"it runs again: the kubelet was faster":    {again, false},
		"it ended with another code":               {podWith(ended), false},
		"it crashes for another reason":            {podWith(crashing), false},
		"there is no Pod":                          {nil, false},
	} {
		if got := needsNewPod(c.pod); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

func TestALoadingMemberIsNotDown(t *testing.T) {
	t.Parallel()
	const patience, long = time.Minute, 30 * time.Minute
	silent, notServing := zkclient.Report{Err: context.DeadlineExceeded}, zkclient.Report{NotServing: true}
	follows := zkclient.Report{Serving: true, Role: zkclient.Follower, Broadcasting: true}
	for _, c := range []struct {
		name   string
		server zkclient.Report
		agent  agentapi.Reason
		want   plan.Health
	}{
		{"the first load", silent, agentapi.Loading, plan.Electing},
		{"the first load under an older agent", silent, "", plan.Unknown},
		{"a load that exceeds the allowance", silent, agentapi.LoadTimeout, plan.Down},
		{"a load that has ended at the last moment", follows, agentapi.LoadTimeout, plan.Following},
		{"a later load", notServing, agentapi.Reloading, plan.Electing},
		{"a long synchronization", notServing, agentapi.Synchronizing, plan.Electing},
		{"a synchronization that may have ended", silent, agentapi.Synchronizing, plan.Unknown},
		{"no load", notServing, "", plan.Down},
		{"the diagnosis of a newer agent", notServing, "DiskFull", plan.Down},
	} {
		m := &state.Member{LivePod: notReadySince(long), Report: c.server, UnchangedFor: long}
		m.Report.Agent = &agentapi.State{Phase: agentapi.Running}
		if c.agent != "" {
			m.Report.Agent.Diagnosis = &agentapi.Diagnosis{Reason: c.agent}
		}
		if got := health(m, long, patience, false); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

func TestOnlyAnAbandonedRevisionIsReplacedWhileItLoads(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		member plan.Member
		want   bool
	}{
		"a reverted revision":   {plan.Member{Revision: plan.Outdated, NeverServed: true}, true},
		"the newest revision":   {plan.Member{Revision: plan.Current, NeverServed: true}, false},
		"the revision all ran":  {plan.Member{Revision: plan.Outdated, NeverServed: true, Ran: true}, false},
		"a Pod that has served": {plan.Member{Revision: plan.Outdated}, false},
	} {
		m := &state.Member{Member: c.member}
		m.Report.Agent = &agentapi.State{Diagnosis: &agentapi.Diagnosis{Reason: agentapi.Loading}}
		if got := loadsAbandonedRevision(m); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
