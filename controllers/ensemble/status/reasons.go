package status

import (
	"errors"
	"fmt"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/state"
	"github.com/zkensemble/zookeeper-operator/internal/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/ensemble/workload"
)

// These start the messages of an election, and of the steps that can cause one.
const (
	electionPrefix = "Waiting for a leader election; "
	handoverPrefix = "Transferring leadership from "
	removalPrefix  = "Removing members from the ensemble: "
)

// Reasons has an entry for every planner reason, so that each has a requeue delay and a status message.
var Reasons = map[plan.Reason]reasonInfo{
	plan.Paused: {Requeue: state.RequeueSteadyState, Message: fixedMessage("Paused by spec.mode: the operator only updates this status and the generated logins. Set spec.mode to Run to resume")},
	plan.NameConflict: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return errors.Join(snap.NameConflict, snap.PVCConflict).Error()
	}},
	plan.InvalidSpec: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string { return snap.SpecErr.Error() }},
	plan.Stopping: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Stopping all members because spec.mode is Stop; the members record and the volumes are kept" + exceptTerminating(snap)
	}},
	plan.Stopped: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Stopped by spec.mode; set it to Run to start the same members on the same volumes" + exceptTerminating(snap)
	}},
	plan.VolumesTerminating: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string { return saveDataInstructions(snap) }},
	plan.FormationStarts: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if source := snap.Migration.Source; source != nil {
			return "Starting a live migration from StatefulSet " + source.StatefulSet
		}
		if snap.FormationRecord == nil && snap.ChecksStore() {
			return "Preparing a new ensemble; its store is checked for earlier backups first"
		}
		return "Bootstrapping a new ensemble on empty volumes"
	}},
	plan.CheckingStore:       {Requeue: state.RequeueWhileChanging, Message: checkingStoreMessage},
	plan.EarlierBackupsFound: {Requeue: 2 * state.RequeueWhileChanging, Message: earlierBackupsMessage},
	plan.ProtectionsMissing:  {Requeue: state.RequeueSteadyState, Message: protectionsMissingMessage},
	plan.RecordRestored:      {Requeue: state.RequeueAfterStep, Message: fixedMessage("Recreating the formation record as closed: the ensemble existed before, so members with empty volumes must not vote")},
	plan.ObjectsAdopted:      {Requeue: state.RequeueAfterStep, Message: fixedMessage("Closing the formation record, which was restored without an owner: members with empty volumes must not vote")},
	plan.FormationCompleted: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if snap.Facts.FromBackup {
			return "All voters have the restored data; accepting client connections"
		}
		return "Closing the formation record: members with empty volumes can no longer vote"
	}},
	plan.Forming: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if rollback := rollbackInstructions(snap); rollback != "" {
			return "Waiting for the first member of the new data generation: " + snap.DescribeMembers(func(m *state.Member) bool { return snap.Facts.Voter(&m.Member) }) + rollback
		}
		return "Waiting for the first members to serve: " + quorumMessage(snap) + "; not serving: " + nonServingMembers(snap)
	}},
	plan.RestoreBegins: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Replacing data generation %s for a restore: stopping all members, then loading the backup into %s", snap.DataGeneration, stepPodName(snap, d))
	}},
	plan.RecoveryBegins: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Replacing data generation %s for a recovery: stopping all members, then recovering from %s, up to %s",
			snap.DataGeneration, stepPodName(snap, d), snap.Member(d.Group, d.Ordinal).Disk().Last)
	}},
	plan.LifeEnds: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		line := fmt.Sprintf("Waiting for old Pods to terminate before starting data generation %s", snap.DataGeneration)
		if left := snap.DescribeMembers(func(m *state.Member) bool { return m.LivePod != nil }); left != "" {
			line += ": " + left
		}
		return line
	}},
	plan.MajorityLost: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string { return MajorityLostMessage(snap) }},
	plan.PodTerminating: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Waiting for Pods to terminate: " + snap.DescribeMembers(func(m *state.Member) bool {
			return m.Pod == plan.Terminating || (m.Pod == plan.Present && !snap.Facts.Wanted(&m.Member))
		})
	}},
	plan.MemberDown: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Replacing the Pod of %s, which is confirmed down", stepPodName(snap, d))
	}},
	plan.MemberStuck:              {Requeue: state.RequeueWhileChanging, Message: stuckMessage},
	plan.RestartingServer:         {Requeue: state.RequeueWhileChanging, Message: restartingServerMessage},
	plan.RepairingMember:          {Requeue: state.RequeueWhileChanging, Message: repairingMessage},
	plan.RepairScheduled:          {Requeue: state.RequeueWhileChanging, Message: repairScheduledMessage},
	plan.RepairNeeded:             {Requeue: state.RequeueSteadyState, Message: repairNeededMessage},
	plan.ComparingMembers:         {Requeue: state.RequeueWhileChanging, Message: comparingMessage},
	plan.ComparisonFailed:         {Requeue: state.RequeueSteadyState, Message: comparisonFailedMessage},
	plan.MembersDiffer:            {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string { return divergence(snap) }},
	plan.MembersNotServing:        {Requeue: state.RequeueWhileChanging, Message: notServingMessage},
	plan.ProgressDeadlineExceeded: {Requeue: 2 * state.RequeueWhileChanging, Message: deadlineMessage},
	plan.MembershipChanged: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Recording the committed membership: " + serverIDs(snap.CommittedMembership)
	}},
	plan.MembershipUnread: {Requeue: state.RequeueWhileChanging, BackOff: true, Message: fixedMessage("Waiting to read the committed membership from the servers")},
	plan.RecordAhead: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		line := fmt.Sprintf("The members record is newer than the committed membership, for example after volumes were restored from snapshots (record %x, servers %x: %s)",
			snap.RecordedMembership.Version, snap.CommittedMembership.Version, serverIDs(snap.CommittedMembership))
		if d.Stalled {
			return line + fmt.Sprintf("; voters that are not serving may still have the newer membership. Start them or, if their volumes are lost, run: "+
				"kubectl delete configmap %s", workload.MembersName(snap.Ensemble.Name))
		}
		return line + "; rewriting the record"
	}},
	plan.ForeignMember: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if snap.Facts.Migration.Active() {
			return unexpectedServersMessage(snap)
		}
		return "The dynamic configuration contains unmanaged servers: " + state.DescribeServers(snap.ForeignServers) + foreignLeaderMessage(snap) +
			"; scaling and rolling updates are blocked until you remove them as the superuser: reconfig -remove " + idList(snap.ForeignServers)
	}},
	plan.RecordUnreadable: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		switch d.Action {
		case plan.CloseFormation:
			return fmt.Sprintf("Rewriting the formation record as closed: %v", snap.FormationRecordErr)
		case plan.RecordMembers:
			return fmt.Sprintf("Rewriting the members record from the committed membership: %s; %v", serverIDs(snap.CommittedMembership), snap.MembersRecordErr)
		default:
			return fmt.Sprintf("%v. No leader can report the membership: restore the ConfigMap from a copy, "+
				"or delete it so that each member starts with the server list on its own volume", snap.MembersRecordErr)
		}
	}},
	plan.MembersUnreachable: {Requeue: 2 * state.RequeueWhileChanging, Message: membersUnreachableMessage},
	plan.QuorumLost: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		line := "The quorum is lost: " + quorumMessage(snap) + "; not serving: " + nonServingMembers(snap)
		if first := snap.DescribeMembers(func(m *state.Member) bool { return snap.Facts.DelaysFailedMembers(&m.Member) }); first != "" {
			line += "; other failed members are not updated until these recover: " + first
		}
		return line + approvalHint(snap) + outageHint(snap)
	}},
	plan.NoSingleLeader: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Waiting for the members to agree on one leader" + labelled("; not serving: ", snap.DescribeMembers(state.IsStalled))
	}},
	plan.NotCommitting: {Requeue: state.RequeueWhileChanging, BackOff: true, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "The ensemble has a leader, but the write check (opening a session) timed out on " + snap.DescribeMembers(snap.WriteCheckFailed)
	}},
	plan.VolumesNotBound: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "No PVC was ever bound, and at least one cannot be provisioned. To start again with other storage settings: " +
			recreateCommand(snap.Ensemble) + "; then recreate the ensemble. " + nonServingMembers(snap)
	}},
	plan.BackupAwaited: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return fmt.Sprintf("%s is waiting for a backup to restore: kubectl zk restore %s -f FILE",
			state.PodName(snap.Ensemble, plan.Voters, 0), snap.Ensemble.Name) + rollbackInstructions(snap)
	}},
	plan.ScalingDown: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return removalPrefix + stepPodNames(snap, d)
	}},
	plan.DepartedVolumesLabelled: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Labelling the volumes of %s, which has left the ensemble", stepPodName(snap, d))
	}},
	plan.DepartedPodsRemoved: {Requeue: state.RequeueAfterStep, Message: func(_ *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Deleting the Pods of removed members; Pods remaining: %d", d.Size)
	}},
	plan.DeletingDepartedVolumes: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Deleting the volumes of %s, which has left the ensemble, because spec.storage.retention is Delete", stepPodName(snap, d))
	}},
	plan.ScalingUp: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Starting new members to reach %d voters and %d observers", snap.Facts.Groups[plan.Voters].Desired, d.ObserverReplicas)
	}},
	plan.JoinersNotReady: {Requeue: state.RequeueWhileChanging, Message: joinersMessage},
	plan.PromotingMembers: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return "Adding new members to the ensemble: " + stepPodNames(snap, d)
	}},
	plan.SuperuserUnknown: {Requeue: 2 * state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		line := fmt.Sprintf("Membership changes are blocked: the leader does not have the superuser password in Secret %s, "+
			"and would reject the reconfiguration", workload.SuperuserName(snap.Ensemble.Name))
		if leader := snap.Leader(); d.Stalled && leader != nil {
			line += "; an automatic restart is not safe or did not help. When all members are in sync, run: kubectl delete pod " + leader.LivePod.Name
		}
		return line
	}},
	plan.RevisionUnknown:    {Requeue: state.RequeueWhileChanging, Message: fixedMessage("Waiting for the StatefulSet controller to observe the newest Pod template")},
	plan.EncryptionChanging: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string { return snap.QuorumTLS.String() }},
	plan.ClosingPlaintext:   {Requeue: state.RequeueAfterStep, Message: fixedMessage("Removing the client ports from the dynamic configuration, so that members can close port 2181")},
	plan.ChangingServerLines: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Changing the server lines in /zookeeper/config to " + string(snap.Ensemble.Spec.ServerLines)
	}},
	plan.RestartNeeded: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "Some members were started with port 2181 open, or with outdated credentials, and an automatic restart is not safe or did not help; " +
			"delete their Pods, one at a time: " + snap.DescribeMembers(state.NeedsRestart)
	}},
	plan.CertificateInvalid: {Requeue: state.RequeueSteadyState, Message: certificateInvalidMessage},
	plan.LoadingCredentials: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return "Restarting " + stepPodName(snap, d) + " to load credentials that were missing or invalid"
	}},
	plan.VersionDiffers: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return "The newest revision does not run ZooKeeper " + snap.Ensemble.Spec.Version +
			"; correct spec.version or spec.image: " + snap.DescribeMembers(snap.WrongVersion)
	}},
	plan.PodRefused:           {Requeue: state.RequeueSteadyState, Message: podRefusedMessage},
	plan.ReplayProtectionLost: {Requeue: state.RequeueSteadyState, Message: protectionLostMessage},
	plan.UpdatePaused: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if snap.Facts.Update.Withheld || snap.Facts.UnlistsPorts {
			return "spec.update.paused delays the update to a newer Pod template"
		}
		if snap.Facts.RewritesLines {
			return "spec.update.paused delays the change of spec.serverLines"
		}
		return "spec.update.paused delays the update to a newer revision; outdated: " + outdatedMembers(snap)
	}},
	plan.ApprovalNeeded: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return fmt.Sprintf("The canaries run revision %s; to update the other members: %s; outdated: %s",
			snap.VoterSet.Status.UpdateRevision, approveCommand(snap), outdatedMembers(snap))
	}},
	plan.Settling: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		if pending := snap.DescribeMembers(state.AwaitsHandshake); pending != "" {
			return "Waiting to restart the next member until a TLS handshake succeeds with " + pending + "; outdated: " + outdatedMembers(snap)
		}
		if unready := snap.DescribeMembers(snap.BlocksRollout); unready != "" {
			return "Waiting for Pods to be Ready before the next restart: " + unready + "; outdated: " + outdatedMembers(snap)
		}
		if delayed := podNames(snap, snap.VoterMayStall); delayed != "" {
			return "Waiting for progress on " + delayed + " before the next restart; outdated: " + outdatedMembers(snap)
		}
		return "Waiting spec.update.settleSeconds before the next restart; outdated: " + outdatedMembers(snap)
	}},
	plan.SecondBudget: {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		return fmt.Sprintf("PodDisruptionBudget %s also selects this ensemble's Pods, and Kubernetes cannot evict a Pod that has two PDBs: "+
			"delete it, change its selector, or make it the only PDB with spec.disruption.budget: None", blockingPDB(snap, snap.Facts.Update.SecondBudget))
	}},
	plan.WaitingForDNS:   {Requeue: state.RequeueWhileChanging, Message: waitingForDNS},
	plan.DataUnsaved:     {Requeue: 2 * state.RequeueWhileChanging, Message: dataUnsavedMessage},
	plan.PeerUnreachable: {Requeue: 2 * state.RequeueWhileChanging, Message: peerUnreachableMessage},
	plan.BudgetExhausted: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, _ plan.Decision) string {
		const waiting = "Waiting for the PodDisruptionBudget to allow the next restart"
		if interrupted := snap.DescribeMembers(snap.EvictionInterrupted); interrupted != "" {
			return waiting + "; Kubernetes counts an interrupted eviction against it for two minutes: " + interrupted
		}
		if foreign := blockingPDB(snap, snap.Facts.Update.BudgetExhausted); foreign != "" {
			return "Waiting for PodDisruptionBudget " + foreign + " to allow the next restart"
		}
		return waiting
	}},
	plan.RestartingMember: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		return fmt.Sprintf("Restarting %s with the newest revision; outdated: %s", stepPodName(snap, d), outdatedMembers(snap))
	}},
	plan.RestartingLeader: {Requeue: state.RequeueWhileChanging, Message: func(snap *state.Snapshot, d plan.Decision) string {
		if snap.DataMayDiffer() {
			return fmt.Sprintf("Restarting the leader %s with the newest revision first, because its data is incomplete or wrong", stepPodName(snap, d))
		}
		return fmt.Sprintf("Restarting the leader %s with the newest revision, the last of the voters", stepPodName(snap, d))
	}},
	plan.LeaderHandover: {Requeue: state.RequeueAfterStep, Message: func(snap *state.Snapshot, d plan.Decision) string {
		if d.Action == plan.RemoveMembers {
			return "Suspending the votes of " + stepPodNames(snap, d) + " until a member with the right data leads"
		}
		return handoverPrefix + stepPodName(snap, d) + " by changing its quorum port, before restarting it as a follower"
	}},
	plan.VolumeTooSmall:      {Requeue: state.RequeueWhileChanging, Message: expandingMessage},
	plan.ReplacingMember:     {Requeue: state.RequeueAfterStep, Message: replacingMessage},
	plan.VolumeExpanding:     {Requeue: state.RequeueWhileChanging, Message: volumeExpandingMessage},
	plan.VolumeNotExpandable: {Requeue: state.RequeueSteadyState, Message: volumeNotExpandableMessage},
	plan.Joining:             {Requeue: 2 * state.RequeueWhileChanging, Message: joiningMessage},
	plan.ReconfigDisabled:    {Requeue: state.RequeueSteadyState, Message: reconfigDisabledMessage},
	plan.FollowingSource:     {Requeue: state.RequeueSteadyState, Message: followingMessage},
	plan.SourceCanRestart:    {Requeue: 2 * state.RequeueWhileChanging, Message: sourceCanRestartMessage},
	plan.CutoverBlocked:      {Requeue: 2 * state.RequeueWhileChanging, Message: cutoverBlockedMessage},
	plan.CuttingOver:         {Requeue: state.RequeueWhileChanging, Message: cuttingOverMessage},
	plan.SourceRunning:       {Requeue: 2 * state.RequeueWhileChanging, Message: sourceRunningMessage},
	plan.RollingBack:         {Requeue: state.RequeueWhileChanging, Message: rollingBackMessage},
	plan.RolledBack:          {Requeue: state.RequeueSteadyState, Message: rolledBackMessage},
	plan.MigrationCompleted:  {Requeue: state.RequeueAfterStep, Message: fixedMessage("Completing the migration: the source's Pods are gone")},
	plan.AsSpecified:         {Requeue: state.RequeueSteadyState, Message: func(snap *state.Snapshot, _ plan.Decision) string { return "As specified: " + quorumMessage(snap) }},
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
