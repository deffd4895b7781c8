package ensemble

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// finalizer holds what is deleted until the test lets it go.
const finalizer = "test.zkensemble.dev/held"

// finalizers sets who holds an object, which then is not as it was applied.
func (h *harness) finalizers(name string, o client.Object, held ...string) {
	h.Helper()
	if !h.get(name, o) {
		h.Fatalf("%T %s is missing", o, name)
	}
	before := o.DeepCopyObject().(client.Object)
	o.SetFinalizers(held)
	annotations := o.GetAnnotations()
	delete(annotations, kube.AppliedAnnotation) // so that there is something to write
	o.SetAnnotations(annotations)
	if err := h.Patch(h.Context(), o, client.MergeFrom(before)); err != nil {
		h.Fatal(err)
	}
}

// What is being deleted is named, and never written until it is gone; then it is
// made again.
func TestWhatIsBeingDeletedIsToldAndLeftAlone(t *testing.T) {
	t.Parallel()
	for name, object := range map[string]struct {
		name string
		of   func() client.Object
	}{
		"StatefulSet":         {"zk", func() client.Object { return &appsv1.StatefulSet{} }},
		"observers":           {"zk-observers", func() client.Object { return &appsv1.StatefulSet{} }},
		"client Service":      {"zk", func() client.Object { return &corev1.Service{} }},
		"headless Service":    {"zk-servers", func() client.Object { return &corev1.Service{} }},
		"super user":          {"zk-superuser", func() client.Object { return &corev1.Secret{} }},
		"budget":              {"zk", func() client.Object { return &policyv1.PodDisruptionBudget{} }},
		"policy":              {"zk", func() client.Object { return &networkingv1.NetworkPolicy{} }},
		"record of members":   {"zk-members", func() client.Object { return &corev1.ConfigMap{} }},
		"record of formation": {"zk-formation", func() client.Object { return &corev1.ConfigMap{} }},
		"configuration":       {"", func() client.Object { return &corev1.ConfigMap{} }},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 1 })
			h.awaitSettled(e)
			if object.name == "" {
				object.name = h.config()
			}
			o, before := object.of(), h.pods()
			h.finalizers(object.name, o, finalizer)
			uid := o.GetUID()
			h.drop(object.name, object.of())
			h.changeTemplate(e)
			h.eventually("the status names what is being deleted", func() bool {
				return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonObjectsTerminating &&
					says(e, kube.KindOf(o)+" "+object.name, "is being deleted", finalizer)
			})
			writes, quiet := h.writes(), 0
			h.eventually("nothing is written any more", func() bool {
				if now := h.writes(); now != writes {
					writes, quiet = now, 0
				}
				quiet++
				return quiet > 15
			})
			h.untouched(before)
			if h.get(object.name, o); o.GetUID() != uid {
				t.Errorf("%T %s is another one", o, object.name)
			}
			h.finalizers(object.name, o)
			h.awaitSettled(e)
		})
	}
}

// It is named also while nothing at all is written.
func TestWhatIsBeingDeletedIsToldWhileNothingIsWritten(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(e *v1alpha1.ZooKeeperEnsemble){
		"paused":  func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModePause },
		"invalid": func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Config = map[string]string{"synclimt": "5"} },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(1)
			h.awaitSettled(e)
			h.finalizers("zk", &appsv1.StatefulSet{}, finalizer)
			h.change(e, change)
			h.drop("zk", &appsv1.StatefulSet{})
			h.eventually("the status names what is being deleted", func() bool {
				return h.reason(e, v1alpha1.ConditionStalled, metav1.ConditionFalse)+h.reason(e, v1alpha1.ConditionStalled, metav1.ConditionTrue) != "" &&
					strings.Contains(e.Status.Activity, "StatefulSet zk: is being deleted") && strings.Contains(e.Status.Activity, finalizer)
			})
			h.finalizers("zk", &appsv1.StatefulSet{})
		})
	}
}

// An ensemble that a finalizer holds is not as well as it was when it was deleted. It is told
// once, and nothing else is written.
func TestAnEnsembleThatIsBeingDeletedIsToldSo(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(1)
	h.finalizers("zk", e, finalizer)
	if err := h.Delete(t.Context(), e); err != nil {
		t.Fatal(err)
	}
	h.eventually("the status says so", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionUnknown) == v1alpha1.ReasonObjectsTerminating && says(e, finalizer)
	})
	writes := h.writes()
	h.still(func() {})
	if now := h.writes(); now != writes {
		t.Errorf("%d more writes", now-writes)
	}
	h.finalizers("zk", e)
}

// An operator that finds such an ensemble says so too, although the one that kept it is gone.
func TestAnEnsembleThatIsBeingDeletedIsMissed(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(1)
	h.operators = nil
	h.finalizers("zk", e, finalizer)
	if err := h.Delete(t.Context(), e); err != nil {
		t.Fatal(err)
	}
	h.missed(e, h.startOperator(second))
	h.finalizers("zk", e)
}

// In a namespace that is being deleted nothing is made. It is told once, and not
// tried again and again.
func TestNothingIsMadeInANamespaceThatGoes(t *testing.T) {
	t.Parallel()
	for name, prepare := range map[string]func(*harness) *v1alpha1.ZooKeeperEnsemble{
		"an ensemble that was about to be formed": func(h *harness) *v1alpha1.ZooKeeperEnsemble { return h.ensemble(3) },
		"an ensemble of which something is missing": func(h *harness) *v1alpha1.ZooKeeperEnsemble {
			e := h.ensemble(3)
			h.awaitSettled(e)
			h.drop("zk", &corev1.Service{})
			h.drop("zk-superuser", &corev1.Secret{})
			h.drop("zk", &policyv1.PodDisruptionBudget{})
			return e
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := prepare(h)
			if err := h.Delete(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: h.namespace}}); err != nil {
				t.Fatal(err)
			}
			h.eventually("the status says that the namespace goes", func() bool {
				return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonObjectsTerminating && says(e, "namespace is being deleted")
			})
			o := h.operators[0]
			for range 3 {
				writes := h.writes()
				result, err := o.r.Reconcile(t.Context(), e.DeepCopy())
				if err != nil || result != (ctrl.Result{RequeueAfter: state.RequeueSteadyState}) {
					t.Errorf("what takes as long as it takes is looked at again after ten seconds: %v, %v", result, err)
				}
				if now := h.writes(); now != writes+1 {
					t.Errorf("%d writes in one pass: %v", now-writes, o.faults.done[writes:])
				}
			}
		})
	}
}
