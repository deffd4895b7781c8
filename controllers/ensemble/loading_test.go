package ensemble

import (
	"context"
	"strings"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

func TestALoadingMemberIsNotDown(t *testing.T) {
	t.Parallel()
	const patience, long = time.Minute, 30 * time.Minute
	silent, notServing := zkclient.Report{Err: context.DeadlineExceeded}, zkclient.Report{NotServing: true}
	follows := zkclient.Report{Serving: true, Role: zkclient.Follower, Broadcasting: true}
	for _, c := range []struct {
		name   string
		server zkclient.Report
		agent  agentapi.Reason
		want   plan.Health
	}{
		{"the first load", silent, agentapi.Loading, plan.Electing},
		{"the first load under an older agent", silent, "", plan.Unknown},
		{"a load that exceeds the allowance", silent, agentapi.LoadTimeout, plan.Down},
		{"a load that has ended at the last moment", follows, agentapi.LoadTimeout, plan.Following},
		{"a later load", notServing, agentapi.Reloading, plan.Electing},
		{"a long synchronization", notServing, agentapi.Synchronizing, plan.Electing},
		{"a synchronization that may have ended", silent, agentapi.Synchronizing, plan.Unknown},
		{"no load", notServing, "", plan.Down},
		{"the diagnosis of a newer agent", notServing, "DiskFull", plan.Down},
	} {
		m := &observedMember{pod: notReadySince(long), report: c.server, seenFor: long}
		m.report.Agent = &agentapi.State{Phase: agentapi.Running}
		if c.agent != "" {
			m.report.Agent.Diagnosis = &agentapi.Diagnosis{Reason: c.agent}
		}
		if got := health(m, long, patience, false); got != c.want {
			t.Errorf("%s: %s, want %s", c.name, got, c.want)
		}
	}
}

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

func TestOnlyAnAbandonedRevisionIsReplacedWhileItLoads(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		member plan.Member
		want   bool
	}{
		"a reverted revision":   {plan.Member{Revision: plan.Outdated, NeverServed: true}, true},
		"the newest revision":   {plan.Member{Revision: plan.Current, NeverServed: true}, false},
		"the revision all ran":  {plan.Member{Revision: plan.Outdated, NeverServed: true, Ran: true}, false},
		"a Pod that has served": {plan.Member{Revision: plan.Outdated}, false},
	} {
		m := &observedMember{Member: c.member}
		m.report.Agent = &agentapi.State{Diagnosis: &agentapi.Diagnosis{Reason: agentapi.Loading}}
		if got := m.loadsAbandonedRevision(); got != c.want {
			t.Errorf("%s: %t", name, got)
		}
	}
}
