package plan

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/action"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/preflight"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/traffic"
	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
)

const bootstrapRemoved = "spec.bootstrap was removed during the migration, so neither a cutover nor a rollback can be requested. " +
	"Do not delete the ensemble if its members vote: kubectl zk status shows their roles."

const subchartNote = "If the source is a subchart of its application, do not disable it before the cutover or the copy: that deletes the only voters. " +
	"Disabling it afterwards ends the option to roll back."

const cutoverQuestion = "The cutover deletes the source's StatefulSet, but not its Pods, and moves the votes to the members. " +
	"Writes pause for one leader election. A rollback remains possible."

func liveStatus(snap *state.Snapshot) string {
	c := snap.Target.Migrated()
	return fmt.Sprintf("Live migration from statefulset/%s, %s: %s", snap.SourceName, c.Reason, c.Message)
}

// liveProgress reports on a live migration.
func liveProgress(snap *state.Snapshot) Report {
	c, stage, status := snap.Target.Migrated(), snap.Target.Ensemble.Spec.Bootstrap.Stage(), liveStatus(snap)
	var r Report
	switch {
	case c.Status == metav1.ConditionTrue:
		return afterLiveMigration(snap)
	case c.Reason == v1alpha1.ReasonRecordRestored && !snap.Source.Stopped():
		return Report{Status: status, Next: retry(snap), Problems: []string{"The members started from the PVCs of an earlier ensemble, and have not joined the source. " +
			"Keep both until you know which has your current data."}}
	case sourceLostPods(snap, c.Reason):
		return missingPods(snap, status)
	case c.Reason == v1alpha1.ReasonSourceRunning:
		r = afterCutover(snap, status)
	case stage == "":
		return Report{Status: status, Next: retry(snap), Problems: []string{bootstrapRemoved}}
	case c.Reason == v1alpha1.ReasonFollowing, c.Reason == v1alpha1.ReasonSourceCanRestart && snap.Source.Set != nil:
		r = beforeCutover(snap, status)
	case stage == v1alpha1.MigrationFollow:
		r = waitForOperator(snap, status, waitForReason(snap, v1alpha1.ConditionMigrated, v1alpha1.ReasonFollowing))
	default:
		r = waitForOperator(snap, status, waitForReason(snap, v1alpha1.ConditionMigrated, v1alpha1.ReasonSourceRunning))
	}
	if len(snap.Source.Pods) > 0 && stage != "" && !cannotRollBack(snap) {
		r.Rollback = offerRollback(snap)
	}
	return r
}

// missingPods reports on a source that has lost Pods and its StatefulSet before the cutover.
func missingPods(snap *state.Snapshot, status string) Report {
	if sourceLostData(snap) {
		return Report{Status: status, Next: retry(snap), Problems: append(unsavedSetProblems(snap), onlyCopyProblem(snap))}
	}
	return Report{Status: status, Next: append(recreateSource(snap), checkAgain(snap)), Problems: []string{
		"Only the source votes, but some of its Pods are missing, and nothing replaces them without its StatefulSet. " +
			"If a Helm upgrade removed the source, run helm upgrade with the previous values and " + state.BitnamiReconfig + "=yes instead, and then this command. " +
			"helm rollback fails on the kept Services.",
	}}
}

// onlySourceVotes reports whether the source runs and nothing suggests that the members have voted. A manifest that
// is applied again after the cutover has no members record at first, but its PVCs hold the only current data.
func onlySourceVotes(snap *state.Snapshot, reason string) bool {
	return len(snap.Source.Pods) > 0 && !snap.Target.Formed && !slices.Contains([]string{
		v1alpha1.ReasonCutoverBlocked, v1alpha1.ReasonRecordRestored, v1alpha1.ReasonCuttingOver, v1alpha1.ReasonRollingBack,
	}, reason)
}

// neverJoined reports whether the members have not followed the source. Their client Service is then missing, which
// a cutover requires.
func neverJoined(snap *state.Snapshot, reason string) bool {
	return onlySourceVotes(snap, reason) && state.Named(snap.Services, snap.Name) == nil
}

// sourceLostPods reports whether the source must get its StatefulSet back. The operator reports other reasons
// if a member may have saved the cutover, which new Pods would not know of.
func sourceLostPods(snap *state.Snapshot, reason string) bool {
	bootstrap := snap.Target.Ensemble.Spec.Bootstrap
	blocked := reason == v1alpha1.ReasonCutoverBlocked && bootstrap.Stage() == v1alpha1.MigrationCutover
	sourceVotes := reason == v1alpha1.ReasonJoining || blocked
	return sourceVotes && !snap.Target.Formed && snap.Source.Set == nil && bootstrap.Ensemble != nil && len(snap.Source.Pods) < len(bootstrap.Ensemble.Servers)
}

