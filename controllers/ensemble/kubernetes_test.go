package ensemble

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/ptr"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/controllers/kube/kubetest"
)

// The tests named TestKubernetes and TestAdoption also run on older API servers: make test-kubernetes.

// warnsOf reports whether one warning contains all the words.
func warnsOf(e *v1alpha1.ZooKeeperEnsemble, words ...string) bool {
	return slices.ContainsFunc(e.Status.Warnings, func(warning string) bool {
		return !slices.ContainsFunc(words, func(word string) bool { return !strings.Contains(warning, word) })
	})
}

// expectNoWrites fails if the operator keeps writing to a settled ensemble.
func (h *harness) expectNoWrites() {
	h.Helper()
	for range 3 { // one write may be needed to learn that it changes nothing
		h.caughtUp()
		h.turn()
	}
	faults := h.operators[0].faults
	writes, dryRuns := len(faults.done), faults.asked
	for range 5 {
		h.turn()
	}
	if len(faults.done) != writes || faults.asked != dryRuns {
		h.Errorf("the operator wrote %q and sent %d dry runs", faults.done[writes:], faults.asked-dryRuns)
	}
}

// olderHarness has an operator that treats the API server as older than 1.34, whichever it is.
func olderHarness(t *testing.T) *harness {
	t.Helper()
	h := newSteppedHarness(t)
	h.operators = nil
	h.startOperator(func(s *Settings) { s.Kubernetes = min(s.Kubernetes, 33) })
	return h
}

func TestKubernetesStoresEveryDefault(t *testing.T) {
	t.Parallel()
	h := olderHarness(t)
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Observers.Replicas, e.Spec.Storage.Log = 1, &v1alpha1.Volume{}
	})
	h.awaitSettled(e)
	h.changeTemplate(e)
	h.awaitSettled(e)
	if warnsOf(e, "admission") {
		t.Errorf("a field of the operator was not stored: %q", e.Status.Warnings)
	}
	h.expectNoWrites()
	var templates corev1.PodTemplateList
	if h.list(&templates); len(templates.Items) > 0 {
		t.Errorf("a dry run stored %d PodTemplates", len(templates.Items))
	}
}

// Before 1.34 only the dry run of a PodTemplate finds this, and a rolling update would lose a member.
func TestKubernetesRejectsAnInvalidPodBeforeTheRollingUpdate(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	before := h.pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Pod.Resources.Limits = corev1.ResourceList{"example.org/device": resource.MustParse("500m")}
	})
	h.untilStalls(e, v1alpha1.ReasonInvalidSpec)
	if !says(e, "example.org/device", "must be an integer") {
		t.Errorf("the status must name the field and the cause: %s", e.Status.Activity)
	}
	h.expectNoWrites()
	h.untouched(before)
}

func TestKubernetesBefore134RollsWithoutThePodTemplatePermission(t *testing.T) {
	t.Parallel()
	h := olderHarness(t)
	h.operators[0].faults.refuses = func(a attempt) bool { return a.kind == "PodTemplate" }
	e := h.ensemble(1)
	h.awaitSettled(e)
	before := h.pods()["zk-0"].UID
	h.changeTemplate(e)
	h.eventually("the status warns of the skipped validation", func() bool {
		return h.get("zk", e) && warnsOf(e, "not validated", "podtemplates", errPolicy.Error())
	})
	h.awaitSettled(e)
	if h.pods()["zk-0"].UID == before || warnsOf(e, "not validated") {
		t.Errorf("the rolling update must finish, and the warning end: %q", e.Status.Warnings)
	}
	h.expectNoWrites()
}

func TestKubernetesGetsTheTrafficDistributionThatItKnows(t *testing.T) {
	t.Parallel()
	for name, start := range map[string]func(*testing.T) *harness{
		"this version": func(t *testing.T) *harness { t.Helper(); return newSteppedHarness(t) },
		"before 1.34":  olderHarness,
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := start(t)
			e := h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Services.Client.TrafficDistribution = "PreferSameZone" })
			h.awaitSettled(e)
			h.expectNoWrites()
			want := "PreferSameZone"
			switch {
			case kubernetes < 31:
				want = ""
			case h.operators[0].r.Settings.Kubernetes < 34:
				want = "PreferClose"
			}
			service := &corev1.Service{}
			h.get("zk", service)
			h.get("zk", e)
			got := ptr.Deref(service.Spec.TrafficDistribution, "")
			if got != want || warnsOf(e, "Service zk", "before 1.31 drops trafficDistribution") != (want == "") {
				t.Errorf("the Service has %q, want %q; the warnings are %q", got, want, e.Status.Warnings)
			}
		})
	}
}

