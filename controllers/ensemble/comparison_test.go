package ensemble

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// begin observes and decides, and carries nothing out.
func (h *harness) begin(e *v1alpha1.ZooKeeperEnsemble) (*state.Snapshot, plan.Decision) {
	h.Helper()
	snap, d, _, err := h.operators[0].r.observeAndDecide(h.Context(), e)
	if snap == nil {
		h.Fatalf("nothing was observed: %v", err)
	}
	return snap, d
}

// awaitNoBuilding waits until passes rest on the last comparison.
func (h *harness) awaitNoBuilding(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	h.awaitSettled(e)
	h.eventually("a pass builds no object", func() bool {
		h.get(e.Name, e)
		snap, _ := h.begin(e)
		return snap.Desired == workload.Objects{}
	})
}

func TestEveryEditEndsTheLastComparison(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 1 })
	edited := 0
	h.each(append(parts(), &networkingv1.NetworkPolicyList{}), func(o client.Object) {
		if o.GetAnnotations()[kube.AppliedAnnotation] == "" {
			return
		}
		h.awaitNoBuilding(e)
		h.get(o.GetName(), o)
		o.GetLabels()["app.kubernetes.io/name"] = "edited"
		if err := h.Update(t.Context(), o); err != nil {
			t.Fatal(err)
		}
		h.eventually(kube.KindOf(o)+" "+o.GetName()+" is put right", func() bool {
			return h.get(o.GetName(), o) && o.GetLabels()["app.kubernetes.io/name"] != "edited"
		})
		edited++
	})
	if edited != 9 {
		t.Errorf("%d objects were edited, want the nine of workload.Objects", edited)
	}
}

func TestAnUnwantedObjectEndsTheLastComparison(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.awaitNoBuilding(h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Network.Policy = v1alpha1.NetworkPolicyDisabled }))
	policy := &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: "zk", Namespace: h.namespace, Labels: workload.Labels("zk")}}
	if err := h.Create(t.Context(), policy); err != nil {
		t.Fatal(err)
	}
	h.eventually("it is deleted", func() bool { return !h.get("zk", policy) })
}

// An object that is deleted again before any pass has seen it looks as it did before it was made.
func TestAPassThatWritesLeavesNoComparison(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.awaitNoBuilding(h.ensemble(1))
	for range 3 {
		h.drop("zk", &corev1.Service{})
		h.eventually("the Service is there again", func() bool { return h.get("zk", &corev1.Service{}) })
	}
}

func TestNoStepRestsOnTheLastComparison(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitNoBuilding(e)
	h.editRecord(workload.MembersName("zk"), nil) // from which no object is built
	if snap, d := h.begin(e); d.Action != plan.RecordMembers || snap.Desired.StatefulSet == nil {
		t.Errorf("%+v is decided with the objects %+v", d, snap.Desired)
	}
}
