package plugin

import (
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// If the operator builds other Pod templates than the plugin, a change that does not affect Pods is not
// reported as a rolling restart.
func TestPlan_OtherOperatorVersion(t *testing.T) {
	d := newFixture(t)
	set := &appsv1.StatefulSet{}
	d.must(d.Get(t.Context(), client.ObjectKeyFromObject(d.createEnsemble("zk")), set))
	metav1.SetMetaDataAnnotation(&set.ObjectMeta, "zkensemble.dev/template-hash", "of another version")
	d.must(d.Update(t.Context(), set))
	got := d.run("", "plan -f testdata/plan-nothing.yaml --exit-code")
	if got.code != exitOK || !strings.Contains(got.out, "have different versions") || !strings.Contains(got.out, "No member is restarted") {
		t.Errorf("%+v", got)
	}
}

// status.life is in the Pod template but not in the spec. It must not look like another operator version.
func TestPlan_LaterIncarnation(t *testing.T) {
	d := newFixture(t)
	objects, err := workload.Build(workload.Input{Ensemble: d.createEnsemble("zk"), Replicas: 3, AgentImage: "agent", Life: 7, Defaults: workload.AllDefaults()})
	d.must(err)
	d.must(d.Apply(t.Context(), objects.StatefulSet, client.FieldOwner(v1alpha1.FieldOwner)))
	got := d.run("", "plan -f testdata/plan-nothing.yaml --exit-code")
	if got.code != exitOK || strings.Contains(got.out, "different versions") || !strings.Contains(got.out, "No member is restarted") {
		t.Errorf("%+v", got)
	}
}

func TestPlan_DoesNotPredictAnEmptyBootstrapForAMigration(t *testing.T) {
	const manifest = `{apiVersion: zkensemble.dev/v1alpha1, kind: ZooKeeperEnsemble, metadata: {name: zk}, spec: {
  version: 3.9.7, replicas: 3, firstServerID: 21, storage: {data: {size: 1Gi}},
  bootstrap: {from: Ensemble, ensemble: {servers: ["server.1=a:2888:3888", "server.2=b:2888:3888", "server.3=c:2888:3888"]}}}}`
	got := newFixture(t).run(manifest, "plan -f -")
	if got.code != exitFailed || got.out != "" || !strings.Contains(got.err, "kubectl zk migrate zk") {
		t.Errorf("%+v", got)
	}
}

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
