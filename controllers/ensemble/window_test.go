package ensemble

import (
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
)

// runs is the revision with which a Pod was made.
func runs(pod *corev1.Pod) string { return pod.Labels[appsv1.ControllerRevisionHashLabelKey] }

// with counts the Pods that were made with a revision.
func (h *harness) with(revision string) int {
	h.Helper()
	n := 0
	for _, pod := range h.pods() {
		if runs(pod) == revision {
			n++
		}
	}
	return n
}

// newest is the revision of the template.
func (h *harness) newest() string {
	h.Helper()
	var set appsv1.StatefulSet
	h.get("zk", &set)
	return set.Status.UpdateRevision
}

// roll changes the template, and waits until all voters run it and the status says so.
func (h *harness) roll(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	ran := h.newest()
	h.changeTemplate(e)
	h.eventually("all voters are updated", func() bool {
		newest := h.newest()
		return newest != ran && h.with(newest) == int(e.Spec.Replicas) &&
			h.get(e.Name, e) && e.Status.UpdateRevision == newest && e.Status.UpdatedReplicas == e.Spec.Replicas
	})
}

// taken waits until an operator has taken a member, and returns its Pod, which is
// not gone yet, and another one.
func (h *harness) taken() (taken, other string) {
	h.Helper()
	h.eventually("an operator has taken a member", func() bool {
		for name, pod := range h.pods() {
			if pod.DeletionTimestamp != nil {
				taken = name
			} else {
				other = name
			}
		}
		return taken != ""
	})
	return taken, other
}

// Who gets a revision that no member proved beside the operator's own member, because
// it is lost while that one is made anew, is put back.
func TestWhoIsLostInTheWindowIsPutBack(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.invariants.lenient = true
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = []string{badFlag} })
	taken, other := h.taken()
	h.drop(other, &corev1.Pod{})
	// No operator makes a pass meanwhile.
	start := time.Now()
	for bad, turns := h.newest(), 0; h.with(bad) != 2; turns++ {
		if outOfPatience(time.Since(start), turns) {
			t.Fatalf("%s and %s did not both come back with the newest revision\n%s", taken, other, h.dump())
		}
		if err := h.kubelet.pass(t.Context()); err != nil {
			t.Fatal(err)
		}
		<-time.After(idle)
	}
	h.eventually("one of the two is put back, and a majority serves", func() bool {
		return h.with(h.newest()) == 1 && h.servers.Leader() != 0 && len(h.servers.absent()) == 1
	})
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = nil })
	h.awaitSettled(e)
}

// While the Pod that an operator has taken does not go, since its node is lost, what
// else is lost comes back with what all ran, if the operator sees the loss before the Pod
// is made again. [TestWhoIsLostInTheWindowIsPutBack] has the other order.
func TestALostNodeInTheWindowClosesIt(t *testing.T) {
	t.Parallel()
	h := newLockstepHarness(t) // the operator has one pass between the end of a Pod and the next one
	h.invariants.lenient = true
	e := h.ensemble(3)
	h.awaitSettled(e)
	proved := h.newest()
	h.changeTemplate(e)
	taken, other := h.taken()
	h.kubelet.lose(taken, true)
	h.deletePod(other)
	if got := runs(h.pods()[other]); got != proved {
		t.Errorf("%s came back with %s, while %s was to try it first", other, got, taken)
	}
	h.kubelet.lose(taken, false)
	h.awaitSettled(e)
}

// A revision that follows another one in the middle of its roll is held as well:
// what is lost comes back with what all ran before both.
func TestTheNextRevisionIsHeldInTheMiddleOfARoll(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	proved := h.newest()
	h.changeTemplate(e)
	h.eventually("the roll has begun", func() bool {
		return h.get("zk", e) && e.Status.ObservedGeneration == e.Generation && e.Status.UpdatedReplicas == 1 && e.Status.ReadyReplicas == 3
	})
	broken := h.broken(e)
	if n := h.with(h.newest()); n != 1 {
		t.Errorf("%d members try the revision that is newest", n)
	}
	for name := range h.pods() {
		if name != broken {
			h.deletePod(name)
			if got := runs(h.pods()[name]); got != proved {
				t.Errorf("%s came back with %s and not with %s, which all ran", name, got, proved)
			}
			break
		}
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = nil })
	h.awaitSettled(e)
}

// Members that join while a canary waits for approval get what all the others run.
func TestWhoJoinsBesideACanaryGetsWhatAllRan(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Canary = 1 })
	h.awaitSettled(e)
	h.changeTemplate(e)
	h.untilWaits(e, v1alpha1.ReasonApprovalNeeded)
	h.resize(e, 5)
	h.eventually("five members serve, and the canary waits for approval", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonApprovalNeeded && e.Status.ReadyReplicas == 5
	})
	if n := h.with(h.newest()); n != 1 {
		t.Errorf("%d members have the revision that nobody approved of", n)
	}
}

// What a person does to the template while a bad revision stands at its first member
// reaches nobody else.
func TestATemplateThatIsEditedWhileOneIsHeldReachesNobodyElse(t *testing.T) {
	t.Parallel()
	for name, edit := range map[string]func(now, proved *corev1.PodTemplateSpec){
		"kubectl rollout restart": func(now, _ *corev1.PodTemplateSpec) {
			metav1.SetMetaDataAnnotation(&now.ObjectMeta, "kubectl.kubernetes.io/restartedAt", "now")
		},
		"kubectl rollout undo": func(now, proved *corev1.PodTemplateSpec) { proved.DeepCopyInto(now) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			var before, edited, now appsv1.StatefulSet
			h.get("zk", &before)
			proved := before.Status.UpdateRevision
			broken := h.broken(e)
			h.editSet("zk", func(set *appsv1.StatefulSet) { edit(&set.Spec.Template, &before.Spec.Template) })
			h.get("zk", &edited)
			h.eventually("the operator has seen to it, and one member tries what is newest now", func() bool {
				h.get("zk", &now)
				pod := h.pods()[broken]
				return now.Generation > edited.Generation && !state.StatusIsStale(&now) && now.Status.UpdateRevision != proved &&
					pod != nil && pod.DeletionTimestamp == nil && runs(pod) == now.Status.UpdateRevision && h.servers.crashes(pod)
			})
			for name := range h.pods() {
				if name == broken {
					continue
				}
				h.deletePod(name)
				if got := runs(h.pods()[name]); got != proved {
					t.Errorf("%s came back with %s and not with %s, which all ran", name, got, proved)
				}
			}
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = nil })
			h.awaitSettled(e)
		})
	}
}
