package status

import (
	"errors"
	"fmt"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// Reasons has an entry for every planner reason, so that each has a requeue delay and a status message.
var Reasons = map[plan.Reason]reasonInfo{
	plan.Paused: {Requeue: state.RequeueSteadyState, Message: fixedMessage("Paused by spec.mode: nothing but this status is written")},
	plan.NameConflict: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return errors.Join(snap.NameConflict, snap.PVCConflict).Error()
	}},
	plan.InvalidSpec: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string { return snap.SpecErr.Error() }},
	plan.Stopping: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Stopping all members, as spec.mode asks; the record of the members stays, and so do their volumes" + exceptTerminating(snap)
	}},
	plan.Stopped: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Stopped by spec.mode; set it to Run to start the same members on the same volumes" + exceptTerminating(snap)
	}},
	plan.VolumesTerminating: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string { return saveDataInstructions(snap) }},
	plan.FormationStarts:    {Requeue: state.RequeueAfterStep, Message: fixedMessage("Starting a new ensemble on blank volumes")},
	plan.RecordRestored:     {Requeue: state.RequeueAfterStep, Message: fixedMessage("Restoring the formation record, closed: something remains of the ensemble, so no blank volume may vote")},
	plan.ObjectsAdopted:     {Requeue: state.RequeueAfterStep, Message: fixedMessage("Closing the formation record, which was restored without its owner: no blank volume may vote")},
	plan.FormationCompleted: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if snap.Facts.FromBackup {
			return "The data of the backup is on all voters: clients are let in"
		}
		return "Closing the formation record: from now on no blank volume may vote"
	}},
	plan.Forming: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if rollback := rollbackInstructions(snap); rollback != "" {
			return "Waiting for the first member of the new life: " + snap.DescribeMembers(func(m *state.Member) bool { return snap.Facts.Voter(&m.Member) }) + rollback
		}
		return "Waiting for the first members to serve: " + quorumMessage(snap) + "; not serving: " + nonServingMembers(snap)
	}},
	plan.RestoreBegins: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Ending life %s for a restore: all members are stopped, and %s is given the backup", snap.Incarnation, stepPodName(snap, d))
	}},
	plan.RecoveryBegins: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Ending life %s for a recovery: all members are stopped, and go on from %s, up to %s",
			snap.Incarnation, stepPodName(snap, d), snap.Member(d.Group, d.Ordinal).Disk().Last)
	}},
	plan.LifeEnds: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		line := fmt.Sprintf("Life %s begins when no Pod of an earlier one is left", snap.Incarnation)
		if left := snap.DescribeMembers(func(m *state.Member) bool { return m.LivePod != nil }); left != "" {
			line += ": " + left
		}
		return line
	}},
	plan.MajorityLost: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string { return MajorityLostMessage(snap) }},
	plan.PodTerminating: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Waiting for Pods to be gone: " + snap.DescribeMembers(func(m *state.Member) bool {
			return m.Pod == plan.Terminating || m.Pod == plan.Present && !snap.Facts.Wanted(&m.Member)
		})
	}},
	plan.MemberDown: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Replacing the Pod of %s, which is certainly down", stepPodName(snap, d))
	}},
	plan.MembersNotServing: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Waiting for members to serve in sync: " + nonServingMembers(snap)
	}},
	plan.ProgressDeadlineExceeded: {Requeue: 2 * state.RequeueWhileChanging, Message: deadlineMessage},
	plan.MembershipChanged: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Recording the committed membership: " + serverIDs(snap.CommittedMembership)
	}},
	plan.MembershipUnread: {Requeue: state.RequeueWhileChanging, BackOff: true, Message: fixedMessage("Waiting to read the committed membership from the servers")},
	plan.RecordAhead: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		line := fmt.Sprintf("The members record is newer than what the servers committed, as after volumes were put back (record %x, servers %x: %s)",
			snap.RecordedMembership.Version, snap.CommittedMembership.Version, serverIDs(snap.CommittedMembership))
		if d.Stalled {
			return line + fmt.Sprintf("; too few of its voters vote to be sure that it is lost: bring the others up, or, if they are lost: "+
				"kubectl delete configmap %s", workload.MembersName(snap.Ensemble.Name))
		}
		return line + "; it is written anew"
	}},
	plan.ForeignMember: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "The servers committed what is no member of this ensemble: " + state.DescribeServers(snap.ForeignServers) + foreignLeaderMessage(snap) +
			"; no member is changed or restarted until a person takes it out as the super user: reconfig -remove " + idList(snap.ForeignServers)
	}},
	plan.RecordUnreadable: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		switch d.Action {
		case plan.CloseFormation:
			return fmt.Sprintf("Writing the formation record anew, closed: %v", snap.FormationRecordErr)
		case plan.RecordMembers:
			return fmt.Sprintf("Recording the committed membership anew: %s; %v", serverIDs(snap.CommittedMembership), snap.MembersRecordErr)
		default:
			return fmt.Sprintf("%v. The servers cannot say who the members are: put the record back as it was, "+
				"or delete it, so that each member starts with the list on its own volume", snap.MembersRecordErr)
		}
	}},
	plan.MembersUnreachable: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return unreachableMessage(snap) + "; nothing is done meanwhile"
	}},
	plan.QuorumLost: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		line := "The quorum is lost: " + quorumMessage(snap) + "; not serving: " + nonServingMembers(snap)
		if first := snap.DescribeMembers(func(m *state.Member) bool { return snap.Facts.HoldsRepair(&m.Member) }); first != "" {
			line += "; what is down and outdated gets no newer Pod before these: " + first
		}
		u := &snap.Facts.Update
		if waiting := snap.DescribeMembers(func(m *state.Member) bool { return m.Lasting && m.Revision == plan.Outdated }); waiting != "" && u.Canary > 0 && !u.Approved && snap.VoterSet != nil {
			line += "; these get a newer Pod once it is approved, with " + approveCommand(snap) + ": " + waiting
		}
		return line
	}},
	plan.NoSingleLeader: {Requeue: state.RequeueWhileChanging, Message: fixedMessage("Waiting for the members to agree on one leader")},
	plan.NotCommitting: {Requeue: state.RequeueWhileChanging, BackOff: true, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "There is a leader, but a new session was not committed in time through " + snap.DescribeMembers(snap.WriteCheckFailed)
	}},
	plan.VolumesNotBound: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "No volume claim was ever bound, and one of them cannot be. To start anew with other volumes: " +
			recreateCommand(snap.Ensemble) + "; then create it again. " + nonServingMembers(snap)
	}},
	plan.BackupAwaited: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return fmt.Sprintf("%s waits for the backup that the ensemble begins with: kubectl zk restore %s -f FILE",
			state.PodName(snap.Ensemble, plan.Voters, 0), snap.Ensemble.Name) + rollbackInstructions(snap)
	}},
	plan.ScalingDown: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return "Taking members out of the ensemble: " + stepPodNames(snap, d)
	}},
	plan.DepartedVolumesLabelled: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Labelling the volumes of %s, which has left the ensemble", stepPodName(snap, d))
	}},
	plan.DepartedPodsRemoved: {Requeue: state.RequeueAfterStep, Message: func(_ *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Ending the Pods of members that have left the ensemble: %d of them stay", d.Size)
	}},
	plan.DeletingDepartedVolumes: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Deleting the volumes of %s, which has left the ensemble, as spec.storage.retention asks", stepPodName(snap, d))
	}},
	plan.ScalingUp: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Starting new members: %d voters and %d observers are wanted", snap.Facts.Groups[plan.Voters].Desired, d.ObserverReplicas)
	}},
	plan.JoinersNotReady: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Waiting for new members to follow in sync before they become members: " + snap.DescribeMembers(func(m *state.Member) bool {
			return !snap.Facts.Listed(m.Group).Has(m.Ordinal)
		}) + replicationHint(snap)
	}},
	plan.PromotingMembers: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return "Taking new members into the ensemble: " + stepPodNames(snap, d)
	}},
	plan.SuperuserUnknown: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		line := fmt.Sprintf("The members stay as they are: the leader does not know the super user of Secret %s, "+
			"and would refuse to change them", workload.SuperuserName(snap.Ensemble.Name))
		if leader := snap.Leader(); d.Stalled && leader != nil {
			line += "; no roll comes that restarts it: once every member serves in sync, kubectl delete pod " + leader.LivePod.Name
		}
		return line
	}},
	plan.RevisionUnknown:    {Requeue: state.RequeueWhileChanging, Message: fixedMessage("Waiting for Kubernetes to see the newest Pod template")},
	plan.EncryptionChanging: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string { return snap.QuorumTLS.String() }},
	plan.ClosingPlaintext:   {Requeue: state.RequeueAfterStep, Message: fixedMessage("Taking the client ports out of the committed configuration, so that members can close port 2181")},
	plan.ChangingServerLines: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Changing the server lines in /zookeeper/config to " + string(snap.Ensemble.Spec.ServerLines)
	}},
	plan.RestartNeeded: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Some members were started with port 2181 open, or with other credentials than are specified; delete their Pods, one at a time: " +
			snap.DescribeMembers(state.NeedsRestart)
	}},
	plan.CertificateInvalid: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if keyErr := snap.QuorumTLS.UserKeyErr; keyErr != nil && len(snap.ClientTLS.Problems) == 0 {
			return "Members go on with the key that they have, since they cannot use " + keyErr.Error()
		}
		line := "Members do not show clients what spec.tls.client asks for: " + snap.ClientTLS.String()
		if snap.Facts.Update.Uncertified {
			line += "; the others are not restarted before that is corrected, since they have a certificate"
		}
		return line
	}},
	plan.VersionDiffers: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "The newest revision does not run ZooKeeper " + snap.Ensemble.Spec.Version +
			"; correct spec.version or spec.image: " + snap.DescribeMembers(snap.WrongVersion)
	}},
	plan.UpdatePaused: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if snap.Facts.Update.Withheld || snap.Facts.UnlistsPorts {
			return "spec.update.paused keeps a newer template from the members"
		}
		if snap.Facts.RewritesLines {
			return "spec.update.paused delays the change of spec.serverLines"
		}
		return "spec.update.paused keeps members from a newer revision; outdated: " + outdatedMembers(snap)
	}},
	plan.ApprovalNeeded: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return fmt.Sprintf("The canaries run revision %s; to roll the rest: %s; outdated: %s",
			snap.VoterSet.Status.UpdateRevision, approveCommand(snap), outdatedMembers(snap))
	}},
	plan.Settling: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if pending := snap.DescribeMembers(state.AwaitsHandshake); pending != "" {
			return "Waiting for a TLS handshake before the next member, with " + pending + "; outdated: " + outdatedMembers(snap)
		}
		if unready := snap.DescribeMembers(snap.BlocksRollout); unready != "" {
			return "Waiting for Pods to be Ready before the next member: " + unready + "; outdated: " + outdatedMembers(snap)
		}
		return "Waiting spec.update.settleSeconds before the next member; outdated: " + outdatedMembers(snap)
	}},
	plan.SecondBudget: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return fmt.Sprintf("PodDisruptionBudget %s selects this ensemble's Pods as well, and Kubernetes evicts no Pod of two budgets: "+
			"delete it, change its selector, or leave the Pods to it with spec.disruption.budget: None", blockingPDB(snap, snap.Facts.Update.SecondBudget))
	}},
	plan.WaitingForDNS: {Requeue: state.RequeueWhileChanging, Message: waitingForDNS},
	plan.BudgetExhausted: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		const waiting = "Waiting for the disruption budget to allow the next restart"
		if interrupted := snap.DescribeMembers(snap.EvictionInterrupted); interrupted != "" {
			return waiting + "; Kubernetes keeps its room for two minutes for an eviction that was cut off: " + interrupted
		}
		if foreign := blockingPDB(snap, snap.Facts.Update.BudgetExhausted); foreign != "" {
			return waiting + ": PodDisruptionBudget " + foreign
		}
		return waiting
	}},
	plan.RestartingMember: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Restarting %s with the newest revision; outdated: %s", stepPodName(snap, d), outdatedMembers(snap))
	}},
	plan.RestartingLeader: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Restarting the leader %s with the newest revision, the last of the voters", stepPodName(snap, d))
	}},
	plan.LeaderHandover: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("The leader %s hands over, by another quorum port, before it is restarted as a follower", stepPodName(snap, d))
	}},
	plan.VolumeTooSmall: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Expanding the volumes of %s", stepPodName(snap, d))
	}},
	plan.VolumeExpanding: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Waiting for volumes to be expanded: " + snap.DescribeMembers(func(m *state.Member) bool { return m.Volumes == plan.VolumesGrowing })
	}},
	plan.VolumeNotExpandable: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Volumes are smaller than specified and their StorageClass does not allow expansion: set allowVolumeExpansion on the class, " +
			"or give each member a new volume: " + snap.DescribeMembers(func(m *state.Member) bool { return m.Volumes == plan.VolumesFixed })
	}},
	plan.AsSpecified: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string { return "As specified: " + quorumMessage(snap) }},
}

// reasonInfo defines how one decision reason is handled, independent of the snapshot.
type reasonInfo struct {
	// Requeue is the delay before the next reconcile if no event triggers one.
	Requeue time.Duration
	// BackOff is true if the reconcile spent time waiting for a session that failed; see ensemble.backoffs.
	BackOff bool
	// Message returns a one-line description of what the operator is doing or waiting for.
	Message func(snap *state.Snapshot, d plan.Decision) string
}

// fixedMessage returns a message function for a constant message.
func fixedMessage(message string) func(*state.Snapshot, plan.Decision) string {
	return func(*state.Snapshot, plan.Decision) string { return message }
}
