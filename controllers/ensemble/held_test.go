package ensemble

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// stops ends an ensemble's Pods, and waits until it has no Pods.
func (h *harness) stops(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeStop })
	h.eventually("the ensemble is stopped", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionTrue) == v1alpha1.ReasonStopped && len(h.pods()) == 0
	})
}

// wants asks for another version, with which no server comes up where it is broken.
func (h *harness) wants(e *v1alpha1.ZooKeeperEnsemble, version string, broken bool) {
	h.Helper()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Version, e.Spec.JVM.Flags = version, nil
		if broken {
			e.Spec.JVM.Flags = []string{badFlag}
		}
	})
}

// tries wants 3.8, and waits until one member tries it in vain.
func (h *harness) tries(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	h.wants(e, "3.8.6", true)
	h.triedInVain()
}

// triedInVain waits until a member does not come up, and returns its Pod.
func (h *harness) triedInVain() (tried string) {
	h.Helper()
	h.eventually("a member does not come up", func() bool {
		for name, pod := range h.pods() {
			if pod.DeletionTimestamp == nil && h.servers.crashes(pod) {
				tried = name
			}
		}
		return tried != ""
	})
	return tried
}

// unscheduled takes all Pods, and lets none that follow have a node.
func (h *harness) unscheduled(*v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	for name := range h.pods() {
		h.kubelet.strand(name, true)
		h.drop(name, &corev1.Pod{})
	}
	h.eventually("there are new Pods, and none has a node", func() bool {
		pods := h.pods()
		for _, pod := range pods {
			if pod.Spec.NodeName != "" {
				return false
			}
		}
		return len(pods) == 3
	})
}

// scheduled lets all Pods have a node again.
func (h *harness) scheduled() {
	h.Helper()
	for name, pod := range h.pods() {
		h.kubelet.strand(name, false)
		if pod.Spec.NodeName == "" {
			h.drop(name, pod)
		}
	}
}

// A change is judged by all that a member runs or can be given, and not only by a newer
// revision that none has proved: from 3.7 no server goes to 3.9, also where 3.8 was
// wanted in between and nobody came up with it.
func TestAChangeIsJudgedByWhatAllRan(t *testing.T) {
	t.Parallel()
	nothing := func(*harness, *v1alpha1.ZooKeeperEnsemble) {}
	for name, c := range map[string]struct {
		before, after func(h *harness, e *v1alpha1.ZooKeeperEnsemble) // the next version is wanted
	}{
		"while others run it":        {nothing, nothing},
		"while nobody has a node":    {nothing, (*harness).unscheduled},
		"stopped":                    {nothing, (*harness).stops},
		"stopped before it was made": {(*harness).stops, nothing},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			h.invariants.lenient = true
			e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Version = "3.7.2" })
			h.awaitSettled(e)
			if c.before(h, e); e.Spec.Mode == v1alpha1.ModeStop {
				h.wants(e, "3.8.6", true)
				h.eventually("the template is the next version's", func() bool { return h.made() == "3.8.6" })
			} else {
				h.tries(e)
			}
			c.after(h, e)
			h.wants(e, "3.9.7", false)
			h.untilStalls(e, v1alpha1.ReasonInvalidSpec)
			h.awaitNoWrites() // a Pod that is down may still get the last valid revision, but only once
			if !says(e, "spec.version", "3.7") {
				t.Errorf("the status must say what the members ran: %s", e.Status.Activity)
			}
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeRun })
			h.wants(e, "3.8.6", false)
			h.scheduled()
			h.awaitSettled(e)
			h.wants(e, "3.9.7", false)
			h.awaitSettled(e)
		})
	}
}

// made is the version for which the template was made last.
func (h *harness) made() string {
	h.Helper()
	var set appsv1.StatefulSet
	h.get("zk", &set)
	return workload.VersionOf(&set)
}

// A stop makes the newest revision the one that Pods are made with: what was held is
// so no longer. An ensemble that then does not come up heals with its specification.
func TestAStopWhileARevisionIsHeld(t *testing.T) {
	t.Parallel()
	back := func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = nil })
	}
	run := func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeRun })
	}
	canary := func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Canary = 1 })
	}
	for name, steps := range map[string][]func(h *harness, e *v1alpha1.ZooKeeperEnsemble){
		"run, and put back with nobody's approval": {canary, run, func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.eventually("all members are made with what is newest", func() bool { return h.with(h.newest()) == 3 })
			h.untilWaits(e, v1alpha1.ReasonQuorumLost)
		}, back, func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.eventually("a majority serves", func() bool { return h.servers.Leader() != 0 })
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Canary = 0 })
		}},
		"put back before it is run": {back, run},
		"run, and put back": {run, func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.eventually("all members are made with what is newest", func() bool { return h.with(h.newest()) == 3 })
			h.untilWaits(e, v1alpha1.ReasonQuorumLost)
		}, back},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			h.broken(e)
			h.stops(e)
			for _, step := range steps {
				step(h, e)
			}
			h.awaitSettled(e)
		})
	}
}

// Where the image that all members ran is gone while a bad revision is held, who is lost
// cannot come back. A correct specification brings the quorum back all the same.
func TestWhatAllRanIsGoneWhileARevisionIsHeld(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.invariants.lenient = true
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.wants(e, "3.9.8", true)
	broken := h.triedInVain()
	h.servers.withdraw(":3.9.7")
	lost := ""
	for name := range h.pods() {
		if name != broken {
			lost = name
		}
	}
	h.deletePod(lost)
	h.untilWaits(e, v1alpha1.ReasonQuorumLost)
	h.wants(e, "3.9.8", false)
	h.awaitSettled(e)
}

// A Pod that only waits for a node is no reason to give its member a revision of which
// nobody approved: it waits with what all ran.
func TestAMissingNodeApprovesNothing(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Canary = 1 })
	ran := h.newest()
	h.changeTemplate(e)
	h.untilWaits(e, v1alpha1.ReasonApprovalNeeded)
	drained := h.outdatedFollower()
	h.kubelet.strand(drained, true)
	h.drop(drained, &corev1.Pod{})
	waits := func() bool {
		pod := h.pods()[drained]
		return pod != nil && pod.Spec.NodeName == "" && pod.DeletionTimestamp == nil
	}
	h.eventually(drained+" waits for a node", waits)
	h.still(func() {
		if pod := h.pods()[drained]; pod != nil && runs(pod) != ran {
			t.Errorf("%s got the revision %s, of which nobody approved", drained, runs(pod))
		}
	})
	h.scheduled()
	h.eventually("all members serve", func() bool { return len(h.servers.absent()) == 0 })
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationApprove, e.Status.UpdateRevision)
	})
	h.awaitSettled(e)
}

// Putting the specification back takes the canary back: the revision that all ran needs no approval.
func TestACanaryIsWithdrawnWithItsSpecification(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Canary = 1 })
	ran := h.newest()
	h.changeTemplate(e)
	h.untilWaits(e, v1alpha1.ReasonApprovalNeeded)
	h.changeTemplate(e)
	h.awaitSettled(e)
	if h.with(ran) != 3 {
		t.Errorf("%d of 3 members run what they ran before", h.with(ran))
	}
}
