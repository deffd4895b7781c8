package migrate

import (
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

const waitTimeout = "--timeout=15m"

// progress reports on a migration whose ensemble exists.
func (f *facts) progress() report {
	switch {
	case f.ensemble.DeletionTimestamp != nil:
		return report{
			status: fmt.Sprintf("zookeeperensemble/%s is being deleted.", f.name), waiting: true,
			next: []step{{"Wait until it is gone:", []string{f.kubectl("wait", f.object(), "--for=delete", waitTimeout)}}},
		}
	case f.record.Path == livePath:
		return f.liveProgress()
	default:
		return f.offlineProgress()
	}
}

func (f *facts) object() string { return "zookeeperensemble/" + f.name }

// migrate returns this command with flags.
func (f *facts) migrate(flags ...string) string {
	return f.kubectl(append([]string{"zk", "migrate", f.name, "--from", "statefulset/" + f.source}, flags...)...)
}

// generate returns the command that writes the manifest.
func (f *facts) generate() string {
	var flags []string
	if f.offline || f.copy {
		flags = append(flags, "--offline")
	}
	if f.enforceACLs {
		flags = append(flags, "--enforce-acls")
	}
	return f.migrate(flags...) + " > " + f.name + ".yaml"
}

// again ends a list of steps. What follows depends on a new inspection, so it is not printed in advance.
func (f *facts) again() step {
	return step{"Check the result and get the next steps:", []string{f.migrate()}}
}

func (f *facts) retry() []step {
	return []step{{"Resolve the errors, and check again:", []string{f.migrate()}}}
}

func (f *facts) waitForReason(condition, reason string) string {
	return f.kubectl("wait", f.object(), forReason(condition, reason), waitTimeout)
}

func forReason(condition, reason string) string {
	return fmt.Sprintf(`--for=jsonpath={.status.conditions[?(@.type=="%s")].reason}=%s`, condition, reason)
}

func (f *facts) waitForCondition(condition string) string {
	return f.kubectl("wait", f.object(), "--for=condition="+condition, waitTimeout)
}

// wait reports that the operator is working, or that it is stalled.
func (f *facts) wait(status, command string) report {
	r := report{status: status, waiting: true, next: []step{{"Wait for the operator:", []string{command}}, f.again()}}
	stalled := kube.ConditionOf(f.ensemble, v1alpha1.ConditionStalled)
	if stalled.Status == metav1.ConditionTrue && f.ensemble.Status.ObservedGeneration == f.ensemble.Generation {
		r.problems = []string{fmt.Sprintf("The ensemble is stalled (%s): %s", stalled.Reason, stalled.Message)}
		r.next = append([]step{{"Find the cause:", []string{f.kubectl("zk", "why", f.name)}}}, f.retry()...)
	}
	return r
}

func (f *facts) suspend() step {
	if f.set != nil {
		if owner := metav1.GetControllerOf(f.set); owner != nil {
			return step{text: fmt.Sprintf("Stop the operator of the %s %s, and suspend any GitOps tool or pipeline that would restart it. "+
				"It would undo the following steps.", owner.Kind, owner.Name)}
		}
	}
	return step{text: "Suspend any GitOps tool, Helm pipeline or operator that manages the source. It would undo the following steps."}
}

func (f *facts) deleteSourcePods() string {
	return f.kubectl(slices.Concat([]string{"delete", "pod"}, f.podNames(), []string{"--ignore-not-found"})...)
}

// completed reports on an ensemble that has taken over from a source that no longer runs.
func (f *facts) completed() report {
	pending, moved := f.clientServices()
	r := report{status: fmt.Sprintf("The migration from statefulset/%s is complete.", f.source)}
	if len(pending) > 0 {
		r.problems = []string{fmt.Sprintf("service/%s does not select the members, so its clients reach no server.", pending[0].Name)}
	}
	if named(f.policies, f.name+memberEgressSuffix) != nil {
		r.notes = []string{fmt.Sprintf("Keep networkpolicy/%s%s for as long as other policies restrict the members' egress.", f.name, memberEgressSuffix)}
	}
	r.next = slices.Concat(
		f.moveClients(pending),
		f.releaseServices(append(pending, moved...)),
		stepIf("Delete the temporary NetworkPolicies:", f.deletePolicies(sourceIngressSuffix, sourceEgressSuffix)),
		[]step{
			{text: "Remove the source from Git and Helm before you resume their reconciliation. Keep the old Service, and the source's PVCs for now. " +
				"Never start the source again: its data is outdated."},
			{"Check the ensemble:", []string{f.waitForCondition(v1alpha1.ConditionReady), f.kubectl("zk", "status", f.name)}},
		},
	)
	return r
}
