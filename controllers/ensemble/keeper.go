package ensemble

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// keeper describes which operator owns an ensemble.
type keeper struct {
	namers []client.Object // objects that may carry the operator annotation, in order of precedence
	by     client.Object   // the first that carries it, or nil
	other  string          // the owner's name if it is another operator, otherwise ""
	goes   bool            // whether this operator should take over from the other one
}

// keepers records the ensembles that this operator has owned since it started. It never takes them over
// again, because two operators that are both configured to take over would otherwise alternate forever.
type keepers struct{ memory[bool] }

// keep ensures that this operator owns the ensemble before anything else is read. A positive wait means that
// the reconcile must stop here. An unowned ensemble is still reconciled if the API server rejects the
// operator annotation or an admission policy reverts it; that error is reported with the other rejected
// writes.
func (r *Reconciler) keep(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) (wait time.Duration, unclaimed, err error) {
	k, err := r.owner().keeperOf(ctx, e)
	if err != nil {
		return 0, nil, err
	}
	if k.other == "" || k.goes {
		claimed, err := r.owner().claim(ctx, k)
		switch {
		case lookAgain(err), claimed && (err == nil || kube.IsReverted(err)):
			return afterStep, nil, nil // the cache does not show the new owner yet
		case k.other == "":
			r.stances.forget(e.UID)
			return 0, err, nil
		}
		log.FromContext(ctx).Error(err, "Taking over was refused")
	}
	if err := r.owner().closeRestored(ctx, e, k); err != nil {
		log.FromContext(ctx).Error(err, "Closing a formation record that was restored open was refused")
	}
	r.standBack(ctx, e, k)
	return whileSettled, nil, nil
}

// closeRestored closes a formation record that was restored in the open state, even though it names another
// operator. That operator may never run, and members with empty volumes could get a vote in the meantime. The
// owning operator would close it too. This is the only change that a non-owning operator makes to a managed
// object, and it leaves the record for the owner to adopt.
func (r *ownerT) closeRestored(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, k keeper) error {
	for _, o := range k.namers {
		record, is := o.(*corev1.ConfigMap)
		if !is || !isOrphan(e, record) || e.Spec.Mode == v1alpha1.ModePause || !isOpenRecord(record) {
			continue
		}
		closed := record.DeepCopy()
		closed.Data[agentapi.FormationStateKey] = string(agentapi.FormationClosed)
		return r.Change(ctx, record, closed)
	}
	return nil
}

// keeperOf determines which operator owns an ensemble. An object without the operator annotation never
// overrides one that has it.
func (r *ownerT) keeperOf(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) (keeper, error) {
	namers, err := namers(ctx, e, r.Find)
	k := keeper{namers: namers, by: firstNaming(namers)}
	if err != nil || k.by == nil {
		return k, err
	}
	if name := operatorOf(k.by); name == r.Name {
		r.Owned.note(e.UID, true)
	} else {
		_, before := r.Owned.recall(e.UID)
		k.other, k.goes = name, r.TakeOver && !before
	}
	return k, nil
}

// firstNaming returns the first object that has the operator annotation, or nil.
func firstNaming(namers []client.Object) client.Object {
	if i := slices.IndexFunc(namers, func(o client.Object) bool { return operatorOf(o) != "" }); i >= 0 {
		return namers[i]
	}
	return nil
}

// operatorOf returns the operator named in an object's annotation, or "".
func operatorOf(o client.Object) string { return o.GetAnnotations()[v1alpha1.AnnotationOperator] }

// namers returns the existing objects that may carry the operator annotation: the StatefulSet, then the
// formation record, which is created first but later mirrors the StatefulSet. Objects that were restored
// without an owner come last, because they name the operator at the time of the backup.
func namers(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, look reading) ([]client.Object, error) {
	set, record := &appsv1.StatefulSet{}, &corev1.ConfigMap{}
	var owned, orphans []client.Object
	for _, o := range []struct {
		name string
		into client.Object
	}{{e.Name, set}, {workload.FormationName(e.Name), record}} {
		exists, err := look(ctx, client.ObjectKey{Namespace: e.Namespace, Name: o.name}, o.into)
		switch {
		case err != nil:
			return nil, err
		case !exists:
		case metav1.IsControlledBy(o.into, e):
			owned = append(owned, o.into)
		case isOrphan(e, o.into) && (o.into != client.Object(set) || workload.CheckAdoption(e, set) == nil):
			orphans = append(orphans, o.into)
		}
	}
	return append(owned, orphans...), nil
}

// reading is a function that reads an object and reports whether it exists.
type reading func(ctx context.Context, key client.ObjectKey, into client.Object) (bool, error)

// claim sets the operator annotation to this operator on each object, and reports whether it changed any. An
// ownerless object is annotated before it is adopted. The write fails if the object changed since it was
// read, so only one of several operators gets an unowned ensemble.
func (r *ownerT) claim(ctx context.Context, k keeper) (claimed bool, err error) {
	var left kube.Refusals
	for _, was := range k.namers {
		if operatorOf(was) == r.Name {
			continue
		}
		is, ok := was.DeepCopyObject().(client.Object)
		if !ok {
			return claimed, fmt.Errorf("%T is no object", was)
		}
		annotations := map[string]string{}
		maps.Copy(annotations, was.GetAnnotations())
		annotations[v1alpha1.AnnotationOperator] = r.Name
		is.SetAnnotations(annotations)
		switch err := r.Change(ctx, was, is); {
		case kube.IsReverted(err):
			left = append(left, err)
		case err != nil:
			return claimed, err
		default:
			log.FromContext(ctx).Info("Took over the ensemble", "object", is.GetName(), "type", kube.KindOf(is), "from", operatorOf(was))
			claimed = true
		}
	}
	return claimed, kube.Join(left...)
}

// keeperUnchanged verifies with an uncached read that no other operator has taken over. Querying the members
// takes seconds, and the ensemble may have been handed over in the meantime. This also applies if the
// StatefulSet is missing: recreating it with this operator's name would undo the handover.
func (r *ownerT) keeperUnchanged(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) error {
	set := &appsv1.StatefulSet{}
	exists, err := r.FindLive(ctx, client.ObjectKeyFromObject(e), set)
	if err != nil {
		return err
	}
	by := client.Object(set)
	if !exists || operatorOf(set) == "" || !metav1.IsControlledBy(set, e) {
		namers, err := namers(ctx, e, r.FindLive)
		if err != nil {
			return err
		}
		by = firstNaming(namers)
	}
	if by != nil && operatorOf(by) != r.Name {
		return fmt.Errorf("%s %s: %w", kube.KindOf(by), by.GetName(), errChanged)
	}
	return nil
}
