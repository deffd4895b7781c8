package ensemble

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// claim is a PVC of a member.
type claim struct {
	*corev1.PersistentVolumeClaim
	group   plan.Group
	ordinal int32
	volume  string // workload.DataVolume or workload.LogVolume
	// unbindable is true if there is a known reason why the PVC cannot be bound.
	unbindable bool
}

// claims is the list of PVCs of all current and former members of an ensemble.
type claims []claim

// departed reports whether the member with an ordinal was permanently removed, meaning that all of its PVCs
// carry the departed label. A Pod whose PVCs are not known yet is assumed to have unlabeled ones.
func (all claims) departed(g plan.Group, ordinal int32, pod *corev1.Pod) bool {
	known := false
	for _, c := range all {
		if c.group == g && c.ordinal == ordinal {
			if known = true; !c.left() {
				return false
			}
		}
	}
	return known || pod == nil
}

// departed reports whether the member with an ordinal was permanently removed; see [claims.departed]. A
// member that uses only foreign PVCs has none of its own that could carry the label.
func (seen *observed) departed(g plan.Group, ordinal int32, pod *corev1.Pod) bool {
	return seen.claims.departed(g, ordinal, pod) || !seen.claims.has(g, ordinal) && seen.borrowed.has(g, ordinal)
}

// has reports whether the list contains a PVC of the given member.
func (all claims) has(g plan.Group, ordinal int32) bool {
	return slices.ContainsFunc(all, func(c claim) bool { return c.group == g && c.ordinal == ordinal })
}

// span returns one more than the highest ordinal of a voter whose data PVC is not labeled as departed.
func (all claims) span() int32 {
	span := int32(0)
	for _, c := range all {
		if c.group == plan.Voters && c.volume == workload.DataVolume && !c.left() {
			span = max(span, c.ordinal+1)
		}
	}
	return span
}

// left reports whether the PVC is labeled as belonging to a departed member.
func (c *claim) left() bool { return c.Labels[v1alpha1.LabelDeparted] != "" }

// findClaims finds the ensemble's PVCs and any foreign PVCs with conflicting names.
func (r *observerT) findClaims(ctx context.Context, seen *observed) error {
	list, err := r.listClaims(ctx, seen)
	if err != nil {
		return err
	}
	for i := range list {
		c, ok := claimNamed(seen.ensemble, &list[i])
		switch {
		case !ok:
		case seen.mayForm() && c.isMeantFor(seen.ensemble) && goesWithAnother(seen.ensemble, c.PersistentVolumeClaim) && !seen.mounts(&c):
			seen.nameConflict = errors.Join(seen.nameConflict, fmt.Errorf(
				"volume claim %s goes with an earlier ensemble of this name and is waited for to be gone", c.Name))
			seen.claims = append(seen.claims, c)
		case c.isOurs(seen.ensemble):
			seen.claims = append(seen.claims, c)
		default:
			seen.noteForeign(&c)
		}
	}
	return nil
}

// mayForm reports whether none of the objects of a bootstrapped ensemble exist yet. If any does, a deleted
// record is recreated regardless of conflicting objects.
func (seen *observed) mayForm() bool {
	return seen.formation == nil && seen.record == nil && seen.statefulSet == nil
}

// listClaims lists the PVCs in the namespace. It bypasses the cache when the result decides whether to
// bootstrap, scale or stop the ensemble, and when the cache lacks a PVC that a Pod mounts. A PVC without the
// operator's label is never cached, and it may be terminating.
func (r *observerT) listClaims(ctx context.Context, seen *observed) ([]corev1.PersistentVolumeClaim, error) {
	f := &seen.facts
	voters, observers := &f.Groups[plan.Voters], &f.Groups[plan.Observers]
	if seen.formation != nil && (!f.Stop || voters.Live == 0) && voters.Live == voters.Desired && observers.Live == observers.Desired {
		cached := &corev1.PersistentVolumeClaimList{}
		if err := r.List(ctx, cached, client.InNamespace(seen.ensemble.Namespace), client.UnsafeDisableDeepCopy); err != nil {
			return nil, err
		}
		if !seen.lacksClaims(cached.Items) && !seen.grows(cached.Items) {
			kube.SortByName(cached.Items)
			return cached.Items, nil
		}
	}
	list := &corev1.PersistentVolumeClaimList{}
	err := r.Live.List(ctx, list, client.InNamespace(seen.ensemble.Namespace))
	kube.SortByName(list.Items)
	return list.Items, err
}

