package ensemble

import (
	"context"
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/act"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// Volumes that are to stay no longer go with the ensemble, also while nothing else is
// carried out: somebody may be about to delete it for that very reason.
func TestVolumesAreRetainedWhateverElseIsWrong(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		reason string
		wrong  func(*harness, *v1alpha1.ZooKeeperEnsemble)
	}{
		"an invalid specification": {v1alpha1.ReasonInvalidSpec, func(_ *harness, e *v1alpha1.ZooKeeperEnsemble) {
			e.Spec.Config = map[string]string{"tickTime": "soon"}
		}},
		"an object of somebody else": {v1alpha1.ReasonNameConflict, func(h *harness, _ *v1alpha1.ZooKeeperEnsemble) {
			h.drop("zk", &corev1.Service{})
			service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: "zk"}}
			service.Spec.Ports = []corev1.ServicePort{{Port: 80}}
			if err := h.Create(h.Context(), service); err != nil {
				h.Fatal(err)
			}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
				c.wrong(h, e)
				e.Spec.Storage.Retention = v1alpha1.RetentionRetain
			})
			h.untilStalls(e, c.reason)
			h.eventually("no volume goes with the ensemble", func() bool {
				for _, claim := range h.claims() {
					if state.OwnsPVC(e, &claim) {
						return false
					}
				}
				return true
			})
		})
	}
}

// A member that left and whose Pod does not go keeps nobody else from a new revision.
func TestAPodThatStaysKeepsNobodyFromARoll(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.kubelet.lose("zk-2", true)
	h.resize(e, 1)
	h.eventually("only zk-2 stays beside the member", func() bool {
		pods := h.pods()
		return len(pods) == 2 && pods["zk-2"] != nil && pods["zk-2"].DeletionTimestamp != nil
	})
	before := h.pods()["zk-0"]
	h.changeTemplate(e)
	h.eventually("the member has the new revision", func() bool { return h.replaced(before) })
	h.kubelet.lose("zk-2", false)
	h.awaitSettled(e)
}

// Members leave that run on volumes of somebody else, which cannot say that they left.
func TestMembersLeaveVolumesOfSomebodyElse(t *testing.T) {
	t.Parallel()
	for name, change := range disowned {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.settled(3)
			h.editClaims(change)
			h.resize(e, 1)
			h.eventually("the Pods of those that left are gone", func() bool { return len(h.pods()) == 1 })
		})
	}
}

// No member is started on a volume of somebody else, also where one behind it asks for
// that and no cache holds the first.
func TestNobodyStartsOnAVolumeThatNoCacheHolds(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	foreign, back := foreignClaim("data-zk-3", "somebody", nil), foreignClaim("data-zk-4", "zk", nil)
	foreign.Labels = nil
	for _, claim := range []*corev1.PersistentVolumeClaim{&foreign, &back} {
		claim.Namespace = h.namespace
		if err := h.Create(h.Context(), claim); err != nil {
			t.Fatal(err)
		}
	}
	h.untilStalls(e, v1alpha1.ReasonNameConflict)
	if !strings.Contains(e.Status.Activity, "data-zk-3") {
		t.Errorf("the status does not name the volume: %s", e.Status.Activity)
	}
	if pods := h.pods(); len(pods) != 3 {
		t.Errorf("there are %d Pods", len(pods))
	}
}

// A volume of somebody else with a name that nobody needs is no remain of an ensemble that
// was formed, also where its record was deleted.
func TestARecordIsWrittenAgainBesideAVolumeOfSomebodyElse(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	foreign := foreignClaim("data-zk-7", "somebody", nil)
	foreign.Namespace, foreign.Labels = h.namespace, nil
	if err := h.Create(t.Context(), &foreign); err != nil {
		t.Fatal(err)
	}
	h.drop("zk-formation", &corev1.ConfigMap{})
	h.untilSafe()
	h.changeTemplate(e)
	h.awaitSettled(e)
}

