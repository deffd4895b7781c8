package ensemble

import (
	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// whyDown is why Kubernetes says that a Pod's server does not run.
func whyDown(pod *corev1.Pod) string {
	if why := kube.WhyDown(pod, workload.ServerContainer); why != "" {
		return why
	}
	if doesNotRun(pod) {
		return "starting"
	}
	return "shut out by a serving majority"
}

// whyGoing is who ends a Pod, where Kubernetes says so.
func whyGoing(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.DisruptionTarget && c.Status == corev1.ConditionTrue {
			return ", " + c.Reason + kube.OnNode(pod)
		}
	}
	return ""
}

// lastEnd is how a container ended the last time, for one that has been started
// again and serves nobody yet, "" where it never ended.
func lastEnd(pod *corev1.Pod) string {
	status := containerStatus(pod)
	if status == nil || status.State.Running == nil || status.LastTerminationState.Terminated == nil {
		return ""
	}
	return ", after it ended: " + kube.HowEnded(status.LastTerminationState.Terminated)
}