// A field that the API server does not have stalls the ensemble, and one that it drops is a warning.
func TestKubernetesFieldsOfNewerVersionsAreReported(t *testing.T) {
	t.Parallel()
	for field, c := range map[string]struct {
		known, enabled kube.Version
		set            func(*v1alpha1.ZooKeeperEnsemble)
	}{
		"volumeAttributesClassName": {29, 34, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Data.VolumeAttributesClassName = "fast" }},
		"supplementalGroupsPolicy": {31, 33, func(e *v1alpha1.ZooKeeperEnsemble) {
			e.Spec.Pod.SecurityContext = &corev1.PodSecurityContext{SupplementalGroupsPolicy: new(corev1.SupplementalGroupsPolicyStrict)}
		}},
	} {
		t.Run(field, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(1)
			h.awaitSettled(e)
			before := h.pods()
			h.change(e, c.set)
			if kubernetes < c.known {
				h.untilStalls(e, v1alpha1.ReasonInvalidSpec)
				if !says(e, field, "does not have the field") {
					t.Errorf("the status must name the field and the cause: %s", e.Status.Activity)
				}
				h.untouched(before)
			} else {
				h.awaitSettled(e)
			}
			h.expectNoWrites()
			h.get("zk", e)
			if dropped := c.known <= kubernetes && kubernetes < c.enabled; warnsOf(e, "drops "+field, "Fix:") != dropped {
				t.Errorf("the field is dropped: %t; the warnings are %q", dropped, e.Status.Warnings)
			}
		})
	}
}

// From 1.37 on currentRevision advances while the StatefulSet is still OnDelete.
func TestKubernetes137KeepsTheLastRevisionThatAllRan(t *testing.T) {
	t.Parallel()
	h := newLockstepHarness(t)
	h.kubelet.completesOnDelete = true
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 1 })
	h.awaitSettled(e)
	h.changeTemplate(e)
	set := &appsv1.StatefulSet{}
	h.awaitSettled(e)
	// The controller completes the update before the operator has seen the last member.
	h.editSet("zk", func(set *appsv1.StatefulSet) {
		set.Spec.UpdateStrategy = appsv1.StatefulSetUpdateStrategy{Type: appsv1.OnDeleteStatefulSetStrategyType}
	})
	h.eventually("the completed StatefulSet is held", func() bool { return h.get("zk", set) && state.RolledOut(set) && !workload.IsOpen(set) })
	proven := set.Status.UpdateRevision
	broken := h.broken(e)
	for name, pod := range h.pods() {
		if name == broken || pod.Labels[appsv1.ControllerRevisionHashLabelKey] != proven {
			continue
		}
		h.deletePod(name)
		h.eventually(name+" serves again", func() bool { return h.servers.isUp(serverID(pod)) && h.servers.Leader() != 0 })
		if got := h.pods()[name].Labels[appsv1.ControllerRevisionHashLabelKey]; got != proven {
			t.Errorf("%s came back with revision %s, want %s", name, got, proven)
		}
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = nil })
	h.awaitSettled(e)
}

func TestAdoptionWithoutThePermissionNamesTheChartValue(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	var err error
	if h.account, err = kubetest.Operator(t.Context(), apiServer, h.namespace, "rbac.adoption=false"); err != nil {
		t.Fatal(err)
	}
	h.operators[0].restart()
	e := h.ensemble(1)
	h.awaitSettled(e)
	objects := h.save(owned()...)
	h.remove(e)
	h.restore(objects...)
	h.invariants.refuses = true
	*e = *h.ensemble(1)
	h.eventually("the status names the value", func() bool { return h.get("zk", e) && says(e, "StatefulSet zk", "rbac.adoption=true") })
	h.account = asOperator
	h.operators[0].restart()
	h.awaitSettled(e)
}
