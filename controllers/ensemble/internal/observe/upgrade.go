package observe

import (
	"context"
	"slices"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// observeUpgrade determines the state of the ensemble in the rollout that follows an operator upgrade. An ensemble with
// an earlier agent keeps its Pod template until its turn, unless a user wants it changed. This operator cannot render
// the earlier template, so such a change brings the upgrade with it.
func (ob *Observer) observeUpgrade(ctx context.Context, snap *state.Snapshot) error {
	e, set := snap.Ensemble, snap.VoterSet
	if set == nil || snap.Facts.Stop {
		ob.upgrades.forget(e.UID)
		return nil
	}
	recorded, current := workload.UpgradeStateOf(set), workload.IsCurrent(set, snap.AgentImage)
	if current || recorded == workload.UpgradeStarted {
		ob.upgrades.forget(e.UID)
		finished := current && !workload.IsChanging(set) && snap.AllUpdatedAndServing() &&
			workload.QuorumTLSOf(&set.Spec.Template.Spec) == wantedQuorumTLS(snap)
		if recorded == workload.UpgradeStarted && !finished {
			snap.Upgrade = recorded
		}
		return nil
	}
	if released, ok := ob.upgrades.released(e.UID); ok {
		snap.Upgrade = released
		return nil
	}
	waiting, err := workload.UpgradeWaiting(e)
	switch {
	case err != nil || e.Spec.Update.Paused || snap.Facts.Paused:
		return err
	case specChanged(e, recorded, waiting) || needsNewTemplate(snap):
		ob.upgrades.releaseOutOfTurn(e.UID)
		return nil
	}
	snap.Upgrade = waiting
	obstacle := "when the ensemble is Ready"
	if recorded == waiting && snap.AllUpdatedAndServing() && readyReason(e) == v1alpha1.ReasonAsSpecified {
		if obstacle, err = ob.upgrades.request(ctx, ob, e); obstacle == "" {
			snap.Upgrade = workload.UpgradeStarted
			return err
		}
	}
	snap.Warnings = append(snap.Warnings, "The members run the agent and defaults of another operator version. Their rolling update starts "+
		obstacle+". To start it now, run: kubectl zk restart "+e.Name)
	return nil
}

func readyReason(e *v1alpha1.ZooKeeperEnsemble) string {
	return kube.ConditionIn(e.Status.Conditions, v1alpha1.ConditionReady).Reason
}

// unappliedReasons are those with which the Pod template may not match the spec, although the spec was observed.
var unappliedReasons = []string{
	v1alpha1.ReasonInvalidSpec, v1alpha1.ReasonNameConflict, v1alpha1.ReasonWriteRefused, v1alpha1.ReasonObjectsTerminating,
	v1alpha1.ReasonUpdatePaused, v1alpha1.ReasonPaused,
}

// specChanged reports whether the spec may have changed, other than by scaling, since the Pod template was written.
func specChanged(e *v1alpha1.ZooKeeperEnsemble, recorded, waiting workload.UpgradeState) bool {
	if recorded.Waits() {
		return recorded != waiting
	}
	return e.Generation != e.Status.ObservedGeneration || slices.Contains(unappliedReasons, readyReason(e))
}

// needsNewTemplate reports whether a change is unfinished, or an input other than the spec requires a new Pod template.
func needsNewTemplate(snap *state.Snapshot) bool {
	e, set := snap.Ensemble, snap.VoterSet
	pod, annotations := &set.Spec.Template.Spec, set.Spec.Template.Annotations
	newSuperuser := snap.Superuser != nil && annotations[workload.SuperuserHashAnnotation] != workload.SuperuserHash(string(snap.Superuser.Data[agentapi.Digest]))
	newCredentials := snap.Credentials.Hash != "" && annotations[workload.CredentialsHashAnnotation] != snap.Credentials.Hash
	newQuorumTLS := e.Spec.TLS.Quorum != nil && e.Spec.TLS.Quorum.Mode != "" && workload.QuorumTLSOf(pod) != wantedQuorumTLS(snap)
	return !snap.HasServed() || workload.IsChanging(set) || workload.LifeOf(pod) != snap.DataGeneration ||
		workload.AccessOf(pod) != workload.WantedAccess(e) || newSuperuser || newCredentials || newQuorumTLS
}

// checkUpgrade returns why the running members cannot be updated. A stop is always possible.
func checkUpgrade(snap *state.Snapshot) error {
	for i := range snap.Members {
		if pod := snap.Members[i].LivePod; pod != nil && !snap.Facts.Stop {
			if err := workload.CheckUpgrade(snap.Ensemble, pod); err != nil {
				return err
			}
		}
	}
	return nil
}