// An ensemble that waits for a person, and is changed meanwhile as often as somebody likes,
// leaves no more than a few configurations behind.
func TestConfigurationsDoNotPileUp(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Paused = true })
	for i := range 3 * act.SpareConfigs {
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
			e.Spec.Config = map[string]string{"maxClientCnxns": fmt.Sprint(100 + i)}
		})
		h.eventually("it is seen", func() bool {
			return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonUpdatePaused
		})
	}
	h.eventually("few configurations are left", func() bool {
		var list corev1.ConfigMapList
		h.list(&list)
		configs := 0
		for _, c := range list.Items {
			if strings.HasPrefix(c.Name, workload.ConfigName("zk", "")) {
				configs++
			}
		}
		return configs <= act.SpareConfigs+2 // with the one that runs, and the one that is wanted
	})
}

// A write that hangs until the pass is over is told in the status, which has a time of its
// own.
func TestAWriteThatHangsDoesNotFreezeTheStatus(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	o := h.operators[0]
	h.invariants.refuses = true
	h.changeTemplate(e)
	ctx, cancel := context.WithTimeout(t.Context(), 2*time.Second)
	defer cancel()
	o.faults.late = func(string) { <-ctx.Done() }
	_, _ = o.r.Reconcile(ctx, e)
	o.faults.late = nil
	if h.get("zk", e); e.Status.ObservedGeneration != e.Generation || !strings.Contains(e.Status.Activity, "StatefulSet zk") {
		t.Errorf("the status is about generation %d of %d and says: %s", e.Status.ObservedGeneration, e.Generation, e.Status.Activity)
	}
}

// What keeps a Pod with a node from starting is told by the cause, in words that stay the
// same at each try, and no longer once it is over.
func TestWhatKeepsAPodFromStarting(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	pod := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: "zk-1"}}
	pod.Spec.Containers = []corev1.Container{{Name: workload.ServerContainer, Image: "zookeeper"}}
	if err := h.Create(t.Context(), pod); err != nil {
		t.Fatal(err)
	}
	at := time.Now().Add(-time.Minute)
	happens := func(reason, message string) {
		t.Helper()
		at = at.Add(time.Second)
		event := &corev1.Event{
			ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, GenerateName: "event-"}, Reason: reason, Message: message,
			InvolvedObject: corev1.ObjectReference{Kind: "Pod", Namespace: h.namespace, Name: pod.Name, UID: pod.UID},
			LastTimestamp:  metav1.NewTime(at),
		}
		if err := h.Create(t.Context(), event); err != nil {
			t.Fatal(err)
		}
	}
	for _, step := range []struct{ reason, message, want string }{
		{"Scheduled", "assigned to worker-1", ""},
		{"FailedCreatePodSandBox", "no address left for " + strings.Repeat("a", 64), ": no address left for …"},
		{"FailedCreatePodSandBox", "no address left for " + strings.Repeat("b", 64), ": no address left for …"},
		{"FailedMount", "timed out waiting for the condition", ": timed out waiting for the condition"},
		{"FailedAttachVolume", "Multi-Attach error", ": Multi-Attach error"},
		{"FailedMount", "timed out waiting for the condition", ": Multi-Attach error"},
	} {
		happens(step.reason, step.message)
		if got := h.operators[0].r.WhyHanging(t.Context(), pod); got != step.want {
			t.Errorf("after %s: %q, want %q", step.reason, got, step.want)
		}
	}
	old := pod.DeepCopy()
	old.CreationTimestamp = metav1.NewTime(time.Now().Add(-2 * kube.StartTime))
	if kube.Hangs(pod) || !kube.Hangs(old) {
		t.Error("a Pod hangs that was just made, or one that is old does not")
	}
	old.Status.InitContainerStatuses = []corev1.ContainerStatus{{ContainerID: "containerd://x"}}
	if kube.Hangs(old) {
		t.Error("a Pod hangs that has a container")
	}
}

// One answer that is lost is no news. Two of them, one after the other, are.
func TestALostAnswerIsNoNews(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	ready := func() bool {
		h.turn()
		h.get(e.Name, e)
		return meta.IsStatusConditionTrue(e.Status.Conditions, v1alpha1.ConditionReady)
	}
	for range 5 {
		if h.servers.LoseAnswers(2, 1); !ready() {
			t.Fatalf("the status says: %s", e.Status.Activity)
		}
	}
	if h.servers.LoseAnswers(2, 2); ready() {
		t.Error("a member that does not answer counts as one that serves")
	}
	h.awaitSettled(e)
}
