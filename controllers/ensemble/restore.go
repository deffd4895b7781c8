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
	restoreKey = "restore" // UID of the ZooKeeperRestore that started the incarnation
	archiveKey = "archive" // its source as JSON, in case it is deleted before the data is restored
)

// observeRestore finds the oldest ZooKeeperRestore that confirms the current incarnation and has passed its
// checks. A restore that is too large does not block one that fits.
func (r *observerT) observeRestore(ctx context.Context, seen *observed) error {
	e, list := seen.ensemble, &v1alpha1.ZooKeeperRestoreList{}
	if err := r.List(ctx, list, client.InNamespace(e.Namespace)); err != nil {
		if meta.IsNoMatchError(err) {
			return nil // the installed CRDs are older than the operator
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

// capacity returns the members' capacity for restored data.
func (seen *observed) capacity() workload.Capacity {
	room := workload.Capacity{Config: seen.config, Serves: seen.facts.MayServe(), Free: map[string]*agentapi.Free{}}
	for i := range seen.members {
		if m := &seen.members[i]; m.report.Agent != nil {
			room.Free[m.pod.Name] = m.report.Agent.Free
		}
	}
	return room
}

// restoreUnchanged verifies with an uncached read that the restore has not been deleted or replaced.
func (r *executorT) restoreUnchanged(ctx context.Context, restore *v1alpha1.ZooKeeperRestore) error {
	now := &v1alpha1.ZooKeeperRestore{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(restore), now); err != nil {
		return err
	}
	if now.UID != restore.UID || kube.IsTerminating(now) {
		return fmt.Errorf("%s %s: %w", v1alpha1.RestoreKind, now.Name, errChanged)
	}
	return nil
}

// noteRestore stores everything that is needed to complete a restore in the formation record's data.
func noteRestore(data map[string]string, restore *v1alpha1.ZooKeeperRestore) error {
	data[restoreKey] = string(restore.UID)
	if restore.Spec.Archive == nil {
		return nil
	}
	source, err := json.Marshal(restore.Status.Source)
	data[archiveKey] = string(source)
	return err
}

// restoreUID returns the UID of the ZooKeeperRestore that started this incarnation, or "" if none is
// recorded.
func (seen *observed) restoreUID() string {
	if seen.formation == nil || lifeOf(seen.formation) != seen.life {
		return ""
	}
	return seen.formation.Data[restoreKey]
}

// archiveSource returns the archive that this incarnation is restored from, or nil.
func (seen *observed) archiveSource() *v1alpha1.ArchiveSource {
	if seen.life == 0 {
		return seen.ensemble.Spec.Bootstrap.Archive
	}
	source := &v1alpha1.ArchiveSource{}
	if seen.formation == nil || json.Unmarshal([]byte(seen.formation.Data[archiveKey]), source) != nil || source.Store == nil {
		return nil // the user can upload a file instead
	}
	return source
}
