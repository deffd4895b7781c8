package ensemble

import (
	"testing"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

func TestTheNextMemberWaitsUntilTheLastHasSettled(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.kubelet.ages(timeout)
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.SettleSeconds = 3600 })
	h.awaitSettled(e)
	h.kubelet.ages(0)
	h.changeTemplate(e)
	h.untilWaits(e, v1alpha1.ReasonSettling)
	for range 10 {
		h.caughtUp()
		h.turn()
	}
	h.get("zk", e)
	if e.Status.UpdatedReplicas != 1 {
		t.Errorf("%d members were restarted before the first had settled", e.Status.UpdatedReplicas)
	}
	h.kubelet.ages(timeout)
	h.awaitSettled(e)
}

// A change of the spec that is withdrawn is not carried out by an operator that has yet to
// hear of it.
func TestAWithdrawnWishIsNotCarriedOut(t *testing.T) {
	t.Parallel()
	for name, wish := range map[string]func(*harness, *v1alpha1.ZooKeeperEnsemble){
		"fewer members": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) { h.resize(e, 1) },
		"more members":  func(h *harness, e *v1alpha1.ZooKeeperEnsemble) { h.resize(e, 5) },
		"a roll":        (*harness).changeTemplate,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			before, wanted, reconfigs := h.pods(), e.Spec.DeepCopy(), h.servers.Reconfigs()
			operators := h.operators
			h.operators = nil
			wish(h, e)
			h.eventually("the wish is in the cache", func() bool {
				var cached v1alpha1.ZooKeeperEnsemble
				return h.seen("zk", &cached) && cached.Generation == e.Generation
			})
			h.operators = operators
			h.operators[0].cache.freeze(h, &v1alpha1.ZooKeeperEnsembleList{})
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec = *wanted })
			for range 20 {
				h.operators[0].restart() // and does not remember that its cache lags behind
				h.turn()
			}
			h.untouched(before)
			if got := h.servers.Reconfigs(); got != reconfigs {
				t.Errorf("the membership was changed %d times", got-reconfigs)
			}
			h.operators[0].cache.lag(nil)
			h.awaitSettled(e)
		})
	}
}
