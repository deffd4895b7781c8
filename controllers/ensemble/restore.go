package ensemble

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"slices"

	"k8s.io/apimachinery/pkg/api/meta"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// +kubebuilder:rbac:groups=zkensemble.dev,resources=zookeeperrestores,verbs=get;list;watch

// Keys of the formation record that only the operator reads.
const (
	restoreKey = "restore" // the UID of the ZooKeeperRestore with which the life began
	archiveKey = "archive" // what that restores, as JSON: the object may be deleted before the life has its data
)

// observeRestore finds the oldest ZooKeeperRestore that confirms this life and needs no check any more.
// One that does not fit stands in the way of none that does.
func (r *Reconciler) observeRestore(ctx context.Context, seen *observed) error {
	e, list := seen.ensemble, &v1alpha1.ZooKeeperRestoreList{}
	if err := r.List(ctx, list, client.InNamespace(e.Namespace)); err != nil {
		if meta.IsNoMatchError(err) {
			return nil // the operator is newer than its definitions
		}
		return err
	}
	due := slices.DeleteFunc(list.Items, func(restore v1alpha1.ZooKeeperRestore) bool {
		checked := restore.Spec.Archive == nil || restore.Status.Source != nil && e.Spec.Backup != nil
		return restore.Spec.Ensemble != e.Name || restore.Spec.Confirm != v1alpha1.Confirmation(e, int32(seen.life)) || !checked || kube.IsTerminating(&restore)
	})
	if len(due) == 0 {
		return nil
	}
	slices.SortFunc(due, func(a, b v1alpha1.ZooKeeperRestore) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	room := seen.capacity()
	fits := slices.IndexFunc(due, func(restore v1alpha1.ZooKeeperRestore) bool { return room.Lack(restore.Status.Size) == "" })
	seen.facts.Life.Restore, seen.facts.Life.TooLarge, seen.restore = true, fits < 0, &due[max(fits, 0)]
	return nil
}

// capacity is what the members have for a restored tree.
func (seen *observed) capacity() workload.Capacity {
	room := workload.Capacity{Config: seen.config, Serves: seen.facts.MayServe(), Free: map[string]*agentapi.Free{}}
	for i := range seen.members {
		if m := &seen.members[i]; m.report.Agent != nil {
			room.Free[m.pod.Name] = m.report.Agent.Free
		}
	}
	return room
}

// restoreUnchanged reads from the API server itself that nobody has taken a restore back.
func (r *Reconciler) restoreUnchanged(ctx context.Context, restore *v1alpha1.ZooKeeperRestore) error {
	now := &v1alpha1.ZooKeeperRestore{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(restore), now); err != nil {
		return err
	}
	if now.UID != restore.UID || kube.IsTerminating(now) {
		return fmt.Errorf("%s %s: %w", v1alpha1.RestoreKind, now.Name, errChanged)
	}
	return nil
}

// noteRestore writes into the data of a formation record all that a restore needs to come to its end.
func noteRestore(data map[string]string, restore *v1alpha1.ZooKeeperRestore) error {
	data[restoreKey] = string(restore.UID)
	if restore.Spec.Archive == nil {
		return nil
	}
	source, err := json.Marshal(restore.Status.Source)
	data[archiveKey] = string(source)
	return err
}

// restoreUID is that of the ZooKeeperRestore with which this life began, "" where none is on record.
func (seen *observed) restoreUID() string {
	if seen.formation == nil || lifeOf(seen.formation) != seen.life {
		return ""
	}
	return seen.formation.Data[restoreKey]
}

// archiveSource is the archive that this life begins with, nil where it begins with none.
func (seen *observed) archiveSource() *v1alpha1.ArchiveSource {
	if seen.life == 0 {
		return seen.ensemble.Spec.Bootstrap.Archive
	}
	source := &v1alpha1.ArchiveSource{}
	if seen.formation == nil || json.Unmarshal([]byte(seen.formation.Data[archiveKey]), source) != nil || source.Store == nil {
		return nil // a person can send a file instead
	}
	return source
}
