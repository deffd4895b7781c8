package ensemble

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
)

// A template that is put back is the very one of before, whatever operator wrote
// the one in between: only the member that failed gets a new Pod.
func TestASpecThatIsPutBackRestartsNobodyElse(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	before := h.pods()
	h.agentImage = "agent:2"
	h.operators[0].restart()
	badRevision(h, e)
	h.awaitSettled(e)
	replaced := 0
	for name, pod := range h.pods() {
		if before[name].UID != pod.UID {
			replaced++
		}
		if before[name].Labels[appsv1.ControllerRevisionHashLabelKey] != pod.Labels[appsv1.ControllerRevisionHashLabelKey] {
			t.Errorf("%s runs another revision than before", name)
		}
	}
	if replaced != 1 {
		t.Errorf("%d members have new Pods; only one had failed", replaced)
	}
}
