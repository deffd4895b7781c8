package migrate

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	planfacts "github.com/zkensemble/zookeeper-operator/internal/planner/facts"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/data" //nolint:depguard // A rollback saves a backup.
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// offerRollback returns the one command for a rollback. It decides what to do when it runs, so it can be saved.
func (f *facts) offerRollback() []step {
	return []step{manual("Return the clients to the source, and delete the ensemble and its PVCs:", f.migrate("--rollback"))}
}

// rollingBack reports whether a rollback has gone so far that the migration cannot continue.
func (f *facts) rollingBack() bool {
	switch {
	case f.state.Phase == phaseDiscarding:
		return true
	case f.ensemble == nil, f.migrated().Status == metav1.ConditionTrue:
		return false
	default:
		return f.state.Phase == phaseRollingBack || f.ensemble.Spec.Bootstrap.Stage() == v1alpha1.MigrationRollback || f.migrated().Reason == v1alpha1.ReasonRolledBack
	}
}

// usablePods returns the source's Pods whose servers are part of the ensemble.
func (f *facts) usablePods() []corev1.Pod {
	return slices.DeleteFunc(slices.Clone(f.pods), func(pod corev1.Pod) bool { return !planfacts.CanTakeVotesBack(&pod, f.formedAt) })
}

// cannotRollBack reports whether too few source servers are left to take the votes back.
func (f *facts) cannotRollBack() bool {
	return f.record.Path == livePath && f.formed && f.migrated().Reason != v1alpha1.ReasonRolledBack &&
		len(f.usablePods()) < zkconfig.Majority(int(f.record.Replicas))
}

func (f *facts) noRollback(problem string) report {
	return report{status: "No rollback is possible.", problems: []string{problem}, next: []step{f.again()}}
}

func (f *facts) rollbackSteps(steps ...[]step) report {
	return report{status: fmt.Sprintf("Rolling back to statefulset/%s.", f.source), next: append(slices.Concat(steps...), f.again())}
}

// rollbackProgress reports on a rollback, whether or not it has begun.
func (f *facts) rollbackProgress() report {
	switch {
	case f.ensemble == nil:
		return f.afterDiscard()
	case f.terminating() != "":
		return f.waitForDeletion(f.terminating())
	case f.record.Path == livePath:
		return f.liveRollback()
	default:
		return f.offlineRollback()
	}
}

func (f *facts) liveRollback() report {
	c, stage := f.migrated(), f.ensemble.Spec.Bootstrap.Stage()
	switch {
	case c.Status == metav1.ConditionTrue:
		return f.noRollback("The migration is complete, and the source's data is outdated. The only way back is a backup of the ensemble.")
	case f.whyKeep() == "":
		return f.restoreSource()
	case stage == "":
		return f.noRollback(bootstrapRemoved)
	case c.Reason == v1alpha1.ReasonRecordRestored, f.abandoned():
		return f.noRollback(inheritedClaims)
	case f.cannotRollBack():
		r := f.noRollback(fmt.Sprintf("Only %d of the source's %d servers have run since before the cutover, and a rollback needs a majority. "+
			"Keep the clients on the members, and complete the migration.", len(f.usablePods()), f.record.Replicas))
		r.next = append(f.act("Withdraw the rollback:", action{name: "cancel-rollback", writes: f.setStage(v1alpha1.MigrationCutover)}), r.next...)
		return r
	case f.sourceLostPods(c.Reason):
		return f.rollbackSteps(f.recreateSource()).needing(f.savedSet())
	case len(f.pods) == 0:
		return f.noRollback("The source has no Pods, so the members may have the only current data.")
	case stage == v1alpha1.MigrationRollback && len(f.moveNamesBack(nil)) == 0:
		return f.wait(f.liveStatus(), f.waitForReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonRolledBack))
	case stage == v1alpha1.MigrationCutover && c.Reason == kube.NotObserved:
		return f.wait(f.liveStatus(), f.waitForReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonSourceRunning))
	default:
		return f.returnVotes(c.Reason)
	}
}

// returnVotes returns the steps up to the request for the rollback.
func (f *facts) returnVotes(reason string) report {
	var compare task
	if f.formed || !f.neverJoined(reason) && len(f.readyMembers()) > 0 {
		compare = f.compareTrees
	}
	var clients []write
	_, moved := f.clientServices()
	switch {
	case reason == v1alpha1.ReasonFollowing:
		clients = f.moveClientsBack(moved)
	case reason == v1alpha1.ReasonSourceRunning && f.set == nil && len(f.usablePods()) == len(f.pods):
		clients = f.moveClientsAhead(moved)
	}
	check := inOrder(f.awaitNamesAtSource, compare)
	return f.rollbackSteps(f.moveNamesBack(compare), f.act("Compare the data, and return the clients and the votes to the source:",
		action{name: "return-votes", check: check, writes: append(clients, f.setStage(v1alpha1.MigrationRollback)...)}))
}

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
	case f.restored() && len(f.missingClaims()) > 0:
		return f.noRollback("PVCs of the source were deleted, so the ensemble may have the only copy of the data.")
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

// restoreSource reports on a source that can take its clients back.
func (f *facts) restoreSource() report {
	if steps := slices.Concat(f.moveNamesBack(nil), f.recreateSource(), f.startSource()); len(steps) > 0 {
		return f.rollbackSteps(steps).needing(f.savedSet())
	}
	if len(f.pods) < max(int(f.replicas()), 1) || slices.ContainsFunc(f.pods, func(pod corev1.Pod) bool { return !isReady(&pod) }) {
		return report{
			status: "Waiting until the source's Pods are ready. Delete a Pod whose server restarted after a cutover.", waiting: true, next: []step{f.again()},
		}
	}
	if writes := f.moveClientsBack(f.changedServices()); len(writes) > 0 {
		return f.rollbackSteps(f.act("Point the old Service at the source:", action{name: "return-clients", writes: writes}))
	}
	return f.discard()
}
