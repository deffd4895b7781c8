package ensemble

import (
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

func (s *servers) reportProgress(id int64, progress agentapi.Progress) {
	state := *s.Agent(id)
	state.Progress = progress
	s.SetAgent(id, &state)
	s.mu.Lock()
	defer s.mu.Unlock()
	s.AcceptRepairs(id, s.digests[id])
}

func TestProgress_OnlyTheStalledLeaderIsRestarted(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.servers.Elect(1)
	h.awaitSettled(e)
	before := h.pods()
	for id := int64(1); id <= 3; id++ {
		h.servers.reportProgress(id, agentapi.Progress{Stall: agentapi.Stall{
			Diagnosis: agentapi.Diagnosis{Reason: agentapi.NoProgress, Message: "no request completes"}, Leader: id == 1, Nonce: "nonce",
		}})
	}
	restarts := func(id int64) bool { return h.servers.Agent(id).Progress.Stall.Restarting }
	h.eventually("the leader is restarted", func() bool { return restarts(1) })
	h.still(func() {
		if restarts(2) || restarts(3) {
			t.Error("a follower was restarted")
		}
	})
	if h.get(e.Name, e); !meta.IsStatusConditionFalse(e.Status.Conditions, v1alpha1.ConditionAvailable) || e.Status.Members[0].Reason != string(agentapi.NoProgress) {
		t.Errorf("the status is %+v", e.Status)
	}
	for id := int64(1); id <= 3; id++ {
		h.servers.reportProgress(id, agentapi.Progress{Logging: true, Slow: "Requests are slow"})
	}
	if h.untilReady(e); e.Status.Members[0].Message != "Requests are slow" {
		t.Errorf("a slow member is %+v", e.Status.Members[0])
	}
	h.untouched(before)
}

func TestProgress_ARollingUpdateWaitsForDelayedVotersAndPeerPorts(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.servers.Elect(3)
	h.awaitSettled(e)
	before := h.pods()
	expect := func(reason, message string) {
		t.Helper()
		if h.untilWaits(e, reason); !strings.Contains(e.Status.Activity, message) {
			t.Errorf("the activity is %q, want %q in it", e.Status.Activity, message)
		}
		h.still(func() { h.untouched(before) })
	}
	h.servers.reportProgress(1, agentapi.Progress{Delayed: true})
	h.changeTemplate(e)
	expect(v1alpha1.ReasonSettling, "progress on zk-0")
	h.servers.dns.block("zk-2")
	h.servers.reportProgress(1, agentapi.Progress{})
	expect(v1alpha1.ReasonPeerUnreachable, "zk-1 cannot connect to zk-2 at port 3888")
	h.servers.dns.block("")
	h.awaitSettled(e)
}

func TestProgress_APausedEnsembleIsReadyOnlyWhileAMajorityCommits(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.servers.Elect(1)
	h.awaitSettled(e)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModePause })
	expect := func(status metav1.ConditionStatus) {
		t.Helper()
		h.eventually("Ready and Available are "+string(status), func() bool {
			return h.reason(e, v1alpha1.ConditionReady, status) == v1alpha1.ReasonPaused && h.reason(e, v1alpha1.ConditionAvailable, status) != ""
		})
	}
	expect(metav1.ConditionTrue)
	h.servers.reportProgress(1, agentapi.Progress{Logging: true}) // the others contradict it
	for id := int64(2); id <= 3; id++ {
		h.servers.reportProgress(id, agentapi.Progress{Stall: agentapi.Stall{Diagnosis: agentapi.Diagnosis{Reason: agentapi.NoProgress}}})
	}
	expect(metav1.ConditionFalse)
	h.servers.reportProgress(2, agentapi.Progress{Logging: true})
	expect(metav1.ConditionTrue)
}
