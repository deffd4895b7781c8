package migrate

import (
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// stopped reports whether no server of the source runs or is about to start.
func (f *facts) stopped() bool { return f.replicas() == 0 && len(f.pods) == 0 }

// offlineProgress reports on an offline migration.
func (f *facts) offlineProgress() report {
	if f.restored() {
		return f.afterCopy()
	}
	ready := kube.ConditionOf(f.ensemble, v1alpha1.ConditionReady)
	r := report{status: fmt.Sprintf("Offline migration from statefulset/%s: the ensemble is waiting for the data.", f.source)}
	copyData := []step{{text: "Copy the data into the ensemble:", commands: []string{f.migrate("--copy")}, action: &action{
		name: "copy", inform: f.awaitEarlierCopy, writes: []write{{"copied the data into " + f.object(), f.copyData}},
	}}}
	stop := action{name: "stop-source", writes: f.stopSource()}
	switch {
	case !f.awaitsCopy():
		command := f.waitForReason(v1alpha1.ConditionReady, v1alpha1.ReasonBackupAwaited)
		if f.ensemble.Annotations[annotationCopied] != "" {
			command = f.waitForCondition(v1alpha1.ConditionAvailable)
		}
		r = f.wait(fmt.Sprintf("Offline migration from statefulset/%s, %s: %s", f.source, ready.Reason, ready.Message), command)
	case f.stopped():
		r.problems, r.next = f.claimProblems(), append(f.prepareLate(), copyData...)
	case f.replicas() == 0:
		r.next = append(f.act("Stop the source:", stop), copyData...)
	default:
		stop.inform, stop.question = f.rehearseCopy, "This stops the source. ZooKeeper is unavailable until the data is copied, and all sessions expire."
		stop.check = inOrder(f.checkEgress, ifComparable(f.compareSource))
		r.problems = f.stopProblems()
		r.next = slices.Concat(
			[]step{manual("Verify the source's files, and estimate the downtime:", f.migrate("--copy", "--dry-run")), f.suspend()},
			f.prepare(), f.act("Stop the source:", stop), copyData,
		)
	}
	if len(r.problems) > 0 && !r.waiting {
		r.next = append([]step{f.suspend()}, f.retry()...)
	}
	r.rollback = f.offerRollback()
	return r
}

// stopProblems repeats the inspection before the source is stopped.
func (f *facts) stopProblems() []string {
	if problems := f.healthProblems(); len(problems) > 0 {
		return problems
	}
	problems := append(f.dataProblems(f.ensemble.Spec.Version), f.offlineProblems()...)
	if !slices.Equal(f.voters(), f.record.Voters) {
		problems = append(problems, "The source's voters or volumes have changed since the manifest was written. Roll back, and write a new manifest.")
	}
	return problems
}

// claimProblems checks that the recorded PVCs are still those of the stopped source's voters.
func (f *facts) claimProblems() []string {
	if len(f.record.Voters) == 0 {
		return []string{fmt.Sprintf("The annotation %s lists no voters. Restore it from the manifest.", annotationRecord)}
	}
	return append(f.missingClaims(), f.addedClaims()...)
}

func (f *facts) missingClaims() []string {
	var problems []string
	for _, v := range f.record.Voters {
		for _, name := range slices.Compact([]string{v.Data.Claim, v.Log.Claim}) {
			if claim := named(f.claims, name); claim == nil || claim.DeletionTimestamp != nil {
				problems = append(problems, fmt.Sprintf("The PVC %s of the voter %s is missing, and it may hold the latest writes. "+
					"Start the source, wait until all its servers are in sync, and stop it again.", name, v.Pod))
			}
		}
	}
	return problems
}

// stopSource also deletes the Pods, because a StatefulSet does not scale down past Pods that are not ready,
// which they may be without a quorum.
func (f *facts) stopSource() []write { return append(f.scaleSource(0), f.deleteSourcePods()...) }

func (f *facts) scaleSource(replicas int32) []write {
	if f.replicas() == replicas {
		return nil
	}
	return []write{{fmt.Sprintf("scaled statefulset/%s to %d", f.source, replicas), edit(f.set, func(set *appsv1.StatefulSet) { set.Spec.Replicas = &replicas })}}
}

func (f *facts) startSource() []step {
	if f.set == nil || f.replicas() > 0 {
		return nil
	}
	return f.act("Start the source:", action{
		name: "start-source", check: f.awaitNamesAtSource, writes: append(removeAll("Pods", f.copyPods), f.scaleSource(f.record.Replicas)...),
	})
}

func (f *facts) changedSinceCopy() bool {
	copied := f.ensemble.Annotations[annotationCopied]
	return copied != "" && f.set != nil && copied != revision(f.set)
}

// accepted reports whether an offline migration has passed its point of no return.
func (f *facts) accepted() bool {
	_, moved := f.clientServices()
	return f.state.Phase == phaseAccepted || len(moved) > 0
}

// afterCopy reports on an ensemble that has the source's data.
func (f *facts) afterCopy() report {
	r := report{status: fmt.Sprintf("Offline migration from statefulset/%s: the ensemble has the data.", f.source)}
	switch {
	case !f.stopped(), f.changedSinceCopy() && !f.accepted():
		r.problems = []string{"The source was started or changed after the copy, so it may have writes that the ensemble lacks. " +
			"The members may also have writes that the source lacks, for example if Helm has reset the source and its Service after the clients moved. " +
			"Roll back only if no client has written to the members."}
		r.next = slices.Concat(
			[]step{manual("Find out whether clients use the members:", f.kubectl("zk", "top", f.name)), f.suspend()},
			f.act("Keep the members' data, and stop the source:", action{name: "keep-members", writes: append(f.enter(phaseAccepted), f.stopSource()...)}),
			f.moveClients(), []step{f.again()},
		)
	case f.ensemble.Spec.Mode == v1alpha1.ModeStop:
		r.problems = []string{"Both the source and the ensemble are stopped."}
		r.next = append(f.act("Start the ensemble:", action{name: "start-members", writes: f.startMembers()}), f.again())
	case f.accepted() && len(f.prepareLate()) > 0:
		r.next = append(f.prepareLate(), f.again())
	case f.accepted() && f.available():
		return f.completed()
	case f.available():
		r.next = slices.Concat(f.act("Accept the copy. After that, a rollback loses the writes that clients send to the members:", action{
			name: "accept-copy", inform: awaitAliases, writes: f.enter(phaseAccepted),
			question: "The next step sends the clients to the members, after which no rollback is possible without losing their writes. Until then, they reach no server.",
		}), f.moveClients(), []step{f.again()})
	default:
		r = f.wait(r.status+" It is not available yet.", f.waitForCondition(v1alpha1.ConditionAvailable))
	}
	r.rollback = f.offerRollback()
	return r
}

// addedClaims reports the source's PVCs that were created after the ensemble, and so belong to servers that the
// record lacks. Older ones are left from earlier scale-downs, or belong to observers.
func (f *facts) addedClaims() []string {
	if f.set == nil {
		return nil
	}
	var problems []string
	for _, template := range f.set.Spec.VolumeClaimTemplates {
		for i := range f.claims {
			claim := &f.claims[i]
			ordinal, ok := workload.Ordinal(claim.Name, template.Name+"-"+f.source)
			recorded := slices.ContainsFunc(f.record.Voters, func(v voter) bool { return v.Pod == fmt.Sprintf("%s-%d", f.source, ordinal) })
			if ok && !recorded && f.ensemble.CreationTimestamp.Before(&claim.CreationTimestamp) {
				problems = append(problems, fmt.Sprintf("The PVC %s shows that the source was scaled up after the manifest was written. Roll back, and write a new manifest.", claim.Name))
			}
		}
	}
	return problems
}
