package act

import (
	"context"

	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// Restart removes a member's Pod so that the StatefulSet recreates it. No other function removes Pods.
//
// A member that may be serving is evicted, so that the PodDisruptionBudget counts the disruption and a drain,
// a user or a stale cache cannot take down a second member. A member that is known to be down is deleted,
// because an exhausted PDB would reject its eviction forever. The resource version precondition makes the
// deletion fail if the Pod has changed since it was evaluated.
func (ex *Executor) Restart(ctx context.Context, snap *state.Snapshot, m *state.Member) error {
	if m.Health == plan.Down {
		return kube.Refused(kube.KindOf(m.LivePod), m.LivePod.Name, ex.Delete(ctx, m.LivePod, client.Preconditions{
			UID:             new(m.LivePod.UID),
			ResourceVersion: new(m.LivePod.ResourceVersion),
		}))
	}
	if err := ex.checkPodsRunning(ctx, snap, m.Group); err != nil {
		return err
	}
	return kube.Refused(kube.KindOf(m.LivePod), m.LivePod.Name, ex.SubResource("eviction").Create(ctx, m.LivePod, &policyv1.Eviction{
		ObjectMeta:    metav1.ObjectMeta{Name: m.LivePod.Name, Namespace: m.LivePod.Namespace},
		DeleteOptions: &metav1.DeleteOptions{Preconditions: metav1.NewUIDPreconditions(string(m.LivePod.UID))},
	}))
}