// grows reports whether the voter StatefulSet needs more Pods according to the members record or the given
// PVCs. Scaling up may then reach a PVC that is not cached.
func (seen *observed) grows(by []corev1.PersistentVolumeClaim) bool {
	live, record := seen.facts.Groups[plan.Voters].Live, seen.facts.Record
	return record != nil && record.Voters.Span() > live || slices.ContainsFunc(by, func(pvc corev1.PersistentVolumeClaim) bool {
		c, ok := claimNamed(seen.ensemble, &pvc)
		return ok && c.group == plan.Voters && c.volume == workload.DataVolume && c.ordinal >= live && !c.left() && c.isOurs(seen.ensemble)
	})
}

// lacksClaims reports whether a PVC that one of the ensemble's Pods mounts is missing from the list.
func (seen *observed) lacksClaims(among []corev1.PersistentVolumeClaim) bool {
	known := map[string]bool{}
	for i := range among {
		known[among[i].Name] = true
	}
	return seen.lacks(known, func(set *appsv1.StatefulSet, pod string) []string {
		names := make([]string, 0, len(set.Spec.VolumeClaimTemplates))
		for i := range set.Spec.VolumeClaimTemplates {
			names = append(names, set.Spec.VolumeClaimTemplates[i].Name+"-"+pod)
		}
		return names
	})
}

// claimNamed derives the member and volume from a PVC's name, regardless of who owns the PVC.
func claimNamed(e *v1alpha1.ZooKeeperEnsemble, pvc *corev1.PersistentVolumeClaim) (claim, bool) {
	named, ok := workload.ParseClaimName(e.Name, pvc.Name)
	c := claim{PersistentVolumeClaim: pvc, group: plan.Voters, ordinal: named.Ordinal, volume: named.Volume}
	if named.Observer {
		c.group = plan.Observers
	}
	return c, ok
}

// isMeantFor reports whether a PVC has the labels of the ensemble's PVCs.
func (c *claim) isMeantFor(e *v1alpha1.ZooKeeperEnsemble) bool {
	return c.Labels[v1alpha1.LabelEnsemble] == e.Name && c.Labels[v1alpha1.LabelComponent] == workload.ComponentOf(c.group == plan.Observers)
}

// isOurs reports whether a PVC has the ensemble's labels and no other owner. The name is not sufficient,
// because it can match the PVC of another ensemble.
func (c *claim) isOurs(e *v1alpha1.ZooKeeperEnsemble) bool {
	return c.isMeantFor(e) && !slices.ContainsFunc(c.OwnerReferences, func(o metav1.OwnerReference) bool { return o.UID != e.UID })
}

// goesWithAnother reports whether a PVC is being deleted, or will be garbage collected because the ensemble
// that owned it is gone.
func goesWithAnother(e *v1alpha1.ZooKeeperEnsemble, pvc *corev1.PersistentVolumeClaim) bool {
	return pvc.DeletionTimestamp != nil || slices.ContainsFunc(pvc.OwnerReferences, func(o metav1.OwnerReference) bool {
		return o.Kind == v1alpha1.Kind && o.UID != e.UID
	})
}

