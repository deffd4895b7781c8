package ensemble

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// After volumes were put back the record knows of changes that the servers have
// forgotten. It is written anew, told, and nothing that rests on it is done before.
func TestARecordThatIsAheadIsMended(t *testing.T) {
	t.Parallel()
	for name, more := range map[string][]int32{"other voters": {3, 4}, "another version": nil} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			ahead := h.servers.Membership()
			ahead.Version += 1 << 32
			in := workload.Input{Ensemble: e, ClusterDomain: "cluster.local"}
			ahead.Servers = append(slices.Clone(ahead.Servers), workload.JoiningServers(in, false, more)...)
			h.editRecord("zk-members", map[string]string{agentapi.MembershipKey: ahead.String()})
			h.resize(e, 5)
			h.eventually("the record holds what the servers committed", func() bool {
				var record corev1.ConfigMap
				if !h.get("zk-members", &record) {
					return false
				}
				got, err := zkconfig.ParseMembership(record.Data[agentapi.MembershipKey])
				return err == nil && got.Version < ahead.Version
			})
			h.awaitSettled(e)
			if !slices.Contains(h.invariants.eventReasons, v1alpha1.ReasonRecordAhead) {
				t.Errorf("the repair must be told: %v", h.invariants.eventReasons)
			}
		})
	}
}
