package ensemble

import (
	"slices"
	"strconv"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

// crashed ends the container of a member's Pod and lets many turns pass before it
// is started again: it must still be the same Pod then.
func (h *harness) crashed(e *v1alpha1.ZooKeeperEnsemble, name string) {
	h.Helper()
	pod := h.pods()[name]
	h.kubelet.crash(pod, true)
	turns := 0
	h.eventually("the operator has seen for a while that "+name+" is down", func() bool {
		if h.seen("zk", e) {
			for _, m := range e.Status.Members {
				if m.ID == serverID(pod) && m.Health == v1alpha1.MemberHealthDown {
					turns++
				}
			}
		}
		return turns > 10
	})
	if now := h.pods()[name]; now == nil || now.UID != pod.UID || now.DeletionTimestamp != nil {
		h.Errorf("%s crashed once and was taken away, and the kubelet was about to start it again", name)
	}
	h.kubelet.crash(pod, false)
}

// One crash of a container is no way around a canary, a pause, or a restart that
// is under way.
func TestOneCrashIsMendedInPlace(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		spec  func(*v1alpha1.ZooKeeperEnsemble)
		waits string
		ends  func(h *harness, e *v1alpha1.ZooKeeperEnsemble)
	}{
		"in a canary": {
			func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Canary = 1 }, v1alpha1.ReasonApprovalNeeded,
			func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
				h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
					metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationApprove, e.Status.UpdateRevision)
				})
			},
		},
		"in a pause": {
			func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.SettleSeconds = 3600 }, v1alpha1.ReasonSettling,
			func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
				h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Paused = false; e.Spec.Update.SettleSeconds = 0 })
			},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			h.kubelet.ages(timeout)
			e := h.ensemble(3, c.spec)
			h.awaitSettled(e)
			h.kubelet.ages(0)
			h.changeTemplate(e)
			h.untilWaits(e, c.waits)
			if name == "in a pause" {
				h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Paused = true })
				h.untilWaits(e, v1alpha1.ReasonUpdatePaused)
			}
			h.crashed(e, h.outdatedFollower())
			c.ends(h, e)
			h.awaitSettled(e)
		})
	}
}

// outdatedFollower is the name of the Pod of a follower that an update has not
// come to. Which Pods those are is known once the StatefulSet's controller has seen
// the newest template.
func (h *harness) outdatedFollower() string {
	h.Helper()
	follower := ""
	h.eventually("there is an outdated follower", func() bool {
		var set appsv1.StatefulSet
		if !h.get("zk", &set) || set.Status.ObservedGeneration != set.Generation {
			return false
		}
		for name, pod := range h.pods() {
			if older(pod, &set) && serverID(pod) != h.servers.Leader() {
				follower = name
			}
		}
		return follower != ""
	})
	return follower
}

// While the first member of a new revision is only starting, the crash of a second
// one must not make it the next.
func TestOneCrashWhileAnotherRestartsIsMendedInPlace(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	before := h.pods()
	h.servers.detain(true)
	h.changeTemplate(e)
	restarted := int64(0)
	h.eventually("the first member runs anew", func() bool {
		for name, pod := range h.pods() {
			if id := serverID(pod); before[name].UID != pod.UID && h.servers.runs(id) {
				restarted = id
			}
		}
		return restarted != 0
	})
	h.servers.detain(false)
	h.crashed(e, h.outdatedFollower())
	h.servers.become(restarted, zkclienttest.Up)
	h.awaitSettled(e)
}

// broken rolls a bad revision, and returns the member at which it stops.
func (h *harness) broken(e *v1alpha1.ZooKeeperEnsemble) string {
	h.Helper()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = []string{badFlag} })
	name := ""
	h.eventually("the first member crashes again and again", func() bool {
		for _, pod := range h.pods() {
			if pod.DeletionTimestamp == nil && h.servers.crashes(pod) && pod.Status.ContainerStatuses != nil {
				name = pod.Name
			}
		}
		return name != "" && h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonMembersNotServing
	})
	return name
}

// A Pod for which there is no node, or that does not go because its node is lost,
// keeps nobody from being repaired where the quorum is lost.
func TestWhatMayNeverComeDoesNotHoldRepair(t *testing.T) {
	t.Parallel()
	for name, away := range map[string]func(h *harness, pod string){
		"no node": func(h *harness, pod string) {
			h.kubelet.strand(pod, true)
			h.drop(pod, &corev1.Pod{})
			h.eventually(pod+" waits for a node", func() bool { p := h.pods()[pod]; return p != nil && p.Spec.NodeName == "" })
		},
		"a lost node": func(h *harness, pod string) {
			p := h.pods()[pod]
			node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: p.Spec.NodeName}}
			if err := h.Create(h.Context(), node); err != nil {
				h.Fatal(err)
			}
			node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionUnknown}}
			if err := h.Status().Update(h.Context(), node); err != nil {
				h.Fatal(err)
			}
			h.kubelet.lose(pod, true)
			h.servers.become(serverID(p), zkclienttest.Hung)
			h.drop(pod, p)
		},
	} {
		for how, flags := range map[string][]string{"put back": nil, "put right": {"-Xss512k"}} {
			t.Run(name+", "+how, func(t *testing.T) {
				t.Parallel()
				mayNeverCome(t, away, flags)
			})
		}
	}
}

