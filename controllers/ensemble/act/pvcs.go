package act

import (
	"context"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/state"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/backup/backupspec"
	"github.com/zkensemble/zookeeper-operator/internal/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/ensemble/workload"
)

// syncPVCMetadata updates PVC metadata: it removes the departed label when a member returns, syncs the owner
// reference with the retention policy, and sets the data generation, the protections and the operator's label.
// The departed label is removed before the member can join, so a delayed deletion that was planned while the member was away
// fails its resource version precondition.
//
// A rejected patch is repeated in every reconcile, and the status waits for it. After slow failures, the other
// PVCs are therefore patched only if they would otherwise be deleted with the ensemble.
func (ex *Executor) syncPVCMetadata(ctx context.Context, snap *state.Snapshot, outcome *state.Outcome) {
	start, failsSlowly := snap.Clock.Now(), false
	for _, c := range snap.PVCs {
		if c.DeletionTimestamp != nil {
			continue
		}
		changed := c.DeepCopy()
		if c.MemberReturned(&snap.Facts) {
			delete(changed.Labels, v1alpha1.LabelDeparted)
		}
		syncOwner(snap.Ensemble, changed)
		maps.Copy(changed.Labels, workload.ManagedLabels())
		workload.SetDataGenerationOfPVC(&changed.ObjectMeta, snap.DataGeneration)
		backupspec.RecordOnPVC(snap.Ensemble, &changed.ObjectMeta, snap.Network.StaysOpen)
		state.RecordExpansionEnd(changed, snap.Clock.Now())
		losesOwner := len(changed.OwnerReferences) < len(c.OwnerReferences)
		if !differsInMetadata(c.PersistentVolumeClaim, changed) || (failsSlowly && !losesOwner) {
			continue
		}
		err := ex.Change(ctx, c.PersistentVolumeClaim, changed)
		outcome.RecordOptional(err)
		if err != nil && !kube.IsReverted(err) && snap.Clock.Since(start) > OptionalRequestTimeout {
			failsSlowly = true
		}
	}
}

// differsInMetadata compares only the PVC metadata that the operator maintains on every reconcile. Comparing
// whole PVCs would be much more expensive.
func differsInMetadata(a, b *corev1.PersistentVolumeClaim) bool {
	return !maps.Equal(a.Labels, b.Labels) || !maps.Equal(a.Annotations, b.Annotations) ||
		!slices.EqualFunc(a.OwnerReferences, b.OwnerReferences, func(a, b metav1.OwnerReference) bool { return a.UID == b.UID })
}

// retainPVCs removes the ensemble's owner reference from PVCs that must be retained, even when nothing else is
// written. This is always safe, and the user may delete the ensemble after a spec that cannot be applied.
func (ex *Executor) retainPVCs(ctx context.Context, snap *state.Snapshot, outcome *state.Outcome) {
	if snap.Facts.Paused || snap.Ensemble.Spec.Storage.Retention == v1alpha1.RetentionDelete {
		return
	}
	for _, c := range snap.PVCs {
		kept := c.DeepCopy()
		syncOwner(snap.Ensemble, kept)
		outcome.RecordOptional(ex.Change(ctx, c.PersistentVolumeClaim, kept))
	}
}

// syncOwner adds or removes the ensemble's owner reference on a PVC according to the retention policy.
func syncOwner(e *v1alpha1.ZooKeeperEnsemble, pvc *corev1.PersistentVolumeClaim) {
	switch shouldOwn := e.Spec.Storage.Retention == v1alpha1.RetentionDelete; {
	case !shouldOwn:
		pvc.OwnerReferences = slices.DeleteFunc(pvc.OwnerReferences, state.RefersTo(e))
	case !state.OwnsPVC(e, pvc):
		pvc.OwnerReferences = append(pvc.OwnerReferences, metav1.OwnerReference{
			APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.Kind, Name: e.Name, UID: e.UID,
		})
	}
}

