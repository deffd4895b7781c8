package ensemble

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

func TestNoServerOfAnotherVersionJoins(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Version = "3.9.7" })
	h.awaitSettled(e)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Image, e.Spec.Replicas, e.Spec.Observers.Replicas = "mirror/zookeeper:3.9.4", 3, 1
	})
	h.untilStalls(e, v1alpha1.ReasonVersionDiffers)
	// Voters join with the revision that the first one has proved. One member gets the
	// newest then, and no observer joins, whose revision nobody has proved.
	wrong := 0
	for _, pod := range h.pods() {
		if _, member := h.servers.Membership().Server(serverID(pod)); member && pod.Spec.Containers[0].Image == e.Spec.Image {
			wrong++
		}
	}
	if wrong > 1 || len(h.servers.Membership().Observers()) > 0 || !says(e, "3.9.7") {
		t.Errorf("%d members run another version, or nobody is told: %s: %s", wrong, h.servers.Membership().String(), e.Status.Activity)
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Image = "" })
	h.awaitSettled(e)
	if members := h.servers.Membership(); len(members.Voters()) != 3 || len(members.Observers()) != 1 {
		t.Errorf("the members are %v", members.Servers)
	}
}

func TestVersionsFollowTheRulesOfUpgrades(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Version = "3.8.6" })
	h.awaitSettled(e)
	before := h.pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Version = "3.9.7"; e.Spec.Image = "mirror/zookeeper:3.9.4" })
	h.untilStalls(e, v1alpha1.ReasonVersionDiffers)
	if !says(e, "3.9.7") || e.Status.UpdatedReplicas != 1 {
		t.Errorf("an image of another version stops at the first member, not at %d: %s", e.Status.UpdatedReplicas, e.Status.Activity)
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Image = "" })
	h.awaitSettled(e)
	if e.Status.Version != "3.9.7" {
		t.Errorf("the version is %q", e.Status.Version)
	}
	for name, pod := range h.pods() {
		if before[name].UID == pod.UID {
			t.Errorf("%s must run the new version", name)
		}
	}
	before = h.pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Version = "3.7.2" })
	h.untilStalls(e, v1alpha1.ReasonInvalidSpec)
	if !says(e, "spec.version", "3.8") {
		t.Errorf("the status must name the way: %s", e.Status.Activity)
	}
	h.untouched(before)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Version = "3.9.7" })
	h.awaitSettled(e)
	h.untouched(before)
}

// Properties that would make the servers misread their own data are refused, and
// others roll.
func TestAConfigurationChangeRollsOrIsRefused(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1)
	h.awaitSettled(e)
	config := h.config()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Config = map[string]string{"maxClientCnxns": "17"} })
	h.awaitSettled(e)
	if config == h.config() || h.get(config, &corev1.ConfigMap{}) {
		t.Error("another configuration has another name, and the old one goes")
	}
	before := h.pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Config["tickTime"] = "2000" })
	h.awaitSettled(e)
	h.untouched(before) // what is the default anyway changes nothing
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Config["emulate353TTLNodes"] = "true" })
	h.untilStalls(e, v1alpha1.ReasonInvalidSpec)
	if !says(e, "emulate353TTLNodes") {
		t.Errorf("the status must name the property: %s", e.Status.Activity)
	}
	h.untouched(before)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Config = nil })
	h.awaitSettled(e)
}

// Another operator image alone changes no template.
func TestANewOperatorRestartsNobody(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	stop := h.operator()
	e := h.ensemble(3)
	h.untilReady(e)
	var before, after appsv1.StatefulSet
	h.get("zk", &before)
	stop()
	h.agentImage = "agent:2"
	h.operator()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Disruption.Budget = v1alpha1.BudgetNone })
	h.untilReady(e)
	h.eventually("the budget is gone", func() bool { return !h.get("zk", &policyv1.PodDisruptionBudget{}) })
	h.get("zk", &after)
	if before.Generation != after.Generation {
		t.Errorf("the StatefulSet changed from generation %d to %d", before.Generation, after.Generation)
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = []string{"-Xss512k"} })
	h.eventually("a template that changes anyway takes the new agent", func() bool {
		return h.get("zk", &after) && after.Spec.Template.Spec.InitContainers[0].Image == "agent:2"
	})
}

// An image that holds a version from or to which nobody can go is put right like any other
// wrong image.
func TestAnImageOfADistantVersionIsPutRight(t *testing.T) {
	t.Parallel()
	for _, version := range []string{"3.7.2", "3.10.0"} {
		t.Run(version, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.settled(3)
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Image = "mirror/zookeeper:" + version })
			h.untilStalls(e, v1alpha1.ReasonVersionDiffers)
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Image = "" })
			h.awaitSettled(e)
		})
	}
}
