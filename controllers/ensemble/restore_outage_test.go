package ensemble

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

func TestOnlyARecordedRestoreSkipsTheShutdownDelay(t *testing.T) {
	t.Parallel()
	h := newLockstepHarness(t)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Backup = &v1alpha1.Backup{Store: v1alpha1.Store{S3: &v1alpha1.S3Store{Bucket: "backups"}}}
	})
	secret, pod := &corev1.Secret{}, &corev1.Pod{}
	if !h.get(workload.SuperuserName("zk"), secret) || !h.get("zk-1", pod) {
		t.Fatal("the ensemble is incomplete")
	}
	h.askRestore(v1alpha1.ConfirmManual, nil)
	h.still(func() {
		if got := h.servers.ShutdownSignatures(); len(got) > 0 {
			t.Fatalf("an unconfirmed restore sent %v", got)
		}
	})

	h.askChecked(e, 1<<20)
	h.eventually("all members were asked", func() bool { return len(h.servers.ShutdownSignatures()) == 3 })
	if !slices.Contains(h.servers.ShutdownSignatures(), agentapi.ShutdownSignature(string(secret.Data[agentapi.Digest]), string(pod.UID))) {
		t.Error("no signature is valid for zk-1")
	}
	if record := h.servers.formationRecord(t.Context()).Data; record[agentapi.FormationVotersKey] != "3" {
		t.Errorf("the formation record is %v", record)
	}
}
