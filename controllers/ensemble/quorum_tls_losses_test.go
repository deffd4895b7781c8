package ensemble

import (
	"bytes"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// speakers counts the Pods that speak in a way.
func (h *harness) speakers(way zkconfig.QuorumTLS) (count int) {
	h.Helper()
	for _, pod := range h.pods() {
		if workload.QuorumTLSOf(&pod.Spec) == way {
			count++
		}
	}
	return count
}

// An ensemble without Pods is no new one: its StatefulSet makes the next ones at any moment, and
// these must understand each other. The harness holds every turn to that.
func TestAllPodsAreLostInEachStepToTLS(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.change(e, speaking(v1alpha1.QuorumTLSRequired))
	for way := zkconfig.QuorumAccept; way <= zkconfig.QuorumOnly; way++ {
		h.eventually("the first member speaks "+way.String(), func() bool { return h.speakers(way) > 0 })
		for name, pod := range h.pods() {
			if err := h.Delete(t.Context(), pod, client.GracePeriodSeconds(0)); err != nil {
				t.Fatalf("delete %s: %v", name, err)
			}
		}
		for range 3 { // the operator is quicker than the StatefulSet's controller
			h.caughtUp()
			h.operators[0].pass()
		}
		h.eventually("three members speak "+way.String(), func() bool { return h.speakers(way) == 3 })
	}
	h.awaitSettled(e)
}

// The first member that speaks TLS finds nobody, and the others wait for it. The way back must not.
func TestTLSIsTakenBackAtAMemberThatDoesNotJoin(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.change(e, speaking(v1alpha1.QuorumTLSRequired))
	h.eventually("all accept TLS, and serve", func() bool { return h.speakers(zkconfig.QuorumAccept) == 3 && h.allServe() })
	h.servers.refuse(true)
	h.eventually("one speaks it", func() bool { return h.speakers(zkconfig.QuorumSpeak) == 1 })
	h.untilWaits(e, v1alpha1.ReasonMembersNotServing)
	h.still(func() {
		if got := h.speakers(zkconfig.QuorumAccept); got != 2 {
			t.Errorf("%d members are as before", got)
		}
	})
	h.change(e, speaking(v1alpha1.QuorumTLSDisabled))
	h.eventually("it is taken back, although it does not serve", func() bool { return h.speakers(zkconfig.QuorumAccept) == 3 })
	h.servers.refuse(false)
	if h.awaitSettled(e); !h.allSpeak(zkconfig.QuorumPlain) {
		t.Errorf("the members speak %s", e.Status.TLS.Quorum)
	}
}

// The operator loses its way in and the members' key at once, and then a member its Pod.
func TestBothSecretsAreLostAndThenAPod(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e := h.settled(3, requiresAll)
	last := h.ring().Shown.Certificate
	h.drop(workload.StagedTLSName("zk"), &corev1.Secret{})
	h.drop(workload.SuperuserName("zk"), &corev1.Secret{})
	h.deletePod("zk-0")
	h.eventually("there is another key, and nobody accepts the last one", func() bool {
		now := h.ring()
		return now.Shown != nil && !bytes.Equal(now.Shown.Certificate, last) && len(now.Accepted) == 1
	})
	if h.awaitSettled(e); !h.allAdmit(closedAccess) || !h.allSpeak(zkconfig.QuorumOnly) {
		t.Error("a member came back open")
	}
}

// Kept volumes have a list without client ports, and the next ensemble knows nothing of TLS.
func TestAnEnsembleWithoutTLSIsCreatedOnVolumesOfOneThatRequiredIt(t *testing.T) {
	t.Parallel()
	h := certified(t)
	h.remove(h.settled(3, requiresAll))
	e := h.settled(3)
	if !h.allAdmit(zkconfig.ClientAccess{}) || !h.allSpeak(zkconfig.QuorumPlain) {
		t.Errorf("it is not plain: %+v", e.Status)
	}
	h.resize(e, 5)
	if h.awaitSettled(e); h.servers.Membership().ListsClientPorts() {
		t.Errorf("the list is not that of the volumes:\n%s", h.servers.Membership())
	}
}

// allServe reports whether the server of every Pod serves.
func (h *harness) allServe() bool {
	h.Helper()
	for _, pod := range h.pods() {
		if !h.servers.serves(serverID(pod), pod.UID) {
			return false
		}
	}
	return true
}

// Whatever a person does while the members speak in two ways, they come to speak TLS alone. The harness
// holds every turn to the rule that all Pods understand one another.
func TestATransitionToTLSGoesOnAfter(t *testing.T) {
	t.Parallel()
	for name, meanwhile := range map[string]func(*harness, *v1alpha1.ZooKeeperEnsemble){
		"a pause": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Paused = true })
			h.untilWaits(e, v1alpha1.ReasonUpdatePaused)
			h.deletePod("zk-0")
			h.still(func() {
				if h.speakers(zkconfig.QuorumOnly) > 0 {
					h.Error("it went on to the next step")
				}
			})
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Paused = false })
		},
		"more voters":  func(h *harness, e *v1alpha1.ZooKeeperEnsemble) { h.resize(e, 5) },
		"fewer voters": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) { h.resize(e, 1) },
		"a deletion, and a new ensemble on the volumes": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.remove(e)
			*e = *h.ensemble(3, speaking(v1alpha1.QuorumTLSRequired))
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.settled(3)
			h.change(e, speaking(v1alpha1.QuorumTLSRequired))
			h.eventually("the first member speaks TLS", func() bool { return h.speakers(zkconfig.QuorumSpeak) == 1 })
			meanwhile(h, e)
			if h.awaitSettled(e); !h.allSpeak(zkconfig.QuorumOnly) || len(h.pods()) != int(e.Spec.Replicas) {
				t.Errorf("%d members speak %s", len(h.pods()), e.Status.TLS.Quorum)
			}
		})
	}
}

func TestEachStepToTLSHasACanaryOfItsOwn(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Canary = 1 })
	h.change(e, speaking(v1alpha1.QuorumTLSRequired))
	for way := zkconfig.QuorumAccept; way <= zkconfig.QuorumOnly; way++ {
		h.eventually("a canary that speaks "+way.String()+" waits", func() bool {
			waits := h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonApprovalNeeded
			return waits && h.speakers(way) > 0 && e.Status.UpdateRevision != e.Annotations[v1alpha1.AnnotationApprove]
		})
		h.still(func() {
			if got := h.speakers(way); got != 1 {
				t.Errorf("%d members speak %s without an approval", got, way)
			}
		})
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
			metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationApprove, e.Status.UpdateRevision)
		})
	}
	if h.awaitSettled(e); !h.allSpeak(zkconfig.QuorumOnly) {
		t.Errorf("the members speak %s", e.Status.TLS.Quorum)
	}
}
