package observe

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// A proof is of one leader, one membership and the voters that serve, each in one
// life of its container, and it begins after the election.
func TestAProofIsOfOneLifeOfEachVoter(t *testing.T) {
	t.Parallel()
	began := metav1.Now()
	at := func(uid types.UID, started metav1.Time) *state.Member {
		pod := podWith(corev1.ContainerState{Running: &corev1.ContainerStateRunning{StartedAt: started}})
		pod.UID = uid
		return &state.Member{ID: 1, LivePod: pod}
	}
	one, other := at("a", began), at("b", began)
	snap := &state.Snapshot{RecordedMembership: zkconfig.Membership{Version: 7}}
	is := quorumKey(snap, one, []*state.Member{one, other})
	newer := &state.Snapshot{RecordedMembership: zkconfig.Membership{Version: 8}}
	for name, changed := range map[string]string{
		"another membership":       quorumKey(newer, one, []*state.Member{one, other}),
		"one voter less":           quorumKey(snap, one, []*state.Member{one}),
		"another Pod":              quorumKey(snap, one, []*state.Member{one, at("c", began)}),
		"another life of the same": quorumKey(snap, one, []*state.Member{one, at("b", metav1.NewTime(began.Add(time.Second)))}),
		"another leader":           quorumKey(snap, &state.Member{ID: 2}, []*state.Member{one, other}),
	} {
		if changed == is {
			t.Errorf("%s: the proof of before would hold", name)
		}
	}
	var p writeChecks
	p.Set("zk", writeCheck{is, began.Time})
	if !p.isValid("zk", is, began.Add(-time.Second)) {
		t.Error("the proof holds as long as nothing changes")
	}
	if p.isValid("zk", is, began.Add(time.Second)) {
		t.Error("the proof ends with the next election, whoever wins it")
	}
	if p.isValid("another", is, began.Add(-time.Second)) {
		t.Error("the proof is of one ensemble")
	}
}
