package plugin

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/migration/hostalias"
)

// patch changes an object as a user would.
func (m *migrationCluster) patch(name string, o client.Object, patch string) {
	m.Helper()
	m.find(name, o)
	m.must(m.api.Patch(m.Context(), o, client.RawPatch(types.MergePatchType, []byte(patch))))
	m.reconcile()
}

// killAt repeats a command with one write each, until it reports a text.
func (m *migrationCluster) killAt(done, flags string) {
	m.Helper()
	for range 30 {
		if strings.Contains(m.killAfter(1, flags).err, "Done: "+done) {
			return
		}
	}
	m.Fatalf("%s never %s", flags, done)
}

func TestMigrate_RollsBackFromFailedFollowers(t *testing.T) {
	for _, laterCutover := range []bool{false, true} {
		t.Run(fmt.Sprint("later cutover ", laterCutover), func(t *testing.T) {
			m := newMigrationCluster(t)
			m.ownByPravega()
			m.killAt("deleted statefulset/old", runFlags+"--yes")
			m.membersFail = true
			m.reconcile()
			m.killAt("set the stage", "--rollback --yes")
			if selector := m.clientService().Selector; selector["app"] != "old" {
				t.Fatalf("the client Service selects %v", selector)
			}
			if set := new(appsv1.StatefulSet); !m.find("old", set) || set.Annotations[annotationRecreated] == "" {
				t.Errorf("the StatefulSet is %+v", set.ObjectMeta)
			}
			if !laterCutover {
				m.migrate("--rollback --yes", exitOK, "is complete")
				return
			}
			for _, stage := range []string{"Cutover", "Rollback"} {
				m.patch("zk", &v1alpha1.ZooKeeperEnsemble{}, `{"spec":{"bootstrap":{"ensemble":{"stage":"`+stage+`"}}}}`)
			}
			m.migrate("--check-discard", exitFindings, "has not confirmed")
		})
	}
}

func TestMigrate_CancelsAnOfflineRollback(t *testing.T) {
	m := newMigrationCluster(t)
	m.migrate(runFlags+"--yes --offline", exitOK, "is complete")
	m.killAt("scaled statefulset/old to 3", rollbackFlags+"--discard-writes")
	m.reconcile()
	setContainers := func(state corev1.ContainerState) {
		for _, pod := range m.podsWith("app", "old") {
			pod.Status.Conditions, pod.Status.ContainerStatuses[0].State = nil, state
			m.must(m.api.Status().Update(t.Context(), &pod))
		}
	}
	setContainers(corev1.ContainerState{Running: &corev1.ContainerStateRunning{}})
	m.migrate("--step cancel-rollback", exitFindings, "add --discard-writes")
	setContainers(corev1.ContainerState{Waiting: &corev1.ContainerStateWaiting{Reason: "ImagePullBackOff"}})
	m.migrate(rollbackFlags+"--timeout=1m", exitFindings, "--step cancel-rollback")
	m.migrate("--step cancel-rollback", exitOK, "Done: started zookeeperensemble/zk")
	m.migrate(runFlags+"--yes", exitOK, "Done: pointed the host names below service/old-headless at the members")
}

func TestMigrate_ReturnsNamesThatDoNotResolve(t *testing.T) {
	m := newMigrationCluster(t)
	const returned = "Done: pointed the host names below service/old-headless at the source"
	m.killAt("pointed the host names", runFlags+"--yes")
	m.staleDNS = true
	m.answer("n\n", runFlags, returned)
	m.migrate("--step move-names", exitFindings, returned)
}

func TestMigrate_ReturnsNamesToServersThatCannotBeCompared(t *testing.T) {
	m := newMigrationCluster(t)
	m.killAt("pointed the host names", runFlags+"--yes")
	m.pods.Stop(1)
	m.migrate("--rollback --yes", exitFindings, "Stopped before the step return-votes")
}

func TestMigrate_KeepsTheNamesOfASourceStoppedByHand(t *testing.T) {
	m := newMigrationCluster(t)
	m.killAt("created zookeeperensemble", runFlags+"--offline")
	m.patch("old", &appsv1.StatefulSet{}, `{"spec":{"replicas":0}}`)
	for _, pod := range m.sourcePods {
		m.ensure(false, pod.DeepCopy())
	}
	m.migrate("--copy", exitOK, "has the data")
	m.staleDNS = true
	for range 2 {
		m.migrate(runFlags+"--yes", exitFindings, "resolves to "+podAddress)
	}
	m.staleDNS = false
	m.migrate(runFlags+"--yes", exitOK, "is complete")
	headless := &corev1.Service{}
	m.find("old-headless", headless)
	for key, want := range (hostalias.Request{Hosts: []string{"old-0", "old-1", "old-2"}, Ports: map[int32]string{2181: "client"}}).Annotations() {
		if got := headless.Annotations[key]; got != want {
			t.Errorf("%s is %q, want %q", key, got, want)
		}
	}
}

func TestMigrate_HandsOverASourceOrphanedByHand(t *testing.T) {
	m := newMigrationCluster(t)
	owner, claim := m.ownByPravega(), &corev1.PersistentVolumeClaim{}
	const served = `{"metadata":{"annotations":{"zkensemble.dev/zookeepercluster":"old","zkensemble.dev/zookeepercluster-applied":"{}"}}}`
	m.createEnsemble("unused")
	m.patch("unused", &v1alpha1.ZooKeeperEnsemble{}, served)
	m.patch("old", owner, `{"metadata":{"annotations":{"zkensemble.dev/ensemble":"unused"}}}`)
	m.killAt("created zookeeperensemble", runFlags)
	m.ensure(false, m.set.DeepCopy())
	if got := m.migrate(runFlags+"--yes", exitOK, "commit nothing"); got.out != "" {
		t.Errorf("manifests were printed: %s", got.out)
	}
	if !m.find("old", owner) || owner.GetAnnotations()["zkensemble.dev/ensemble"] != "zk" || !m.find("data-old-1", claim) || len(claim.OwnerReferences) > 0 {
		t.Errorf("the ZookeeperCluster is %v, and the PVC has the owners %v", owner, claim.OwnerReferences)
	}
	m.patch("zk", &v1alpha1.ZooKeeperEnsemble{}, served)
	m.migrate("--manifests", exitFailed, "the adapter manages")
}

func TestMigrate_KeepsNamesThatCannotBeChecked(t *testing.T) {
	m := newMigrationCluster(t)
	m.lookupsFail = true
	for range 2 {
		if got := m.migrate(runFlags+"--yes --skip-network-check", exitFindings, "getent"); strings.Contains(got.err, "headless at the source") || strings.Contains(got.err, "not taken effect") {
			t.Fatalf("a failed exec counts as a wrong answer: %s", got.err)
		}
	}
	m.lookupsFail = false
	m.migrate(runFlags+"--yes", exitOK, "is complete")
	m.lookupsFail = true
	m.migrate(runFlags, exitFindings, "host names could not be checked")
	m.lookupsFail, m.staleDNS = false, true
	m.migrate(runFlags, exitFindings, "do not lead to the members")
}