// observeVolumes compares the PVCs with their specified sizes and finds the PVCs of departed members.
func (r *observerT) observeVolumes(ctx context.Context, seen *observed) error {
	classes := map[string]plan.Volumes{}
	for i := range seen.claims {
		c := &seen.claims[i]
		if m := seen.member(c.group, c.ordinal); m != nil {
			state := sizeOf(seen.ensemble, c)
			if state == plan.VolumesTooSmall {
				var err error
				if state, err = r.expandable(ctx, c, classes); err != nil {
					return err
				}
			}
			m.Volumes = worse(m.Volumes, state)
		}
		seen.noteLeftover(c)
		seen.noteTerminating(c)
	}
	for i := range seen.borrowed {
		seen.noteTerminating(&seen.borrowed[i])
	}
	if _, warning := seen.claims.nextToModify(seen.ensemble); warning != "" {
		seen.warnings = append(seen.warnings, warning)
	}
	seen.warnOwned()
	return nil
}

// noteLeftover marks an unused PVC for deletion if the spec does not retain it. All of the member's PVCs must
// be labeled as departed; otherwise none is marked.
func (seen *observed) noteLeftover(c *claim) {
	m := seen.member(c.group, c.ordinal)
	if seen.ensemble.Spec.Storage.Retention != v1alpha1.RetentionDelete || !seen.claims.departed(c.group, c.ordinal, nil) ||
		c.DeletionTimestamp != nil || m != nil && m.pod != nil {
		return
	}
	leftover := &seen.facts.Groups[c.group].ToDelete
	*leftover = leftover.With(c.ordinal)
}

// worse combines the states of two volumes. An expansion in progress takes precedence, so that it finishes
// before the next one starts.
func worse(a, b plan.Volumes) plan.Volumes {
	for _, state := range []plan.Volumes{plan.VolumesGrowing, plan.VolumesTooSmall, plan.VolumesFixed} {
		if a == state || b == state {
			return state
		}
	}
	return plan.VolumesFit
}

// sizeOf compares a PVC with its specified size. An unbound PVC has no size yet.
func sizeOf(e *v1alpha1.ZooKeeperEnsemble, c *claim) plan.Volumes {
	if c.Status.Phase != corev1.ClaimBound || c.DeletionTimestamp != nil {
		return plan.VolumesFit
	}
	want, asked, has := workload.ClaimSize(e, c.volume), c.Spec.Resources.Requests[corev1.ResourceStorage], c.Status.Capacity[corev1.ResourceStorage]
	switch {
	case asked.Cmp(want) < 0:
		return plan.VolumesTooSmall
	case has.Cmp(asked) < 0:
		return plan.VolumesGrowing
	default:
		return plan.VolumesFit
	}
}

// expandable checks whether the StorageClass of an undersized PVC allows expansion, reading each class once
// per reconcile. If the operator is not permitted to read the class, it assumes so and leaves the check to
// the API server.
func (r *observerT) expandable(ctx context.Context, c *claim, classes map[string]plan.Volumes) (plan.Volumes, error) {
	if c.Spec.StorageClassName == nil || *c.Spec.StorageClassName == "" {
		return plan.VolumesFixed, nil
	}
	name := *c.Spec.StorageClassName
	if state, known := classes[name]; known {
		return state, nil
	}
	class := &storagev1.StorageClass{}
	err := r.Live.Get(ctx, client.ObjectKey{Name: name}, class)
	switch {
	case apierrors.IsNotFound(err):
		classes[name] = plan.VolumesFixed
	case apierrors.IsForbidden(err):
		classes[name] = plan.VolumesTooSmall
	case err != nil:
		return plan.VolumesFit, err
	case class.AllowVolumeExpansion != nil && *class.AllowVolumeExpansion:
		classes[name] = plan.VolumesTooSmall
	default:
		classes[name] = plan.VolumesFixed
	}
	return classes[name], nil
}

