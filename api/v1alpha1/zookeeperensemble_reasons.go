package v1alpha1

// Condition types.
const (
	// ConditionAvailable is true while a majority of the voters is serving and verifiably
	// commits writes. It is false when the servers or Kubernetes show that no majority is
	// serving, or when no member has the credentials to accept a client. It is unknown while
	// unreachable members could form a majority.
	ConditionAvailable = "Available"
	// ConditionReady is true when the ensemble matches its spec and, unless it is stopped,
	// clients can connect through the client Service.
	ConditionReady = "Ready"
	// ConditionReconciling is true while a change or repair is in progress.
	ConditionReconciling = "Reconciling"
	// ConditionStalled is true when the operator cannot continue without manual action.
	ConditionStalled = "Stalled"
	// ConditionFaultTolerant is true when the quorum survives the loss of any one node. It
	// does not affect Ready.
	ConditionFaultTolerant = "FaultTolerant"
	// ConditionConsistent is true when no serving member's data is known to differ from the
	// leader's. While it is false, a running ensemble is not Ready.
	ConditionConsistent = "Consistent"
	// ConditionSecure is true when no server accepts plaintext connections from the network or
	// unauthenticated clients. It is present only if the spec has tls or authentication, and
	// does not affect Ready.
	ConditionSecure = "Secure"
	// ConditionBackedUp is true when the store contains everything that spec.backup requires.
	// It is present only if the spec has backup, and does not affect Ready.
	ConditionBackedUp = "BackedUp"
	// ConditionResourcePressure is true when a member is running out of disk space, heap or
	// memory, or its heap is too large for its memory limit. It does not affect Ready.
	ConditionResourcePressure = "ResourcePressure"
)

// Conditions lists all condition types that the operator sets on an ensemble.
var Conditions = []string{
	ConditionAvailable, ConditionReady, ConditionReconciling, ConditionStalled, ConditionFaultTolerant, ConditionSecure, ConditionBackedUp,
	ConditionResourcePressure, ConditionConsistent, ConditionMigrated,
}

