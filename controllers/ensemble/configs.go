package ensemble

import (
	"context"
	"maps"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// configs is an in-memory cache of the ConfigMaps that members use or may be started with. A deleted
// ConfigMap can be recreated from the spec only if it is the newest. An older one is stored nowhere else, and
// a member that uses it could not restart. After an operator restart, a deleted older ConfigMap stays lost.
type configs struct {
	memory[map[string]map[string]string]
} // data by ConfigMap name

// composed caches each ensemble's zoo.cfg, so that a spec is linted once rather than on every reconcile.
type composed struct{ memory[*workload.Config] }

// configOf returns the ensemble's configuration, rebuilding it if the spec has changed.
func (c *composed) configOf(e *v1alpha1.ZooKeeperEnsemble) *workload.Config {
	config, known := c.recall(e.UID)
	if !known || !config.IsFor(e) {
		config = workload.ConfigOf(&v1alpha1.ZooKeeperEnsemble{
			ObjectMeta: metav1.ObjectMeta{Name: e.Name, Namespace: e.Namespace}, Spec: *e.Spec.DeepCopy(),
		})
		c.note(e.UID, config)
	}
	return config
}

// observeConfigs reads the ConfigMaps that members use or may be started with, and records those that were
// deleted.
func (r *observerT) observeConfigs(ctx context.Context, seen *observed) error {
	before, _ := r.configs.recall(seen.ensemble.UID)
	now := map[string]map[string]string{}
	for _, name := range slices.Sorted(maps.Keys(seen.usedConfigs())) {
		config := &corev1.ConfigMap{}
		exists, err := r.Find(ctx, client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: name}, config)
		if err != nil {
			return err
		}
		data, known := before[name]
		switch {
		case exists:
			seen.runningConfigs = append(seen.runningConfigs, config)
			data = config.Data
		case known:
			seen.lostConfigs = append(seen.lostConfigs, workload.ConfigMapWith(seen.ensemble, name, data))
		default:
			continue
		}
		now[name] = data
	}
	r.configs.note(seen.ensemble.UID, now)
	return nil
}

// usedConfigs returns the names of the ConfigMaps that members use or may be started with.
func (seen *observed) usedConfigs() map[string]bool {
	used := map[string]bool{}
	for _, set := range []*appsv1.StatefulSet{seen.statefulSet, seen.observers} {
		if set != nil {
			used[workload.ConfigMapOf(set)] = true
		}
		if seen.mayComeBack(set) {
			used[workload.HeldConfigMapOf(set)] = true
		}
	}
	for i := range seen.members {
		if pod := seen.members[i].pod; pod != nil {
			used[workload.ConfigMapOfPod(pod)] = true
		}
	}
	delete(used, "")
	return used
}
