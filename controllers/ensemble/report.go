package ensemble

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// report writes the status, then tells the events.
func (r *Reconciler) report(ctx context.Context, seen *observed, d plan.Decision, done *outcome) error {
	before := seen.ensemble.Status
	after, err := r.write(ctx, seen.ensemble, statusOf(seen, d, done))
	if err != nil {
		return client.IgnoreNotFound(err)
	}
	r.recordEvents(seen, d, done, before, after)
	logPass(ctx, seen, d, done, before, after)
	return nil
}

// statusDeadline bounds the write of a status. It is a time of its own: that of the pass
// may be used up by the very write that the status tells of.
const statusDeadline = 5 * time.Second

// reportBlind says that the observation failed. The last facts about the members stay in
// the status; whether clients are served, and what the quorum would outlive, is no longer
// known.
func (r *Reconciler) reportBlind(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, failed error) error {
	if errors.Is(ctx.Err(), context.Canceled) {
		return nil // it is the operator that ends
	}
	return r.reportUnseen(ctx, e, v1alpha1.ReasonObserveFailed, "Waiting to look at the ensemble: ", failed.Error())
}

// reportDeleted says of an ensemble that it is being deleted. That lasts as long as a
// finalizer holds it, and nobody looks after it meanwhile.
func (r *Reconciler) reportDeleted(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) (wait time.Duration, err error) {
	k, err := r.keeperOf(ctx, e)
	switch {
	case err != nil:
		return 0, errors.Join(err, r.reportBlind(ctx, e, err))
	case k.other != "":
		r.standBack(ctx, e, k)
		return whileSettled, nil
	}
	why := fmt.Sprintf("The ensemble is being deleted, held by the finalizers %q", e.Finalizers)
	return 0, client.IgnoreNotFound(r.reportUnseen(ctx, e, v1alpha1.ReasonObjectsTerminating, "", why))
}

// reportUnseen reports that nobody knows how an ensemble is, and why.
func (r *Reconciler) reportUnseen(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, reason, activity, why string) error {
	after := *e.Status.DeepCopy()
	after.ObservedGeneration = e.Generation
	after.Activity = activity + why
	for _, c := range unseenConditions(&after, e.Generation, reason, why) {
		kube.SetCondition(&after.Conditions, e.Generation, c)
	}
	after, err := r.write(ctx, e, after)
	if err != nil {
		return client.IgnoreNotFound(err)
	}
	r.recordConditionEvents(e, e.Status, after)
	return nil
}

// unseenConditions are what is known while nobody observes. Whether only a person can help
// is as it was, unless that was said of another specification.
func unseenConditions(s *v1alpha1.ZooKeeperEnsembleStatus, generation int64, reason, why string) []metav1.Condition {
	unknown := func(kind string) metav1.Condition {
		c := kube.Condition(kind, false, reason, why)
		c.Status = metav1.ConditionUnknown
		return c
	}
	was := meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionStalled)
	stays := was != nil && was.ObservedGeneration == generation
	stalled := stays && was.Status == metav1.ConditionTrue
	all := []metav1.Condition{
		unknown(v1alpha1.ConditionAvailable), unknown(v1alpha1.ConditionReady), unknown(v1alpha1.ConditionFaultTolerant),
		kube.Condition(v1alpha1.ConditionReconciling, !stalled, reason, why),
	}
	if !stays {
		all = append(all, kube.Condition(v1alpha1.ConditionStalled, false, reason, why))
	}
	return append(all, unknownSecurity(s, reason, why)...)
}

// write writes the status in one patch, and only when it changed. It returns the
// status as it is then.
func (r *Reconciler) write(
	ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, status v1alpha1.ZooKeeperEnsembleStatus,
) (v1alpha1.ZooKeeperEnsembleStatus, error) {
	status = bounded(status)
	if equality.Semantic.DeepEqual(e.Status, status) {
		return e.Status, nil
	}
	if !errors.Is(ctx.Err(), context.Canceled) { // else it is the operator that ends
		var cancel context.CancelFunc
		ctx, cancel = context.WithTimeout(context.WithoutCancel(ctx), statusDeadline)
		defer cancel()
	}
	r.keepBackedUp(ctx, e, &status)
	is := e.DeepCopy()
	is.Status = status
	r.reported.said.note(e.UID, *status.DeepCopy())
	if err := r.Status().Patch(ctx, is, client.MergeFrom(e)); err != nil {
		return status, err
	}
	r.reported.note(e, is)
	return is.Status, nil
}

// keepBackedUp takes the one condition of another controller as it is by now. A patch replaces the whole
// list, and members took seconds to answer since it was read.
func (r *Reconciler) keepBackedUp(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, status *v1alpha1.ZooKeeperEnsembleStatus) {
	now := &v1alpha1.ZooKeeperEnsemble{}
	unkept := kube.ConditionIn(status.Conditions, v1alpha1.ConditionStalled).Reason == v1alpha1.ReasonOtherOperator
	if e.Spec.Backup == nil || unkept || r.Get(ctx, client.ObjectKeyFromObject(e), now) != nil {
		return
	}
	if is := meta.FindStatusCondition(now.Status.Conditions, v1alpha1.ConditionBackedUp); is != nil {
		meta.SetStatusCondition(&status.Conditions, *is)
	}
}

// reported remembers, for each ensemble, which version of it the last status was
// written over. Seeing that version again means that the cache lags behind: the
// status would be written and its events told a second time. Forgetting it, as a
// restarted operator does, costs no more than that.
//
// It remembers as well what that status says, see [reported.isNews].
type reported struct {
	over memory[string] // resource version
	said memory[v1alpha1.ZooKeeperEnsembleStatus]
}

// isNews reports whether a change of an ensemble is more than the operator's own
// report of it. A report that began the next pass would have no pause follow what is
// said with other words each time, as kube.Refusals and errors can be.
func (r *reported) isNews(change event.UpdateEvent) bool {
	was, before := change.ObjectOld.(*v1alpha1.ZooKeeperEnsemble)
	is, after := change.ObjectNew.(*v1alpha1.ZooKeeperEnsemble)
	if !before || !after || was.Generation != is.Generation || !maps.Equal(was.Annotations, is.Annotations) {
		return true
	}
	said, known := r.said.recall(is.UID)
	return !known || !equality.Semantic.DeepEqual(said, is.Status) || equality.Semantic.DeepEqual(was.Status, is.Status)
}

func (r *reported) note(before, after *v1alpha1.ZooKeeperEnsemble) {
	if before.ResourceVersion != after.ResourceVersion {
		r.over.note(before.UID, before.ResourceVersion)
	}
}

func (r *reported) stale(e *v1alpha1.ZooKeeperEnsemble) bool {
	over, ok := r.over.recall(e.UID)
	return ok && over == e.ResourceVersion
}
