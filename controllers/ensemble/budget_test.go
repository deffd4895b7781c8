package ensemble

import (
	"testing"
	"time"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// A second budget makes the API server evict nobody, so a person has to help.
func TestASecondBudgetIsNamed(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1)
	h.awaitSettled(e)
	before := h.pods()
	foreign := h.foreignBudget()
	h.changeTemplate(e)
	h.untilStalls(e, v1alpha1.ReasonSecondBudget)
	if !says(e, foreign.Name) {
		t.Errorf("the status must name the other budget: %s", e.Status.Activity)
	}
	h.untouched(before)
	h.drop(foreign.Name, foreign)
	h.awaitSettled(e)
}

func TestAnExhaustedBudgetIsWaitedFor(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	before := h.pods()
	h.kubelet.allow(false)
	h.changeTemplate(e)
	h.untilWaits(e, v1alpha1.ReasonBudgetExhausted)
	h.untouched(before)
	h.kubelet.allow(true)
	h.awaitSettled(e)
}

// An operator that dies in the middle of an eviction may leave it allowed and not
// done. It is waited for like any other, and told.
func TestAnEvictionThatWasCutOffIsNamed(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	book := func(until time.Time) {
		t.Helper()
		var budget policyv1.PodDisruptionBudget
		h.get("zk", &budget)
		budget.Status.DisruptionsAllowed = 0
		budget.Status.DisruptedPods = map[string]metav1.Time{"zk-1": metav1.NewTime(until.Add(-evictions))}
		if err := h.Status().Update(h.Context(), &budget); err != nil {
			t.Fatal(err)
		}
	}
	book(time.Now().Add(timeout))
	h.changeTemplate(e)
	h.eventually("the eviction that was cut off is named", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonBudgetExhausted && says(e, "interrupted eviction", "zk-1")
	})
	book(time.Now())
	h.awaitSettled(e)
}

// A budget of somebody else that takes the place of ours lets rolls go on, and is obeyed.
func TestAnotherBudgetInPlaceOfOurs(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Disruption.Budget = v1alpha1.BudgetNone })
	before := h.pods()
	h.foreignBudget()
	h.kubelet.allow(false)
	h.changeTemplate(e)
	h.eventually("the status names the budget", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonBudgetExhausted && says(e, "PodDisruptionBudget foreign")
	})
	h.untouched(before)
	h.kubelet.allow(true)
	h.awaitSettled(e)
}
