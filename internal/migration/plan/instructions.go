package plan

import (
	"fmt"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
)

const waitTimeout = "--timeout=15m"

// manifestCommand returns the command that writes the manifest.
func manifestCommand(snap *state.Snapshot) string {
	var flags []string
	if snap.Offline || snap.Copy {
		flags = append(flags, "--offline")
	}
	return snap.Migrate(append(flags, snap.Overrides()...)...) + " > " + snap.Name + ".yaml"
}

// checkAgain ends a list of steps. What follows depends on a new inspection, so it is not printed in advance.
func checkAgain(snap *state.Snapshot) Step {
	return Manual("Check the result and get the next steps:", snap.Migrate())
}

func retry(snap *state.Snapshot) []Step {
	return []Step{Manual("Resolve the errors, and check again:", snap.Migrate())}
}

func suspendManagers(snap *state.Snapshot) Step {
	if owner := snap.Owner(); owner != nil {
		return Manual(fmt.Sprintf("Stop the operator of the %s %s, and suspend any GitOps tool or pipeline that would restart it. "+
			"It would undo the following steps.", owner.Kind, owner.Name))
	}
	return Step{Text: "Suspend any GitOps tool, Helm pipeline or operator that manages the source. It would undo the following steps."}
}

// waitForOperator reports that the operator is working, or that it is stalled.
func waitForOperator(snap *state.Snapshot, status, command string) Report {
	r := Report{Status: status, Waiting: true, Next: []Step{Manual("Wait for the operator:", command), checkAgain(snap)}}
	stalled := snap.Target.Condition(v1alpha1.ConditionStalled)
	if stalled.Status == metav1.ConditionTrue && snap.Target.Ensemble.Status.ObservedGeneration == snap.Target.Ensemble.Generation {
		r.Problems = []string{fmt.Sprintf("The ensemble is stalled (%s): %s", stalled.Reason, stalled.Message)}
		r.Next = append([]Step{Manual("Find the cause:", snap.Kubectl("zk", "why", snap.Name))}, retry(snap)...)
	}
	return r
}

func waitForDeletion(snap *state.Snapshot, object string) Report {
	return Report{
		Status: object + " is being deleted.", Waiting: true,
		Next: []Step{Manual("Wait until it is gone:", snap.Kubectl("wait", object, "--for=delete", waitTimeout)), checkAgain(snap)},
	}
}

func waitForReason(snap *state.Snapshot, condition, reason string) string {
	return snap.Kubectl("wait", snap.Object(), forReason(condition, reason), waitTimeout)
}

func forReason(condition, reason string) string {
	return fmt.Sprintf(`--for=jsonpath={.status.conditions[?(@.type=="%s")].reason}=%s`, condition, reason)
}

func waitForCondition(snap *state.Snapshot, condition string) string {
	return snap.Kubectl("wait", snap.Object(), "--for=condition="+condition, waitTimeout)
}
