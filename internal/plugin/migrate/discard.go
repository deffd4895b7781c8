package migrate

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// discard returns the steps that remove an ensemble that has neither votes nor the only copy of any write.
func (f *facts) discard() []step {
	return f.ifDiscardable(append(f.moveClientsBack(f.changedServices()), step{
		"When no client uses the members any more, delete the ensemble and its PVCs:", []string{f.deleteEnsemble()},
	}))
}

// ifDiscardable makes the commands of each step depend on --check-discard. Users save rollback commands, and may
// run them when the ensemble has the only current data.
func (f *facts) ifDiscardable(steps []step) []step {
	return guarded(f.migrate("--check-discard"), steps)
}

// guarded makes the commands of each step depend on the success of another command.
func guarded(guard string, steps []step) []step {
	for i, s := range steps {
		if len(s.commands) > 0 {
			steps[i].commands = []string{chain(guard, chain(s.commands...))}
		}
	}
	return steps
}

// discardCopy returns the steps that remove an ensemble that may have the only copy of some writes.
func (f *facts) discardCopy(services []clientService) []step {
	return append(f.moveClientsBack(services), step{
		"When no client uses the members any more, back up the ensemble, and delete it and its PVCs. " +
			"Without a quorum, add --member POD to the backup command. " +
			"Warning: only that backup will have the writes that clients have sent to the members:",
		[]string{chain(f.kubectl("zk", "backup", f.name), f.deleteEnsemble())},
	})
}

func (f *facts) deleteEnsemble() string {
	return chain(append([]string{
		f.kubectl("delete", f.object()),
		f.kubectl("delete", "pvc", "-l", v1alpha1.LabelEnsemble+"="+f.name),
	}, f.deletePolicies(sourceIngressSuffix, sourceEgressSuffix, memberEgressSuffix)...)...)
}

// discardReport is the result of --check-discard.
func (f *facts) discardReport() report {
	if problem := f.whyKeep(); problem != "" {
		return report{
			status: "This rollback command is not safe now. Nothing was changed.", problems: []string{problem},
			next: []step{{"Get the steps for the current state:", []string{f.migrate()}}},
		}
	}
	return report{status: f.object() + " has no votes and no writes that the source lacks."}
}

// whyKeep returns why deleting the ensemble and its PVCs could lose data, or "".
func (f *facts) whyKeep() string {
	inherited := func(claim corev1.PersistentVolumeClaim) bool {
		return claim.Labels[v1alpha1.LabelEnsemble] == f.name && claim.CreationTimestamp.Before(&f.ensemble.CreationTimestamp)
	}
	switch {
	case f.ensemble == nil:
		return f.object() + " does not exist, so the data in any PVCs that it left is unknown."
	case f.record.Path == livePath && f.migrated().Reason == v1alpha1.ReasonRolledBack:
		return ""
	case f.record.Path == livePath && !f.abandoned():
		return "The operator has not confirmed a rollback, so the members may have the only votes and the only current data."
	case f.record.Path == offlinePath && f.restored():
		return fmt.Sprintf("The ensemble has received the data, so it may have writes that the source lacks. Before you delete it, run: %s", f.kubectl("zk", "backup", f.name))
	case slices.ContainsFunc(f.claims, inherited):
		return "The members have the PVCs of an earlier ensemble, which may hold the only current data. Check them before you delete them by hand."
	default:
		return ""
	}
}

// abandoned reports whether the operator has seen the rollback of members that never joined the source.
func (f *facts) abandoned() bool {
	c := f.migrated()
	return f.ensemble.Spec.Bootstrap.Stage() == v1alpha1.MigrationRollback && c.Status == metav1.ConditionFalse && f.neverJoined(c.Reason)
}
