package migrate

import (
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

const inheritedClaims = "The members have the PVCs of an earlier ensemble, which may hold the only current data. Check them before you delete them by hand."

func (f *facts) discardQuestion() string {
	question := fmt.Sprintf("This deletes %s and its PVCs. Clients that use %s must return to the source first.", f.object(), f.newAddress())
	if f.record.Path == offlinePath && f.restored() {
		question += " The source lacks all writes since the copy. A running ensemble is backed up to the working directory first, but a stopped one is not."
	}
	return question
}

// discard reports on an ensemble that has no votes or is stopped, beside a source that has its clients back.
func (f *facts) discard() report {
	restore := f.act("Restore the owners and annotations of the Services:", action{name: "restore-services", writes: f.unprotectServices()})
	if len(restore) == 0 && f.record.Path == offlinePath && f.inheritsClaims() {
		return f.rollbackSteps().needing([]string{inheritedClaims})
	}
	return f.rollbackSteps(restore, f.act("When no client uses the members any more, delete the ensemble:", action{
		name: "delete-ensemble", question: f.discardQuestion(), check: awaitSource,
		writes: append(f.enter(phaseDiscarding), write{"deleted " + f.object(), remove(f.ensemble)}),
	}))
}

// afterDiscard reports on what a deleted ensemble has left.
func (f *facts) afterDiscard() report {
	claims := slices.DeleteFunc(slices.Clone(f.claims), func(c corev1.PersistentVolumeClaim) bool { return c.Labels[v1alpha1.LabelEnsemble] != f.name })
	discarding := f.state.Phase == phaseDiscarding
	switch {
	case f.replicas() == 0:
		return f.noRollback(fmt.Sprintf("%s does not exist, and statefulset/%s does not run. Check the names and --namespace.", f.object(), f.source))
	case !discarding && (len(claims) > 0 || f.state.Source != ""):
		return f.noRollback(fmt.Sprintf("%s was not deleted by a rollback, so its PVCs may hold the only current data. Check them, and restore the source by hand "+
			"from configmap/%s%s.", f.object(), f.name, stateSuffix))
	case discarding && named(f.sets, f.name) != nil: // it would recreate the PVCs
		return f.waitForDeletion("statefulset/" + f.name)
	}
	writes := append(removeAll("PVCs", claims), f.deletePolicies(sourceIngressSuffix, sourceEgressSuffix, memberEgressSuffix)...)
	switch taken := f.takenNames(); {
	case len(writes) > 0:
		return f.rollbackSteps(f.act("Delete the ensemble's PVCs and NetworkPolicies:", action{name: "delete-volumes", writes: writes}))
	case !discarding:
		return report{status: fmt.Sprintf("The rollback to statefulset/%s is complete. You can resume whatever manages it.", f.source)}
	case len(taken) > 0:
		return f.waitForDeletion(taken[0])
	default:
		return f.rollbackSteps(f.act("Delete the saved state:", action{name: "delete-state", writes: []write{{"deleted configmap/" + f.stateMap.Name, remove(f.stateMap)}}}))
	}
}

func (f *facts) inheritsClaims() bool {
	return slices.ContainsFunc(f.claims, func(claim corev1.PersistentVolumeClaim) bool {
		return claim.Labels[v1alpha1.LabelEnsemble] == f.name && claim.CreationTimestamp.Before(&f.ensemble.CreationTimestamp)
	})
}

// discardReport is the result of --check-discard.
func (f *facts) discardReport() report {
	if problem := f.whyKeep(); problem != "" {
		return report{
			status: "This rollback command is not safe now. Nothing was changed.", problems: []string{problem},
			next: []step{manual("Get the steps for the current state:", f.migrate())},
		}
	}
	return report{status: f.object() + " has no votes and no writes that the source lacks."}
}

// whyKeep returns why deleting the ensemble and its PVCs could lose data, or "".
func (f *facts) whyKeep() string {
	switch {
	case f.ensemble == nil:
		return f.object() + " does not exist, so the data in any PVCs that it left is unknown."
	case f.record.Path == livePath && f.migrated().Reason == v1alpha1.ReasonRolledBack:
		return ""
	case f.sourceLostData():
		return f.onlyCopyProblem()
	case f.record.Path == livePath && !f.abandoned(), f.sourceReplaced():
		return "The operator has not confirmed a rollback, so the members may have the only votes and the only current data."
	case f.record.Path == offlinePath && f.restored():
		return fmt.Sprintf("The ensemble has received the data, so it may have writes that the source lacks. Before you delete it, run: %s", f.kubectl("zk", "backup", f.name))
	case f.inheritsClaims():
		return inheritedClaims
	default:
		return ""
	}
}

// abandon requests the rollback at the stage Follow, and records that. A later request for the cutover changes the
// ensemble's revision, which invalidates the record.
func (f *facts) abandon() []write {
	var operations []string
	if len(f.ensemble.Annotations) == 0 {
		operations = append(operations, `{"op":"add","path":"/metadata/annotations","value":{}}`)
	}
	return f.setStage(v1alpha1.MigrationRollback, append(operations, fmt.Sprintf(`{"op":"add","path":"/metadata/annotations/%s","value":%q}`,
		strings.ReplaceAll(annotationAbandoned, "/", "~1"), revisionAfter(f.ensemble, 1)))...)
}

// abandoned reports whether the operator has seen the rollback of members that cannot have voted. It does not
// confirm such a rollback while no member runs.
func (f *facts) abandoned() bool {
	c := f.migrated()
	fromFollow := f.ensemble.Annotations[annotationAbandoned] == revisionAfter(f.ensemble, 0) && len(f.pods) > 0 && !f.formed && c.Reason != v1alpha1.ReasonRecordRestored
	return f.ensemble.Spec.Bootstrap.Stage() == v1alpha1.MigrationRollback && c.Status == metav1.ConditionFalse && (fromFollow || f.neverJoined(c.Reason))
}
