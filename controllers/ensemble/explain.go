package ensemble

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// explain collects the reasons why Pods are missing, unscheduled or stuck, as reported by Kubernetes. It
// makes requests only for such Pods and is best effort: anything that cannot be read is omitted.
func (r *observerT) explain(ctx context.Context, seen *observed) error {
	for i := range seen.members {
		m := &seen.members[i]
		absent := m.pod == nil && m.Ordinal < seen.facts.Groups[m.Group].Live
		if absent {
			m.why = r.refusedPod(ctx, seen, m)
			m.Refused = m.why != ""
		}
		if absent || m.pod != nil && m.pod.Spec.NodeName == "" {
			m.why += r.unboundClaims(ctx, seen, m)
		} else if kube.Hangs(m.pod) {
			m.why = r.WhyHanging(ctx, m.pod)
		}
	}
	seen.facts.Unbound = seen.neverBound()
	return nil
}

// refusedPod returns the reason why the StatefulSet controller could not create a Pod, from its latest event.
func (r *observerT) refusedPod(ctx context.Context, seen *observed, m *observedMember) string {
	set := seen.sets()[m.Group].live
	about := fmt.Sprintf("Pod %s in StatefulSet %s ", podName(seen.ensemble, m.Group, m.Ordinal), set.Name)
	newest := r.NewestEvent(ctx, set, func(e *corev1.Event) bool {
		return (e.Reason == "FailedCreate" || e.Reason == "SuccessfulCreate") && strings.Contains(e.Message, about)
	})
	if newest == nil || newest.Reason != "FailedCreate" {
		return ""
	}
	_, words, _ := strings.Cut(newest.Message, about)
	return ": " + strings.TrimPrefix(words, "failed error: ")
}

// unboundClaims describes the PVCs of a member that cannot be bound.
func (r *observerT) unboundClaims(ctx context.Context, seen *observed, m *observedMember) string {
	var words strings.Builder
	for i := range seen.claims {
		c := &seen.claims[i]
		if c.group != m.Group || c.ordinal != m.Ordinal || c.Status.Phase == corev1.ClaimBound {
			continue
		}
		if why := r.whyUnbound(ctx, c); why != "" {
			c.unbindable = true
			fmt.Fprintf(&words, "; the volume claim %s is not bound: %s", c.Name, why)
		}
	}
	return words.String()
}

// whyUnbound returns the reason why a PVC is not bound, or "" if it is just pending.
func (r *observerT) whyUnbound(ctx context.Context, c *claim) string {
	if name := c.Spec.StorageClassName; name != nil && *name != "" {
		err := r.Live.Get(ctx, client.ObjectKey{Name: *name}, &storagev1.StorageClass{})
		if apierrors.IsNotFound(err) {
			return fmt.Sprintf("there is no StorageClass %s", *name)
		}
	}
	newest := r.NewestEvent(ctx, c.PersistentVolumeClaim, func(e *corev1.Event) bool {
		return e.Reason == "ProvisioningFailed" || e.Reason == "FailedBinding"
	})
	if newest == nil {
		return ""
	}
	return newest.Message
}

// neverBound reports whether none of the ensemble's PVCs was ever bound and at least one cannot be bound.
func (seen *observed) neverBound() bool {
	stuck := false
	for i := range seen.claims {
		if !seen.claims[i].neverBound() {
			return false
		}
		stuck = stuck || seen.claims[i].unbindable
	}
	return stuck
}

// startAnew returns the commands that delete an ensemble whose PVCs were never bound, so that it can be
// recreated with different storage settings.
func startAnew(e *v1alpha1.ZooKeeperEnsemble) string {
	return fmt.Sprintf("kubectl delete zke %[1]s && kubectl delete pvc -l %[2]s=%[1]s", e.Name, v1alpha1.LabelEnsemble)
}