// Reasons that describe what the operator is doing or waiting for. They appear in Ready,
// Reconciling and Stalled, and those about the quorum also in Available.
const (
	// ReasonPaused means that spec.mode is Pause.
	ReasonPaused = "Paused"
	// ReasonNameConflict means that an object with a name that the ensemble needs exists and
	// belongs to something else. The operator does not modify it.
	ReasonNameConflict = "NameConflict"
	// ReasonInvalidSpec means that the spec cannot be applied. Repairs continue. The
	// message gives the field, the cause and the fix.
	ReasonInvalidSpec = "InvalidSpec"
	// ReasonStopping means that spec.mode is Stop and the servers are shutting down.
	ReasonStopping = "Stopping"
	// ReasonStopped means that spec.mode is Stop and no server is running. All data is kept.
	ReasonStopped = "Stopped"
	// ReasonVolumesTerminating means that PVCs are being deleted and the requested change
	// would lose their data. The message lists the PVCs and the fix.
	ReasonVolumesTerminating = "VolumesTerminating"
	// ReasonFormationStarts means that no earlier ensemble with this name left any state, so a
	// new one is bootstrapped on empty volumes.
	ReasonFormationStarts = "FormationStarts"
	// ReasonRecordRestored means that the formation record of an existing ensemble was missing
	// and is recreated as closed.
	ReasonRecordRestored = "RecordRestored"
	// ReasonObjectsAdopted means that the ensemble adopted objects that had its labels but no
	// owner, for example after a cluster restore. An adopted formation record is closed.
	ReasonObjectsAdopted = "ObjectsAdopted"
	// ReasonFormationCompleted means that the initial bootstrap is complete and the formation
	// record is closed. Members with empty volumes can no longer vote.
	ReasonFormationCompleted = "FormationCompleted"
	// ReasonForming means that the initial members are starting.
	ReasonForming = "Forming"
	// ReasonVolumesNotBound means that no PVC has ever been bound and one of them cannot be.
	// The message gives the PVC's error and the commands to start over.
	ReasonVolumesNotBound = "VolumesNotBound"
	// ReasonBackupAwaited means that the first member is waiting for a backup file to be
	// uploaded. The message gives the command.
	ReasonBackupAwaited = "BackupAwaited"
	// ReasonRestoringArchive means that a Job is downloading the backup in
	// spec.bootstrap.archive and sending it to the first member.
	ReasonRestoringArchive = "RestoringArchive"
	// ReasonArchiveNotRestored means that the restore Job failed. The message comes from the
	// Job.
	ReasonArchiveNotRestored = "ArchiveNotRestored"
	// ReasonRestoreBegins means that the members are being stopped for an in-place restore.
	ReasonRestoreBegins = "RestoreBegins"
	// ReasonRecoveryBegins means that the members are being stopped to recover from one
	// member's volume.
	ReasonRecoveryBegins = "RecoveryBegins"
	// ReasonLifeEnds means that a restore or recovery is waiting for the Pods of the previous
	// data generation to terminate.
	ReasonLifeEnds = "LifeEnds"
	// ReasonPodTerminating means that a Pod is still terminating.
	ReasonPodTerminating = "PodTerminating"
	// ReasonMemberDown means that the Pod of a member that is confirmed down is being
	// replaced.
	ReasonMemberDown = "MemberDown"
	// ReasonMemberStuck means that the Pod of a member that runs an outdated revision and does
	// not serve is being replaced.
	ReasonMemberStuck = "MemberStuck"
	// ReasonRestartingServer means that a server that makes no progress is being restarted in its Pod.
	ReasonRestartingServer = "RestartingServer"
	// ReasonRepairingMember means that a member moves its files aside and copies the data from
	// the leader, or waits for its turn to do so.
	ReasonRepairingMember = "RepairingMember"
	// ReasonRepairScheduled means that a member whose data has diverged is being restarted for
	// a repair.
	ReasonRepairScheduled = "RepairScheduled"
	// ReasonRepairNeeded means that a member has corrupt files and is not repaired
	// automatically. The message gives the cause and the command.
	ReasonRepairNeeded = "RepairNeeded"
	// ReasonComparingMembers means that the members' trees are being compared before data is
	// copied or removed.
	ReasonComparingMembers = "ComparingMembers"
	// ReasonComparisonFailed means that the members' trees must be compared and cannot be.
	ReasonComparisonFailed = "ComparisonFailed"
	// ReasonMembersDiffer means that the members have different data and are not repaired
	// automatically.
	ReasonMembersDiffer = "MembersDiffer"
	// ReasonMembersNotServing means that a majority is serving, but some members are not.
	ReasonMembersNotServing = "MembersNotServing"
	// ReasonEndpointsNotReady means that all members are serving, but the client Service does
	// not route to all of them yet.
	ReasonEndpointsNotReady = "EndpointsNotReady"
	// ReasonProgressDeadlineExceeded means that an updated or new member did not start serving
	// within spec.update.progressDeadlineSeconds.
	ReasonProgressDeadlineExceeded = "ProgressDeadlineExceeded"
	// ReasonMembershipChanged means that the servers committed a new membership, which is
	// being saved in the members record.
	ReasonMembershipChanged = "MembershipChanged"
	// ReasonMembershipUnread means that the committed membership could not be read from the
	// servers.
	ReasonMembershipUnread = "MembershipUnread"
	// ReasonRecordAhead means that the members record is newer than the committed membership,
	// for example after volumes were restored to an older state.
	ReasonRecordAhead = "RecordAhead"
	// ReasonForeignMember means that the dynamic configuration contains a server that the
	// operator does not manage. Rolling updates and scaling wait until a user removes it.
	ReasonForeignMember = "ForeignMember"
	// ReasonRecordUnreadable means that the formation record or the members record cannot be
	// parsed. It is rewritten if that is safe. The message gives the ConfigMap, the key and
	// the fix.
	ReasonRecordUnreadable = "RecordUnreadable"
	// ReasonMembersUnreachable means that no member responds, or that the unreachable members
	// could form a quorum or include the leader. They may still be serving.
	ReasonMembersUnreachable = "MembersUnreachable"
	// ReasonQuorumLost means that fewer than a majority of the voters are serving, and that
	// this is confirmed.
	ReasonQuorumLost = "QuorumLost"
	// ReasonMajorityLost means that too few voters have data to form a quorum. A user must
	// bring back a volume, recover from a remaining one or restore a backup.
	ReasonMajorityLost = "MajorityLost"
	// ReasonNoSingleLeader means that the members do not agree on one leader.
	ReasonNoSingleLeader = "NoSingleLeader"
	// ReasonNotCommitting means that there is a leader, but a test session was not committed.
	ReasonNotCommitting = "NotCommitting"
	// ReasonScalingDown means that a reconfiguration is removing members.
	ReasonScalingDown = "ScalingDown"
	// ReasonDepartedVolumesLabelled means that the PVCs of removed members are being labeled
	// as having stale data.
	ReasonDepartedVolumesLabelled = "DepartedVolumesLabelled"
	// ReasonDepartedPodsRemoved means that the Pods of removed members are being deleted,
	// after the servers confirmed the removal.
	ReasonDepartedPodsRemoved = "DepartedPodsRemoved"
	// ReasonDeletingDepartedVolumes means that the PVCs of a removed member are being deleted,
	// as spec.storage.retention specifies.
	ReasonDeletingDepartedVolumes = "DeletingDepartedVolumes"
	// ReasonScalingUp means that the Pods of new members are being created. They do not vote
	// yet.
	ReasonScalingUp = "ScalingUp"
	// ReasonJoinersNotReady means that new members are not in sync yet and cannot become
	// voters.
	ReasonJoinersNotReady = "JoinersNotReady"
	// ReasonPromotingMembers means that a reconfiguration is adding the new members.
	ReasonPromotingMembers = "PromotingMembers"
	// ReasonSuperuserUnknown means that the leader was started with superuser credentials that
	// differ from the Secret, so it would reject a reconfiguration.
	ReasonSuperuserUnknown = "SuperuserUnknown"
	// ReasonRevisionUnknown means that the StatefulSet controller has not yet observed the
	// latest Pod template, or not yet recorded that all members run it.
	ReasonRevisionUnknown = "RevisionUnknown"
	// ReasonEncryptionChanging means that the members are transitioning to the mode in
	// spec.tls.quorum, or that their key is being generated.
	ReasonEncryptionChanging = "EncryptionChanging"
	// ReasonClosingPlaintext means that the client ports are being removed from the dynamic
	// configuration, so that the next rolling update can close port 2181.
	ReasonClosingPlaintext = "ClosingPlaintext"
	// ReasonChangingServerLines means that the server lines are being converted to the format
	// in spec.serverLines.
	ReasonChangingServerLines = "ChangingServerLines"
	// ReasonRestartNeeded means that a member must restart to apply the specified client
	// access settings.
	ReasonRestartNeeded = "RestartNeeded"
	// ReasonCertificateInvalid means that members cannot use the certificate in
	// spec.tls.client.secretName, the client CA bundle, or the key in
	// spec.tls.quorum.secretName. They keep using the previous ones. The message gives the
	// cause, which can also be invalid SASL credentials of a running server.
	ReasonCertificateInvalid = "CertificateInvalid"
	// ReasonLoadingCredentials means that a member restarts to load credentials that were
	// missing or invalid.
	ReasonLoadingCredentials = "LoadingCredentials"
	// ReasonVersionDiffers means that an updated member reports a version other than
	// spec.version, because the image contains a different one.
	ReasonVersionDiffers = "VersionDiffers"
	// ReasonUpdatePaused means that spec.update.paused is holding back a rolling update.
	ReasonUpdatePaused = "UpdatePaused"
	// ReasonApprovalNeeded means that the canary members (spec.update.canary) run the latest
	// revision, which now needs manual approval.
	ReasonApprovalNeeded = "ApprovalNeeded"
	// ReasonSettling means that the ensemble has not yet been fully healthy for
	// spec.update.settleSeconds.
	ReasonSettling = "Settling"
	// ReasonWaitingForDNS means that the voters do not yet resolve one another to their
	// current Pod IPs, so no voter is restarted, removed or added.
	ReasonWaitingForDNS = "WaitingForDNS"
	// ReasonPeerUnreachable means that a voter cannot connect to the election or quorum port of
	// another, so no voter is restarted, removed or added.
	ReasonPeerUnreachable = "PeerUnreachable"
	// ReasonSecondBudget means that another PodDisruptionBudget selects member Pods, which
	// makes Kubernetes reject every eviction.
	ReasonSecondBudget = "SecondBudget"
	// ReasonBudgetExhausted means that the PodDisruptionBudget currently allows no disruption.
	ReasonBudgetExhausted = "BudgetExhausted"
	// ReasonRestartingMember means that a follower or observer is restarting to apply the
	// latest Pod template.
	ReasonRestartingMember = "RestartingMember"
	// ReasonRestartingLeader means that the leader is restarting, as the last voter, to apply
	// the latest Pod template.
	ReasonRestartingLeader = "RestartingLeader"
	// ReasonLeaderHandover means that the leader is transferring leadership before it
	// restarts.
	ReasonLeaderHandover = "LeaderHandover"
	// ReasonVolumeTooSmall means that a PVC is smaller than specified and is being resized.
	ReasonVolumeTooSmall = "VolumeTooSmall"
	// ReasonVolumeExpanding means that a PVC was resized, but its volume has not been expanded
	// yet.
	ReasonVolumeExpanding = "VolumeExpanding"
	// ReasonVolumeNotExpandable means that a volume is smaller than specified and its
	// StorageClass does not allow expansion.
	ReasonVolumeNotExpandable = "VolumeNotExpandable"
	// ReasonReplacingMember means that the Pod and PVCs of a member are being deleted, as a user
	// requested, so that it gets empty volumes.
	ReasonReplacingMember = "ReplacingMember"
	// ReasonAsSpecified means that the ensemble matches its spec.
	ReasonAsSpecified = "AsSpecified"
)