// syncClaims updates PVC metadata: it removes the departed label when a member returns, syncs the owner
// reference with the retention policy, and sets the incarnation and the operator's label. The departed label
// is removed before the member can join, so a delayed deletion that was planned while the member was away
// fails its resource version precondition.
func (r *executorT) syncClaims(ctx context.Context, seen *observed, done *outcome) {
	for _, c := range seen.claims {
		if c.DeletionTimestamp != nil {
			continue
		}
		changed := c.DeepCopy()
		if c.isBack(&seen.facts) {
			delete(changed.Labels, v1alpha1.LabelDeparted)
		}
		syncOwner(seen.ensemble, changed)
		maps.Copy(changed.Labels, workload.ManagedLabels())
		workload.SetLifeOfClaim(&changed.ObjectMeta, seen.life)
		if differsInMetadata(c.PersistentVolumeClaim, changed) {
			done.noteOptional(r.Change(ctx, c.PersistentVolumeClaim, changed))
		}
	}
}

// differsInMetadata compares only the PVC metadata that the operator maintains on every reconcile. Comparing
// whole PVCs would be much more expensive.
func differsInMetadata(a, b *corev1.PersistentVolumeClaim) bool {
	return !maps.Equal(a.Labels, b.Labels) || !maps.Equal(a.Annotations, b.Annotations) ||
		!slices.EqualFunc(a.OwnerReferences, b.OwnerReferences, func(a, b metav1.OwnerReference) bool { return a.UID == b.UID })
}

// retain removes the ensemble's owner reference from PVCs that must be retained, even when nothing else is
// written. This is always safe, and the user may delete the ensemble after a spec that cannot be applied.
func (r *executorT) retain(ctx context.Context, seen *observed, done *outcome) {
	if seen.facts.Paused || seen.ensemble.Spec.Storage.Retention == v1alpha1.RetentionDelete {
		return
	}
	for _, c := range seen.claims {
		kept := c.DeepCopy()
		syncOwner(seen.ensemble, kept)
		done.noteOptional(r.Change(ctx, c.PersistentVolumeClaim, kept))
	}
}

// warnOwned warns about PVCs that should be retained but would still be deleted with the ensemble, because
// the operator is paused and writes nothing.
func (seen *observed) warnOwned() {
	owned := 0
	for _, c := range seen.claims {
		if owns(seen.ensemble, c.PersistentVolumeClaim) {
			owned++
		}
	}
	if owned > 0 && seen.facts.Paused && seen.ensemble.Spec.Storage.Retention != v1alpha1.RetentionDelete {
		seen.warnings = append(seen.warnings, fmt.Sprintf(
			"%d volume claims still go with the ensemble, although storage.retention is Retain: the operator writes nothing while mode is Pause", owned))
	}
}

// isBack reports whether the PVC's member is in the membership or about to rejoin it, meaning that it is
// desired and its StatefulSet has been scaled to include it.
func (c *claim) isBack(f *plan.Observation) bool {
	size := min(f.Groups[c.group].Desired, f.Groups[c.group].Live)
	return f.Record != nil && (f.Listed(c.group).Has(c.ordinal) || c.ordinal < size)
}

// isToBeOwned reports whether a PVC should be deleted with the ensemble but has no owner reference yet.
func (c *claim) isToBeOwned(e *v1alpha1.ZooKeeperEnsemble) bool {
	return e.Spec.Storage.Retention == v1alpha1.RetentionDelete && c.DeletionTimestamp == nil && !owns(e, c.PersistentVolumeClaim)
}

// owns reports whether the ensemble is an owner of the PVC.
func owns(e *v1alpha1.ZooKeeperEnsemble, pvc *corev1.PersistentVolumeClaim) bool {
	return slices.ContainsFunc(pvc.OwnerReferences, refersTo(e))
}

// refersTo returns a predicate that matches owner references to the ensemble.
func refersTo(e *v1alpha1.ZooKeeperEnsemble) func(metav1.OwnerReference) bool {
	return func(o metav1.OwnerReference) bool { return o.UID == e.UID }
}

