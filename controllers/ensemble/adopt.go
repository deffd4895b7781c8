package ensemble

import (
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/drift"
)

// isOurs reports whether an object belongs to this ensemble, based on its controller reference or, if it has
// no owner, on its labels.
func isOurs(e *v1alpha1.ZooKeeperEnsemble, o client.Object) bool {
	return metav1.IsControlledBy(o, e) || isOrphan(e, o)
}

// isOrphan reports whether an object has no owner and carries all of the ensemble's labels. This is typical
// after a restore: backup tools drop owner references because the old UIDs are no longer valid.
func isOrphan(e *v1alpha1.ZooKeeperEnsemble, o client.Object) bool {
	if len(o.GetOwnerReferences()) > 0 {
		return false
	}
	bears := o.GetLabels()
	for label, value := range labelsOf(e, o) {
		if bears[label] != value {
			return false
		}
	}
	return true
}

// labelsOf returns the labels that the operator sets on an object of this kind and name.
func labelsOf(e *v1alpha1.ZooKeeperEnsemble, o client.Object) map[string]string {
	labels := workload.Labels(e.Name)
	switch _, isSet := o.(*appsv1.StatefulSet); {
	case isSet && o.GetName() == workload.ObserversName(e.Name):
		maps.Copy(labels, workload.ObserverSelector(e.Name))
	case isSet:
		maps.Copy(labels, workload.Selector(e.Name))
	}
	return labels
}

// noteOrphan records an ownerless object for adoption. If the object can never be brought to the desired
// state, it is treated as belonging to someone else, and the first result explains why.
func (r *observerT) noteOrphan(ctx context.Context, seen *observed, o client.Object) (why, err error) {
	switch o := o.(type) {
	case *appsv1.StatefulSet:
		why = workload.CheckAdoption(seen.ensemble, o)
	case *corev1.Secret:
		if o.Name == workload.SuperuserName(seen.ensemble.Name) {
			why, err = r.checkSuperuser(ctx, seen, o)
		}
	}
	if why == nil && err == nil {
		seen.orphans = append(seen.orphans, o)
	}
	return why, err
}

// checkSuperuser explains why a Secret cannot be adopted as the superuser Secret. Without this check, any
// account that can create Secrets could install its own superuser, and a superuser that the members do not
// know would restart all of them.
func (r *observerT) checkSuperuser(ctx context.Context, seen *observed, secret *corev1.Secret) (why, err error) {
	digest := string(secret.Data[agentapi.Digest])
	if (workload.Superuser{Password: string(secret.Data[workload.SuperuserPasswordKey])}).Digest() != digest {
		return fmt.Errorf("%s %s has no owner, and its password and digest do not belong together: "+
			"delete it, and it is made anew", kube.KindOf(secret), secret.Name), nil
	}
	pods, err := livePods(ctx, r.Live, seen.ensemble)
	if err != nil {
		return nil, err
	}
	pods = slices.DeleteFunc(pods, func(pod corev1.Pod) bool { return !seen.runs(&pod) })
	known := slices.ContainsFunc(pods, func(pod corev1.Pod) bool {
		return pod.Annotations[workload.SuperuserHashAnnotation] == workload.SuperuserHash(digest)
	})
	if len(pods) > 0 && !known {
		return fmt.Errorf("%s %s has no owner and is not the super user that the members run with: "+
			"put that one back, or delete it, and it is made anew", kube.KindOf(secret), secret.Name), nil
	}
	return nil, nil
}

// runs reports whether a Pod is controlled by one of the ensemble's StatefulSets, rather than just labeled as
// such.
func (seen *observed) runs(pod *corev1.Pod) bool {
	isOf := func(set *appsv1.StatefulSet) bool { return set != nil && metav1.IsControlledBy(pod, set) }
	return isOf(seen.statefulSet) || isOf(seen.observers)
}

// mayOwn verifies with an uncached read that the ensemble is unchanged before it takes ownership of anything.
// The cache may still show an ensemble that was deleted with its dependents orphaned, and any object attached
// to it, including a PVC, would be garbage collected. Another operator may also own the ensemble by now.
func (r *executorT) mayOwn(ctx context.Context, seen *observed) error {
	gains := slices.ContainsFunc(seen.claims, func(c claim) bool { return c.isToBeOwned(seen.ensemble) })
	if len(seen.orphans) == 0 && !gains {
		return nil
	}
	return r.Owner.stillKept(ctx, seen.ensemble)
}

// stillKept returns an error if the ensemble was deleted, its spec changed, or another operator now owns it.
func (r *ownerT) stillKept(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) error {
	if err := r.specUnchanged(ctx, e); err != nil {
		return err
	}
	return r.keeperUnchanged(ctx, e)
}

// adopt takes ownership of each orphaned object, unless it was modified since it was read. The next reconcile
// corrects any drift, as for every other object.
func (r *executorT) adopt(ctx context.Context, seen *observed, done *outcome) {
	for _, was := range seen.orphans {
		done.note(r.adoptOne(ctx, seen.ensemble, was, done))
	}
}

// adoptOne sets the ensemble as the owner of one object and takes over its managed fields.
func (r *executorT) adoptOne(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, was client.Object, done *outcome) error {
	is, ok := was.DeepCopyObject().(client.Object)
	if !ok {
		return fmt.Errorf("%T is no object", was)
	}
	setOwner(e, is)
	if secret, ok := is.(*corev1.Secret); ok && secret.Name == workload.StagedTLSName(e.Name) {
		secret.Data = nil // the previous owner may know the keys, and new ones are cheap to generate
	}
	if err := drift.TakeOver(is, v1alpha1.FieldOwner); err != nil {
		return err
	}
	if err := r.Change(ctx, was, is); err != nil {
		return err
	}
	log.FromContext(ctx).Info("Adopted an object without an owner", "object", was.GetName(), "type", kube.KindOf(was))
	done.adopted = append(done.adopted, kube.KindOf(was)+" "+was.GetName())
	return nil
}

// setOwner sets the ensemble as the controller of an object that has no owner.
func setOwner(e *v1alpha1.ZooKeeperEnsemble, o client.Object) {
	if len(o.GetOwnerReferences()) == 0 {
		o.SetOwnerReferences([]metav1.OwnerReference{*metav1.NewControllerRef(e, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))})
	}
}

// adoptedWords returns a message that lists the objects adopted in this reconcile.
func (done *outcome) adoptedWords() string {
	return "Adopted what has the ensemble's labels and no owner, as after a restore: " + strings.Join(done.adopted, ", ")
}
