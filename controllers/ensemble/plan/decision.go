package plan

// Action is what is to be done. The zero value does nothing.
type Action uint8

const (
	// Wait does nothing now; the decision's reason says what is waited for.
	Wait Action = iota
	// Done means that everything is as specified.
	Done
	// Prove opens a new session through each of Members, voters all of them, and
	// decides again with what came of it. It is the step of the decision's reason
	// that waits for that.
	Prove
	// OpenFormation creates the formation record: open, or where the ensemble begins with
	// a backup closed and with one server. It fails where one exists.
	OpenFormation
	// CloseFormation closes the formation record permanently, or creates it closed. Where
	// the ensemble begins with a backup, it notes that this is over.
	CloseFormation
	// BeginLife writes a new life into the formation record, with the server of Ordinal as
	// its first and only voter.
	BeginLife
	// RecordMembers writes the members record from the committed configuration.
	RecordMembers
	// ReplacePod deletes the Pod of a member that is certainly down or stuck, so that its
	// StatefulSet creates it anew.
	ReplacePod
	// RestartMember evicts the Pod of a member that serves, so that its
	// StatefulSet creates it anew.
	RestartMember
	// HandOver changes the quorum port of the leader, which makes another voter
	// lead while this one stays a voter.
	HandOver
	// RemoveMembers takes members out of the committed configuration.
	RemoveMembers
	// AddMembers makes members voters, or observers.
	AddMembers
	// UnlistClientPorts takes the client ports out of the committed configuration. Each server
	// listens where its own zoo.cfg says from its next start on.
	UnlistClientPorts
	// MarkDeparted labels the volume claims of a member that left.
	MarkDeparted
	// DeleteVolumes deletes the volume claims of a member that left.
	DeleteVolumes
	// ExpandVolumes asks for larger volumes for one member.
	ExpandVolumes
	// Grow raises the replicas of a StatefulSet.
	Grow
	// Shrink lowers the replicas of a StatefulSet.
	Shrink
	// RewriteServerLines adds the client ports to the committed configuration, or removes them.
	RewriteServerLines
	// PermitRepair lets a member that runs no server move its files aside and copy the leader's data.
	PermitRepair
	// ScheduleRepair tells the agent of a diverged member to request a repair at its next start.
	ScheduleRepair
	// ReplaceVolumes removes the Pod of a member and deletes its PVCs, so that it gets empty ones.
	ReplaceVolumes
	// CutOver replaces all servers of a migration's source with Members.
	CutOver
	// RollBack replaces all members with the servers of a migration's source.
	RollBack
	// CompleteMigration removes the source from the formation record.
	CompleteMigration
	// RestartServer has the agent of a server that makes no progress exit, so that its container restarts.
	RestartServer
)

// names are those of events and logs.
var names = [...]string{
	Wait:               "Wait",
	Done:               "Done",
	Prove:              "Prove",
	OpenFormation:      "OpenFormation",
	CloseFormation:     "CloseFormation",
	BeginLife:          "BeginLife",
	RecordMembers:      "RecordMembers",
	ReplacePod:         "ReplacePod",
	RestartMember:      "RestartMember",
	HandOver:           "HandOver",
	RemoveMembers:      "RemoveMembers",
	AddMembers:         "AddMembers",
	UnlistClientPorts:  "UnlistClientPorts",
	MarkDeparted:       "MarkDeparted",
	DeleteVolumes:      "DeleteVolumes",
	ExpandVolumes:      "ExpandVolumes",
	Grow:               "Grow",
	Shrink:             "Shrink",
	RewriteServerLines: "RewriteServerLines",
	PermitRepair:       "PermitRepair",
	ScheduleRepair:     "ScheduleRepair",
	ReplaceVolumes:     "ReplaceVolumes",
	CutOver:            "CutOver",
	RollBack:           "RollBack",
	CompleteMigration:  "CompleteMigration",
	RestartServer:      "RestartServer",
}

// String names the kind as events and logs do.
func (k Action) String() string { return names[k] }

// Steps are all actions that are steps: all but [Wait] and [Done].
func Steps() []Action {
	var steps []Action
	for action := range Action(len(names)) {
		if action != Wait && action != Done {
			steps = append(steps, action)
		}
	}
	return steps
}

// Reason says in one word why a decision was taken. Each is explained in
// docs/operations/steps.md.
type Reason string

