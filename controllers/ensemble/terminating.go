package ensemble

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// noteTerminating records a terminating PVC and warns about it immediately. A deletion cannot be undone, and
// the PVC exists only as long as its Pod does.
func (seen *observed) noteTerminating(c *claim) {
	if c.DeletionTimestamp == nil {
		return
	}
	terminating := &seen.facts.Groups[c.group].Terminating
	*terminating = terminating.With(c.ordinal)
	if m := seen.member(c.group, c.ordinal); m != nil && m.pod != nil {
		seen.warnings = append(seen.warnings, fmt.Sprintf("volume claim %s is being deleted, which Kubernetes takes back from nobody: "+
			"it goes as soon as its Pod %s does, and its data with it", c.Name, m.pod.Name))
	}
}

// claimsUnchanged verifies with an uncached read, before Pods are deleted, that no PVC has started
// terminating since the snapshot. Querying the members takes seconds, and a terminating PVC disappears with
// its Pod. Write preconditions cannot span objects, so a deletion after this check is equivalent to one after
// the write.
func (r *executorT) claimsUnchanged(ctx context.Context, seen *observed) error {
	list := &corev1.PersistentVolumeClaimList{}
	if err := r.Live.List(ctx, list, client.InNamespace(seen.ensemble.Namespace)); err != nil {
		return err
	}
	before := seen.memberClaims()
	for i := range list.Items {
		now := &list.Items[i]
		stayed := slices.ContainsFunc(before, func(c claim) bool { return c.UID == now.UID && c.DeletionTimestamp == nil })
		if stayed && now.DeletionTimestamp != nil {
			return fmt.Errorf("volume claim %s: %w", now.Name, errChanged)
		}
	}
	return nil
}

// memberClaims returns all PVCs that members use or have used, including foreign ones.
func (seen *observed) memberClaims() claims { return slices.Concat(seen.claims, seen.borrowed) }

// terminating lists the terminating PVCs with their PersistentVolumes.
func (seen *observed) terminating() string {
	var names []string
	for _, c := range seen.memberClaims() {
		if c.DeletionTimestamp != nil {
			names = append(names, fmt.Sprintf("%s (volume %s)", c.Name, c.Spec.VolumeName))
		}
	}
	return strings.Join(names, ", ")
}

// exceptTerminating returns a message suffix that excludes terminating PVCs from the volumes that are kept.
func (seen *observed) exceptTerminating() string {
	if names := seen.terminating(); names != "" {
		return ", but for those whose claims are being deleted: " + names
	}
	return ""
}

// howToSaveData lists the terminating PVCs and explains how to save their data. Deleting a Pod manually also
// loses its volume, so it suggests that only for members whose data the others have a copy of.
func (seen *observed) howToSaveData() string {
	f := &seen.facts
	servers := &f.Groups[plan.Voters]
	joining, voting := servers.Terminating&plan.UpTo(servers.Desired)&^f.Voters(), servers.Terminating&f.Voters()
	var way string
	switch {
	case joining != 0:
		way = "a new member gets another volume, and then a vote, once its Pod is deleted: kubectl delete pod " + seen.highestOf(joining)
	case f.Voters().Len() < 3:
		way = "set spec.replicas to 3, with spec.mode Run, so that new members copy the data onto volumes that stay"
	default:
		way = "put the spec back, then have the members copy the data onto new volumes, one at a time, each only when every member " +
			"serves in sync: kubectl delete pod " + seen.highestOf(voting)
	}
	return "Refused, for it would lose data: claims of volumes are being deleted, and each goes as soon as its Pod does. " +
		"To keep a volume whatever happens: kubectl patch pv VOLUME -p '{\"spec\":{\"persistentVolumeReclaimPolicy\":\"Retain\"}}'. " +
		"The way out: " + way + ". Being deleted: " + seen.terminating()
}

// highestOf returns the Pod name of the voter with the highest of the ordinals.
func (seen *observed) highestOf(ordinals plan.Set) string {
	return podName(seen.ensemble, plan.Voters, ordinals.Span()-1)
}
