package ensemble

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// remain reports whether any PVC contains, or may receive, data from an earlier ensemble.
func (r *observerT) remain(ctx context.Context, seen *observed) (bool, error) {
	if len(seen.claims) == 0 {
		return false, nil
	}
	controllers, err := r.ControllerManagerOf(ctx, seen.ensemble.Namespace)
	return slices.ContainsFunc(seen.claims, func(c claim) bool { return !c.neverBound() || !c.asksForABlankVolume(controllers) }), err
}

// neverBound reports whether a PVC has never been bound to a volume.
func (c *claim) neverBound() bool {
	return c.Spec.VolumeName == "" && c.Status.Phase == corev1.ClaimPending
}

// asksForABlankVolume reports whether a PVC was created by the StatefulSet controller and requests no
// particular volume. A PVC created by a user or a backup tool may be about to bind to a retained volume,
// which only that volume's claimRef would show, or may be populated from a VolumeSnapshot.
func (c *claim) asksForABlankVolume(controllers string) bool {
	return !c.namesItsData() && controllers != "" && kube.ManagerOf(c, "f:accessModes") == controllers
}

// namesItsData reports whether a PVC has a data source or a volume selector.
func (c *claim) namesItsData() bool {
	return c.Spec.DataSource != nil || c.Spec.DataSourceRef != nil || c.Spec.Selector != nil
}
