package migrate

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// liveProgress reports on a live migration.
func (f *facts) liveProgress() report {
	c, stage := f.migrated(), f.ensemble.Spec.Bootstrap.Stage()
	status := fmt.Sprintf("Live migration from statefulset/%s, %s: %s", f.source, c.Reason, c.Message)
	var r report
	switch {
	case c.Status == metav1.ConditionTrue:
		return f.afterLiveMigration()
	case c.Reason == v1alpha1.ReasonRolledBack:
		return report{status: status, next: slices.Concat(f.recreateSource(), f.waitForSource(), f.discard())}
	case c.Reason == v1alpha1.ReasonRecordRestored && !f.stopped():
		return report{status: status, next: f.retry(), problems: []string{"The members started from the PVCs of an earlier ensemble, and have not joined the source. " +
			"Keep both until you know which has your current data."}}
	case f.sourceLostPods(c.Reason):
		return report{status: status, next: slices.Concat(f.recreateSource(), []step{f.again()}), problems: []string{
			"Only the source votes, but some of its Pods are missing, and nothing replaces them without its StatefulSet.",
		}}
	case stage == v1alpha1.MigrationRollback:
		return f.rollingBack(status, c)
	case c.Reason == v1alpha1.ReasonSourceRunning:
		r = f.afterCutover(status)
	case stage == "":
		return report{status: status, next: f.retry(), problems: []string{"spec.bootstrap was removed during the migration, so neither a cutover nor a rollback " +
			"can be requested. Do not delete the ensemble if its members vote: kubectl zk status shows their roles."}}
	case c.Reason == v1alpha1.ReasonFollowing, c.Reason == v1alpha1.ReasonSourceCanRestart:
		r = f.beforeCutover(status)
	case stage == v1alpha1.MigrationFollow:
		return f.joining(status, c.Reason)
	default:
		r = f.wait(status, f.waitForReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonSourceRunning))
	}
	// The operator confirms that the source votes before the ensemble may be deleted, so these commands stay
	// safe after a later cutover.
	if len(f.pods) > 0 && stage != "" {
		r.rollback = append(r.rollback, step{"Leave the votes with the source, or return them to it:", []string{
			f.setStage(v1alpha1.MigrationRollback), f.waitForReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonRolledBack),
		}}, f.again())
	}
	return r
}

// joining reports on members that do not follow the source yet.
func (f *facts) joining(status, reason string) report {
	r := f.wait(status, f.waitForReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonFollowing))
	// These commands may be saved and run after a cutover, so they delete nothing.
	if f.onlySourceVotes(reason) {
		r.rollback = []step{{"Leave the votes with the source:", []string{f.setStage(v1alpha1.MigrationRollback)}}, f.again()}
	}
	return r
}

// onlySourceVotes reports whether the source runs and nothing suggests that the members have voted. A manifest that
// is applied again after the cutover has no members record at first, but its PVCs hold the only current data.
func (f *facts) onlySourceVotes(reason string) bool {
	return len(f.pods) > 0 && !f.formed && !slices.Contains([]string{
		v1alpha1.ReasonCutoverBlocked, v1alpha1.ReasonRecordRestored, v1alpha1.ReasonCuttingOver, v1alpha1.ReasonRollingBack,
	}, reason)
}

// neverJoined reports whether the members have not followed the source. Their client Service is then missing, which
// a cutover requires.
func (f *facts) neverJoined(reason string) bool {
	return f.onlySourceVotes(reason) && named(f.services, f.name) == nil
}

// rollingBack reports on a rollback that the operator has not confirmed. It cannot confirm one through members
// that never joined the source.
func (f *facts) rollingBack(status string, c metav1.Condition) report {
	switch {
	case !f.neverJoined(c.Reason):
		return f.wait(status, f.waitForReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonRolledBack))
	case c.Status != metav1.ConditionFalse:
		return f.wait(status, f.kubectl("wait", f.object(), fmt.Sprintf("--for=jsonpath={.status.observedGeneration}=%d", f.ensemble.Generation), waitTimeout))
	default:
		return report{status: status, next: append(f.recreateSource(), f.discard()...)}
	}
}

// sourceLostPods reports whether the source must get its StatefulSet back. The operator reports other reasons
// if a member may have saved the cutover, which new Pods would not know of.
func (f *facts) sourceLostPods(reason string) bool {
	bootstrap := f.ensemble.Spec.Bootstrap
	beforeCutover := reason == v1alpha1.ReasonJoining || reason == v1alpha1.ReasonCutoverBlocked && bootstrap.Stage() == v1alpha1.MigrationCutover
	return beforeCutover && !f.formed && f.set == nil && bootstrap.Ensemble != nil && len(f.pods) < len(bootstrap.Ensemble.Servers)
}

func (f *facts) setStage(stage v1alpha1.MigrationStage) string {
	return f.kubectl("patch", f.object(), "--type=merge", "-p", fmt.Sprintf(`{"spec":{"bootstrap":{"ensemble":{"stage":"%s"}}}}`, stage))
}