// patchPVCs applies a change to each PVC of a member.
func (ex *Executor) patchPVCs(ctx context.Context, snap *state.Snapshot, d plan.Decision, change func(state.PVC, *corev1.PersistentVolumeClaim)) error {
	if !snap.PVCs.Has(d.Group, d.Ordinal) {
		return fmt.Errorf("the PVCs of %s: %w", state.PodName(snap.Ensemble, d.Group, d.Ordinal), state.ErrChanged)
	}
	return eachPVC(snap, d, func(c state.PVC) (changes bool, err error) {
		changed := c.DeepCopy()
		change(c, changed)
		if equality.Semantic.DeepEqual(c.PersistentVolumeClaim, changed) {
			return false, nil
		}
		return true, ex.Change(ctx, c.PersistentVolumeClaim, changed)
	})
}

// eachPVC calls a function for each PVC of a member. An error for one PVC does not stop the others.
func eachPVC(snap *state.Snapshot, d plan.Decision, do func(state.PVC) (changes bool, err error)) error {
	anyChanged, errs := false, []error(nil)
	for _, c := range snap.PVCs {
		if c.Group != d.Group || c.Ordinal != d.Ordinal {
			continue
		}
		changes, err := do(c)
		errs, anyChanged = append(errs, err), anyChanged || (changes && err == nil)
	}
	err := kube.Join(errs...)
	if err == nil || !anyChanged {
		return err
	}
	return partialError{err}
}

// partialError wraps the error of an operation that changed only some of a member's PVCs.
type partialError struct{ error }

// Unwrap returns the API server's error.
func (p partialError) Unwrap() error { return p.error }

// markDeparted labels the PVCs of a removed member as departed.
func (ex *Executor) markDeparted(ctx context.Context, snap *state.Snapshot, d plan.Decision) error {
	return ex.patchPVCs(ctx, snap, d, func(_ state.PVC, pvc *corev1.PersistentVolumeClaim) {
		metav1.SetMetaDataLabel(&pvc.ObjectMeta, v1alpha1.LabelDeparted, "true")
	})
}

// expandVolumes raises the storage request of each PVC of a member to the specified size, or to the
// next size of an automatic expansion.
func (ex *Executor) expandVolumes(ctx context.Context, snap *state.Snapshot, d plan.Decision) error {
	return ex.patchPVCs(ctx, snap, d, func(c state.PVC, pvc *corev1.PersistentVolumeClaim) {
		desired := workload.ClaimSize(snap.Ensemble, c.Volume)
		if c.AutoSize != nil {
			desired = *c.AutoSize
		}
		if desired.Cmp(c.Requested()) <= 0 || pvc.DeletionTimestamp != nil {
			return
		}
		pvc.Spec.Resources.Requests[corev1.ResourceStorage] = desired
		if c.AutoSize == nil {
			state.RecordSpecifiedSize(pvc)
		}
		if workload.AutoExpandLimit(snap.Ensemble, c.Volume) != nil {
			state.RecordExpansion(pvc, snap.Member(d.Group, d.Ordinal).Space(c.Volume).Capacity)
		}
	})
}

// deleteVolumes deletes the PVCs of a departed member. Only it and a replacement delete PVCs.
func (ex *Executor) deleteVolumes(ctx context.Context, snap *state.Snapshot, d plan.Decision) error {
	return eachPVC(snap, d, func(c state.PVC) (changes bool, err error) {
		if c.DeletionTimestamp != nil {
			return false, nil
		}
		log.FromContext(ctx).Info("Deleting a PVC of a removed member", "claim", c.Name)
		err = ex.Delete(ctx, c.PersistentVolumeClaim, client.Preconditions{UID: new(c.UID), ResourceVersion: new(c.ResourceVersion)})
		return true, kube.Refused(kube.KindOf(c.PersistentVolumeClaim), c.Name, client.IgnoreNotFound(err))
	})
}
