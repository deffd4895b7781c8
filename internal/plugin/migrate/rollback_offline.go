package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/data" //nolint:depguard // A rollback saves a backup.
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

const (
	stepCancel = "cancel-rollback"
	// podCreationDelay is how long a StatefulSet may take to create its first Pods.
	podCreationDelay = 15 * time.Second
)

// copyInUse reports whether clients may have been sent to the members of an offline migration that is not being rolled back.
func (f *facts) copyInUse() bool {
	return f.restored() && !f.rollingBack() && (f.accepted() || f.changedSinceCopy() || f.state.Source == "")
}

func (f *facts) offlineRollback() report {
	switch {
	case f.handedOver():
		return f.noRollback(fmt.Sprintf("The %s %s was handed over to the ensemble. The only way back is a backup of the ensemble.", pravegaKind, f.pravega.Name))
	case f.restored() && f.inheritsClaims():
		return f.noRollback(inheritedClaims)
	case f.set == nil:
		return f.noRollback(fmt.Sprintf("statefulset/%s does not exist. Recreate it from its chart or manifest, with no replicas.", f.source))
	case f.restored() && f.lostClaims():
		return f.noRollback("PVCs of the source were deleted or recreated, so the ensemble may have the only copy of the data.")
	case f.copyInUse() && !f.discardWrites:
		return f.noRollback("The ensemble has received the data, and clients may have written to it. The source lacks those writes. " +
			"To return to the source's outdated data anyway, add --discard-writes.")
	case f.restored() && f.ensemble.Spec.Mode != v1alpha1.ModeStop:
		return f.rollbackSteps(f.stopMembers())
	case !f.rollingBack():
		return f.rollbackSteps(f.act("Begin the rollback:", action{name: "begin-rollback", question: f.discardQuestion(), writes: f.enter(phaseRollingBack)}))
	case f.restored() && len(f.memberPods) > 0:
		return f.waitForDeletion("pod/" + f.memberPods[0].Name)
	default:
		return f.restoreSource()
	}
}

// stopMembers keeps an offline copy from serving beside the source. If the backup fails, no rollback has begun.
func (f *facts) stopMembers() []step {
	backUp := func(ctx context.Context, r *runner) error {
		now, err := r.watch(ctx, patience, func(now *facts) bool { return now.ensemble == nil || now.available() })
		if err != nil {
			return err
		}
		if err := data.SaveBackup(ctx, r.streams, r.cluster, cmp.Or(now.ensemble, f.ensemble)); err != nil {
			return fmt.Errorf("%w. Without a quorum, run kubectl zk backup %s --member POD, and then kubectl zk stop %[2]s", err, f.name)
		}
		return nil
	}
	writes := append(f.enter(phaseRollingBack), write{"stopped " + f.object(), f.setSpec("mode", string(v1alpha1.ModeStop))})
	writes[0].apply = inOrder(backUp, writes[0].apply)
	return f.act("Back up the ensemble to the working directory, and stop it:", action{name: "stop-members", question: f.discardQuestion(), writes: writes})
}

// lostClaims reports whether a voter's PVC is missing, or is newer than the copy and so may be empty. A rollback that
// has begun needs only a quorum, so that a server which does not start can get a new PVC.
func (f *facts) lostClaims() bool {
	since := f.ensemble.CreationTimestamp
	if f.formed {
		since = f.formedAt
	}
	intact, needed := 0, len(f.record.Voters)
	if f.rollingBack() && !f.record.Weighted {
		needed = min(needed, zkconfig.Majority(needed))
	}
	for _, v := range f.record.Voters {
		if f.hasClaimSince(v.Data.Claim, since) && f.hasClaimSince(v.Log.Claim, since) {
			intact++
		}
	}
	return intact < needed
}

// offerCancellation adds a step to a rollback that waits or is blocked while the source is down. Only --step performs it.
func (f *facts) offerCancellation(r report) report {
	if f.state.Phase != phaseRollingBack || r.nextAction() != nil || f.majorityReady() || f.inheritsClaims() {
		return r
	}
	cancel := action{name: stepCancel, writes: append(f.stopSource(), f.leavePhase())}
	if f.restored() {
		cancel.check, cancel.writes = f.checkSourceUnused, slices.Concat(f.enter(phaseAccepted), f.stopSource(), f.startMembers())
	}
	r.status += " If the source cannot start, use --step " + stepCancel + " and then --run."
	r.next = append(r.next, f.act("If the source cannot start, withdraw the rollback, and then continue the migration:", cancel)...)
	r.waiting = r.waiting && f.step != stepCancel
	return r
}

func (f *facts) leavePhase() write {
	s := f.state
	s.Phase = ""
	return f.saveState("withdrew the rollback in configmap/"+f.name+stateSuffix, s)
}

func (f *facts) startMembers() []write {
	if f.ensemble.Spec.Mode != v1alpha1.ModeStop {
		return nil
	}
	return []write{{"started " + f.object(), f.setSpec("mode", string(v1alpha1.ModeRun))}}
}

func (f *facts) checkSourceUnused(context.Context, *runner) error {
	if f.discardWrites || f.unusedSinceCopy() {
		return nil
	}
	return errors.New("the source may have run since the copy, so it may have writes that the ensemble lacks. To keep the ensemble's data anyway, add --discard-writes")
}

// unusedSinceCopy reports whether the source is unchanged since the copy, or was only scaled up by the rollback and
// still has its first Pods, in which no container has started.
func (f *facts) unusedSinceCopy() bool {
	copied := f.ensemble.Annotations[annotationCopied]
	if f.set == nil || len(f.pods) == 0 {
		return f.set != nil && copied == revision(f.set)
	}
	var scaled time.Time
	for _, entry := range f.set.ManagedFields {
		if entry.Manager == kube.FieldOwner && entry.Time != nil {
			scaled = entry.Time.Time
		}
	}
	return copied == revisionAfter(f.set, -1) && !slices.ContainsFunc(f.pods, func(pod corev1.Pod) bool {
		return pod.CreationTimestamp.Sub(scaled) > podCreationDelay || slices.ContainsFunc(pod.Status.ContainerStatuses, hasStarted)
	})
}

func hasStarted(s corev1.ContainerStatus) bool {
	return s.State.Waiting == nil || s.RestartCount > 0 || s.LastTerminationState.Terminated != nil
}
