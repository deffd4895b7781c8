package ensemble

import (
	"bytes"
	"testing"

	corev1 "k8s.io/api/core/v1"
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
