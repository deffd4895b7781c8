package v1alpha1_test

import (
	"fmt"
	"testing"

	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

func TestBootstrapCanBeAddedOnlyWhileTheEnsembleAwaitsItsData(t *testing.T) {
	const archive = "bootstrap: {from: Archive, archive: {store: {claim: {name: store}}, ensemble: {name: zk}}}"
	for i, c := range []struct{ reason, spec, refused string }{
		{v1alpha1.ReasonEarlierBackupsFound, archive, ""},
		{v1alpha1.ReasonEarlierBackupsFound, "bootstrap: {from: Backup}", ""},
		{v1alpha1.ReasonCheckingStore, archive, ""},
		{v1alpha1.ReasonEarlierBackupsFound, migratesAt(""), "nor Ensemble"},
		{v1alpha1.ReasonForming, archive, "bootstrap.from cannot become Backup or Archive"},
		{v1alpha1.ReasonAsSpecified, archive, "bootstrap.from cannot become Backup or Archive"},
	} {
		t.Run(c.reason+" "+c.spec, func(t *testing.T) {
			api, e := server.Client(t), ensemble()
			e.Name = fmt.Sprintf("awaits-%d", i)
			require.NoError(t, api.Create(t.Context(), e))
			meta.SetStatusCondition(&e.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue, Reason: c.reason})
			require.NoError(t, api.Status().Update(t.Context(), e))
			e.Spec.Bootstrap = written(c.spec).Spec.Bootstrap
			expectRefusal(t, api.Update(t.Context(), e, client.DryRunAll), c.refused)
		})
	}
}
