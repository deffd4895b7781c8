package migrate

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

func TestLiveRollback_ReturnsClientsToAMajority(t *testing.T) {
	t.Parallel()
	f := apply(bitnami(3), applied, prepared, sourceRunning, restarted(1), at(v1alpha1.MigrationRollback, v1alpha1.ReasonRolledBack))
	f.set, f.pods[0].Status.Conditions = bitnami(3).set, nil
	expectOne(t, "two servers ready", []string{verbs(f.progress())}, "return-clients")
	f.services[0].Spec.Selector = sourceLabels
	expectOne(t, "afterwards", []string{f.progress().status}, "delete the PVC")
	f.pods[1].Status.Conditions = nil
	if r := apply(f, clientsMoved).progress(); !r.waiting || strings.Contains(r.status, "PVC") {
		t.Errorf("with one server: %+v", r)
	}
}

func TestOfflineRollback_RejectsRecreatedPVCs(t *testing.T) {
	t.Parallel()
	f := apply(bitnami(3), offline, applied, prepared, copied)
	f.claims[1].CreationTimestamp = metav1.Now()
	expectOne(t, "problems", f.rollbackProgress().problems, "recreated")
}

func TestRollback_IsNotCompleteWithoutTheEnsemble(t *testing.T) {
	t.Parallel()
	f := apply(bitnami(3), applied, at(v1alpha1.MigrationFollow, v1alpha1.ReasonFollowing))
	f.name, f.ensembles, f.ensemble = "typo", []v1alpha1.ZooKeeperEnsemble{*f.ensemble}, nil
	expectOne(t, "mistyped", f.rollbackProgress().problems, "zookeeperensemble/zk already migrates")
	f = bitnami(3)
	f.setReconfig(f.set)
	expectOne(t, "interrupted", f.rollbackProgress().problems, "OnDelete")
}

func TestUnusedSinceCopy(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]change{
		"unused":       func(*facts) {},
		"restarted":    func(f *facts) { f.pods[0].Status.ContainerStatuses[0].RestartCount = 1 },
		"Pod replaced": func(f *facts) { f.pods[0].CreationTimestamp.Time = f.pods[0].CreationTimestamp.Add(time.Hour) },
		"scaled twice": func(f *facts) { f.set.Generation += 2 },
		"Pods deleted": podsDeleted,
		"set deleted":  setDeleted,
	} {
		f, now := apply(bitnami(1), applied, copied), metav1.Now()
		f.set.Generation++
		f.set.ManagedFields, f.pods = []metav1.ManagedFieldsEntry{{Manager: kube.FieldOwner, Time: &now}}, bitnami(1).pods
		f.pods[0].CreationTimestamp, f.pods[0].Status.ContainerStatuses[0].State = now, corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{}}
		if got := apply(f, c).unusedSinceCopy(); got != (name == "unused") {
			t.Errorf("%s: %t", name, got)
		}
	}
}
