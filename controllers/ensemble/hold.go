package ensemble

import (
	"context"
	"maps"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/drift"
)

// lags reports whether the controller of a StatefulSet has not seen what was
// written last.
func lags(set *appsv1.StatefulSet) bool {
	return set.Status.ObservedGeneration < set.Generation || set.Status.UpdateRevision == ""
}

// rolledOut reports whether the revision with which a StatefulSet makes Pods anew that
// anybody deletes is the newest: all members ran it, or there never was another.
func rolledOut(set *appsv1.StatefulSet) bool {
	return !lags(set) && set.Status.CurrentRevision == set.Status.UpdateRevision
}

// observeHolds reads how the StatefulSets make Pods anew, and whether what is
// applied in this pass brings another template.
func (seen *observed) observeHolds() error {
	for g, set := range seen.sets() {
		if set.live == nil {
			continue
		}
		h := &seen.facts.Groups[g].Hold
		*h = plan.Hold{Exists: true, Open: workload.IsOpen(set.live), Lags: lags(set.live), RolledOut: rolledOut(set.live)}
		if set.wanted == nil {
			continue
		}
		var err error
		if h.Changes, err = changes(set.live, set.wanted); err != nil {
			return err
		}
	}
	return nil
}

// setOf is a StatefulSet as it should be and as it is.
type setOf struct {
	wanted *appsv1ac.StatefulSetApplyConfiguration
	live   *appsv1.StatefulSet
}

// sets are those of the voters and of the observers, each nil where there is none.
func (seen *observed) sets() [2]setOf {
	return [2]setOf{
		plan.Voters:    {seen.wanted.StatefulSet, seen.statefulSet},
		plan.Observers: {seen.wanted.Observers, seen.observers},
	}
}

// closes reports whether a StatefulSet that is open is held again, although its
// template stays.
func (seen *observed) closes(d plan.Decision) bool {
	for g, of := range seen.facts.Groups {
		if h := of.Hold; d.Apply && h.Open && !h.Changes && !d.Open[g] {
			return true
		}
	}
	return false
}

// podsUnchanged reads the Pods from the API server itself before a StatefulSet is held
// again. The cache may not show yet that one was taken in the pass before: held too
// early, it would come back as it was, and be taken once more.
func (r *Reconciler) podsUnchanged(ctx context.Context, seen *observed) error {
	return r.compareLive(ctx, seen, func(was *observedMember, now *corev1.Pod) bool {
		return now != nil && kube.IsTerminating(now) == kube.IsTerminating(was.pod)
	})
}

// changes reports whether a StatefulSet differs from what it should be in more
// than its size and in how it makes Pods anew. A change that admission made to the
// written template would come again with every write.
func changes(live *appsv1.StatefulSet, wanted *appsv1ac.StatefulSetApplyConfiguration) (bool, error) {
	as := variantOf(wanted)
	as.Spec.Replicas, as.Spec.UpdateStrategy = live.Spec.Replicas, workload.UpdateStrategy(live, workload.IsOpen(live))
	for _, of := range []string{desiredAnnotation, kube.AppliedAnnotation, v1alpha1.AnnotationOperator} {
		if value, ok := live.Annotations[of]; ok {
			as.WithAnnotations(map[string]string{of: value})
		}
	}
	d, err := drift.Compare(live, as, v1alpha1.FieldOwner)
	admitted := d.Admitted() && workload.Written(wanted, live)
	return d.Any() && !admitted, err
}

// variantOf is what a StatefulSet should be, to be given another size, another way to make
// Pods anew, and further annotations. Nothing else of it may be changed.
func variantOf(wanted *appsv1ac.StatefulSetApplyConfiguration) *appsv1ac.StatefulSetApplyConfiguration {
	variant, metadata, spec := *wanted, *wanted.ObjectMetaApplyConfiguration, *wanted.Spec
	metadata.Annotations = maps.Clone(metadata.Annotations)
	variant.ObjectMetaApplyConfiguration, variant.Spec = &metadata, &spec
	return &variant
}
