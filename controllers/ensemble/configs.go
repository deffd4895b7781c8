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

// configs remembers the ConfigMaps with which members run or can be given. The newest is
// made anew from the specification where somebody deletes it. Of an older one nothing else
// knows what it held, and a member that runs with it could not be started again. Forgetting
// them, as a restarted operator does, costs that such a one stays lost.
type configs struct {
	memory[map[string]map[string]string]
} // by name, what it holds

// composed remembers the zoo.cfg of each ensemble, so that a spec is linted once and not in every pass.
type composed struct{ memory[*workload.Config] }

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

// observeConfigs reads the ConfigMaps that members run with or can be given, as far as they
// exist, and notes those that were lost.
func (r *Reconciler) observeConfigs(ctx context.Context, seen *observed) error {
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

// usedConfigs are the names of the ConfigMaps that a member runs with, or can be given.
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
