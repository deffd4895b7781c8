package plan

import (
	"cmp"

	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// rule decides on an observation, or passes it on to the next rule.
type rule struct {
	name   string
	decide judgement
}

// judgement is what a rule says of an observation, and whether it decides.
type judgement func(*Observation) (Decision, bool)

// rules in the order in which they are tried; the first that decides wins. Their names
// are those of docs/design/reconciliation.md.
//
// Rules that forbid everything come first, but for the closing of a formation record: an
// object of somebody else may stand in the way of all other steps for as long as it
// likes, and while the record is open a disk that was lost could be given a vote. The
// record comes before every object that could start a server, because a server that
// starts without it could be given a vote that the record would have refused. A new life comes
// before repair, since it replaces every Pod anyway. Repair
// comes before the quorum, since it is the way out where there is none, and so do
// volumes, since a full disk can be the cause of the failure. The quorum comes before the members
// record, since only a quorum can say what is committed. A server that is none of the
// ensemble's is never recorded, so it comes before. The record comes before everything
// that depends on the membership.
//
// Voters that are certainly down may leave before all others are well; everything
// else waits for full health, and for a proof of it where a member is taken. Membership comes before the roll, because new Pods
// are of the newest revision anyway; where the servers would refuse to change it, it
// comes after the roll, which ends that. Waiting for members that never count for the
// quorum comes last, so that it never hides that an ensemble is unwell and never
// keeps a voter from being cared for.
var rules = []rule{
	{"paused", paused},
	{"record without an owner", recordOwnerless},
	{"formation open", formationOpen},
	{"name conflict", nameConflict},
	{"formation missing", formationMissing},
	{"invalid", invalid},
	{"stopped", stopped},
	{"migration completes", migrationCompletes},
	{"life ends", lifeEnds},
	{"life begins", lifeBegins},
	{"server stalled", serverStalled},
	{"put back", putBack},
	{"member down", memberDown},
	{"recreate failing Pod", recreateFailingPod},
	{"volume too small", volumeTooSmall},
	{"stuck in an outage", stuckInOutage},
	{"source votes", sourceVotes},
	{"quorum missing", quorumMissing},
	{"foreign member", foreignMember},
	{"members record", membersRecord},
	{"rollback", rollback},
	{"votes return", votesReturn},
	{"difference reported", differenceReported},
	{"permit repair", permitRepair},
	{"stuck beside a quorum", stuckBesideQuorum},
	{"member blocked", memberBlocked},
	{"repair loses data", repairDeletesData},
	{"Pod terminating", podTerminating},
	{"member replaced", memberReplaced},
	{"down voters leave", downVotersLeave},
	{"voters under repair", votersUnderRepair},
	{"members missing", membersMissing},
	{"diverged leader", divergedLeader},
	{"diverged and unprotected", divergedUnprotected},
	{"diverged", diverged},
	{"members differ", membersDiffer},
	{"source running", sourceRunning},
	{"credentials stale", credentialsStale},
	{"voters leave", leave(Voters)},
	{"voters shrink", shrink(Voters)},
	{"voters grow", grow(Voters)},
	{"recreate joiner's Pod", recreateJoinerPod},
	{"voters join", votersJoin},
	{"backup spread", backupSpread},
	{"observers leave", leave(Observers)},
	{"observers shrink", shrink(Observers)},
	{"observers grow", grow(Observers)},
	{"observers join", observersJoin},
	{"volumes unwanted", volumesUnwanted},
	{"unproved", unproved},
	{"outdated", outdated},
	{"template withheld", templateWithheld},
	{"recreate serving Pod", recreateServingPod},
	{"super user unknown", superuserUnknown},
	{"others under repair", othersUnderRepair},
	{"others missing", othersMissing},
	{"client ports listed", clientPortsListed},
	{"volumes small", volumesSmall},
	{"members unusable", membersUnusable},
	{"revision not settled", notRolledOut},
	{"encryption changing", encryptionChanging},
	{"certificate invalid", certificateInvalid},
	{"restart needed", restartNeeded},
}

// Next returns what to do about an observation.
func Next(o *Observation) Decision { return o.decideBy(rules) }

// decideBy is [Next] with a list of rules.
func (o *Observation) decideBy(rules []rule) Decision {
	d, _ := o.first(rules)
	if d.Apply {
		d.Open = o.holds(d)
	}
	return d
}

// Without is a decision whose step is not taken: all else stays as it would be without it.
func (o *Observation) Without(d Decision) Decision {
	d.Action = Wait
	if d.Apply {
		d.Open = o.holds(d)
	}
	return d
}

// RuleOf names the rule that decides about an observation, "" where none does because
// everything is as specified.
func RuleOf(o *Observation) string {
	_, name := o.first(rules)
	return name
}

// first is what the first rule that decides says, and its name.
func (o *Observation) first(rules []rule) (Decision, string) {
	for i := range rules {
		if d, decides := rules[i].decide(o); decides {
			return o.afterComparison(d), rules[i].name
		}
	}
	return o.decide(Done, AsSpecified), ""
}

// decide makes a decision that lets the ordinary objects be applied.
func (o *Observation) decide(kind Action, reason Reason) Decision {
	d := Decision{Action: kind, Reason: reason, Apply: !o.Invalid && !o.NameConflict, Replicas: o.unblocked(Voters, o.replicas()), ObserverReplicas: o.Groups[Observers].Live}
	if o.Stop || o.AwaitsLock || o.Life.Ends {
		d.Replicas = o.Groups[Voters].Live
	} else if o.needsEveryDisk() {
		d.ObserverReplicas = max(d.ObserverReplicas, o.unblocked(Observers, o.Record.Observers.Span()))
	}
	return d
}

// stalled is a wait that only a person can end.
func (o *Observation) stalled(reason Reason) Decision {
	d := o.decide(Wait, reason)
	d.Stalled = true
	return d
}

// late is a wait for members to come up, which is a person's business once they
// have taken longer than the spec allows.
func (o *Observation) late(reason Reason) Decision {
	if o.Update.Overdue {
		return o.stalled(ProgressDeadlineExceeded)
	}
	return o.decide(Wait, reason)
}

// replicas is never less than what the StatefulSet has, what is on record, or
// what has volumes that are not those of members that left: these members come
// back first, whatever spec.replicas says and whoever scaled the StatefulSet
// down. Before anything is on record the founders count.
func (o *Observation) replicas() int32 {
	known := o.Life.Founder + o.Founders
	if m := o.membership(); m != nil {
		known = m.Voters.Span()
	}
	return cmp.Or(max(known, o.VolumeSpan, o.Groups[Voters].Live), o.Groups[Voters].Desired)
}

// unblocked is a size of the StatefulSet of a group, or where it would start a
// member on a volume of somebody else, the largest below that does not.
func (o *Observation) unblocked(g Group, size int32) int32 {
	blocked := o.Groups[g].Blocked & from(o.Groups[g].Live) & UpTo(size)
	if blocked == 0 {
		return size
	}
	return blocked.first()
}

// memberBlocked says that a member that there was cannot be started again.
func memberBlocked(o *Observation) (Decision, bool) {
	return o.stalled(NameConflict), o.unblocked(Voters, o.replicas()) < o.replicas()
}

func paused(o *Observation) (Decision, bool) {
	return Decision{Action: Wait, Reason: Paused}, o.Paused
}

// nameConflict applies no object while one of their names is taken, and only maintains the members.
func nameConflict(o *Observation) (Decision, bool) {
	if !o.NameConflict {
		return Decision{}, false
	}
	return o.maintain(NameConflict), true
}

// invalid keeps an invalid spec from reaching the members, and only maintains them.
func invalid(o *Observation) (Decision, bool) {
	if !o.Invalid {
		return Decision{}, false
	}
	return o.maintain(InvalidSpec), true
}

// stopped ends all members, the observers first. Their volumes and all records
// stay, from which the same members are started again.
func stopped(o *Observation) (Decision, bool) {
	if !o.Stop {
		return Decision{}, false
	}
	if d, decides := o.endPods(Stopping, Observers, Voters); decides {
		return d, true
	}
	if o.count(func(m *Member) bool { return m.Pod != NoPod }) > 0 {
		return o.decide(Wait, PodTerminating), true
	}
	return o.decide(Wait, Stopped), true
}

// endPods scales the StatefulSets of some groups to nothing, in their order, and decides until that is done.
// It does not begin while too few volumes would stay for a quorum; what has begun cannot be held.
func (o *Observation) endPods(reason Reason, order ...Group) (Decision, bool) {
	if o.Groups[Voters].Live > 0 && o.dataAtRisk(o.Voters()) {
		return o.stalled(VolumesTerminating), true
	}
	for _, g := range order {
		if o.Groups[g].Live > 0 {
			d := o.decide(Shrink, reason)
			d.Group = g
			return d, true
		}
	}
	return Decision{}, false
}

// quorumMissing waits for one leader that provably commits with a majority.
func quorumMissing(o *Observation) (Decision, bool) {
	missing := o.QuorumMissing()
	if missing != "" {
		for _, first := range []judgement{memberBlocked, repairDeletesData, majorityLost} {
			if d, told := first(o); told {
				return d, true
			}
		}
	}
	switch missing {
	case Forming:
		if o.Unbound {
			return o.stalled(VolumesNotBound), true
		}
		if o.BackupAwaited {
			return o.stalled(BackupAwaited), true
		}
		return o.late(Forming), true
	case RecordUnreadable:
		return o.stalled(RecordUnreadable), true
	default:
		return o.decide(Wait, missing), missing != ""
	}
}

// membersRecord writes down what the servers committed before anything can
// depend on it: members start from the record when their own disk cannot be
// trusted. An older one replaces the record only where what is on record can never
// be committed again.
func membersRecord(o *Observation) (Decision, bool) {
	if o.Committed != nil && o.Unreadable {
		return o.decide(RecordMembers, RecordUnreadable), true
	}
	if o.Committed != nil && (o.Record == nil || o.Committed.Version > o.Record.Version) {
		return o.decide(RecordMembers, MembershipChanged), true
	}
	if o.Committed != nil && o.Committed.Version < o.Record.Version {
		if o.recordIsLost() {
			// A server that is on record only is not to be started for it.
			return Decision{Action: RecordMembers, Reason: RecordAhead}, true
		}
		return o.stalled(RecordAhead), true
	}
	return o.decide(Wait, MembershipUnread), o.Record == nil || o.RecordSuspect && !o.certain()
}

// recordIsLost reports whether what is on record is lost for certain, and not only
// unknown to those that serve: a majority of its voters votes in an older
// configuration now. The record was committed by a majority of them as well, so a
// disk of both has been put back; and the others, who may still know it, are too few
// to bring it about without these.
func (o *Observation) recordIsLost() bool {
	voters := o.Record.Voters
	voting := o.set(func(m *Member) bool { return o.votes(m) && m.Pod == Present })
	return (voters & o.Committed.Voters & voting).Len() >= zkconfig.Majority(voters.Len())
}

// podTerminating lets no step begin while the last one is not over. The Pods of departed
// members hold back no step, and the Pods of observers only steps for other observers.
func podTerminating(o *Observation) (Decision, bool) {
	return o.decide(Wait, PodTerminating), o.count(o.leaves) > 0
}

// membersMissing waits until every voter serves in sync.
func membersMissing(o *Observation) (Decision, bool) {
	return o.late(MembersNotServing), !o.healthyBut(0)
}

// othersMissing waits for the members that do not count for the quorum, and for the
// Pods of departed members.
func othersMissing(o *Observation) (Decision, bool) {
	if o.count(func(m *Member) bool { return m.Pod != NoPod && !o.Wanted(m) || o.terminating(m) }) > 0 {
		return o.decide(Wait, PodTerminating), true
	}
	for _, g := range []Group{Voters, Observers} {
		listed, serving := o.Listed(g), o.set(func(m *Member) bool { return m.Group == g && serves(m) })
		switch {
		case UpTo(o.Groups[g].Desired)&^listed != 0:
			return o.late(JoinersNotReady), true
		case listed&^serving != 0:
			return o.late(MembersNotServing), true
		}
	}
	return Decision{}, false
}
