package ensemble

import (
	"testing"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// A member that was started with a wrong revision gets the right one before it joins. Nothing holds that back from the first observers.
func TestWhoWasStartedWrongIsPutRightBeforeItJoins(t *testing.T) {
	t.Parallel()
	const wrong = "mirror/zookeeper:3.9.4"
	for name, start := range map[string]func(h *harness, e *v1alpha1.ZooKeeperEnsemble){
		"the first observers": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Image, e.Spec.Observers.Replicas = wrong, 2 })
			h.eventually("the observers run", func() bool { return h.servers.isUp(101) && h.servers.isUp(102) })
		},
		"voters after a member": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Image = wrong })
			h.untilStalls(e, v1alpha1.ReasonVersionDiffers)
			h.resize(e, 5)
			h.eventually("the new voters run", func() bool { return h.servers.isUp(4) && h.servers.isUp(5) })
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			h.invariants.barred = wrong
			start(h, e)
			h.untilStalls(e, v1alpha1.ReasonVersionDiffers)
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Image = "" })
			h.awaitSettled(e)
		})
	}
}

// A version that is specified anew while another one stands beside new members is
// no reason to take them.
func TestAnotherVersionThanWasMadeForDoesNotJoin(t *testing.T) {
	t.Parallel()
	const wrong = "mirror/zookeeper:3.9.4"
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.invariants.barred = wrong
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Image, e.Spec.Observers.Replicas = wrong, 1 })
	h.untilStalls(e, v1alpha1.ReasonVersionDiffers)
	h.eventually("the observer runs", func() bool { return h.servers.isUp(101) })
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Version, e.Spec.Image = "3.9.8", "" })
	h.awaitSettled(e)
}