// syncOwner adds or removes the ensemble's owner reference on a PVC according to the retention policy.
func syncOwner(e *v1alpha1.ZooKeeperEnsemble, pvc *corev1.PersistentVolumeClaim) {
	switch wanted := e.Spec.Storage.Retention == v1alpha1.RetentionDelete; {
	case !wanted:
		pvc.OwnerReferences = slices.DeleteFunc(pvc.OwnerReferences, refersTo(e))
	case !owns(e, pvc):
		pvc.OwnerReferences = append(pvc.OwnerReferences, metav1.OwnerReference{
			APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.Kind, Name: e.Name, UID: e.UID,
		})
	}
}

// changeClaims applies a change to each PVC of a member.
func (r *executorT) changeClaims(ctx context.Context, seen *observed, d plan.Decision, change func(claim, *corev1.PersistentVolumeClaim)) error {
	if !seen.claims.has(d.Group, d.Ordinal) {
		return fmt.Errorf("the volume claims of %s: %w", podName(seen.ensemble, d.Group, d.Ordinal), errChanged)
	}
	return seen.eachClaim(d, func(c claim) (changes bool, err error) {
		changed := c.DeepCopy()
		change(c, changed)
		if equality.Semantic.DeepEqual(c.PersistentVolumeClaim, changed) {
			return false, nil
		}
		return true, r.Change(ctx, c.PersistentVolumeClaim, changed)
	})
}

// eachClaim calls a function for each PVC of a member. An error for one PVC does not stop the others.
func (seen *observed) eachClaim(d plan.Decision, do func(claim) (changes bool, err error)) error {
	some, refused := false, []error(nil)
	for _, c := range seen.claims {
		if c.group != d.Group || c.ordinal != d.Ordinal {
			continue
		}
		changes, err := do(c)
		refused, some = append(refused, err), some || changes && err == nil
	}
	err := kube.Join(refused...)
	if err == nil || !some {
		return err
	}
	return partly{err}
}

// partly wraps the error of an operation that changed only some of a member's PVCs.
type partly struct{ error }

// Unwrap returns the API server's error.
func (p partly) Unwrap() error { return p.error }

// markDeparted labels the PVCs of a removed member as departed.
func (r *executorT) markDeparted(ctx context.Context, seen *observed, d plan.Decision) error {
	return r.changeClaims(ctx, seen, d, func(_ claim, pvc *corev1.PersistentVolumeClaim) {
		metav1.SetMetaDataLabel(&pvc.ObjectMeta, v1alpha1.LabelDeparted, "true")
	})
}

// expandVolumes raises the storage request of each PVC of a member to the specified size.
func (r *executorT) expandVolumes(ctx context.Context, seen *observed, d plan.Decision) error {
	return r.changeClaims(ctx, seen, d, func(c claim, pvc *corev1.PersistentVolumeClaim) {
		want := workload.ClaimSize(seen.ensemble, c.volume)
		if asked := pvc.Spec.Resources.Requests[corev1.ResourceStorage]; asked.Cmp(want) < 0 && pvc.DeletionTimestamp == nil {
			pvc.Spec.Resources.Requests[corev1.ResourceStorage] = want
		}
	})
}

// deleteVolumes deletes the PVCs of a departed member. No other function deletes PVCs.
func (r *executorT) deleteVolumes(ctx context.Context, seen *observed, d plan.Decision) error {
	return seen.eachClaim(d, func(c claim) (changes bool, err error) {
		if c.DeletionTimestamp != nil {
			return false, nil
		}
		log.FromContext(ctx).Info("Deleting volume claim of a member that left", "claim", c.Name)
		err = r.Delete(ctx, c.PersistentVolumeClaim, client.Preconditions{UID: new(c.UID), ResourceVersion: new(c.ResourceVersion)})
		return true, kube.Refused(kube.KindOf(c.PersistentVolumeClaim), c.Name, client.IgnoreNotFound(err))
	})
}
