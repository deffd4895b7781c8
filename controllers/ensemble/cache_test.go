package ensemble

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/observe"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// unlabel takes the label away by which an operator's cache holds an object.
func (h *harness) unlabel(name string, o client.Object) {
	h.Helper()
	h.get(name, o)
	before := o.DeepCopyObject().(client.Object)
	labels := o.GetLabels()
	delete(labels, "app.kubernetes.io/managed-by")
	o.SetLabels(labels)
	if err := h.Patch(h.Context(), o, client.MergeFrom(before)); err != nil {
		h.Fatal(err)
	}
}

// The cache holds parts of Pods. What is read off a Pod is the same with them.
func TestATrimmedPodTellsWhatTheWholeOneDoes(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e := h.settled(1, offersTLS, speaking(v1alpha1.QuorumTLSRequired))
	tells := func(pod *corev1.Pod) [5]any {
		return [5]any{
			workload.AccessOf(&pod.Spec), workload.QuorumTLSOf(&pod.Spec), workload.HasClientTLS(&pod.Spec),
			workload.MountsCertificate(e, &pod.Spec), workload.ConfigMapOfPod(pod),
		}
	}
	pod := h.pods()["zk-0"]
	want := tells(pod)
	if trimPod(pod); tells(pod) != want {
		t.Errorf("it tells %v, and the whole one %v", tells(pod), want)
	}
}

// A Pod that no cache holds any more is a member all the same, is rolled like the others,
// and the status says how the operator learns of its changes again.
func TestAPodWithoutTheOperatorsLabelIsAMember(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.unlabel("zk-1", &corev1.Pod{})
	h.eventually("the status warns of it", func() bool {
		return h.seen("zk", e) && strings.Contains(strings.Join(e.Status.Warnings, "; "), "kubectl label pod zk-1 app.kubernetes.io/managed-by=")
	})
	h.awaitSettled(e)
	h.changeTemplate(e)
	h.awaitSettled(e)
	if len(e.Status.Warnings) > 0 {
		t.Errorf("the new Pod has its label, and nothing is to be warned of: %v", e.Status.Warnings)
	}
}

// A claim that no cache holds is still the one on which a member lives: it gets its label
// back, and where it is being deleted, its Pod is not taken.
func TestAClaimWithoutTheOperatorsLabelIsWatched(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1)
	h.awaitSettled(e)
	h.unlabel("data-zk-0", &corev1.PersistentVolumeClaim{})
	h.awaitSettled(e)
	var claim corev1.PersistentVolumeClaim
	h.get("data-zk-0", &claim)
	if !observe.HasCacheLabel(&claim) {
		t.Errorf("the claim has the labels %v", claim.Labels)
	}
	h.invariants.give(&claim)
	h.drop("data-zk-0", &claim)
	h.unlabel("data-zk-0", &claim)
	h.changeTemplate(e)
	h.untilStalls(e, v1alpha1.ReasonVolumesTerminating)
	h.allThere(e, 1)
}

// Somebody deletes the configuration that members run with, while a newer one waits: it is
// made anew as it was, so that each of them can be started again.
func TestALostConfigurationIsMadeAnew(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	var was, is corev1.ConfigMap
	name := h.config()
	h.get(name, &was)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Update.Canary = 1
		e.Spec.Config = map[string]string{"maxClientCnxns": "100"}
	})
	h.untilWaits(e, v1alpha1.ReasonApprovalNeeded)
	h.drop(name, &corev1.ConfigMap{})
	h.eventually("the configuration is there again", func() bool { return h.get(name, &is) && is.UID != was.UID })
	if is.Data["zoo.cfg"] != was.Data["zoo.cfg"] || is.Data["zoo.cfg"] == "" || is.Immutable == nil || !*is.Immutable {
		t.Errorf("it holds %v, and held %v", is.Data, was.Data)
	}
	h.deletePod("zk-0")
	h.untilWaits(e, v1alpha1.ReasonApprovalNeeded)
}
