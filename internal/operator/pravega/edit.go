package pravega

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	kjson "sigs.k8s.io/json"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// applyTo changes an ensemble by what has changed in the resource.
func (t *translation) applyTo(e *v1alpha1.ZooKeeperEnsemble, c *cluster) error {
	var last applied
	switch err := kjson.UnmarshalCaseSensitivePreserveInts([]byte(e.Annotations[annotationApplied]), &last); {
	case err != nil || e.Annotations[annotationCluster] == "": // a takeover keeps the ensemble's settings
		t.annotate(e, c)
	case last.Source != t.applied.Source:
		if err := t.applyEdit(e, last); err != nil {
			return err
		}
		t.annotate(e, c)
	default:
		t.applied.Skipped = last.Skipped
	}
	e.Spec.Replicas = t.spec.Replicas // clients compute their host names from the resource
	return nil
}

func (t *translation) applyEdit(e *v1alpha1.ZooKeeperEnsemble, last applied) error {
	live, wanted := e.Spec, t.applied.Spec
	if slices.ContainsFunc(t.applied.NotHonoured, func(note string) bool { return !slices.Contains(last.NotHonoured, note) }) {
		wanted = withoutRemovals(last.Spec, wanted)
		if kept := differences("spec", t.applied.Spec, wanted); len(kept) > 0 {
			t.applied.Skipped = append(t.applied.Skipped, "The last edit has a field that is not honoured, so the ensemble kept "+strings.Join(kept, ", ")+".")
		}
	}
	spec, err := runtime.DefaultUnstructuredConverter.ToUnstructured(&live)
	if err != nil {
		return err
	}
	e.Spec = v1alpha1.ZooKeeperEnsembleSpec{}
	if err := runtime.DefaultUnstructuredConverter.FromUnstructured(applyChanges(spec, last.Spec, wanted), &e.Spec); err != nil {
		return err
	}
	if left := headroomMiB(&e.Spec); left < headroomMiB(&live) && (left <= 0 || len(workload.HeapWarnings(e)) > 0) {
		e.Spec.Pod.Resources, e.Spec.JVM.HeapMiB = live.Pod.Resources, live.JVM.HeapMiB
		t.applied.Skipped = append(t.applied.Skipped, "The last edit leaves too little memory beside the heap, so the ensemble kept "+
			"spec.pod.resources and spec.jvm.heapMiB. Ask for more memory, or also set a smaller -Xmx in SERVER_JVMFLAGS.")
	}
	return nil
}

// headroomMiB returns a voter's memory minus spec.jvm.heapMiB.
func headroomMiB(spec *v1alpha1.ZooKeeperEnsembleSpec) int64 {
	memory := int64(1 << 30) // the ensemble's default
	for _, list := range []corev1.ResourceList{spec.Pod.Resources.Requests, spec.Pod.Resources.Limits} {
		if quantity, set := list[corev1.ResourceMemory]; set {
			memory = quantity.Value()
		}
	}
	return memory>>20 - int64(spec.JVM.HeapMiB)
}
