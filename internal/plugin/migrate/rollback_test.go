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

func joined(f *facts) {
	f.services = append(f.services, corev1.Service{ObjectMeta: metav1.ObjectMeta{Name: "zk"}})
}

func TestLiveRollback_KeepsTheOnlyCopy(t *testing.T) {
	t.Parallel()
	now := metav1.Now()
	emptyDir := func(f *facts) { f.set.Spec.VolumeClaimTemplates = nil }
	newPods := func(f *facts) { f.pods[0].CreationTimestamp, f.pods[1].DeletionTimestamp = now, &now }
	replaced := func(f *facts) { f.pods[0].CreationTimestamp, f.pods[1].CreationTimestamp = now, now }
	newClaims := func(f *facts) { f.claims[0].CreationTimestamp, f.claims[1].DeletionTimestamp = now, &now }
	onePruned := func(f *facts) { f.claims = f.claims[1:] }
	membersReady := func(f *facts) { f.memberPods = bitnami(3).pods }
	following := at(v1alpha1.MigrationFollow, v1alpha1.ReasonFollowing)
	abandoned := func(f *facts) {
		at(v1alpha1.MigrationRollback, v1alpha1.ReasonJoining)(f)
		f.ensemble.Annotations[annotationAbandoned] = revisionAfter(f.ensemble, 0)
	}
	const discard = "restore-services delete-ensemble"
	for name, tt := range map[string]progressCase{
		"two PVCs pruned":     {[]change{setDeleted, podsDeleted, onePruned, onePruned}, "!", "!"},
		"one PVC pruned":      {[]change{setDeleted, podsDeleted, onePruned}, "! recreate-source", "recreate-source"},
		"status outdated":     {[]change{following, membersReady, setDeleted, podsDeleted, newClaims}, "!", "!"},
		"emptyDir":            {[]change{emptyDir, newPods}, "wait-Following", "!"},
		"abandoned, new PVCs": {[]change{replaced, newClaims, abandoned}, "!", "!"},
		"abandoned, old PVCs": {[]change{replaced, abandoned}, discard, discard},
		"abandoned, old Pods": {[]change{emptyDir, abandoned}, discard, discard},
		"replaced in turn":    {[]change{emptyDir, replaced, membersReady}, "wait-Following", "return-votes"},
		"not yet confirmed":   {[]change{emptyDir, replaced, membersReady, abandoned}, "wait-RolledBack", "wait-RolledBack"},
		"confirmed":           {[]change{emptyDir, replaced, at(v1alpha1.MigrationRollback, v1alpha1.ReasonRolledBack)}, discard, discard},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			f := apply(bitnami(3), applied, prepared, joined, at(v1alpha1.MigrationFollow, v1alpha1.ReasonJoining))
			tt.run(t, f)
			if tt.rollback == "!" {
				expectOne(t, "advice", f.rollbackProgress().problems, "backup zk --member")
			}
		})
	}
}

func TestOfflineRollback_AcceptsSomeReplacedPVCs(t *testing.T) {
	t.Parallel()
	replaced := func(i int, afterCopy time.Duration) change {
		return func(f *facts) { f.claims[i].CreationTimestamp.Time = f.formedAt.Add(afterCopy) }
	}
	begun := func(f *facts) { f.state.Phase = phaseRollingBack }
	for name, tt := range map[string]struct {
		changes []change
		problem string
	}{
		"before the copy": {[]change{replaced(0, -time.Hour)}, ""},
		"after the copy":  {[]change{replaced(0, time.Hour)}, "recreated"},
		"a minority":      {[]change{begun, replaced(0, time.Hour)}, ""},
		"a majority":      {[]change{begun, replaced(0, time.Hour), func(f *facts) { f.claims = f.claims[:2] }}, "recreated"},
		"weighted":        {[]change{begun, replaced(0, time.Hour), func(f *facts) { f.record.Weighted = true }}, "recreated"},
	} {
		f := apply(bitnami(3), offline, applied, prepared, copied)
		f.formedAt = metav1.Now()
		expectOne(t, name, apply(f, tt.changes...).rollbackProgress().problems, tt.problem)
	}
}
