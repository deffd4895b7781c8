package ensemble

import (
	"context"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// Claims follow the labels and annotations of the spec without a restart, and keep those of others.
func TestClaimsFollowTheMetadataOfTheSpec(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Data.Labels = map[string]string{"team": "a", "tier": "gold"}
		e.Spec.Storage.Log = &v1alpha1.Volume{Annotations: map[string]string{"example.com/backup": "never"}}
	})
	claims := func() (data, log corev1.PersistentVolumeClaim) {
		h.awaitSettled(e)
		h.get("data-zk-0", &data)
		h.get("log-zk-0", &log)
		return data, log
	}
	data, log := claims()
	if data.Labels["tier"] != "gold" || log.Labels["tier"] != "" || log.Annotations["example.com/backup"] != "never" {
		t.Fatalf("data has %v, log has %v and %v", data.Labels, log.Labels, log.Annotations)
	}
	pods := h.pods()
	data.Labels["foreign"] = "stays"
	data.Annotations["zkensemble.dev/added-labels"] += "," + v1alpha1.LabelEnsemble
	if err := h.Update(t.Context(), &data); err != nil {
		t.Fatal(err)
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Data.Labels, e.Spec.Storage.Log.Annotations = map[string]string{"team": "b"}, nil
	})
	data, log = claims()
	delete(log.Annotations, "zkensemble.dev/defaults") // from the PVC template
	if l := data.Labels; l["team"] != "b" || l["tier"] != "" || l["foreign"] != "stays" || l[v1alpha1.LabelEnsemble] != "zk" || len(log.Annotations) > 0 {
		t.Errorf("data has %v, log has %v", l, log.Annotations)
	}
	h.untouched(pods)
}

// labelPolicy refuses to give an object the label team.
type labelPolicy struct{ client.Client }

func (p labelPolicy) Patch(ctx context.Context, o client.Object, patch client.Patch, options ...client.PatchOption) error {
	if o.GetLabels()["team"] != "" {
		return attempt{"patch", "persistentvolumeclaims", o.GetName()}.forbidden()
	}
	return p.Client.Patch(ctx, o, patch, options...)
}

func TestARefusedLabelKeepsNoClaimFromBeingRetained(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.invariants.refuses = true
	r := h.operators[0].r
	r.Client.Client = labelPolicy{r.Client.Client}
	e := h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
	h.awaitSettled(e)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Retention, e.Spec.Storage.Data.Labels = v1alpha1.RetentionRetain, map[string]string{"team": "a"}
	})
	h.eventually("the refusal is told", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonWriteRefused && strings.Contains(e.Status.Activity, "data-zk-0")
	})
	if owners := h.claims()[0].OwnerReferences; len(owners) > 0 {
		t.Errorf("the claim would go with %v", owners)
	}
}
