package convert

import (
	"encoding/json"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// Placement adds the affinity and the topology spread constraints of a StatefulSet's Pods to a valid ensemble.
// podLabels are all labels of one of these Pods. It removes the ensemble's labels that would make these Pods repel members.
func Placement(e *v1alpha1.ZooKeeperEnsemble, statefulSet string, podLabels map[string]string, pod *corev1.PodSpec) []Note {
	t := newTranslation(e.Name, e.Spec.Version)
	t.ensemble, t.literal = e, true
	// Neither call can fail for this type.
	text, _ := json.Marshal(corev1.PodSpec{Affinity: pod.Affinity, TopologySpreadConstraints: pod.TopologySpreadConstraints})
	v, _ := t.parseValues(text)
	pods := sourcePods{labels: podLabels, name: statefulSet, exact: true}
	v.spreadConstraints(pods)
	v.child("affinity").affinity(pods)
	t.avoidRepulsion()
	e.Spec.Placement, e.Spec.Pod.Labels = t.ensemble.Spec.Placement, t.ensemble.Spec.Pod.Labels
	return t.notes
}
