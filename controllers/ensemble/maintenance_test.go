package ensemble

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

func invalidProperty(e *v1alpha1.ZooKeeperEnsemble) {
	e.Spec.Config = map[string]string{"tickTime": "soon"}
}

func TestMaintenance_ContinuesWhileTheSpecCannotBeApplied(t *testing.T) {
	t.Parallel()
	for word, c := range map[string]struct {
		reason string
		block  func(*harness, *v1alpha1.ZooKeeperEnsemble)
	}{
		"tickTime": {v1alpha1.ReasonInvalidSpec, func(h *harness, e *v1alpha1.ZooKeeperEnsemble) { h.change(e, invalidProperty) }},
		"usersSecretName": {v1alpha1.ReasonInvalidSpec, func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
				e.Spec.Authentication.SASL = &v1alpha1.SASL{UsersSecretName: "missing"}
			})
		}},
		"Service": {v1alpha1.ReasonNameConflict, func(h *harness, _ *v1alpha1.ZooKeeperEnsemble) {
			h.drop("zk", &corev1.Service{})
			service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: "zk"}}
			service.Spec.Ports = []corev1.ServicePort{{Port: 80}}
			if err := h.Create(h.Context(), service); err != nil {
				h.Fatal(err)
			}
		}},
	} {
		t.Run(word, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			class := h.class(true)
			e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) {
				e.Spec.Storage.Data = v1alpha1.Volume{Size: resource.MustParse("1Gi"), StorageClassName: &class}
			})
			h.servers.Elect(1)
			valid, revision, config, before := e.Spec.DeepCopy(), h.newest(), h.config(), h.pods()
			c.block(h, e)
			h.untilStalls(e, c.reason)
			h.changeTemplate(e)
			h.resize(e, 1)

			h.servers.reportRepair(3, agentapi.RepairRequested, agentapi.CorruptLog)
			h.expectRepairPhase(3, agentapi.RepairSyncing)
			h.untilStalls(e, c.reason)
			h.expectActivity(e, word, "repaired member", "zk-2")
			h.servers.reportRepair(3, "", "")

			h.change(e, larger)
			h.eventually("all volumes grow", func() bool { return h.asked() == 3 })
			h.drop(config, &corev1.ConfigMap{})
			h.eventually("the ConfigMap is restored", func() bool { return h.get(config, &corev1.ConfigMap{}) })
			h.untouched(before)

			h.crashLoop("zk-1", missingAgent)
			h.eventually("zk-1 is recreated", func() bool { return h.replaced(before["zk-1"]) })
			h.still(func() {})
			writes := h.writes()
			if h.still(func() {}); h.writes() != writes {
				t.Errorf("an idle ensemble causes writes\n%s", h.dump())
			}

			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeStop })
			h.eventually("it is stopped", func() bool { return len(h.pods()) == 0 && h.get("zk", e) && says(e, word, "Stopped") })
			if h.untilStalls(e, c.reason); h.newest() != revision {
				t.Error("the Pod template has changed")
			}
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec = *valid; larger(e) })
			h.eventually("the spec is observed", func() bool { return h.get("zk", e) && e.Status.ObservedGeneration == e.Generation })
			h.drop("zk", &corev1.Service{})
			h.awaitSettled(e)
		})
	}
}

func TestMaintenance_RepairsADivergedMember(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Repair.Policy = v1alpha1.RepairManual })
	h.servers.Elect(1)
	before := h.pods()
	h.change(e, invalidProperty)
	h.untilStalls(e, v1alpha1.ReasonInvalidSpec)
	h.servers.loseZnodes(map[string]string{"zk-2": "/a"})
	h.servers.reportRepair(3, "", "")
	h.reportConsistency(map[int64]agentapi.Consistency{3: {Digests: agentapi.DigestsDiffer}})
	h.eventually("evictions are blocked", h.evictionsBlocked)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Repair.Policy = v1alpha1.RepairAutomatic })
	h.eventually("the member is restarted", func() bool { return h.replaced(before["zk-2"]) })
}

func TestMaintenance_RestartsNoMemberWithInvalidCredentials(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.keepSecret("users", map[string][]byte{"alice": []byte("hers")})
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Authentication.SASL = &v1alpha1.SASL{UsersSecretName: "users"}
	})
	before := h.pods()
	h.drop("users", &corev1.Secret{})
	h.untilStalls(e, v1alpha1.ReasonInvalidSpec)
	h.servers.reportRepair(h.follower(), agentapi.RepairScheduled, agentapi.Diverged)
	h.still(func() { h.untouched(before) })
}

func TestMaintenance_ContinuesBesideARejectedObject(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.servers.Elect(1)
	before := h.pods()
	h.forbid("apply", "Service", "zk")
	h.drop("zk", &corev1.Service{})
	h.untilRefused(e, "Service")
	h.servers.reportRepair(3, agentapi.RepairScheduled, agentapi.Diverged)
	h.eventually("the member is restarted", func() bool { return h.replaced(before["zk-2"]) })

	h.forbid("apply", "StatefulSet", "")
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeStop })
	h.eventually("it is stopped", func() bool { return len(h.pods()) == 0 })
}

func (h *harness) evictionsBlocked() bool {
	budget := &policyv1.PodDisruptionBudget{}
	return h.get("zk", budget) && budget.Spec.MaxUnavailable.IntValue() == 0
}

func TestMaintenance_RecreatesTheSuperuserSecret(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	before := h.pods()
	h.change(e, invalidProperty)
	h.untilStalls(e, v1alpha1.ReasonInvalidSpec)
	h.drop("zk-superuser", &corev1.Secret{})
	h.eventually("the Secret exists", func() bool { return h.get("zk-superuser", &corev1.Secret{}) })
	h.still(func() { h.untouched(before) })
}

func TestEvictionsAreBlockedWhileTheLastPVCIsTerminating(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(1)
	h.still(func() {}) // the operator now reuses its last comparison of the objects
	h.deleteClaims(e, "data-zk-0")
	h.eventually("evictions are blocked", h.evictionsBlocked)
	h.resize(e, 3)
	if h.awaitSettled(e); h.evictionsBlocked() {
		t.Error("evictions are blocked although a majority has intact PVCs")
	}
}