// cutoverProblems repeats the inspection.
func (f *facts) cutoverProblems() []string {
	if problems := f.healthProblems(); len(problems) > 0 {
		return problems
	}
	problems := f.dataProblems(f.ensemble.Spec.Version)
	if obstacles := f.liveObstacles(); len(obstacles) > 0 {
		problems = append(append(problems, obstacles...), "The source no longer allows a live migration. Undo its change, or roll back and migrate offline.")
	}
	if f.servers[0].membership().Lines() != listedServers(f.ensemble).Lines() {
		problems = append(problems, "The source's server list differs from spec.bootstrap.ensemble.servers. Undo its change, or roll back and begin again.")
	}
	return problems
}

// beforeCutover reports on members that follow the source.
func (f *facts) beforeCutover(status string) report {
	pending, moved := f.clientServices()
	// After the migration, the old selector matches no Pods, or a reinstalled source with outdated data.
	unfinished := f.kubectl("wait", f.object(), "--for=condition="+v1alpha1.ConditionMigrated+"=false", "--timeout=10s")
	r := report{status: status, problems: f.cutoverProblems(), rollback: guarded(unfinished, f.moveClientsBack(slices.Concat(pending, moved)))}
	switch {
	case len(r.problems) > 0:
		r.next = append(f.recreateSource(), f.retry()...)
		return r
	case len(pending) > 0:
		r.next = append(f.moveClients(pending), f.again())
		return r
	}
	r.next = f.publishAddresses()
	if f.set != nil {
		set := "statefulset/" + f.source
		r.next = append(r.next, step{text: fmt.Sprintf("Change the clients that use the source's host names to %s.%s.svc:%d. There is no deadline, "+
			"because the source and the members are one ensemble.", f.name, f.namespace, v1alpha1.ClientPort)}, step{
			"Save the source's StatefulSet and delete it. Its Pods keep running, but nothing replaces them, so continue promptly:",
			[]string{f.kubectl("get", set, "-o", "yaml") + " > " + f.savedSource(), f.kubectl("delete", set, "--cascade=orphan")},
		})
	}
	r.next = append(r.next, step{"Move the votes to the members:", []string{
		f.setStage(v1alpha1.MigrationCutover), f.waitForReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonSourceRunning),
	}}, f.again())
	return r
}

func (f *facts) savedSource() string { return f.source + "-statefulset.yaml" }

func (f *facts) recreateSource() []step {
	if f.set != nil {
		return nil
	}
	return []step{{"Recreate the source's StatefulSet, which adopts its Pods:", []string{f.kubectl("create", "-f", f.savedSource())}}}
}

// waitForSource returns the step that waits until Services can send clients to the source's Pods.
func (f *facts) waitForSource() []step {
	words := []string{"wait"}
	for _, name := range f.podNames() {
		words = append(words, "pod/"+name)
	}
	if len(words) == 1 {
		return nil
	}
	return []step{{"Wait until the source's Pods are ready:", []string{f.kubectl(append(words, "--for=condition=Ready", waitTimeout)...)}}}
}

// afterCutover reports on members that vote while the source's Pods still run.
func (f *facts) afterCutover(status string) report {
	pending, moved := f.clientServices()
	r := report{status: status, rollback: f.moveClientsAhead(moved)}
	switch {
	case f.set != nil:
		return f.reinstalled(status)
	case len(pending) > 0:
		r.next = append(f.moveClients(pending), f.again())
	case len(f.pods) == 0:
		return f.wait(status, f.waitForCondition(v1alpha1.ConditionMigrated))
	default:
		r.next = []step{{
			"Check your applications, and delete the source's Pods. After that, a rollback is no longer possible:",
			[]string{f.deleteSourcePods(), f.waitForCondition(v1alpha1.ConditionMigrated)},
		}, f.again()}
	}
	return r
}

func (f *facts) afterLiveMigration() report {
	if f.replicas() > 0 || len(f.pods) > 0 {
		return f.reinstalled(fmt.Sprintf("The migration from statefulset/%s is complete, but the source runs again.", f.source))
	}
	return f.completed()
}

// reinstalled reports on a source that came back after the members took over.
func (f *facts) reinstalled(status string) report {
	pending, _ := f.clientServices()
	next := append([]step{f.suspend()}, f.moveClients(pending)...)
	if f.set != nil {
		next = append(next, step{"Delete the source's StatefulSet, but not its PVCs:", []string{f.kubectl("delete", "statefulset/"+f.source, "--cascade=orphan")}})
	}
	if len(f.pods) > 0 && f.migrated().Status == metav1.ConditionTrue {
		next = append(next, step{"Delete its Pods:", []string{f.deleteSourcePods()}})
	}
	return report{status: status, next: append(next, f.again()), problems: []string{fmt.Sprintf(
		"statefulset/%s was recreated after the cutover. Its new Pods can form a second ensemble with outdated data, whose writes never reach the members.", f.source)}}
}
