package restore

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

func TestOnlyAnEnsembleThatNeverStartedNeedsTheStoredProtections(t *testing.T) {
	t.Parallel()
	for state, want := range map[agentapi.FormationState]bool{agentapi.FormationPending: true, agentapi.FormationClosed: false} {
		h := newHarness(t)
		h.must(h.admin.Create(t.Context(), &corev1.ConfigMap{
			ObjectMeta: metav1.ObjectMeta{Namespace: h.e.Namespace, Name: "zk-formation"}, Data: map[string]string{agentapi.FormationStateKey: string(state)},
		}))
		restore, err := h.createRestore(nil)
		h.must(err)
		h.expectStatus(restore, v1alpha1.ConditionReconciling, v1alpha1.ReasonChecking, "")
		if config := h.jobs()[0].Spec.Template.Spec.InitContainers[0].Env[0].Value; strings.Contains(config, `"tls.client"`) != want {
			t.Errorf("with a %s record, the Job gets %s", state, config)
		}
	}
}