// Other reasons of conditions and events.
const (
	// ReasonQuorumServes means that a majority of the voters is serving and commits writes.
	ReasonQuorumServes = "QuorumServes"
	// ReasonNoUsableMember means that the quorum works, but no member has the certificates or
	// SASL credentials to accept a client.
	ReasonNoUsableMember = "NoUsableMember"
	// ReasonObserveFailed means that the operator could not read the ensemble's state. The
	// message contains the error.
	ReasonObserveFailed = "ObserveFailed"
	// ReasonOtherOperator means that another operator manages the ensemble, so this one does
	// not reconcile it. The message gives the command to transfer it.
	ReasonOtherOperator = "OtherOperator"
	// ReasonWriteRefused means that the API server rejected a write by the operator. The
	// message contains the error.
	ReasonWriteRefused = "WriteRefused"
	// ReasonObjectsTerminating means that objects of the ensemble, or its namespace, are being
	// deleted. The operator stops updating them and recreates them once they are gone.
	ReasonObjectsTerminating = "ObjectsTerminating"
	// ReasonReconfigRefused means that the servers rejected a reconfiguration. The message
	// contains their error.
	ReasonReconfigRefused = "ReconfigRefused"
	// ReasonSpecWarning means that the spec is valid but risky, that an admission policy
	// modifies the operator's objects, or that a PVC is being deleted.
	ReasonSpecWarning = "SpecWarning"
	// ReasonQuorumSpread means that the quorum survives the loss of any one node and, if
	// voters are spread across zones, of any one zone.
	ReasonQuorumSpread = "QuorumSpread"
	// ReasonQuorumInOnePlace means that the loss of one node or zone would cause a loss of
	// quorum.
	ReasonQuorumInOnePlace = "QuorumInOnePlace"
	// ReasonMembersNotScheduled means that some voters are not scheduled yet.
	ReasonMembersNotScheduled = "MembersNotScheduled"
	// ReasonNodesUnreadable means that the operator cannot read the zones of the nodes.
	ReasonNodesUnreadable = "NodesUnreadable"
)

