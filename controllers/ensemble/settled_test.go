package ensemble

import (
	"testing"
)

// BenchmarkSettledPass is what an ensemble of three costs that is as specified, each time
// that it is looked at. The stand-ins for its servers run in the same process.
func BenchmarkSettledPass(b *testing.B) {
	h := newSteppedHarness(b)
	e := h.settled(3)
	o := h.operators[0]
	writes := len(o.faults.done)
	for b.Loop() {
		h.get(e.Name, e)
		if _, err := o.r.Reconcile(b.Context(), e); err != nil {
			b.Fatal(err)
		}
	}
	if made := o.faults.done[writes:]; len(made) > 0 {
		b.Errorf("a settled ensemble costs no write, and there were %v", made)
	}
	if e.Status.ObservedGeneration != e.Generation || len(e.Status.Members) != int(e.Spec.Replicas) {
		b.Errorf("it is not settled: %s", e.Status.Activity)
	}
}