// mayNeverCome breaks a roll, takes another member away, and gives the servers other flags.
func mayNeverCome(t *testing.T, away func(h *harness, pod string), flags []string) {
	t.Helper()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	broken, _ := workload.Ordinal(h.broken(e), "zk")
	lost := "zk-" + strconv.Itoa(int(h.servers.Leader()-1))
	away(h, lost)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = flags })
	h.eventually("a majority serves again", func() bool {
		return h.servers.isUp(int64(broken)+1) && h.servers.Leader() != 0
	})
	h.kubelet.lose(lost, false)
	h.kubelet.strand(lost, false)
	if pod := h.pods()[lost]; pod != nil && pod.DeletionTimestamp == nil {
		h.drop(lost, pod)
	}
	h.awaitSettled(e)
}

// An observer that does not come, or does not go, keeps no voter from an update.
func TestALostObserverKeepsNoVoterWaiting(t *testing.T) {
	t.Parallel()
	const observer = "zk-observers-0"
	for name, away := range map[string]func(*harness){
		"no node":     func(h *harness) { h.kubelet.strand(observer, true) },
		"a lost node": func(h *harness) { h.kubelet.lose(observer, true) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			h.kubelet.ages(timeout)
			e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas, e.Spec.Update.SettleSeconds = 1, 60 })
			away(h)
			h.drop(observer, &corev1.Pod{})
			h.roll(e)
			h.kubelet.lose(observer, false)
			h.kubelet.strand(observer, false)
			if pod := h.pods()[observer]; pod != nil && pod.DeletionTimestamp == nil {
				h.drop(observer, pod)
			}
			h.awaitSettled(e)
		})
	}
}

// Several observers without a node wait as they are: another revision brings none of them a node.
func TestObserversWithoutANodeAreLeftInPeace(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.kubelet.ages(timeout)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 2 })
	observers := []string{"zk-observers-0", "zk-observers-1"}
	for _, observer := range observers {
		h.kubelet.strand(observer, true)
		h.drop(observer, &corev1.Pod{})
	}
	h.roll(e)
	h.awaitNoWrites()
	for _, observer := range observers {
		h.kubelet.strand(observer, false)
		h.drop(observer, &corev1.Pod{})
	}
	h.awaitSettled(e)
}

// A Pod that nobody may evict keeps its revision, and opens its StatefulSet to no other Pod.
func TestAPodThatNobodyMayEvictOpensNothing(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	ran := h.newest()
	h.forbid("eviction", "Pod", "")
	h.changeTemplate(e)
	h.untilRefused(e, "Pod")
	h.drop("zk-"+strconv.Itoa(int(h.servers.Leader()-1)), &corev1.Pod{})
	h.eventually("all members serve again", func() bool { return len(h.pods()) == 3 && len(h.servers.absent()) == 0 })
	h.awaitNoWrites()
	if h.with(ran) != 3 {
		t.Errorf("%d of 3 members run what all ran before", h.with(ran))
	}
	h.permit()
	h.awaitSettled(e)
}

// A Pod that nobody may delete, although its member is down, keeps no other from being cared for.
func TestAPodThatNobodyMayDeleteKeepsNoOtherWaiting(t *testing.T) {
	t.Parallel()
	const observer = "zk-observers-0"
	h := newSteppedHarness(t)
	h.kubelet.ages(timeout)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 1 })
	h.kubelet.strand(observer, true)
	h.drop(observer, &corev1.Pod{})
	h.forbid("delete", "Pod", observer)
	h.roll(e)
	h.untilRefused(e, "Pod")
	h.awaitNoWrites()
	h.permit()
	h.kubelet.strand(observer, false)
	h.drop(observer, &corev1.Pod{})
	h.awaitSettled(e)
}

// A revision for which there is no node reaches no voter that only waits for one: with what all
// ran, the next free node brings the quorum back.
func TestAVoterWithoutANodeKeepsWhatAllRan(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.kubelet.ages(timeout)
	e := h.settled(3)
	ran, followers := h.newest(), []string{"zk-2", "zk-1", "zk-0"}
	followers = slices.DeleteFunc(followers, func(name string) bool { return name == "zk-"+strconv.Itoa(int(h.servers.Leader()-1)) })
	tried, lost := followers[0], followers[1]
	h.kubelet.strand(tried, true)
	h.changeTemplate(e)
	h.eventually(tried+" tries the newest revision, and finds no node", func() bool {
		pod := h.pods()[tried]
		return pod != nil && pod.Spec.NodeName == "" && runs(pod) != ran
	})
	h.kubelet.strand(lost, true)
	h.drop(lost, &corev1.Pod{})
	h.untilWaits(e, v1alpha1.ReasonQuorumLost)
	h.still(func() {
		if pod := h.pods()[lost]; pod == nil || runs(pod) != ran {
			t.Errorf("%s got a revision for which there is no node", lost)
		}
	})
	h.awaitNoWrites()
	h.kubelet.strand(lost, false)
	h.drop(lost, &corev1.Pod{})
	h.eventually("the quorum is back", func() bool { return len(h.servers.absent()) == 1 })
	h.kubelet.strand(tried, false)
	h.drop(tried, &corev1.Pod{})
	h.awaitSettled(e)
}

// Where all voters lost their nodes, a corrected specification reaches one after the other: the
// first that runs is proof enough for those that only wait.
func TestVotersWithoutNodesHealWithTheirSpecification(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.kubelet.ages(timeout)
	e := h.settled(3)
	h.unscheduled(e)
	h.untilWaits(e, v1alpha1.ReasonQuorumLost)
	for name := range h.pods() {
		h.kubelet.strand(name, false)
	}
	h.changeTemplate(e)
	h.awaitSettled(e)
}
