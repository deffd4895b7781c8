package ensemble

import (
	"context"
	"errors"
	"strconv"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// apply updates each managed object that differs from its desired state. A rejected write does not block
// other objects, except for the StatefulSets: they are written only after everything that their Pods need in
// order to start. That includes the superuser Secret, whose digest every server reads at startup.
func (r *executorT) apply(ctx context.Context, seen *observed, d plan.Decision, done *outcome) {
	if !done.note(r.mayOwn(ctx, seen)) {
		return
	}
	r.adopt(ctx, seen, done)
	if len(done.adopted) > 0 {
		return // the next reconcile reads the adopted objects again
	}
	for _, o := range seen.terminatingObjects {
		done.note(kube.Terminating(o))
	}
	if r.applyManaged(ctx, seen, done) {
		r.applySets(ctx, seen, d, done)
	}
}

// applyManaged writes all managed objects except the StatefulSets, and reports whether everything that the
// Pods need in order to start exists.
func (r *executorT) applyManaged(ctx context.Context, seen *observed, done *outcome) bool {
	startable := seen.superuser != nil
	if !startable {
		done.note(r.createSuperuser(ctx, seen))
	}
	startable = done.note(r.stageKeys(ctx, seen)) && startable
	for _, o := range seen.managed {
		if errors.Is(done.err(), kube.ErrNamespaceTerminating) {
			return false // every other write would fail with the same error
		}
		if o.live != nil && kube.IsTerminating(o.live) {
			startable = startable && !o.needed
			continue
		}
		if o.desired == runtime.ApplyConfiguration(seen.wanted.ClientService) && !seen.keepsService(o.live != nil) {
			continue // admit clients only once the loss of a single disk cannot lose their writes
		}
		if !done.note(r.applyOne(ctx, seen.ensemble, o, done)) && o.needed {
			startable = false
		}
	}
	startable = r.askIssuerFirst(ctx, seen, done) && startable
	r.syncClaims(ctx, seen, done)
	return startable
}

// applySets writes the StatefulSets that are not being deleted.
func (r *executorT) applySets(ctx context.Context, seen *observed, d plan.Decision, done *outcome) {
	sizes := [2]int32{plan.Voters: d.Replicas, plan.Observers: d.ObserverReplicas}
	if d.Action == plan.Shrink {
		sizes[d.Group] = d.Size
	}
	for g, set := range seen.sets() {
		if set.live == nil || !kube.IsTerminating(set.live) {
			done.sets[g] = done.note(r.applySet(ctx, seen, plan.Group(g), sizes[g], d.Open[g], done))
		}
	}
}

// keepsService reports whether a client Service should be written. A Service left from an earlier incarnation
// is rewritten so that it selects no Pods.
func (seen *observed) keepsService(exists bool) bool {
	return seen.formed() || exists && seen.input.Spreads
}

// formed reports whether clients may connect: no member with an empty disk can vote anymore, and the
// bootstrap backup, if any, has reached all voters.
func (seen *observed) formed() bool {
	f := &seen.facts
	return f.Formation == plan.Closed && !f.FromBackup || f.Formation == plan.Unreadable && !seen.stillRestoring()
}

// stillRestoring reports whether the ensemble is still bootstrapping from a backup, for use when the
// formation record is lost. That is the case if no client was ever admitted and a single disk has or awaits
// the data.
func (seen *observed) stillRestoring() bool {
	if seen.life > 0 { // only the members record still shows who has the data
		return len(seen.recorded.Voters()) == 1 && seen.ensemble.Spec.Replicas > 1
	}
	one := seen.record == nil && seen.facts.VolumeSpan <= 1 || seen.record != nil && seen.statefulSet != nil && len(seen.recorded.Voters()) <= 1
	return seen.ensemble.Spec.Bootstrap.Restores() && !seen.clientsCame && one
}

// createSuperuser creates the superuser Secret with a new password.
func (r *executorT) createSuperuser(ctx context.Context, seen *observed) error {
	secret := workload.SuperuserSecret(seen.ensemble, workload.NewSuperuser())
	return kube.Refused("Secret", secret.Name, r.Create(ctx, secret))
}

// desiredAnnotation records the desired number of members on a StatefulSet. Updating it changes the resource
// version before any member joins or leaves, so a delayed write of a replica count that was planned for an
// earlier spec fails with a conflict.
const desiredAnnotation = "zkensemble.dev/desired-replicas"

// applySet writes a StatefulSet if it differs from the desired state. The write fails if the StatefulSet
// changed since it was read, so a replica count that was planned from stale data is never applied.
func (r *executorT) applySet(ctx context.Context, seen *observed, g plan.Group, size int32, open bool, done *outcome) error {
	set := seen.sets()[g]
	if set.wanted == nil {
		return nil
	}
	wanted := variantOf(set.wanted)
	wanted.WithAnnotations(map[string]string{desiredAnnotation: strconv.Itoa(int(seen.facts.Groups[g].Desired))})
	if g == plan.Voters {
		wanted.WithAnnotations(map[string]string{v1alpha1.AnnotationOperator: r.Owner.Name})
	}
	wanted.Spec.WithReplicas(size).WithUpdateStrategy(workload.UpdateStrategy(set.live, open))
	var live client.Object
	if set.live != nil {
		live = set.live
	}
	sent, err := kube.DraftOf(wanted)
	if err != nil {
		return err
	}
	written, err := r.ensure(ctx, seen.ensemble, sent, live, done)
	done.wrote = done.wrote || written
	return err
}

// applyOne writes one object if it differs from the desired state, or deletes it if it is no longer desired.
func (r *executorT) applyOne(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, o managed, done *outcome) error {
	if o.desired == nil {
		log.FromContext(ctx).Info("Deleting object that is not wanted any more", "object", o.live.GetName(), "type", kube.KindOf(o.live))
		done.applied = true
		err := r.Delete(ctx, o.live, client.Preconditions{UID: new(o.live.GetUID())})
		return kube.Refused(kube.KindOf(o.live), o.live.GetName(), client.IgnoreNotFound(err))
	}
	sent, err := o.draft()
	if err != nil {
		return err
	}
	_, err = r.ensure(ctx, e, sent, o.live, done)
	return err
}

// ensure brings an object to its desired state unless another operator owns the ensemble, and reports whether
// a write was needed.
func (r *executorT) ensure(
	ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, o *kube.Draft, live client.Object, done *outcome,
) (written bool, err error) {
	written, warning, err := r.Ensure(ctx, o, live, func(ctx context.Context) error { return r.Owner.keeperUnchanged(ctx, e) })
	done.warn(warning)
	done.applied = done.applied || written
	return written, err
}
