package integration

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

func excludedFromVelero(o client.Object) bool {
	return o.GetLabels()["velero.io/exclude-from-backup"] == "true"
}

// Velero restores PVCs first, and the ensemble after all built-in kinds.
func TestVeleroRestoresANamespaceInOneRun(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.createEnsemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
	record := &corev1.ConfigMap{}
	h.Eventually("the bootstrap has begun", func() bool { return h.Read("zk-formation", record) })
	if !excludedFromVelero(record) {
		t.Error("Velero would back up the open formation record")
	}
	h.AwaitSettled(e)
	volumes := h.save(&corev1.PersistentVolumeClaimList{})
	if slices.ContainsFunc(slices.Concat(volumes, h.save(&corev1.PodList{})), excludedFromVelero) {
		t.Error("Velero would skip the data")
	}
	h.restoredWith(e, slices.DeleteFunc(slices.Concat(volumes, h.save(ownedKinds()...)), excludedFromVelero))
	before := h.Pods()
	h.AwaitSettled(e)
	h.expectSamePods(before)
	if record = new(corev1.ConfigMap); !h.Read("zk-formation", record) || !excludedFromVelero(record) {
		t.Errorf("the new formation record is %v", record)
	}
}
