package ensemble

import (
	"strings"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

// diagnose makes the server of a member stop answering, and its agent say why.
func (s *servers) diagnose(id int64, reason agentapi.Reason, message string) {
	state := *s.Agent(id)
	state.Diagnosis = &agentapi.Diagnosis{Reason: reason, Message: message}
	s.SetAgent(id, &state)
	s.become(id, zkclienttest.Closed)
}

func TestTheStatusNamesALoadingMember(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	id := h.servers.Leader()%3 + 1
	const message = "loading its data since 2030-01-02T03:04:05Z"
	h.servers.diagnose(id, agentapi.Loading, message)
	h.untilWaits(e, v1alpha1.ReasonMembersNotServing)
	m := e.Status.Members[id-1]
	if m.Health != v1alpha1.MemberHealthNotServing || m.Reason != "Loading" || m.Message != message || !strings.Contains(e.Status.Activity, m.Pod+" ("+message) {
		t.Errorf("the member is %+v, the activity %q", m, e.Status.Activity)
	}

	h.kubelet.ages(time.Hour)
	h.untilStalls(e, v1alpha1.ReasonProgressDeadlineExceeded)
	if !strings.Contains(e.Status.Activity, "still loading") || strings.Contains(e.Status.Activity, "correct the spec") {
		t.Errorf("after the deadline the activity is %q", e.Status.Activity)
	}

	before := h.pods()
	h.changeTemplate(e)
	h.still(func() { h.untouched(before) })

	h.servers.diagnose(id, agentapi.LoadTimeout, "has not loaded its data")
	h.awaitSettled(e) // the new template replaces the Pod whose start hangs
	if m := e.Status.Members[id-1]; m.Reason != "" || m.Message != "" {
		t.Errorf("the serving member is %+v", m)
	}
}
