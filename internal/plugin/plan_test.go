package plugin

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

func TestPlan_VolumeExpansion(t *testing.T) {
	d := newFixture(t)
	e := d.createEnsemble("zk")
	class := &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "disks"}, Provisioner: "example.com/disks"}
	d.must(d.Create(t.Context(), class))
	for _, m := range e.Status.Members {
		d.must(d.Create(t.Context(), &corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{Namespace: e.Namespace, Name: "data-" + m.Pod, Labels: workload.Selector(e.Name)},
			Spec: corev1.PersistentVolumeClaimSpec{
				StorageClassName: &class.Name, AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
				Resources: corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: e.Spec.Storage.Data.Size}},
			},
		}))
	}
	d.expectGolden(t, "plan-volumes-fixed", "plan -f testdata/plan-volumes.yaml", exitOK)
	class.AllowVolumeExpansion = new(true)
	d.must(d.Update(t.Context(), class))
	d.expectGolden(t, "plan-volumes", "plan -f testdata/plan-volumes.yaml", exitOK)
}
