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

// apply brings the ordinary objects up to date, each only where it differs, and
// none of them waits for another one that is refused. Only the StatefulSets do:
// they come after what their Pods cannot start without. That is also the super
// user, whose digest every server is started with.
func (r *Reconciler) apply(ctx context.Context, seen *observed, d plan.Decision, done *outcome) {
	if !done.note(r.mayOwn(ctx, seen)) {
		return
	}
	r.adopt(ctx, seen, done)
	if len(done.adopted) > 0 {
		return // the next pass sees what they are now
	}
	for _, o := range seen.terminatingObjects {
		done.note(kube.Terminating(o))
	}
	if r.applyManaged(ctx, seen, done) {
		r.applySets(ctx, seen, d, done)
	}
}

// applyManaged writes everything but the StatefulSets, and reports whether all is
// there that their Pods cannot start without.
func (r *Reconciler) applyManaged(ctx context.Context, seen *observed, done *outcome) bool {
	startable := seen.superuser != nil
	if !startable {
		done.note(r.createSuperuser(ctx, seen))
	}
	startable = done.note(r.stageKeys(ctx, seen)) && startable
	for _, o := range seen.managed {
		if errors.Is(done.err(), kube.ErrNamespaceTerminating) {
			return false // the same would be said of each
		}
		if o.live != nil && kube.IsTerminating(o.live) {
			startable = startable && !o.needed
			continue
		}
		if o.desired == runtime.ApplyConfiguration(seen.wanted.ClientService) && !seen.keepsService(o.live != nil) {
			continue // clients come when nothing that they write can be lost with one disk
		}
		if !done.note(r.applyOne(ctx, seen.ensemble, o, done)) && o.needed {
			startable = false
		}
	}
	startable = r.askIssuerFirst(ctx, seen, done) && startable
	r.syncClaims(ctx, seen, done)
	return startable
}

// applySets writes the StatefulSets, but those that are being deleted.
func (r *Reconciler) applySets(ctx context.Context, seen *observed, d plan.Decision, done *outcome) {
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

// keepsService reports whether a Service for clients is written. One that is there from an earlier
// life is written so that it leads nowhere.
func (seen *observed) keepsService(exists bool) bool {
	return seen.formed() || exists && seen.input.Spreads
}

// formed reports whether clients may come: no blank disk can vote any more, and a backup
// that the ensemble began with is on all voters.
func (seen *observed) formed() bool {
	f := &seen.facts
	return f.Formation == plan.Closed && !f.FromBackup || f.Formation == plan.Unreadable && !seen.stillRestoring()
}

// stillRestoring reports, where the formation record does not say it any more, whether an ensemble still
// begins with a backup: no client was ever let in, and one disk has the data or waits for it.
func (seen *observed) stillRestoring() bool {
	if seen.life > 0 { // only a members record still knows who has the data
		return len(seen.recorded.Voters()) == 1 && seen.ensemble.Spec.Replicas > 1
	}
	one := seen.record == nil && seen.facts.VolumeSpan <= 1 || seen.record != nil && seen.statefulSet != nil && len(seen.recorded.Voters()) <= 1
	return seen.ensemble.Spec.Bootstrap.Restores() && !seen.clientsCame && one
}

func (r *Reconciler) createSuperuser(ctx context.Context, seen *observed) error {
	secret := workload.SuperuserSecret(seen.ensemble, workload.NewSuperuser())
	return kube.Refused("Secret", secret.Name, r.Create(ctx, secret))
}

// desiredAnnotation keeps on a StatefulSet how many members are specified. It
// changes the resource version whenever that does, and before anybody joins or
// leaves for it, so that a size that was decided for an earlier spec and is late
// to arrive is refused.
const desiredAnnotation = "zkensemble.dev/desired-replicas"

// applySet writes a StatefulSet if it is not as it should be, and only if nobody
// else has changed it since it was read: a size that was decided for an older
// one is never written.
func (r *Reconciler) applySet(ctx context.Context, seen *observed, g plan.Group, size int32, open bool, done *outcome) error {
	set := seen.sets()[g]
	if set.wanted == nil {
		return nil
	}
	wanted := variantOf(set.wanted)
	wanted.WithAnnotations(map[string]string{desiredAnnotation: strconv.Itoa(int(seen.facts.Groups[g].Desired))})
	if g == plan.Voters {
		wanted.WithAnnotations(map[string]string{v1alpha1.AnnotationOperator: r.Settings.Operator()})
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

// applyOne writes one object if it is not as it should be.
func (r *Reconciler) applyOne(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, o managed, done *outcome) error {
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

// ensure makes an object what is wanted of it, as long as no other operator keeps the
// ensemble, and reports whether that took a write.
func (r *Reconciler) ensure(
	ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, o *kube.Draft, live client.Object, done *outcome,
) (written bool, err error) {
	written, warning, err := r.Ensure(ctx, o, live, func(ctx context.Context) error { return r.keeperUnchanged(ctx, e) })
	done.warn(warning)
	done.applied = done.applied || written
	return written, err
}
