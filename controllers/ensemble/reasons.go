package ensemble

import (
	"errors"
	"fmt"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// row defines how one decision reason is handled, independent of the snapshot.
type row struct {
	// requeue is the delay before the next reconcile if no event triggers one.
	requeue time.Duration
	// costly is true if the reconcile spent time waiting for a session that failed; see [backoffs].
	costly bool
	// message returns a one-line description of what the operator is doing or waiting for.
	message func(seen *observed, d plan.Decision) string
}

// reasons has an entry for every planner reason, so that each has a requeue delay and a status message.
var reasons = map[plan.Reason]row{
	plan.Paused: {requeue: whileSettled, message: always("Paused by spec.mode: nothing but this status is written")},
	plan.NameConflict: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string {
		return errors.Join(seen.nameConflict, seen.claimConflict).Error()
	}},
	plan.InvalidSpec: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string { return seen.invalid.Error() }},
	plan.Stopping: {requeue: afterStep, message: func(seen *observed, _ plan.Decision) string {
		return "Stopping all members, as spec.mode asks; the record of the members stays, and so do their volumes" + seen.exceptTerminating()
	}},
	plan.Stopped: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string {
		return "Stopped by spec.mode; set it to Run to start the same members on the same volumes" + seen.exceptTerminating()
	}},
	plan.VolumesTerminating: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string { return seen.howToSaveData() }},
	plan.FormationStarts:    {requeue: afterStep, message: always("Starting a new ensemble on blank volumes")},
	plan.RecordRestored:     {requeue: afterStep, message: always("Restoring the formation record, closed: something remains of the ensemble, so no blank volume may vote")},
	plan.ObjectsAdopted:     {requeue: afterStep, message: always("Closing the formation record, which was restored without its owner: no blank volume may vote")},
	plan.FormationCompleted: {requeue: afterStep, message: func(seen *observed, _ plan.Decision) string {
		if seen.facts.FromBackup {
			return "The data of the backup is on all voters: clients are let in"
		}
		return "Closing the formation record: from now on no blank volume may vote"
	}},
	plan.Forming: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string {
		if back := seen.wayBack(); back != "" {
			return "Waiting for the first member of the new life: " + seen.list(func(m *observedMember) bool { return seen.facts.Voter(&m.Member) }) + back
		}
		return "Waiting for the first members to serve: " + quorumLine(seen) + "; not serving: " + seen.notServing()
	}},
	plan.RestoreBegins: {requeue: afterStep, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("Ending life %s for a restore: all members are stopped, and %s is given the backup", seen.life, seen.name(d))
	}},
	plan.RecoveryBegins: {requeue: afterStep, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("Ending life %s for a recovery: all members are stopped, and go on from %s, up to %s",
			seen.life, seen.name(d), seen.member(d.Group, d.Ordinal).disk().Last)
	}},
	plan.LifeEnds: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string {
		line := fmt.Sprintf("Life %s begins when no Pod of an earlier one is left", seen.life)
		if left := seen.list(func(m *observedMember) bool { return m.pod != nil }); left != "" {
			line += ": " + left
		}
		return line
	}},
	plan.MajorityLost: {requeue: 2 * whileChanging, message: func(seen *observed, _ plan.Decision) string { return seen.majorityLostLine() }},
	plan.PodTerminating: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string {
		return "Waiting for Pods to be gone: " + seen.list(func(m *observedMember) bool {
			return m.Pod == plan.Terminating || m.Pod == plan.Present && !seen.facts.Wanted(&m.Member)
		})
	}},
	plan.MemberDown: {requeue: whileChanging, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("Replacing the Pod of %s, which is certainly down", seen.name(d))
	}},
	plan.MembersNotServing: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string {
		return "Waiting for members to serve in sync: " + seen.notServing()
	}},
	plan.ProgressDeadlineExceeded: {requeue: 2 * whileChanging, message: deadlineMessage},
	plan.MembershipChanged: {requeue: afterStep, message: func(seen *observed, _ plan.Decision) string {
		return "Recording the committed membership: " + serverIDs(seen.committed)
	}},
	plan.MembershipUnread: {requeue: whileChanging, costly: true, message: always("Waiting to read the committed membership from the servers")},
	plan.RecordAhead: {requeue: whileChanging, message: func(seen *observed, d plan.Decision) string {
		line := fmt.Sprintf("The members record is newer than what the servers committed, as after volumes were put back (record %x, servers %x: %s)",
			seen.recorded.Version, seen.committed.Version, serverIDs(seen.committed))
		if d.Stalled {
			return line + fmt.Sprintf("; too few of its voters vote to be sure that it is lost: bring the others up, or, if they are lost: "+
				"kubectl delete configmap %s", workload.MembersName(seen.ensemble.Name))
		}
		return line + "; it is written anew"
	}},
	plan.ForeignMember: {requeue: 2 * whileChanging, message: func(seen *observed, _ plan.Decision) string {
		return "The servers committed what is no member of this ensemble: " + describeServers(seen.foreignServers) + seen.foreignLeader() +
			"; no member is changed or restarted until a person takes it out as the super user: reconfig -remove " + idList(seen.foreignServers)
	}},
	plan.RecordUnreadable: {requeue: whileChanging, message: func(seen *observed, d plan.Decision) string {
		switch d.Action {
		case plan.CloseFormation:
			return fmt.Sprintf("Writing the formation record anew, closed: %v", seen.formationUnreadable)
		case plan.RecordMembers:
			return fmt.Sprintf("Recording the committed membership anew: %s; %v", serverIDs(seen.committed), seen.recordUnreadable)
		default:
			return fmt.Sprintf("%v. The servers cannot say who the members are: put the record back as it was, "+
				"or delete it, so that each member starts with the list on its own volume", seen.recordUnreadable)
		}
	}},
	plan.MembersUnreachable: {requeue: 2 * whileChanging, message: func(seen *observed, _ plan.Decision) string {
		return unreachableLine(seen) + "; nothing is done meanwhile"
	}},
	plan.QuorumLost: {requeue: 2 * whileChanging, message: func(seen *observed, _ plan.Decision) string {
		line := "The quorum is lost: " + quorumLine(seen) + "; not serving: " + seen.notServing()
		if first := seen.list(func(m *observedMember) bool { return seen.facts.HoldsRepair(&m.Member) }); first != "" {
			line += "; what is down and outdated gets no newer Pod before these: " + first
		}
		u := &seen.facts.Update
		if waits := seen.list(func(m *observedMember) bool { return m.Lasting && m.Revision == plan.Outdated }); waits != "" && u.Canary > 0 && !u.Approved && seen.statefulSet != nil {
			line += "; these get a newer Pod once it is approved, with " + approveCommand(seen) + ": " + waits
		}
		return line
	}},
	plan.NoSingleLeader: {requeue: whileChanging, message: always("Waiting for the members to agree on one leader")},
	plan.NotCommitting: {requeue: whileChanging, costly: true, message: func(seen *observed, _ plan.Decision) string {
		return "There is a leader, but a new session was not committed in time through " + seen.list(seen.unproved)
	}},
	plan.VolumesNotBound: {requeue: 2 * whileChanging, message: func(seen *observed, _ plan.Decision) string {
		return "No volume claim was ever bound, and one of them cannot be. To start anew with other volumes: " +
			startAnew(seen.ensemble) + "; then create it again. " + seen.notServing()
	}},
	plan.BackupAwaited: {requeue: 2 * whileChanging, message: func(seen *observed, _ plan.Decision) string {
		return fmt.Sprintf("%s waits for the backup that the ensemble begins with: kubectl zk restore %s -f FILE",
			podName(seen.ensemble, plan.Voters, 0), seen.ensemble.Name) + seen.wayBack()
	}},
	plan.ScalingDown: {requeue: afterStep, message: func(seen *observed, d plan.Decision) string {
		return "Taking members out of the ensemble: " + seen.names(d)
	}},
	plan.DepartedVolumesLabelled: {requeue: afterStep, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("Labelling the volumes of %s, which has left the ensemble", seen.name(d))
	}},
	plan.DepartedPodsRemoved: {requeue: afterStep, message: func(_ *observed, d plan.Decision) string {
		return fmt.Sprintf("Ending the Pods of members that have left the ensemble: %d of them stay", d.Size)
	}},
	plan.DeletingDepartedVolumes: {requeue: afterStep, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("Deleting the volumes of %s, which has left the ensemble, as spec.storage.retention asks", seen.name(d))
	}},
	plan.ScalingUp: {requeue: afterStep, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("Starting new members: %d voters and %d observers are wanted", seen.facts.Groups[plan.Voters].Desired, d.ObserverReplicas)
	}},
	plan.JoinersNotReady: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string {
		return "Waiting for new members to follow in sync before they become members: " + seen.list(func(m *observedMember) bool {
			return !seen.facts.Listed(m.Group).Has(m.Ordinal)
		}) + seen.untilSpread()
	}},
	plan.PromotingMembers: {requeue: afterStep, message: func(seen *observed, d plan.Decision) string {
		return "Taking new members into the ensemble: " + seen.names(d)
	}},
	plan.SuperuserUnknown: {requeue: 2 * whileChanging, message: func(seen *observed, d plan.Decision) string {
		line := fmt.Sprintf("The members stay as they are: the leader does not know the super user of Secret %s, "+
			"and would refuse to change them", workload.SuperuserName(seen.ensemble.Name))
		if leader := seen.leader(); d.Stalled && leader != nil {
			line += "; no roll comes that restarts it: once every member serves in sync, kubectl delete pod " + leader.pod.Name
		}
		return line
	}},
	plan.RevisionUnknown:    {requeue: whileChanging, message: always("Waiting for Kubernetes to see the newest Pod template")},
	plan.EncryptionChanging: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string { return seen.encryption.String() }},
	plan.ClosingPlaintext:   {requeue: afterStep, message: always("Taking the client ports out of the committed configuration, so that members can close port 2181")},
	plan.ChangingServerLines: {requeue: afterStep, message: func(seen *observed, _ plan.Decision) string {
		return "Changing the server lines in /zookeeper/config to " + string(seen.ensemble.Spec.ServerLines)
	}},
	plan.RestartNeeded: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string {
		return "Some members were started with port 2181 open, or with other credentials than are specified; delete their Pods, one at a time: " +
			seen.list(needsRestart)
	}},
	plan.CertificateInvalid: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string {
		if unfit := seen.encryption.unfit; unfit != nil && len(seen.certificate.problems) == 0 {
			return "Members go on with the key that they have, since they cannot use " + unfit.Error()
		}
		line := "Members do not show clients what spec.tls.client asks for: " + seen.certificate.String()
		if seen.facts.Update.Uncertified {
			line += "; the others are not restarted before that is corrected, since they have a certificate"
		}
		return line
	}},
	plan.VersionDiffers: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string {
		return "The newest revision does not run ZooKeeper " + seen.ensemble.Spec.Version +
			"; correct spec.version or spec.image: " + seen.list(seen.wrongVersion)
	}},
	plan.UpdatePaused: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string {
		if seen.facts.Update.Withheld || seen.facts.UnlistsPorts {
			return "spec.update.paused keeps a newer template from the members"
		}
		if seen.facts.RewritesLines {
			return "spec.update.paused delays the change of spec.serverLines"
		}
		return "spec.update.paused keeps members from a newer revision; outdated: " + seen.outdated()
	}},
	plan.ApprovalNeeded: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string {
		return fmt.Sprintf("The canaries run revision %s; to roll the rest: %s; outdated: %s",
			seen.statefulSet.Status.UpdateRevision, approveCommand(seen), seen.outdated())
	}},
	plan.Settling: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string {
		if untried := seen.list(awaitsHandshake); untried != "" {
			return "Waiting for a TLS handshake before the next member, with " + untried + "; outdated: " + seen.outdated()
		}
		if unready := seen.list(seen.holdsRoll); unready != "" {
			return "Waiting for Pods to be Ready before the next member: " + unready + "; outdated: " + seen.outdated()
		}
		return "Waiting spec.update.settleSeconds before the next member; outdated: " + seen.outdated()
	}},
	plan.SecondBudget: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string {
		return fmt.Sprintf("PodDisruptionBudget %s selects this ensemble's Pods as well, and Kubernetes evicts no Pod of two budgets: "+
			"delete it, change its selector, or leave the Pods to it with spec.disruption.budget: None", seen.inTheWay(seen.facts.Update.SecondBudget))
	}},
	plan.WaitingForDNS: {requeue: whileChanging, message: waitingForDNS},
	plan.BudgetExhausted: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string {
		const waiting = "Waiting for the disruption budget to allow the next restart"
		if cut := seen.list(seen.cutOff); cut != "" {
			return waiting + "; Kubernetes keeps its room for two minutes for an eviction that was cut off: " + cut
		}
		if foreign := seen.inTheWay(seen.facts.Update.BudgetExhausted); foreign != "" {
			return waiting + ": PodDisruptionBudget " + foreign
		}
		return waiting
	}},
	plan.RestartingMember: {requeue: whileChanging, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("Restarting %s with the newest revision; outdated: %s", seen.name(d), seen.outdated())
	}},
	plan.RestartingLeader: {requeue: whileChanging, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("Restarting the leader %s with the newest revision, the last of the voters", seen.name(d))
	}},
	plan.LeaderHandover: {requeue: afterStep, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("The leader %s hands over, by another quorum port, before it is restarted as a follower", seen.name(d))
	}},
	plan.VolumeTooSmall: {requeue: whileChanging, message: func(seen *observed, d plan.Decision) string {
		return fmt.Sprintf("Expanding the volumes of %s", seen.name(d))
	}},
	plan.VolumeExpanding: {requeue: whileChanging, message: func(seen *observed, _ plan.Decision) string {
		return "Waiting for volumes to be expanded: " + seen.list(func(m *observedMember) bool { return m.Volumes == plan.VolumesGrowing })
	}},
	plan.VolumeNotExpandable: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string {
		return "Volumes are smaller than specified and their StorageClass does not allow expansion: set allowVolumeExpansion on the class, " +
			"or give each member a new volume: " + seen.list(func(m *observedMember) bool { return m.Volumes == plan.VolumesFixed })
	}},
	plan.AsSpecified: {requeue: whileSettled, message: func(seen *observed, _ plan.Decision) string { return "As specified: " + quorumLine(seen) }},
}

// approveCommand returns the command that approves the newest revision for all members.
func approveCommand(seen *observed) string {
	return fmt.Sprintf("kubectl annotate zke %s %s=%s --overwrite", seen.ensemble.Name, v1alpha1.AnnotationApprove, seen.statefulSet.Status.UpdateRevision)
}

// untilSpread explains why clients are not admitted while restored data is on a single disk, and what the
// user can do to skip the wait.
func (seen *observed) untilSpread() string {
	if !seen.facts.FromBackup || seen.record == nil {
		return ""
	}
	return fmt.Sprintf("; clients are let in once all voters have the data of the backup, or at once with a single copy of it: "+
		"kubectl zk scale %s --replicas=1", seen.ensemble.Name)
}

// inTheWay returns the name of a foreign PDB that blocks restarts in one of the groups, voters first, or "".
func (seen *observed) inTheWay(groups [2]bool) string {
	for g, is := range groups {
		if is && seen.foreignBudgets[g] != "" {
			return seen.foreignBudgets[g]
		}
	}
	return ""
}

// always returns a message function for a constant message.
func always(words string) func(*observed, plan.Decision) string {
	return func(*observed, plan.Decision) string { return words }
}
