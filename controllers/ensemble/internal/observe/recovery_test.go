package observe

import (
	"context"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// listsRestores is a client that has some.
type listsRestores struct {
	client.Client

	items []v1alpha1.ZooKeeperRestore
}

func (c listsRestores) List(_ context.Context, list client.ObjectList, _ ...client.ListOption) error {
	list.(*v1alpha1.ZooKeeperRestoreList).Items = c.items
	return nil
}

func TestOfTwoRestoresThatAreDueTheOlderIsDone(t *testing.T) {
	t.Parallel()
	snap := &state.Snapshot{Ensemble: &v1alpha1.ZooKeeperEnsemble{ObjectMeta: metav1.ObjectMeta{Name: "zk", UID: "uid"}}}
	snap.Config = workload.ConfigOf(snap.Ensemble)
	due := func(name string, age time.Duration) v1alpha1.ZooKeeperRestore {
		return v1alpha1.ZooKeeperRestore{
			ObjectMeta: metav1.ObjectMeta{Name: name, CreationTimestamp: metav1.NewTime(time.Now().Add(-age))},
			Spec:       v1alpha1.ZooKeeperRestoreSpec{Ensemble: "zk", Confirm: v1alpha1.Confirmation(snap.Ensemble, 0)},
		}
	}
	r := &Observer{Client: &kube.Client{}}
	r.Client.Client = listsRestores{items: []v1alpha1.ZooKeeperRestore{due("a", time.Minute), due("b", time.Hour), due("c", 0)}}
	if err := r.observeRestore(t.Context(), snap); err != nil || snap.Restore == nil || snap.Restore.Name != "b" {
		t.Errorf("%+v is done: %v", snap.Restore, err)
	}
}
