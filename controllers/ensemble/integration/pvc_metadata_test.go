package integration

import (
	"context"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/observe"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/simulator"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/state"
)

// No Pod restarts, and labels and annotations from other sources are kept.
func TestPVCMetadataFollowsTheSpec(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.createEnsemble(1, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Data.Labels = map[string]string{"team": "a", "tier": "gold"}
		e.Spec.Storage.Log = &v1alpha1.Volume{Annotations: map[string]string{"example.com/backup": "never"}}
	})
	claims := func() (data, log corev1.PersistentVolumeClaim) {
		h.AwaitSettled(e)
		h.Read("data-zk-0", &data)
		h.Read("log-zk-0", &log)
		return data, log
	}
	data, log := claims()
	if data.Labels["tier"] != "gold" || log.Labels["tier"] != "" || log.Annotations["example.com/backup"] != "never" {
		t.Fatalf("data has %v, log has %v and %v", data.Labels, log.Labels, log.Annotations)
	}
	pods := h.Pods()
	data.Labels["foreign"] = "stays"
	data.Annotations["zkensemble.dev/added-labels"] += "," + v1alpha1.LabelEnsemble
	h.Must(h.Update(t.Context(), &data))
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Data.Labels, e.Spec.Storage.Log.Annotations = map[string]string{"team": "b"}, nil
	})
	data, log = claims()
	delete(log.Annotations, "zkensemble.dev/defaults") // from the PVC template
	delete(log.Annotations, "zkensemble.dev/protections")
	if l := data.Labels; l["team"] != "b" || l["tier"] != "" || l["foreign"] != "stays" || l[v1alpha1.LabelEnsemble] != "zk" || len(log.Annotations) > 0 {
		t.Errorf("data has %v, log has %v", l, log.Annotations)
	}
	h.expectSamePods(pods)
}

// labelPolicy rejects patches that set the label "team".
type labelPolicy struct{ client.Client }

func (p labelPolicy) Patch(ctx context.Context, o client.Object, patch client.Patch, options ...client.PatchOption) error {
	if o.GetLabels()["team"] != "" {
		return simulator.Request{Verb: "patch", Kind: "persistentvolumeclaims", Name: o.GetName()}.Forbidden()
	}
	return p.Client.Patch(ctx, o, patch, options...)
}

func TestRejectedLabelDoesNotBlockPVCRetention(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.Invariants.ExpectsRejections = true
	r := h.Operators[0].Reconciler
	r.Client.Client = labelPolicy{r.Client.Client}
	e := h.settled(1, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Retention, e.Spec.Storage.Data.Labels = v1alpha1.RetentionRetain, map[string]string{"team": "a"}
	})
	h.Eventually("the rejection is reported", func() bool {
		return h.Reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonWriteRefused && strings.Contains(e.Status.Activity, "data-zk-0")
	})
	if owners := h.PVCs()[0].OwnerReferences; len(owners) > 0 {
		t.Errorf("the PVC would go with %v", owners)
	}
}

// slowPVCPolicy takes ten seconds to reject each patch of the PVCs whose names have a prefix.
type slowPVCPolicy struct {
	client.Client

	advance    func(time.Duration)
	prefix     string
	rejections int
}

func (p *slowPVCPolicy) Patch(ctx context.Context, o client.Object, patch client.Patch, options ...client.PatchOption) error {
	if _, isPVC := o.(*corev1.PersistentVolumeClaim); !isPVC || !strings.HasPrefix(o.GetName(), p.prefix) {
		return p.Client.Patch(ctx, o, patch, options...)
	}
	p.rejections++
	p.advance(10 * time.Second)
	return simulator.ErrPolicy
}

// changeRetentionUnderSlowPolicy returns after the first reconcile that the policy delays.
func (h *harness) changeRetentionUnderSlowPolicy(e *v1alpha1.ZooKeeperEnsemble, retention v1alpha1.Retention, prefix string) (rejections int) {
	h.Invariants.ExpectsRejections = true
	r := h.Operators[0].Reconciler
	policy := &slowPVCPolicy{Client: r.Client.Client, advance: h.Advance, prefix: prefix}
	r.Client.Client = policy
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = retention })
	h.Eventually("a patch is rejected", func() bool { return policy.rejections > 0 })
	return policy.rejections
}

