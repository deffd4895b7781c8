package observe

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

func waits(reason, message string) corev1.ContainerState {
	return corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: reason, Message: message}}
}

func endsWith(reason string, code int32) corev1.ContainerState {
	return corev1.ContainerState{Terminated: &corev1.ContainerStateTerminated{Reason: reason, ExitCode: code}}
}

// podThat is a Pod on a node whose containers are in some states.
func podThat(init, server, last corev1.ContainerState) *corev1.Pod {
	return &corev1.Pod{
		Spec: corev1.PodSpec{
			NodeName:       "worker-1",
			InitContainers: []corev1.Container{{Name: workload.AgentContainer, Image: "registry/agent:1"}},
			Containers:     []corev1.Container{{Name: workload.ServerContainer, Image: "registry/zookeeper:3.9.5"}},
		},
		Status: corev1.PodStatus{
			InitContainerStatuses: []corev1.ContainerStatus{{Name: workload.AgentContainer, State: init}},
			ContainerStatuses:     []corev1.ContainerStatus{{Name: workload.ServerContainer, State: server, LastTerminationState: last}},
		},
	}
}

func unscheduled(message string) *corev1.Pod {
	return &corev1.Pod{Status: corev1.PodStatus{Phase: corev1.PodPending, Conditions: []corev1.PodCondition{
		{Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Reason: "Unschedulable", Message: message},
	}}}
}

func finished(reason, message string) *corev1.Pod {
	pod := podThat(corev1.ContainerState{}, endsWith("Error", 143), corev1.ContainerState{})
	pod.Status.Phase, pod.Status.Reason, pod.Status.Message = corev1.PodFailed, reason, message
	return pod
}

// The words name what a person has to look at, and stay the same while a Pod in
// back-off goes through its states.
func TestWhyAPodDoesNotRun(t *testing.T) {
	t.Parallel()
	done, none, initializing := endsWith("Completed", 0), corev1.ContainerState{}, waits("PodInitializing", "")
	for want, pods := range map[string][]*corev1.Pod{
		`the image registry/agent:1 of the container "agent" cannot be pulled`: {
			podThat(waits("ErrImagePull", "401"), initializing, none),
			podThat(waits("ImagePullBackOff", `Back-off pulling image "registry/agent:1"`), initializing, none),
		},
		`the image registry/zookeeper:3.9.5 of the container "zookeeper" cannot be pulled`: {
			podThat(done, waits("ErrImagePull", "not found"), none), podThat(done, waits("ImagePullBackOff", "Back-off"), none),
		},
		`the container "zookeeper" ended: out of memory (OOMKilled), on node worker-1`: {
			podThat(done, endsWith("OOMKilled", 137), none),
			podThat(done, waits("CrashLoopBackOff", "back-off 10s restarting failed container"), endsWith("OOMKilled", 137)),
			podThat(done, waits("CrashLoopBackOff", "back-off 5m0s restarting failed container"), endsWith("OOMKilled", 137)),
		},
		`the container "agent" ended: exit code 2, on node worker-1`: {
			podThat(endsWith("Error", 2), initializing, none),
			podThat(corev1.ContainerState{}, initializing, none),
		},
		`the container "zookeeper" waits: CreateContainerConfigError: secret "x" not found`: {
			podThat(done, waits("CreateContainerConfigError", `secret "x" not found`), none),
		},
		"not scheduled: Insufficient memory, node(s) had untolerated taint {a: b}": {
			unscheduled("0/4 nodes are available: 1 node(s) had untolerated taint {a: b}, 3 Insufficient memory. preemption: 0/4 nodes are available: 4 No preemption victims found."),
			unscheduled("0/9 nodes are available: 2 Insufficient memory, 7 node(s) had untolerated taint {a: b}. preemption: not helpful."),
		},
		"not scheduled: pod has unbound immediate PersistentVolumeClaims": {unscheduled("pod has unbound immediate PersistentVolumeClaims.")},
		"not scheduled": {{}},
		"Evicted: The node was low on resource: memory., on node worker-1": {finished("Evicted", "The node was low on resource: memory.")},
		"Preempting, on node worker-1":                                     {finished("Preempting", "")},
		"shut out by a serving majority":                                   {podThat(done, running, none)},
		"starting": {
			podThat(running, initializing, none), podThat(waits("PodInitializing", ""), initializing, none), podThat(done, initializing, none),
		},
	} {
		for i, pod := range pods {
			if strings.Contains(want, "agent\" ended") && i == 1 {
				pod.Status.InitContainerStatuses[0] = corev1.ContainerStatus{
					Name: workload.AgentContainer, State: waits("CrashLoopBackOff", "back-off 40s"), LastTerminationState: endsWith("Error", 2),
				}
			}
			if got := state.DownReason(pod); got != want {
				t.Errorf("state %d: got %q, want %q", i, got, want)
			}
		}
	}
}

// A container that runs again keeps the reason of its last end until it serves,
// and a Pod that goes says who ends it.
func TestWhatIsSaidOfAMember(t *testing.T) {
	t.Parallel()
	again := podThat(endsWith("Completed", 0), running, endsWith("OOMKilled", 137))
	m := state.Member{LivePod: again}
	if got, want := m.Describe(), "unreachable, after it ended: out of memory (OOMKilled)"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
	m.LivePod = podThat(endsWith("Completed", 0), running, corev1.ContainerState{})
	m.LivePod.Status.Conditions = []corev1.PodCondition{{Type: corev1.DisruptionTarget, Status: corev1.ConditionTrue, Reason: "PreemptionByScheduler"}}
	m.Pod = 1
	if got, want := m.Describe(), "unreachable, PreemptionByScheduler, on node worker-1"; got != want {
		t.Errorf("got %q, want %q", got, want)
	}
}
