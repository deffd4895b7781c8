package migrate

import (
	"fmt"
	"slices"
	"strconv"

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
	copyData := step{"Copy the data into the ensemble:", []string{f.migrate("--copy")}}
	switch {
	case !f.awaitsCopy():
		command := f.waitForReason(v1alpha1.ConditionReady, v1alpha1.ReasonBackupAwaited)
		if f.ensemble.Annotations[annotationCopied] != "" {
			command = f.waitForCondition(v1alpha1.ConditionAvailable)
		}
		r = f.wait(fmt.Sprintf("Offline migration from statefulset/%s, %s: %s", f.source, ready.Reason, ready.Message), command)
	case f.stopped():
		r.problems, r.next = f.claimProblems(), []step{copyData}
	case f.replicas() == 0:
		r.next = []step{f.stopSource(), copyData}
	default:
		r.problems = f.stopProblems()
		r.next = []step{
			{"Verify the source's files, and estimate the downtime:", []string{f.migrate("--copy", "--dry-run")}},
			f.suspend(), f.stopSource(), copyData,
		}
	}
	if len(r.problems) > 0 && !r.waiting {
		r.next = f.retry()
	}
	start := f.startSource()
	if f.whyKeep() == "" { // PVCs that must be kept are no reason to leave the source stopped
		start = f.ifDiscardable(start)
	}
	r.rollback = slices.Concat(start, f.discard())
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
	var problems []string
	for _, v := range f.record.Voters {
		for _, name := range slices.Compact([]string{v.Data.Claim, v.Log.Claim}) {
			if claim := named(f.claims, name); claim == nil || claim.DeletionTimestamp != nil {
				problems = append(problems, fmt.Sprintf("The PVC %s of the voter %s is missing, and it may hold the latest writes. "+
					"Start the source, wait until all its servers are in sync, and stop it again.", name, v.Pod))
			}
		}
	}
	return append(problems, f.addedClaims()...)
}

// stopSource also deletes the Pods, because a StatefulSet does not scale down past Pods that are not ready,
// which they may be without a quorum.
func (f *facts) stopSource() step {
	var commands []string
	if f.replicas() > 0 {
		commands = append(commands, f.kubectl("scale", "statefulset/"+f.source, "--replicas=0"))
	}
	if len(f.pods) > 0 {
		commands = append(commands, f.deleteSourcePods())
	}
	return step{"Stop the source:", commands}
}

func (f *facts) startSource() []step {
	set := "statefulset/" + f.source
	switch {
	case f.set == nil:
		return []step{{text: fmt.Sprintf("Recreate %s from its chart or manifest.", set)}}
	case f.replicas() > 0:
		return nil
	}
	var commands []string
	if len(f.copyPods) > 0 {
		commands = append(commands, f.kubectl("delete", "pod", "-l", labelCopy+"="+f.name))
	}
	replicas := strconv.Itoa(int(f.record.Replicas))
	return []step{{"Start the source. It lacks any writes that clients have sent to the members:", append(commands,
		f.kubectl("scale", set, "--replicas="+replicas),
		f.kubectl("wait", set, "--for=jsonpath={.status.readyReplicas}="+replicas, waitTimeout),
	)}}
}

// afterCopy reports on an ensemble that has the source's data.
func (f *facts) afterCopy() report {
	pending, moved := f.clientServices()
	status := fmt.Sprintf("Offline migration from statefulset/%s: the ensemble has the data.", f.source)
	copied := f.ensemble.Annotations[annotationCopied]
	changed := copied != "" && f.set != nil && copied != revision(f.set)
	var r report
	switch {
	case !f.stopped() && len(moved) > 0:
		return report{
			status: status, next: f.keepMembers(pending), rollback: f.discardCopy(moved),
			problems: []string{"The source runs again as a second ensemble, whose writes never reach the members."},
		}
	case !f.stopped(), changed && len(moved) == 0:
		return report{
			status: status, rollback: append(f.startSource(), f.discardCopy(moved)...),
			next: append([]step{{
				"Find out whether clients use the members. Continue only if you keep the members' data:", []string{f.kubectl("zk", "top", f.name)},
			}}, f.keepMembers(pending)...),
			problems: []string{"The source was started or changed after the copy, so it may have writes that the ensemble lacks. " +
				"The members may also have writes that the source lacks, for example if Helm has reset the source and its Service after the clients moved. " +
				"Roll back only if no client has written to the members."},
		}
	case len(moved) > 0 && len(pending) == 0, len(pending) == 0 && f.available():
		return f.completed()
	case f.available():
		r = report{status: status, next: append(f.moveClients(pending), f.again())}
	default:
		r = f.wait(status+" The other members are copying it.", f.waitForCondition(v1alpha1.ConditionAvailable))
	}
	r.rollback = append(f.startSource(), f.discardCopy(slices.Concat(pending, moved))...)
	return r
}

// keepMembers returns the steps that stop a source that was started again, and send its clients to the members.
func (f *facts) keepMembers(pending []clientService) []step {
	stop := f.stopSource()
	return slices.Concat([]step{f.suspend()}, stepIf(stop.text, stop.commands), f.moveClients(pending), []step{f.again()})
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
