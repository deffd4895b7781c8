package ensemble

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// How long a server may serve nobody follows from what it runs with, and from what
// it is to run with, whichever is longer.
func TestThePatienceIsTheLongerOne(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Config = map[string]string{"initLimit": "300"} })
	h.awaitSettled(e)
	snap := &state.Snapshot{Ensemble: e, VoterSet: &appsv1.StatefulSet{}}
	h.get("zk", snap.VoterSet)
	if err := h.operators[0].r.observer().ObserveConfigs(t.Context(), snap); err != nil {
		t.Fatal(err)
	}
	for limit, want := range map[string]time.Duration{
		"30": 2 * 300 * 2 * time.Second, "300": 2 * 300 * 2 * time.Second, "400": 2 * 400 * 2 * time.Second,
	} {
		e.Spec.Config["initLimit"] = limit
		snap.Config = workload.ConfigOf(e)
		if got := snap.DownAfter(); got != want {
			t.Errorf("with initLimit 300 now and %s wanted the patience is %v, not %v", limit, got, want)
		}
	}
}
