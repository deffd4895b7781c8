package observe

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// A container that ended once is the kubelet's to start again. Only what lasts is
// a reason to take the Pod.
func TestWhatIsDownMustLast(t *testing.T) {
	t.Parallel()
	const patience = time.Minute
	waits := func(reason string, restarts int32) *corev1.Pod {
		pod := podWith(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason}})
		pod.Status.ContainerStatuses[0].RestartCount = restarts
		return pod
	}
	endedFor := func(d time.Duration) *corev1.ContainerStateTerminated {
		return &corev1.ContainerStateTerminated{ExitCode: 137, FinishedAt: metav1.NewTime(time.Now().Add(-d))}
	}
	making := waits("PodInitializing", 0)
	making.CreationTimestamp = metav1.Now()
	init := waits("PodInitializing", 0)
	init.Status.InitContainerStatuses = []corev1.ContainerStatus{{
		Name: workload.AgentContainer, State: corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}},
	}}
	creating := waits("ContainerCreating", 0)
	creating.Status.Conditions = []corev1.PodCondition{{
		Type: corev1.PodReady, Status: corev1.ConditionFalse, LastTransitionTime: metav1.NewTime(time.Now().Add(-2 * patience)),
	}}
	backOff := waits("CrashLoopBackOff", 1)
	backOff.Status.ContainerStatuses[0].LastTerminationState.Terminated = endedFor(patience / 2)
	over := podWith(ended)
	over.Status.Phase = corev1.PodFailed
	unscheduled := func(says ...corev1.PodCondition) *corev1.Pod {
		pod := podWith(running)
		pod.Spec.NodeName, pod.Status = "", corev1.PodStatus{Phase: corev1.PodPending, Conditions: says}
		return pod
	}
	aged := waits("CrashLoopBackOff", 7)
	aged.Status.ContainerStatuses[0].LastTerminationState.Terminated = endedFor(patience / 2)
	for name, c := range map[string]struct {
		pod  *corev1.Pod
		want bool
	}{
		"it ended a moment ago":                        {podWith(corev1.ContainerState{Terminated: endedFor(time.Second)}), false},
		"it ended and nobody starts it again":          {podWith(corev1.ContainerState{Terminated: endedFor(2 * patience)}), true},
		"it crashed once and waits to be started":      {backOff, false},
		"it crashes again and again":                   {waits("CrashLoopBackOff", 2), true},
		"it crashes the second time after long":        {aged, false},
		"its image cannot be pulled":                   {waits("ErrImagePull", 0), true},
		"the agent's image cannot be pulled":           {init, true},
		"its configuration is missing":                 {waits("CreateContainerConfigError", 0), true},
		"it is only being made":                        {making, false},
		"it has been in the making for long":           {creating, true},
		"the kubelet has ended the Pod":                {over, true},
		"the scheduler has not looked at it":           {unscheduled(), false},
		"the scheduler finds no node":                  {unscheduled(corev1.PodCondition{Type: corev1.PodScheduled, Status: corev1.ConditionFalse}), true},
		"it runs, and a serving majority shuts it out": {podWith(running), true},
	} {
		m := &state.Member{LivePod: c.pod, UnchangedFor: 2 * patience, RecentRestarts: allRestarts(c.pod)}
		if c.pod == aged {
			m.RecentRestarts = 1
		}
		if got := isPersistentFailure(m, patience); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}

// The kubelet says with one second when a Pod started and since when it is not
// ready, unless it was ready in between.
func TestWhetherAServerServedIsReadOffItsPod(t *testing.T) {
	t.Parallel()
	start := metav1.NewTime(time.Now().Add(-time.Hour).Truncate(time.Second))
	pod := func(status corev1.ConditionStatus, after time.Duration) *corev1.Pod {
		p := podWith(crashing)
		p.Status.StartTime = &start
		p.Status.Conditions = []corev1.PodCondition{{Type: corev1.PodReady, Status: status, LastTransitionTime: metav1.NewTime(start.Add(after))}}
		return p
	}
	for name, c := range map[string]struct {
		pod  *corev1.Pod
		want bool
	}{
		"there is no Pod":                      {nil, true},
		"no kubelet has it yet":                {podWith(crashing), true},
		"it is not ready since its start":      {pod(corev1.ConditionFalse, time.Second), true},
		"it is ready":                          {pod(corev1.ConditionTrue, 0), false},
		"it is not ready since a minute later": {pod(corev1.ConditionFalse, time.Minute), false},
	} {
		if got := neverServed(c.pod); got != c.want {
			t.Errorf("%s: got %t, want %t", name, got, c.want)
		}
	}
}
