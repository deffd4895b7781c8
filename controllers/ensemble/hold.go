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

// lags reports whether the StatefulSet controller has not yet observed the latest generation.
func lags(set *appsv1.StatefulSet) bool {
	return set.Status.ObservedGeneration < set.Generation || set.Status.UpdateRevision == ""
}

// rolledOut reports whether a StatefulSet recreates deleted Pods at the newest revision, either because all
// members have run it or because there was never another.
func rolledOut(set *appsv1.StatefulSet) bool {
	return !lags(set) && set.Status.CurrentRevision == set.Status.UpdateRevision
}

// observeHolds records whether each StatefulSet is pinned to a revision, and whether this reconcile changes
// its Pod template.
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

// setOf pairs the desired and the live state of a StatefulSet.
type setOf struct {
	wanted *appsv1ac.StatefulSetApplyConfiguration
	live   *appsv1.StatefulSet
}

// sets returns the voter and observer StatefulSets. Fields are nil where there is none.
func (seen *observed) sets() [2]setOf {
	return [2]setOf{
		plan.Voters:    {seen.wanted.StatefulSet, seen.statefulSet},
		plan.Observers: {seen.wanted.Observers, seen.observers},
	}
}

// closes reports whether a decision pins an unpinned StatefulSet again without changing its Pod template.
func (seen *observed) closes(d plan.Decision) bool {
	for g, of := range seen.facts.Groups {
		if h := of.Hold; d.Apply && h.Open && !h.Changes && !d.Open[g] {
			return true
		}
	}
	return false
}

// podsUnchanged verifies the Pods with an uncached read before a StatefulSet is pinned again. The cache may
// not yet show a Pod that the previous reconcile deleted. If pinned too early, the StatefulSet would recreate
// that Pod at the old revision, and it would have to restart again.
func (r *executorT) podsUnchanged(ctx context.Context, seen *observed) error {
	return r.compareLive(ctx, seen, func(was *observedMember, now *corev1.Pod) bool {
		return now != nil && kube.IsTerminating(now) == kube.IsTerminating(was.pod)
	})
}

// changes reports whether a StatefulSet differs from its desired state in anything other than replicas and
// update strategy. Mutations that admission made to the written template are ignored, because they would
// recur on every write.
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

// variantOf returns a shallow copy of a desired StatefulSet. Callers may change only its replicas, update
// strategy and annotations.
func variantOf(wanted *appsv1ac.StatefulSetApplyConfiguration) *appsv1ac.StatefulSetApplyConfiguration {
	variant, metadata, spec := *wanted, *wanted.ObjectMetaApplyConfiguration, *wanted.Spec
	metadata.Annotations = maps.Clone(metadata.Annotations)
	variant.ObjectMetaApplyConfiguration, variant.Spec = &metadata, &spec
	return &variant
}
