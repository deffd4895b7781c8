package backup

import (
	"strings"
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/archiver"
)

func TestNewRecipientsTriggerVerification(t *testing.T) {
	t.Parallel()
	h := newHarness(t, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Backup.Verify.Schedule = "0 0 29 2 *" })
	h.start("zk-1")
	h.finish("")
	h.change(func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.Backup.Encryption = &v1alpha1.BackupEncryption{Recipients: []v1alpha1.Recipient{v1alpha1.Recipient("age1" + strings.Repeat("q", 58))}, IdentitySecret: "age"}
	})
	h.store("zk-2")
	h.state.Bases[0].Recipients = "1c2d3e4f"
	if h.settle(); h.job().Annotations[archiver.BaseAnnotation] != "zk-2" {
		t.Fatal("the backup for the new recipients is not being verified")
	}
	h.finish("no identity was found")
	h.expectBackedUp(metav1.ConditionFalse, v1alpha1.ReasonUnverified, "zk-2: no identity was found")

	h.change(func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.Backup.Encryption.IdentitySecret, s.Backup.Verify.Schedule = "", v1alpha1.ScheduleNever
	})
	h.expectBackedUp(metav1.ConditionTrue, v1alpha1.ReasonArchiving, "decryption with a private key is not verified")
}