// The reasons, in the order in which they are explained.
const (
	Paused                   Reason = "Paused"                   // spec.mode is Pause
	NameConflict             Reason = "NameConflict"             // a needed object belongs to something else
	InvalidSpec              Reason = "InvalidSpec"              // the specification cannot be carried out
	Stopping                 Reason = "Stopping"                 // spec.mode is Stop and members still run
	Stopped                  Reason = "Stopped"                  // spec.mode is Stop and nothing runs
	VolumesTerminating       Reason = "VolumesTerminating"       // volume claims are being deleted, and what is asked for would lose their data
	FormationStarts          Reason = "FormationStarts"          // nothing remains of an earlier ensemble
	RecordRestored           Reason = "RecordRestored"           // something remains, so no blank disk may vote
	ObjectsAdopted           Reason = "ObjectsAdopted"           // an object of the ensemble has no owner, as after a restore
	FormationCompleted       Reason = "FormationCompleted"       // a majority has its grant, or a member serves
	Forming                  Reason = "Forming"                  // the first servers are starting
	VolumesNotBound          Reason = "VolumesNotBound"          // no volume claim was ever bound, and one cannot be
	BackupAwaited            Reason = "BackupAwaited"            // the first server waits for the backup that the ensemble begins with
	RestoreBegins            Reason = "RestoreBegins"            // a person asks for a backup in place of the data
	RecoveryBegins           Reason = "RecoveryBegins"           // a person asks to go on from one disk
	LifeEnds                 Reason = "LifeEnds"                 // all Pods go before a new life gets its first
	PodTerminating           Reason = "PodTerminating"           // a Pod is still going away
	MemberDown               Reason = "MemberDown"               // a member is certainly down and a new Pod may heal it
	MemberStuck              Reason = "MemberStuck"              // a member runs an older template and has not served for too long
	RestartingServer         Reason = "RestartingServer"         // a running server makes no progress
	RepairingMember          Reason = "RepairingMember"          // a member moves its files aside and copies the leader's data
	RepairScheduled          Reason = "RepairScheduled"          // a diverged member is restarted for a repair
	RepairNeeded             Reason = "RepairNeeded"             // a member has corrupt files and is not repaired automatically
	ComparingMembers         Reason = "ComparingMembers"         // the members' trees are compared before data is copied or removed
	ComparisonFailed         Reason = "ComparisonFailed"         // the members' trees must be compared and cannot be
	MembersDiffer            Reason = "MembersDiffer"            // the members have different data and are not repaired automatically
	MembersNotServing        Reason = "MembersNotServing"        // a majority serves, but not every member
	ProgressDeadlineExceeded Reason = "ProgressDeadlineExceeded" // a member of the newest revision did not come up in time
	MembershipChanged        Reason = "MembershipChanged"        // the servers committed another membership than is on record
	MembershipUnread         Reason = "MembershipUnread"         // the committed membership could not be read
	RecordAhead              Reason = "RecordAhead"              // the members record is newer than what the servers committed
	ForeignMember            Reason = "ForeignMember"            // the servers committed a server that is none of the ensemble's
	RecordUnreadable         Reason = "RecordUnreadable"         // a record cannot be read, and is written anew where that is safe
	MembersUnreachable       Reason = "MembersUnreachable"       // those that cannot be reached may be a quorum, or lead one
	QuorumLost               Reason = "QuorumLost"               // certainly fewer than a majority of the voters serve
	MajorityLost             Reason = "MajorityLost"             // certainly fewer than a majority of the voters have data
	NoSingleLeader           Reason = "NoSingleLeader"           // the members do not agree on one leader
	NotCommitting            Reason = "NotCommitting"            // there is a leader, but it did not prove that it commits
	ScalingDown              Reason = "ScalingDown"              // members are no longer wanted
	DepartedVolumesLabelled  Reason = "DepartedVolumesLabelled"  // a member has left and its volumes must say so
	DepartedPodsRemoved      Reason = "DepartedPodsRemoved"      // members have left and their Pods can go
	DeletingDepartedVolumes  Reason = "DeletingDepartedVolumes"  // a member has left and its volumes are not to be retained
	ScalingUp                Reason = "ScalingUp"                // more members are wanted
	JoinersNotReady          Reason = "JoinersNotReady"          // new members do not follow in sync yet
	PromotingMembers         Reason = "PromotingMembers"         // new members follow in sync
	SuperuserUnknown         Reason = "SuperuserUnknown"         // the servers would refuse to change the membership
	RevisionUnknown          Reason = "RevisionUnknown"          // the StatefulSet's controller has not seen the newest template, or that all run it
	EncryptionChanging       Reason = "EncryptionChanging"       // the members do not speak with one another yet as is specified
	ClosingPlaintext         Reason = "ClosingPlaintext"         // TLS is required of clients, and the committed configuration names their ports
	ChangingServerLines      Reason = "ChangingServerLines"      // the server lines do not have the specified form
	RestartNeeded            Reason = "RestartNeeded"            // a server lets in other clients than its Pod says
	LoadingCredentials       Reason = "LoadingCredentials"       // a member restarts to load corrected credentials
	CertificateInvalid       Reason = "CertificateInvalid"       // members cannot show clients the certificate that is specified
	VersionDiffers           Reason = "VersionDiffers"           // the newest revision runs another version than the specified one
	UpdatePaused             Reason = "UpdatePaused"             // spec.update.paused holds a newer template back
	ApprovalNeeded           Reason = "ApprovalNeeded"           // the canaries run and nobody has approved yet
	Settling                 Reason = "Settling"                 // a member came back only a moment ago
	SecondBudget             Reason = "SecondBudget"             // another disruption budget makes evictions impossible
	WaitingForDNS            Reason = "WaitingForDNS"            // voters do not resolve one another to their current Pod IPs yet
	PeerUnreachable          Reason = "PeerUnreachable"          // a voter cannot connect to the peer ports of another
	BudgetExhausted          Reason = "BudgetExhausted"          // the disruption budget allows nothing now
	RestartingMember         Reason = "RestartingMember"         // a member runs an older template
	RestartingLeader         Reason = "RestartingLeader"         // only the leader runs an older template
	LeaderHandover           Reason = "LeaderHandover"           // the leader is next and hands over first
	VolumeTooSmall           Reason = "VolumeTooSmall"           // a volume is smaller than specified
	VolumeExpanding          Reason = "VolumeExpanding"          // a volume is being expanded
	VolumeNotExpandable      Reason = "VolumeNotExpandable"      // a volume is too small and its class cannot expand it
	ReplacingMember          Reason = "ReplacingMember"          // a user asked for new volumes for a member
	Joining                  Reason = "Joining"                  // members are starting as non-voting followers of a source
	ReconfigDisabled         Reason = "ReconfigDisabled"         // the source cannot change its membership
	FollowingSource          Reason = "Following"                // all members follow the source, and no cutover is requested
	SourceCanRestart         Reason = "SourceCanRestart"         // the source's StatefulSet could recreate its Pods
	CutoverBlocked           Reason = "CutoverBlocked"           // a precondition of the cutover is not met
	CuttingOver              Reason = "CuttingOver"              // the members replace the source's voters
	SourceRunning            Reason = "SourceRunning"            // the members vote, and the source's Pods still exist
	RollingBack              Reason = "RollingBack"              // the votes are to return to the source
	RolledBack               Reason = "RolledBack"               // the source votes again
	MigrationCompleted       Reason = "MigrationCompleted"       // the members vote, and the source's Pods are gone
	AsSpecified              Reason = "AsSpecified"              // everything is as specified
)

