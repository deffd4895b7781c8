package ensemble

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

// node writes what the control plane knows of the node of a Pod.
func (h *harness) node(pod string, ready corev1.ConditionStatus, taints ...corev1.Taint) {
	h.Helper()
	node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: h.kubelet.node(pod)}}
	if !h.get(node.Name, node) {
		if err := h.Create(h.Context(), node); err != nil {
			h.Fatal(err)
		}
	}
	node.Spec.Taints = taints
	if err := h.Update(h.Context(), node); err != nil {
		h.Fatal(err)
	}
	node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: ready}}
	if err := h.Status().Update(h.Context(), node); err != nil {
		h.Fatal(err)
	}
}

// A server at an address that passed to another Pod takes no part in anything,
// whatever it says.
func TestAnAnswerOfAnotherPodCountsForNothing(t *testing.T) {
	t.Parallel()
	for name, id := range map[string]int64{"that follows": 2, "that leads": 3} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			h.servers.Elect(3)
			before := h.pods()
			h.servers.estrange(id, true)
			h.changeTemplate(e)
			reason := v1alpha1.ReasonMembersNotServing
			if id == 3 {
				reason = v1alpha1.ReasonMembersUnreachable
			}
			h.untilWaits(e, reason)
			for range 5 {
				h.turn()
			}
			h.untouched(before)
			h.servers.estrange(id, false)
			h.awaitSettled(e)
		})
	}
}

// A grant is that of a Pod. Those of others close no formation.
func TestAGrantOfAnotherPodClosesNoFormation(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	for id := int64(1); id <= 3; id++ {
		h.servers.estrange(id, true)
	}
	e := h.ensemble(3)
	h.eventually("all servers run", func() bool { return h.servers.Leader() != 0 && len(h.servers.absent()) == 0 })
	for range 10 {
		h.turn()
	}
	var record corev1.ConfigMap
	if !h.get(workload.FormationName("zk"), &record) || record.Data[agentapi.FormationStateKey] != string(agentapi.FormationOpen) {
		t.Errorf("the record is %v", record.Data)
	}
	for id := int64(1); id <= 3; id++ {
		h.servers.estrange(id, false)
	}
	h.awaitSettled(e)
}

// What Kubernetes said of a container before its node was lost is no evidence: the
// container may have been started again.
func TestTheWordOfALostNodeIsNoEvidence(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	before := h.pods()
	h.node("zk-1", corev1.ConditionUnknown)
	h.kubelet.lose("zk-1", true)
	h.servers.become(2, zkclienttest.Hung)
	silent := *h.servers.Agent(2)
	h.servers.SetAgent(2, nil)
	pod := before["zk-1"]
	pod.Status.ContainerStatuses[0].RestartCount = 9
	pod.Status.ContainerStatuses[0].State = corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "CrashLoopBackOff"}}
	if err := h.Status().Update(h.Context(), pod); err != nil {
		t.Fatal(err)
	}
	h.changeTemplate(e)
	h.untilWaits(e, v1alpha1.ReasonMembersNotServing)
	h.node("zk-1", corev1.ConditionFalse)
	for range 5 {
		h.turn()
	}
	h.untouched(before)
	if h.pods()["zk-1"].DeletionTimestamp != nil {
		t.Error("a Pod of a lost node was deleted")
	}
	h.node("zk-1", corev1.ConditionFalse, corev1.Taint{Key: corev1.TaintNodeOutOfService, Effect: corev1.TaintEffectNoExecute})
	h.eventually("the Pod is replaced", func() bool { return h.pods()["zk-1"].DeletionTimestamp != nil })
	h.servers.SetAgent(2, &silent)
	h.servers.become(2, zkclienttest.Up)
	h.kubelet.lose("zk-1", false)
	h.node("zk-1", corev1.ConditionTrue)
	h.awaitSettled(e)
}

// A leader that claims a newer configuration, or other voters, than the quorum
// commits is asked once, and not at each pass.
func TestADisprovedClaimOpensNoSessionAtEachPass(t *testing.T) {
	t.Parallel()
	for name, lie := range map[string]func(s *servers, id int64, n uint64){
		"the same version": func(s *servers, id int64, _ uint64) { s.claim(id, 1<<63-1) },
		"ever newer ones":  func(s *servers, id int64, n uint64) { s.claim(id, 1<<62+n) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			leader := h.servers.Leader()
			before := h.servers.Sessions()
			for n := range uint64(20) {
				lie(h.servers, leader, n)
				h.turn()
			}
			if n := h.servers.Sessions() - before; n == 0 || n > 3 {
				t.Errorf("%d sessions", n)
			}
			h.awaitSettled(e)
		})
	}
}