func TestSlowPVCRejectionsDelayTheStatusByOneRequest(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	rejections := h.changeRetentionUnderSlowPolicy(e, v1alpha1.RetentionDelete, "data-")
	if reason := h.Reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse); rejections != 1 || reason != v1alpha1.ReasonWriteRefused {
		t.Errorf("after %d rejections, Ready has the reason %q", rejections, reason)
	}
}

func TestSlowPVCRejectionDoesNotBlockRetentionOfOthers(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
	h.changeRetentionUnderSlowPolicy(e, v1alpha1.RetentionRetain, "data-zk-0")
	for _, pvc := range h.PVCs() {
		if owned := state.OwnsPVC(e, &pvc); owned != (pvc.Name == "data-zk-0") {
			t.Errorf("%s has the owners %v", pvc.Name, pvc.OwnerReferences)
		}
	}
}

func TestVolumeAttributesClassChangesOnePVCAtATime(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	class := func(name string) func(*v1alpha1.ZooKeeperEnsemble) {
		return func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Data.VolumeAttributesClassName = name }
	}
	e := h.createEnsemble(3, class("misspelled"))
	expect := func(awaited string, want ...string) {
		t.Helper()
		h.AwaitSettled(e)
		got := make([]string, len(want))
		for _, pvc := range h.PVCs() {
			c, _ := observe.ParsePVC(e, &pvc)
			got[c.Ordinal] = ptr.Deref(pvc.Spec.VolumeAttributesClassName, "")
		}
		warnings := strings.Join(e.Status.Warnings, "\n")
		if !slices.Equal(got, want) || !strings.Contains(warnings, awaited) || (awaited == "" && warnings != "") {
			t.Fatalf("the PVCs ask for %q, want %q; the status warns of %q, want %q", got, want, warnings, awaited)
		}
	}
	finish := func(name string) { // as the driver does
		pvc := &corev1.PersistentVolumeClaim{}
		h.Read(name, pvc)
		pvc.Status.CurrentVolumeAttributesClassName = pvc.Spec.VolumeAttributesClassName
		h.Must(h.Status().Update(t.Context(), pvc))
		h.AwaitCache()
	}
	expect("data-zk-0", "misspelled", "", "")
	pods := h.Pods()
	h.change(e, class("fast"))
	expect("data-zk-0", "fast", "", "")
	finish("data-zk-0")
	expect("data-zk-1", "fast", "fast", "")
	finish("data-zk-1")
	expect("data-zk-2", "fast", "fast", "fast")
	finish("data-zk-2")
	expect("", "fast", "fast", "fast")
	h.change(e, class(""))
	expect("", "fast", "fast", "fast")
	h.expectSamePods(pods)
}

// The user may be about to delete the ensemble because it has stalled.
func TestRetentionIsAppliedWhileStalled(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		reason string
		wrong  func(*harness, *v1alpha1.ZooKeeperEnsemble)
	}{
		"an invalid spec": {v1alpha1.ReasonInvalidSpec, func(_ *harness, e *v1alpha1.ZooKeeperEnsemble) {
			e.Spec.Config = map[string]string{"tickTime": "soon"}
		}},
		"an object of another owner": {v1alpha1.ReasonNameConflict, func(h *harness, _ *v1alpha1.ZooKeeperEnsemble) {
			h.deleteObject("zk", &corev1.Service{})
			service := &corev1.Service{ObjectMeta: metav1.ObjectMeta{Namespace: h.Namespace, Name: "zk"}}
			service.Spec.Ports = []corev1.ServicePort{{Port: 80}}
			h.Must(h.Create(h.Context(), service))
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
				c.wrong(h, e)
				e.Spec.Storage.Retention = v1alpha1.RetentionRetain
			})
			h.awaitStalled(e, c.reason)
			h.Eventually("no volume goes with the ensemble", func() bool {
				for _, claim := range h.PVCs() {
					if state.OwnsPVC(e, &claim) {
						return false
					}
				}
				return true
			})
		})
	}
}
