package migrate

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	planfacts "github.com/zkensemble/zookeeper-operator/internal/planner/facts"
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
	case f.ensemble == nil && !f.rollingBack() && len(f.otherMigration()) > 0:
		return f.noRollback(f.otherMigration()[0])
	case f.ensemble == nil && !f.rollingBack() && f.enablingReconfig():
		// Restoring only the update strategy would start a rolling update that does not wait for the quorum.
		r := f.noRollback(fmt.Sprintf("The step enable-reconfig was interrupted, so statefulset/%s still has the update strategy OnDelete.", f.source))
		r.next = []step{manual("Finish that step, which restores the strategy and creates no ensemble:", f.migrate("--step", "enable-reconfig"))}
		return r
	case f.ensemble == nil:
		return f.afterDiscard()
	case f.terminating() != "":
		return f.waitForDeletion(f.terminating())
	case f.record.Path == livePath:
		return f.liveRollback()
	default:
		return f.offerCancellation(f.offlineRollback())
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
	case c.Reason == v1alpha1.ReasonRecordRestored, f.abandoned() && f.inheritsClaims():
		return f.noRollback(inheritedClaims)
	case f.sourceLostData():
		r := f.noRollback(f.onlyCopyProblem())
		r.waiting = stage == v1alpha1.MigrationRollback // the operator may yet confirm it
		return r
	case f.cannotRollBack():
		r := f.noRollback(fmt.Sprintf("Only %d of the source's %d servers have run since before the cutover, and a rollback needs a majority. "+
			"Keep the clients on the members, and complete the migration.", len(f.usablePods()), f.record.Replicas))
		r.next = append(f.act("Withdraw the rollback:", action{name: stepCancel, writes: f.setStage(v1alpha1.MigrationCutover)}), r.next...)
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
	request := f.setStage(v1alpha1.MigrationRollback)
	switch {
	case f.ensemble.Spec.Bootstrap.Stage() == v1alpha1.MigrationFollow && f.onlySourceVotes(reason) && !f.inheritsClaims():
		clients, request = f.moveClientsBack(moved), append(f.createSet(), f.abandon()...)
	case reason == v1alpha1.ReasonFollowing:
		clients = f.moveClientsBack(moved)
	case reason == v1alpha1.ReasonSourceRunning && f.set == nil && len(f.usablePods()) == len(f.pods):
		clients = f.moveClientsAhead(moved)
	}
	check := inOrder(f.awaitNamesAtSource, compare)
	// Source servers may be unable to rejoin until they have their names back.
	return f.rollbackSteps(f.moveNamesBack(ifComparable(compare)), f.act("Compare the data, and return the clients and the votes to the source:",
		action{name: "return-votes", check: check, writes: append(clients, request...)}))
}

// restoreSource reports on a source that can take its clients back.
func (f *facts) restoreSource() report {
	if steps := slices.Concat(f.moveNamesBack(nil), f.recreateSource(), f.startSource()); len(steps) > 0 {
		return f.rollbackSteps(steps).needing(f.savedSet())
	}
	if writes := f.moveClientsBack(f.changedServices()); len(writes) > 0 && f.majorityReady() {
		return f.rollbackSteps(f.act("Point the old Service at the source:", action{name: "return-clients", writes: writes}))
	}
	if f.readyServers() < max(int(f.replicas()), len(f.pods), 1) {
		return report{status: "Waiting until the source's Pods are ready." + f.restartAdvice(), waiting: true, next: []step{f.again()}}
	}
	return f.discard()
}

func (f *facts) readyServers() int {
	return len(slices.DeleteFunc(slices.Clone(f.pods), func(pod corev1.Pod) bool { return !isReady(&pod) }))
}

func (f *facts) majorityReady() bool {
	return f.readyServers() >= zkconfig.Majority(int(f.record.Replicas))
}

// restartAdvice says how to repair a server that has saved the configuration of the cutover, which does not list it.
func (f *facts) restartAdvice() string {
	i := slices.IndexFunc(f.pods, func(pod corev1.Pod) bool { return !isReady(&pod) && !planfacts.CanTakeVotesBack(&pod, f.formedAt) })
	if i < 0 || f.record.Path != livePath || !f.formed || !f.majorityReady() {
		return ""
	}
	return fmt.Sprintf(" If the server in %s exits because it is not in the peer list, delete that Pod. If its configuration is on its PVC, "+
		"as with Pravega's operator, check that the other servers serve, and delete the PVC with the Pod.", f.pods[i].Name)
}
