package ensemble

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// An ensemble that begins with a backup waits for it with one member, which alone is given
// data, and lets clients in when all voters have them.
func TestAnEnsembleBeginsWithABackup(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	h.operator()
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Bootstrap.From = v1alpha1.BootstrapBackup })
	h.eventually("the status says that a person has to send the backup", func() bool {
		return h.reason(e, v1alpha1.ConditionStalled, metav1.ConditionTrue) == v1alpha1.ReasonBackupAwaited
	})
	if want := "zk-0 is waiting for a backup to restore: kubectl zk restore zk -f FILE"; e.Status.Activity != want {
		t.Errorf("the status says %q, want %q", e.Status.Activity, want)
	}
	record := &corev1.ConfigMap{}
	if !h.get("zk-formation", record) || record.Data[agentapi.FormationStateKey] != string(agentapi.FormationClosed) || len(h.pods()) != 1 {
		t.Errorf("one member waits, and no blank volume may vote: %d Pods, and the record says %v", len(h.pods()), record.Data)
	}

	h.servers.detain(true)
	if err := h.servers.fill(t.Context()); err != nil {
		t.Fatal(err)
	}
	h.eventually("the other members are started", func() bool { return len(h.pods()) == 3 })
	h.eventually("the status says that the data is on one disk", func() bool {
		return h.reason(e, v1alpha1.ConditionAvailable, metav1.ConditionFalse) == v1alpha1.ReasonForming
	})
	if h.get("zk", &corev1.Service{}) {
		t.Error("clients are let in while what they write would be on one disk")
	}
	policy := &networkingv1.NetworkPolicy{}
	letsIn := func() bool {
		return h.get("zk", policy) && slices.ContainsFunc(policy.Spec.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
			return len(rule.From) == 0 && slices.ContainsFunc(rule.Ports, func(port networkingv1.NetworkPolicyPort) bool { return port.Port.String() == "client" })
		})
	}
	if letsIn() {
		t.Errorf("clients that know the names of the members are let in: %+v", policy.Spec.Ingress)
	}
	h.servers.hold(false)
	h.untilReady(e)
	h.eventually("clients are let in by the network policy", letsIn)
	if !h.get("zk", &corev1.Service{}) {
		t.Error("clients are let in, in the end")
	}
	if !h.get("zk-formation", record) || record.Data[agentapi.FormationDataKey] != "" || strings.Count(record.Data[agentapi.FormationServersKey], "server.") != 3 {
		t.Errorf("the beginning is over, and three servers have the data: %v", record.Data)
	}
}

// An ensemble that begins with a backup loses nothing with its formation record: it goes on waiting for it, and lets nobody in before all voters have the data.
func TestABackupOutlivesTheFormationRecord(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	h.operator()
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Bootstrap.From = v1alpha1.BootstrapBackup })
	awaits := func() bool {
		return h.reason(e, v1alpha1.ConditionStalled, metav1.ConditionTrue) == v1alpha1.ReasonBackupAwaited
	}
	begins := func() bool {
		record := &corev1.ConfigMap{}
		return h.get("zk-formation", record) && record.Data[agentapi.FormationDataKey] == agentapi.FormationBackup
	}
	h.eventually("the ensemble waits for its backup", awaits)
	h.drop("zk-formation", &corev1.ConfigMap{})
	h.eventually("the record says again that there is to be a backup", begins)
	h.eventually("the ensemble waits again", awaits)

	h.servers.detain(true)
	if err := h.servers.fill(t.Context()); err != nil {
		t.Fatal(err)
	}
	h.eventually("the data is on one disk", func() bool { return len(h.pods()) == 3 && h.recorded() != "" })
	h.drop("zk-formation", &corev1.ConfigMap{})
	h.eventually("the record says that the ensemble begins with a backup", begins)
	h.still(func() {
		if h.get("zk", &corev1.Service{}) {
			t.Error("clients are let in while what they write would be on one disk")
		}
	})
	h.servers.hold(false)
	h.untilReady(e)
}

// The claim of the first member is a remain, beside which no ensemble is formed on blank volumes.
func TestAnEnsembleThatIsCreatedAgainStillWaitsForItsBackup(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	h.operator()
	for range 2 {
		e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Bootstrap.From = v1alpha1.BootstrapBackup })
		h.eventually("the ensemble waits for its backup", func() bool {
			return h.reason(e, v1alpha1.ConditionStalled, metav1.ConditionTrue) == v1alpha1.ReasonBackupAwaited
		})
		if h.remove(e); !h.get("data-zk-0", &corev1.PersistentVolumeClaim{}) {
			t.Fatal("no claim remains")
		}
	}
}
