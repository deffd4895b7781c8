package status

import (
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

func withChildList(percent int64) *agentapi.State {
	return &agentapi.State{
		Replay: &agentapi.Replay{Protected: true},
		Tree:   &agentapi.TreeUsage{MaxBuffer: 100, ChildList: agentapi.Largest{Value: percent, Path: "/queue"}},
	}
}

func TestZnodePressure_WhileAMemberHasNoMeasurement(t *testing.T) {
	t.Parallel()
	starting, disabled := &agentapi.State{Replay: &agentapi.Replay{Protected: true}}, &agentapi.State{Replay: &agentapi.Replay{Reason: "disabled"}}
	for name, c := range map[string]struct {
		health     plan.Health
		own, other *agentapi.State
		want       string
	}{
		"it has restarted":            {plan.Leading, starting, withChildList(75), `The child list of "/queue"`},
		"all have restarted":          {plan.Leading, starting, starting, "The child list of a znode"},
		"fixed while it is down":      {plan.Down, nil, withChildList(1), "No member reports"},
		"its measurement is outdated": {plan.Electing, withChildList(99), withChildList(1), "No member reports"},
		"the launcher was disabled":   {plan.Leading, disabled, disabled, "No member reports"},
		"an observer has it too":      {plan.Leading, starting, withChildList(99), "The child list"},
	} {
		snap, other := oneMember(c.health, c.own), oneMember(plan.Leading, c.other).Members[0]
		other.Group = plan.Observers
		snap.Members = append(snap.Members, other)
		snap.Ensemble.Status.Members = []v1alpha1.MemberStatus{{Pod: "zk-0", Pressure: v1alpha1.ReasonChildListPressure}}
		if got := pressureCondition(snap).Message; strings.Count(got, c.want) != 1 {
			t.Errorf("%s: got %q, want %q once", name, got, c.want)
		}
	}
}
