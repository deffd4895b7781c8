package ensemble

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// owned are the kinds of which an ensemble owns objects, in the order in which tools
// restore them.
func owned() []client.ObjectList {
	return []client.ObjectList{
		&corev1.SecretList{}, &corev1.ConfigMapList{}, &networkingv1.NetworkPolicyList{}, &policyv1.PodDisruptionBudgetList{},
		&corev1.ServiceList{}, &appsv1.StatefulSetList{},
	}
}

// save returns the ensemble's objects as a backup keeps them: without what is true
// of one cluster at one time only.
func (h *harness) save(kinds ...client.ObjectList) []client.Object {
	h.Helper()
	var saved []client.Object
	for _, list := range kinds {
		if err := h.List(h.Context(), list, client.InNamespace(h.namespace), client.MatchingLabels(workload.EnsembleSelector("zk"))); err != nil {
			h.Fatal(err)
		}
		err := eachItem(list, func(o client.Object) {
			if !isForeign(o.GetName()) {
				saved = append(saved, stripped(o.DeepCopyObject().(client.Object)))
			}
		})
		if err != nil {
			h.Fatal(err)
		}
	}
	return saved
}

func stripped(o client.Object) client.Object {
	o.SetUID("")
	o.SetResourceVersion("")
	o.SetOwnerReferences(nil)
	o.SetManagedFields(nil)
	o.SetCreationTimestamp(metav1.Time{})
	o.SetFinalizers(nil)
	if service, ok := o.(*corev1.Service); ok && service.Spec.ClusterIP != corev1.ClusterIPNone {
		service.Spec.ClusterIP, service.Spec.ClusterIPs = "", nil // which another test may have by now
	}
	return o
}

// restore creates saved objects, but for those that are there already.
func (h *harness) restore(saved ...client.Object) {
	h.Helper()
	h.invariants.restored = true
	for _, o := range saved {
		err := h.Create(h.Context(), o.DeepCopyObject().(client.Object))
		if err != nil && !apierrors.IsAlreadyExists(err) {
			h.Fatalf("restoring %T %s: %v", o, o.GetName(), err)
		}
	}
}

// saved finds one of some saved objects.
func saved[T client.Object](tb testing.TB, all []client.Object, name string) T {
	tb.Helper()
	for _, o := range all {
		if found, ok := o.(T); ok && found.GetName() == name {
			return found
		}
	}
	var none T
	tb.Fatalf("%T %s was not saved", none, name)
	return none
}

// caughtUp waits, while nobody does anything, until the cache holds what the API
// server holds.
func (h *harness) caughtUp() {
	h.Helper()
	for !h.inStep() {
		select {
		case <-h.Context().Done():
			h.Fatal("the cache never caught up")
		case <-time.After(idle):
		}
	}
}

// closesFirst checks that a formation record which was restored and is not closed is
// closed before anything else is written.
func (j *invariants) closesFirst(a attempt) {
	j.w.Helper()
	record := &corev1.ConfigMap{}
	if !j.restored || strings.HasPrefix(a.verb, "patch status") || a == (attempt{"patch", "ConfigMap", workload.FormationName("zk")}) ||
		!j.w.get(workload.FormationName("zk"), record) {
		return
	}
	if len(record.OwnerReferences) == 0 && record.Data[agentapi.FormationStateKey] != string(agentapi.FormationClosed) {
		j.violated("%s is decided beside a formation record that was restored and is %q", a, record.Data[agentapi.FormationStateKey])
	}
}

// restoredFirst restores the objects, and then the resource.
func restoredFirst(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	h.restoredWith(e, h.save(owned()...))
}

func (h *harness) restoredWith(e *v1alpha1.ZooKeeperEnsemble, objects []client.Object) {
	h.Helper()
	spec := e.Spec
	h.remove(e)
	h.restore(objects...)
	h.eventually("the Pods of the restored StatefulSet run", func() bool { return len(h.pods()) == int(spec.Replicas) })
	*e = *h.ensemble(spec.Replicas, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec = spec })
}

// restoredOpen does the same with a formation record that was saved while the
// ensemble formed.
func restoredOpen(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	objects := h.save(owned()...)
	record := saved[*corev1.ConfigMap](h.TB, objects, workload.FormationName("zk"))
	record.Data[agentapi.FormationStateKey] = string(agentapi.FormationOpen)
	h.invariants.closed = false // it is the test that opens it
	h.restoredWith(e, objects)
}

// restoredBeside restores the objects one by one, while the operator makes them anew.
func restoredBeside(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	objects := h.save(owned()...)
	h.remove(e)
	*e = *h.ensemble(e.Spec.Replicas)
	h.eventually("everything is restored", func() bool {
		if len(objects) > 0 {
			h.restore(objects[0])
			objects = objects[1:]
		}
		return len(objects) == 0
	})
}

// restoredVolumes restores the objects together with volumes that went with the
// ensemble.
func restoredVolumes(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	h.restoredWith(e, append(h.save(&corev1.PersistentVolumeClaimList{}), h.save(owned()...)...))
}