// Reasons of the ResourcePressure condition.
const (
	// ReasonDiskPressure means that a member's volume is running out of space.
	ReasonDiskPressure = "DiskPressure"
	// ReasonHeapPressure means that the data almost fills a member's heap.
	ReasonHeapPressure = "HeapPressure"
	// ReasonMemoryPressure means that a member's container is close to its memory limit.
	ReasonMemoryPressure = "MemoryPressure"
	// ReasonHeapNearLimit means that the heap in the spec leaves too little of the memory limit
	// for the rest of the JVM.
	ReasonHeapNearLimit = "HeapNearLimit"
	// ReasonNoPressure means that no member reports a shortage.
	ReasonNoPressure = "NoPressure"
)

// Reasons of the Consistent condition.
const (
	// ReasonDigestsMatch means that no serving member reports a digest mismatch.
	ReasonDigestsMatch = "DigestsMatch"
	// ReasonMemberDiverged means that the data of some members differs from that of the others.
	ReasonMemberDiverged = "MemberDiverged"
	// ReasonNotCompared means that the data of some members cannot be compared now.
	ReasonNotCompared = "NotCompared"
)

// Reasons of the Secure condition.
const (
	// ReasonAuthenticated means that members and clients use only TLS and must authenticate.
	ReasonAuthenticated = "Authenticated"
	// ReasonNotConfirmed means that some members have not yet been observed serving with
	// plaintext and anonymous access disabled.
	ReasonNotConfirmed = "NotConfirmed"
	// ReasonQuorumPlaintext means that a member accepts plaintext connections from other
	// servers.
	ReasonQuorumPlaintext = "QuorumPlaintext"
	// ReasonClientPlaintext means that a member accepts plaintext connections from clients.
	ReasonClientPlaintext = "ClientPlaintext"
	// ReasonAnonymousClients means that a member serves unauthenticated clients.
	ReasonAnonymousClients = "AnonymousClients"
)

