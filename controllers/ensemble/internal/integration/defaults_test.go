package integration

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/simulator"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// withoutDefaults returns a settled ensemble with the objects of a release that had no later defaults.
func (h *harness) withoutDefaults(replicas int32) *v1alpha1.ZooKeeperEnsemble {
	h.Helper()
	e := h.settled(replicas, listsClientPorts)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.ServerLines = "" })
	h.AwaitSettled(e)
	snap, _ := h.decide(e)
	in := snap.Input
	in.Defaults, in.Live = 0, nil
	released, err := workload.Build(in)
	h.Must(err)
	h.editSet("zk", func(set *appsv1.StatefulSet) { set.Annotations = released.StatefulSet.Annotations })
	record := &corev1.ConfigMap{}
	h.Read(workload.FormationName("zk"), record)
	delete(record.Annotations, workload.DefaultsAnnotation)
	h.Must(h.Update(h.Context(), record))
	h.Eventually("the operator has rolled the members to that template", func() bool { return h.allHave(0) })
	h.AwaitSettled(e)
	return e
}

// allHave reports whether there are Pods, and each of them has the defaults.
func (h *harness) allHave(defaults workload.DefaultSet) bool {
	pods := h.Pods()
	for _, pod := range pods {
		if pod.Annotations[workload.DefaultsAnnotation] != defaults.String() {
			return false
		}
	}
	return len(pods) > 0
}

// property returns a property of the zoo.cfg that a Pod mounts.
func (h *harness) property(pod *corev1.Pod, key string) string {
	h.Helper()
	config := &corev1.ConfigMap{}
	h.Read(workload.ConfigMapOfPod(pod), config)
	properties, err := workload.PropertiesOf(config)
	h.Must(err)
	value, _ := properties.Get(key)
	return value
}

func warnsOfPendingDefaults(e *v1alpha1.ZooKeeperEnsemble) bool {
	return slices.ContainsFunc(e.Status.Warnings, func(w string) bool {
		return strings.Contains(w, "next rolling update") && strings.Contains(w, "kubectl zk restart zk")
	})
}

func TestANewEnsembleHasAllDefaults(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(1)
	pod := h.Pods()["zk-0"]
	if h.property(pod, "jute.maxbuffer.extrasize") != "16777216" || h.property(pod, "4lw.commands.whitelist") != "srvr,mntr,ruok,isro,conf" {
		t.Errorf("zoo.cfg lacks a default: %v", pod.Annotations)
	}
	if h.Servers.Membership().ListsClientPorts() || warnsOfPendingDefaults(e) {
		t.Errorf("it has the warnings %q and the servers\n%s", e.Status.Warnings, h.Servers.Membership())
	}
}

func TestAnExistingEnsembleTakesProtectiveDefaultsWithItsNextRoll(t *testing.T) {
	t.Parallel()
	for name, roll := range map[string]func(*harness, *v1alpha1.ZooKeeperEnsemble){
		"a changed spec":          (*harness).changeTemplate,
		"kubectl rollout restart": restartedByHand,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.withoutDefaults(3)
			before := h.Pods()
			h.Operators[0].Restart()
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 1 })
			h.AwaitSettled(e)
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 0 })
			h.AwaitSettled(e)
			if h.expectReplaced(before); !h.allHave(0) || !warnsOfPendingDefaults(e) {
				t.Fatalf("without a rolling update, the warnings are %q", e.Status.Warnings)
			}

			elections := h.Invariants.Elections
			roll(h, e)
			h.AwaitSettled(e)
			if !h.allHave(workload.DefaultSet(0).Protected()) || warnsOfPendingDefaults(e) || h.Invariants.Elections != elections+1 {
				t.Errorf("after %d elections the warnings are %q\n%s", h.Invariants.Elections-elections, e.Status.Warnings, h.Dump())
			}
			pod := h.Pods()["zk-0"]
			if h.property(pod, "jute.maxbuffer.extrasize") != "16777216" {
				t.Error("the members are not protected from large transactions")
			}
			if h.property(pod, "4lw.commands.whitelist") != "srvr,mntr,ruok,isro" || !h.Servers.Membership().ListsClientPorts() {
				t.Error("the rolling update changed what clients can notice")
			}
		})
	}
}

func TestARevertedSpecDoesNotApplyPendingDefaults(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.withoutDefaults(3)
	before := h.Pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = []string{simulator.BadFlag} })
	h.awaitNotReady(e, v1alpha1.ReasonMembersNotServing)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = nil })
	h.AwaitSettled(e)
	replaced := 0
	for name, pod := range h.Pods() {
		if pod.UID != before[name].UID {
			replaced++
		}
	}
	if replaced != 1 || !h.allHave(0) || !warnsOfPendingDefaults(e) {
		t.Errorf("%d members were replaced, and the warnings are %q", replaced, e.Status.Warnings)
	}
}

func TestARecreatedEnsembleKeepsTheDefaultsOfItsPVCs(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(1)
	h.deleteEnsemble(e)
	if h.AwaitSettled(h.createEnsemble(1)); !h.allHave(workload.AllDefaults()) {
		t.Errorf("the Pod has the annotations %v", h.Pods()["zk-0"].Annotations)
	}
}

func TestAWithdrawnRestartDoesNotApplyPendingDefaults(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.withoutDefaults(3)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Canary = 1 })
	h.editSet("zk", func(set *appsv1.StatefulSet) { set.Spec.Template.Annotations[state.RestartedAtAnnotation] = "now" })
	h.awaitNotReady(e, v1alpha1.ReasonApprovalNeeded)
	h.editSet("zk", func(set *appsv1.StatefulSet) { delete(set.Spec.Template.Annotations, state.RestartedAtAnnotation) })
	if h.AwaitSettled(e); !h.allHave(0) {
		t.Errorf("members have taken the defaults\n%s", h.Dump())
	}
}
