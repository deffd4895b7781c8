package observe

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// A claim that is still being filled may hold more than any disk that is there.
func TestAVolumeThatIsOnItsWayIsNotLost(t *testing.T) {
	t.Parallel()
	pending := &corev1.PersistentVolumeClaim{Status: corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimPending}}
	snap, m := &state.Snapshot{PVCs: state.PVCs{{PersistentVolumeClaim: pending, Volume: workload.DataVolume}}}, &state.Member{}
	if !hasNoData(snap, m) {
		t.Error("a member without a node, whose claim asks for a blank volume, may hold data")
	}
	if pending.Spec.DataSource = (&corev1.TypedLocalObjectReference{Kind: "VolumeSnapshot", Name: "last-night"}); hasNoData(snap, m) {
		t.Error("a member whose claim is filled from a snapshot is lost")
	}
}

func TestAnOutageIsOnlyWhatWasSeen(t *testing.T) {
	t.Parallel()
	// A letter is a look, ten seconds after the one before. A dot is a look that was not taken.
	healths := map[rune]plan.Health{'S': plan.Following, 'd': plan.Down, 'e': plan.Electing, '?': plan.Unknown}
	for looks, want := range map[string]time.Duration{
		"d":         0,
		"Sded":      20 * time.Second,
		"dddSd":     0,
		"ddd?":      0,
		"d?d??d":    50 * time.Second, // a member that crashes cannot be reached while it starts
		"S??????e":  0,
		"ddd?????e": 0,
		"ddd.....e": 0,
	} {
		var (
			idle outageTracker
			got  time.Duration
		)
		snap := &state.Snapshot{Ensemble: &v1alpha1.ZooKeeperEnsemble{}, Members: make([]state.Member, 2)} // the second has no Pod
		snap.Members[0].Pod = plan.Present
		for i, look := range looks {
			if health, taken := healths[look]; taken {
				snap.Members[0].Health = health
				got = idle.duration(snap, time.Unix(10*int64(i), 0))
			}
		}
		if got != want {
			t.Errorf("after %q nobody has served for %s, want %s", looks, got, want)
		}
	}
}