// Reasons of the BackedUp condition.
const (
	// ReasonArchiving means that the store has a recent base backup and, with continuous
	// archiving, the transactions since then.
	ReasonArchiving = "Archiving"
	// ReasonArchiverStarting means that the archiver is waiting for the initial bootstrap or
	// for its first base backup, or is still checking the store.
	ReasonArchiverStarting = "ArchiverStarting"
	// ReasonArchiverDown means that the archiver is not running or not responding. The message
	// gives the cause.
	ReasonArchiverDown = "ArchiverDown"
	// ReasonStoreFailing means that the store is unreachable, rejects requests or cannot be
	// trusted.
	ReasonStoreFailing = "StoreFailing"
	// ReasonArchiveDamaged means that the newest base backup or a later segment is missing or
	// corrupt. The archiver takes a new base backup.
	ReasonArchiveDamaged = "ArchiveDamaged"
	// ReasonArchiveLagging means that transactions have waited longer than
	// spec.backup.maxLagSeconds, or that the archiver receives none from a leader.
	ReasonArchiveLagging = "ArchiveLagging"
	// ReasonNoRecentBase means that two scheduled base backups were missed, or that the first
	// one cannot be taken.
	ReasonNoRecentBase = "NoRecentBase"
	// ReasonUnverified means that the last backup verification failed, or that none can be
	// started.
	ReasonUnverified = "Unverified"
)

// Reasons of the Migrated condition. They also appear in Ready, which is true with Following.
const (
	// ReasonJoining means that the members are starting as non-voting followers of the source.
	ReasonJoining = "Joining"
	// ReasonReconfigDisabled means that the source runs without reconfigEnabled=true.
	ReasonReconfigDisabled = "ReconfigDisabled"
	// ReasonFollowing means that all members serve clients, and only the source's servers vote.
	ReasonFollowing = "Following"
	// ReasonSourceCanRestart means that the cutover waits until the source's StatefulSet is
	// deleted, because a recreated source Pod would forget the cutover.
	ReasonSourceCanRestart = "SourceCanRestart"
	// ReasonCutoverBlocked means that a precondition of the cutover is not met. The message
	// gives the cause.
	ReasonCutoverBlocked = "CutoverBlocked"
	// ReasonCuttingOver means that the members are replacing the source's voters.
	ReasonCuttingOver = "CuttingOver"
	// ReasonSourceRunning means that only the members vote, and the source's Pods can be deleted.
	ReasonSourceRunning = "SourceRunning"
	// ReasonRollingBack means that the votes are being returned to the source's servers.
	ReasonRollingBack = "RollingBack"
	// ReasonRolledBack means that only the source's servers vote after a rollback, and the
	// ensemble can be deleted once its clients have moved back.
	ReasonRolledBack = "RolledBack"
	// ReasonMigrationCompleted means that the members vote and the source's Pods are gone.
	ReasonMigrationCompleted = "MigrationCompleted"
)