// Decision is what to do next, and why.
type Decision struct {
	Action Action
	Reason Reason
	// Group and Ordinal name the member that a step is about. Steps that are
	// about several of a group name them in Members.
	Group   Group
	Ordinal int32
	Members Set
	// Size is what Shrink leaves of the StatefulSet of Group.
	Size int32
	// Apply says that the ordinary objects may be brought up to date.
	Apply bool
	// Replicas and ObserverReplicas are what the StatefulSets are to ask for when
	// Apply is set. They are never less than what they ask for already.
	Replicas, ObserverReplicas int32
	// PutBack says of ReplacePod and RestartMember that the new Pod gets the revision that all members
	// ran last, unless the newest is proven and not held back.
	PutBack bool
	// Open says of each group whether its StatefulSet makes Pods anew with the newest
	// revision, when Apply is set.
	Open [2]bool
	// Stalled says that only a person can make progress possible.
	Stalled bool
	// Blocked is InvalidSpec or NameConflict if the decision only maintains the members, because the
	// spec cannot be applied.
	Blocked Reason
	// Problem is what ReplacePod or RestartMember is to solve. The attempt is recorded first.
	Problem PodProblem
}

// Reasons returns every reason, in the order in which they are explained.
func Reasons() []Reason {
	return []Reason{
		Paused, NameConflict, InvalidSpec, Stopping, Stopped, VolumesTerminating,
		FormationStarts, RecordRestored, ObjectsAdopted, FormationCompleted, Forming, VolumesNotBound, BackupAwaited,
		RestoreBegins, RecoveryBegins, LifeEnds,
		PodTerminating, MemberDown, MemberStuck, RestartingServer, RepairingMember, RepairScheduled, RepairNeeded,
		ComparingMembers, ComparisonFailed, MembersDiffer, MembersNotServing, ProgressDeadlineExceeded,
		MembershipChanged, MembershipUnread, RecordAhead, ForeignMember, RecordUnreadable,
		MembersUnreachable, QuorumLost, MajorityLost, NoSingleLeader, NotCommitting,
		ScalingDown, DepartedVolumesLabelled, DepartedPodsRemoved, DeletingDepartedVolumes, ScalingUp, JoinersNotReady, PromotingMembers,
		SuperuserUnknown,
		RevisionUnknown, EncryptionChanging, ClosingPlaintext, ChangingServerLines, RestartNeeded, CertificateInvalid, LoadingCredentials,
		VersionDiffers, UpdatePaused, ApprovalNeeded, Settling, SecondBudget, WaitingForDNS, PeerUnreachable, BudgetExhausted,
		RestartingMember, RestartingLeader, LeaderHandover,
		VolumeTooSmall, VolumeExpanding, VolumeNotExpandable, ReplacingMember,
		Joining, ReconfigDisabled, FollowingSource, SourceCanRestart, CutoverBlocked, CuttingOver, SourceRunning, RollingBack, RolledBack, MigrationCompleted,
		AsSpecified,
	}
}
