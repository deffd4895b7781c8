package ensemble

import (
	"math/rand/v2"
	"strconv"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// A Pod that a person deletes while a bad revision stands at its first member comes
// back with the revision that all members ran, and no quorum is lost.
func TestADeletedPodComesBackWithWhatAllRan(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	proven := h.pods()["zk-0"].Labels[appsv1.ControllerRevisionHashLabelKey]
	broken := h.broken(e)
	for range 2 {
		for name, pod := range h.pods() {
			if name == broken {
				continue
			}
			h.deletePod(name)
			h.eventually(name+" serves again", func() bool { return h.servers.isUp(serverID(pod)) && h.servers.Leader() != 0 })
			if got := h.pods()[name].Labels[appsv1.ControllerRevisionHashLabelKey]; got != proven {
				t.Errorf("%s came back with %s and not with %s, which all members ran", name, got, proven)
			}
		}
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = nil })
	h.awaitSettled(e)
}

// A StatefulSet that an operator left open is held once all members run its newest
// revision, before it gets another one.
func TestAnOpenStatefulSetIsArmedFirst(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.changeTemplate(e)
	h.awaitSettled(e)
	var set appsv1.StatefulSet
	h.get("zk", &set)
	if set.Spec.UpdateStrategy.Type != appsv1.RollingUpdateStatefulSetStrategyType || partition(&set) < 1000 {
		t.Errorf("a StatefulSet at rest is held, not %+v", set.Spec.UpdateStrategy)
	}
	if set.Status.CurrentRevision != set.Status.UpdateRevision {
		t.Errorf("what all members run is %s, and the set says %s", set.Status.UpdateRevision, set.Status.CurrentRevision)
	}
	h.editSet("zk", func(set *appsv1.StatefulSet) {
		set.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}
	})
	h.get("zk", &set)
	set.Status.CurrentRevision = "zk-longago"
	if err := h.Status().Update(h.Context(), &set); err != nil {
		t.Fatal(err)
	}
	h.kubelet.templates["zk-longago"] = &corev1.PodTemplateSpec{}
	proven := set.Status.UpdateRevision
	broken := h.broken(e)
	for name, pod := range h.pods() {
		if name == broken {
			continue
		}
		h.deletePod(name)
		h.eventually(name+" serves again", func() bool { return h.servers.isUp(serverID(pod)) })
		if got := h.pods()[name].Labels[appsv1.ControllerRevisionHashLabelKey]; got != proven {
			t.Errorf("%s came back with %s and not with %s", name, got, proven)
		}
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = nil })
	h.awaitSettled(e)
}

// A cache that does not show yet that a Pod was taken closes nothing: the Pod would
// come back as it was, and be taken again.
func TestAStaleCacheTakesNoMemberTwice(t *testing.T) {
	t.Parallel()
	for seed := range seeds(6) {
		t.Run(strconv.Itoa(int(seed)), func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			h.invariants.lenient = true
			h.operators[0].cache.lag(rand.New(rand.NewPCG(seed, 1)))
			had := map[string]map[types.UID]bool{}
			h.changeTemplate(e)
			h.eventually("the roll is over", func() bool {
				for name, pod := range h.pods() {
					if had[name] == nil {
						had[name] = map[types.UID]bool{}
					}
					had[name][pod.UID] = true
				}
				return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionTrue) == v1alpha1.ReasonAsSpecified
			})
			h.operators[0].cache.lag(nil)
			h.awaitSettled(e)
			for name, uids := range had {
				if len(uids) != 2 {
					t.Errorf("%s had %d Pods in one roll", name, len(uids))
				}
			}
		})
	}
}
