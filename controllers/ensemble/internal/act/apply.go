package act

import (
	"context"
	"errors"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// apply updates each managed object that differs from its desired state. A rejected write does not block
// other objects, except for the StatefulSets: they are written only after everything that their Pods need in
// order to start. That includes the superuser Secret, whose digest every server reads at startup.
func (r *Executor) apply(ctx context.Context, snap *state.Snapshot, d plan.Decision, outcome *state.Outcome) {
	if !outcome.Record(r.checkBeforeAdoption(ctx, snap)) {
		return
	}
	r.adopt(ctx, snap, outcome)
	if len(outcome.Adopted) > 0 {
		return // the next reconcile reads the adopted objects again
	}
	for _, o := range snap.TerminatingObjects {
		outcome.Record(kube.Terminating(o))
	}
	if r.applyManaged(ctx, snap, outcome) {
		r.applyStatefulSets(ctx, snap, d, outcome)
	}
}

// applyManaged writes all managed objects except the StatefulSets, and reports whether everything that the
// Pods need in order to start exists.
func (r *Executor) applyManaged(ctx context.Context, snap *state.Snapshot, outcome *state.Outcome) bool {
	startable := snap.Superuser != nil
	if !startable {
		outcome.Record(r.createSuperuser(ctx, snap))
	}
	startable = outcome.Record(r.stageKeys(ctx, snap)) && startable
	for _, o := range snap.Managed {
		if errors.Is(outcome.Err(), kube.ErrNamespaceTerminating) {
			return false // every other write would fail with the same error
		}
		if o.Live != nil && kube.IsTerminating(o.Live) {
			startable = startable && !o.Required
			continue
		}
		if o.Desired == runtime.ApplyConfiguration(snap.Desired.ClientService) && !snap.WritesClientService(o.Live != nil) {
			continue // admit clients only once the loss of a single disk cannot lose their writes
		}
		if !outcome.Record(r.applyOne(ctx, snap.Ensemble, o, outcome)) && o.Required {
			startable = false
		}
	}
	startable = r.ensureFirstCertificate(ctx, snap, outcome) && startable
	r.syncPVCMetadata(ctx, snap, outcome)
	return startable
}

// applyStatefulSets writes the StatefulSets that are not being deleted.
func (r *Executor) applyStatefulSets(ctx context.Context, snap *state.Snapshot, d plan.Decision, outcome *state.Outcome) {
	sizes := [2]int32{plan.Voters: d.Replicas, plan.Observers: d.ObserverReplicas}
	if d.Action == plan.Shrink {
		sizes[d.Group] = d.Size
	}
	for g, set := range snap.StatefulSets() {
		if set.Live == nil || !kube.IsTerminating(set.Live) {
			outcome.StatefulSetsApplied[g] = outcome.Record(r.applyStatefulSet(ctx, snap, plan.Group(g), sizes[g], d.Open[g], outcome))
		}
	}
}

// createSuperuser creates the superuser Secret with a new password.
func (r *Executor) createSuperuser(ctx context.Context, snap *state.Snapshot) error {
	secret := workload.SuperuserSecret(snap.Ensemble, workload.NewSuperuser())
	return kube.Refused("Secret", secret.Name, r.Create(ctx, secret))
}

// applyStatefulSet writes a StatefulSet if it differs from the desired state. The write fails if the StatefulSet
// changed since it was read, so a replica count that was planned from stale data is never applied.
func (r *Executor) applyStatefulSet(ctx context.Context, snap *state.Snapshot, g plan.Group, size int32, open bool, outcome *state.Outcome) error {
	set := snap.StatefulSets()[g]
	if set.Wanted == nil {
		return nil
	}
	wanted := state.CloneForEdit(set.Wanted)
	wanted.WithAnnotations(map[string]string{state.DesiredAnnotation: strconv.Itoa(int(snap.Facts.Groups[g].Desired))})
	if g == plan.Voters {
		wanted.WithAnnotations(map[string]string{v1alpha1.AnnotationOperator: r.Owner.Name})
	}
	wanted.Spec.WithReplicas(size).WithUpdateStrategy(workload.UpdateStrategy(set.Live, open))
	var live client.Object
	if set.Live != nil {
		live = set.Live
	}
	sent, err := kube.DraftOf(wanted)
	if err != nil {
		return err
	}
	written, err := r.ensure(ctx, snap.Ensemble, sent, live, outcome)
	outcome.StatefulSetWritten = outcome.StatefulSetWritten || written
	return err
}

// applyOne writes one object if it differs from the desired state, or deletes it if it is no longer desired.
func (r *Executor) applyOne(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, o state.ManagedObject, outcome *state.Outcome) error {
	if o.Desired == nil {
		log.FromContext(ctx).Info("Deleting object that is not wanted any more", "object", o.Live.GetName(), "type", kube.KindOf(o.Live))
		outcome.Applied = true
		err := r.Delete(ctx, o.Live, client.Preconditions{UID: new(o.Live.GetUID())})
		return kube.Refused(kube.KindOf(o.Live), o.Live.GetName(), client.IgnoreNotFound(err))
	}
	sent, err := o.Draft()
	if err != nil {
		return err
	}
	_, err = r.ensure(ctx, e, sent, o.Live, outcome)
	return err
}

// ensure brings an object to its desired state unless another operator owns the ensemble, and reports whether
// a write was needed.
func (r *Executor) ensure(
	ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, o *kube.Draft, live client.Object, outcome *state.Outcome,
) (written bool, err error) {
	written, warning, err := r.Ensure(ctx, o, live, func(ctx context.Context) error { return r.Owner.CheckOwner(ctx, e) })
	outcome.Warn(warning)
	outcome.Applied = outcome.Applied || written
	return written, err
}