func setStage(snap *state.Snapshot, change action.SetStage) []action.Write {
	if snap.Target.Ensemble.Spec.Bootstrap.Stage() == change.Stage {
		return nil
	}
	return []action.Write{{Done: fmt.Sprintf("set the stage of %s to %s", snap.Object(), change.Stage), Change: change}}
}

// beforeCutover reports on members that follow the source.
func beforeCutover(snap *state.Snapshot, status string) Report {
	r := Report{Status: status, Problems: preflight.CutoverProblems(snap), Notes: []string{subchartNote}}
	if len(r.Problems) > 0 {
		r.Next = append(recreateSource(snap), retry(snap)...)
		r.Waiting = len(preflight.HealthProblems(snap)) > 0 && snap.Step != stepRecreate
		return r
	}
	if next := append(prepare(snap), moveClients(snap)...); len(next) > 0 {
		r.Next = append(next, checkAgain(snap))
		return r
	}
	if !snap.Performs() { // a runner first gives the operator time
		r.Notes = append(r.Notes, traffic.AliasNotes(snap)...)
	}
	r.Next = slices.Concat(
		actionStep(snap, "Compare the data of all servers, and delete the source's StatefulSet. Its Pods keep running, but nothing replaces them, so continue promptly:", action.Action{
			Name:     "orphan-source",
			Inform:   []action.Task{action.AwaitAliases},
			Question: cutoverQuestion,
			Check:    []action.Task{action.CheckConnections, action.TryAlias, action.CompareTrees},
			Writes:   orphanSource(snap),
		}),
		actionStep(snap, "Compare the data, and move the votes to the members:", action.Action{
			Name:      "cutover",
			Question:  cutoverQuestion,
			Check:     []action.Task{action.CheckConnections, action.TryAlias, action.CompareTrees, action.AwaitOwner},
			Writes:    setStage(snap, action.SetStage{Stage: v1alpha1.MigrationCutover}),
			Otherwise: createSet(snap),
		}),
		[]Step{Manual("Wait for the operator:", waitForReason(snap, v1alpha1.ConditionMigrated, v1alpha1.ReasonSourceRunning)), checkAgain(snap)},
	)
	r.Waiting = r.NextAction() == nil
	return r
}

// afterCutover reports on members that vote while the source's Pods still run.
func afterCutover(snap *state.Snapshot, status string) Report {
	switch {
	case snap.Source.Set != nil:
		return reinstalled(snap, status)
	case len(snap.Source.Pods) == 0:
		return waitForOperator(snap, status, waitForCondition(snap, v1alpha1.ConditionMigrated))
	}
	if next := slices.Concat(prepare(snap), moveClients(snap), moveNames(snap)); len(next) > 0 {
		return Report{Status: status, Next: append(next, checkAgain(snap))}
	}
	return Report{Status: status, Notes: append(traffic.AliasNotes(snap), traffic.MissingServiceNotes(snap)...), Next: append(
		actionStep(snap, "Check your applications, and delete the source's Pods if no client depends on them. After that, a rollback is no longer possible:", action.Action{
			Name:     "delete-source",
			Inform:   []action.Task{action.VerifyNames},
			Check:    []action.Task{action.CheckClients},
			Writes:   deleteSourcePods(snap),
			Question: "Only the members vote. Check your applications: the next step deletes the source's Pods, after which no rollback is possible.",
		}),
		Manual("Wait for the operator:", waitForCondition(snap, v1alpha1.ConditionMigrated)), checkAgain(snap),
	)}
}

func afterLiveMigration(snap *state.Snapshot) Report {
	if snap.Source.Replicas() > 0 || len(snap.Source.Pods) > 0 {
		return reinstalled(snap, fmt.Sprintf("The migration from statefulset/%s is complete, but the source runs again.", snap.SourceName))
	}
	return completed(snap)
}

// reinstalled reports on a source that came back after the members took over.
func reinstalled(snap *state.Snapshot, status string) Report {
	next := slices.Concat([]Step{suspendManagers(snap)}, moveClients(snap), moveNames(snap),
		actionStep(snap, "Delete the source's StatefulSet, but not its PVCs:", action.Action{
			Name:   "orphan-reinstalled",
			Writes: orphanSource(snap),
		}))
	if snap.Target.Migrated().Status == metav1.ConditionTrue {
		next = append(next, actionStep(snap, "Delete its Pods:", action.Action{Name: "delete-reinstalled", Writes: deleteSourcePods(snap)})...)
	}
	return Report{Status: status, Next: append(next, checkAgain(snap)), Problems: []string{fmt.Sprintf(
		"statefulset/%s was recreated after the cutover. Its new Pods can form a second ensemble with outdated data, whose writes never reach the members.", snap.SourceName)}}
}
