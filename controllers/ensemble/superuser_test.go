package ensemble

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/observe"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// untilRecalled waits until so many settled passes in a row have done without the super user's Secret.
func (h *harness) untilRecalled(e *v1alpha1.ZooKeeperEnsemble, passes int) {
	h.Helper()
	h.eventually("the super user's Secret is recalled", func() bool {
		last, known := h.operators[0].r.observations.Comparisons.Get(e.UID)
		return known && last.Superuser.Age == passes
	})
}

// untilSuperuserIsDue waits until the next pass is a settled one that reads the super user's Secret.
func (h *harness) untilSuperuserIsDue(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	h.untilRecalled(e, observe.MaxSuperuserAge)
}

func TestSettledPassesReadTheSuperuserOnceAMinute(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e, o := h.settled(3), h.operators[0]
	h.untilSuperuserIsDue(e)
	all := &readRecorder{read: map[string]bool{}}
	o.r.Client.Client, o.r.Live = deniedReader{o.r.Client.Client, all}, deniedReader{h.Client, all}
	const minute = int(time.Minute / state.RequeueSteadyState)
	for pass := range 2*minute + 1 {
		clear(all.read)
		if o.pass(); all.read["Secret"] != (pass%minute == 0) {
			t.Errorf("pass %d reads %v", pass, all.read)
		}
	}
	h.drop(workload.SuperuserName("zk"), &corev1.Secret{})
	for range minute {
		o.pass()
	}
	if !h.get(workload.SuperuserName("zk"), &corev1.Secret{}) {
		t.Error("a deleted Secret is not made anew within a minute")
	}
}

// Whether the objects are built from something else or only the decision is another one, the Secret is read again.
func TestNoStepRestsOnARecalledSuperuser(t *testing.T) {
	t.Parallel()
	for name, disturb := range map[string]func(*harness, *v1alpha1.ZooKeeperEnsemble){
		"the spec":     func(h *harness, e *v1alpha1.ZooKeeperEnsemble) { h.resize(e, 1) },
		"the decision": func(h *harness, _ *v1alpha1.ZooKeeperEnsemble) { h.editRecord(workload.MembersName("zk"), nil) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.settled(3)
			h.untilRecalled(e, 1)
			h.drop(workload.SuperuserName("zk"), &corev1.Secret{})
			disturb(h, e)
			h.caughtUp()
			h.get(e.Name, e)
			if snap, d := h.begin(e); snap.Superuser != nil {
				t.Errorf("%+v is decided with a Secret that is gone", d)
			}
		})
	}
}
