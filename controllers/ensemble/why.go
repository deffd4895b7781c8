package ensemble

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// whyDown returns the reason why a Pod's server is down.
func whyDown(pod *corev1.Pod) string {
	if why := kube.WhyDown(pod, workload.ServerContainer); why != "" {
		return why
	}
	if doesNotRun(pod) {
		return "starting"
	}
	return "shut out by a serving majority"
}

// whyGoing returns the reason why a Pod is being disrupted, or "" if Kubernetes reports none.
func whyGoing(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue {
			return ", " + c.Reason + kube.OnNode(pod)
		}
	}
	return ""
}

// lastEnd describes how a restarted server container last exited, or returns "" if it never did.
func lastEnd(pod *corev1.Pod) string {
	status := containerStatus(pod)
	if status == nil || status.State.Running == nil || status.LastTerminationState.Terminated == nil {
		return ""
	}
	return ", after it ended: " + kube.HowEnded(status.LastTerminationState.Terminated)
}
