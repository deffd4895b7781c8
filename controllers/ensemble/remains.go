package ensemble

import (
	"context"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// remain reports whether one of the claims holds data of before, or may come to.
func (r *Reconciler) remain(ctx context.Context, seen *observed) (bool, error) {
	if len(seen.claims) == 0 {
		return false, nil
	}
	controllers, err := r.ControllerManagerOf(ctx, seen.ensemble.Namespace)
	return slices.ContainsFunc(seen.claims, func(c claim) bool { return !c.neverBound() || !c.asksForABlankVolume(controllers) }), err
}

// neverBound reports whether a claim has never had a volume.
func (c *claim) neverBound() bool {
	return c.Spec.VolumeName == "" && c.Status.Phase == corev1.ClaimPending
}

// asksForABlankVolume reports whether a claim is one that a StatefulSet's controller
// made, and asks for no volume in particular. One that a person or a backup made may
// be about to get a volume that was kept, as the volume alone can say, or may be
// filled from a snapshot.
func (c *claim) asksForABlankVolume(controllers string) bool {
	return !c.namesItsData() && controllers != "" && kube.ManagerOf(c, "f:accessModes") == controllers
}

// namesItsData reports whether a claim says what its volume is to hold, or which volumes will do.
func (c *claim) namesItsData() bool {
	return c.Spec.DataSource != nil || c.Spec.DataSourceRef != nil || c.Spec.Selector != nil
}
