package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ZooKeeperEnsembleStatus is the most recently observed state of an ensemble. It is
// updated only when something changes. It normally lags the servers by up to 15 seconds,
// by up to 35 seconds for a stuck server, and by up to a minute
// while the leader is not committing or another operator manages the ensemble.
type ZooKeeperEnsembleStatus struct {
	// conditions summarize the state of the ensemble: Available, Ready, Reconciling, Stalled,
	// FaultTolerant, Consistent, ResourcePressure and Secure. BackedUp is present if the spec has
	// backup, and Migrated during and after a live migration.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=16
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// observedGeneration is the metadata.generation that this status describes.
	// +optional
	// +kubebuilder:validation:Minimum=0
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// activity is a one-line description of what the operator is doing or waiting for.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Activity string `json:"activity,omitempty"`

	// progress describes a rolling update or a scaling that goes as planned, such as "Rolling update, member 2 of 3".
	// It is absent if there is none, if a step is late, or if another member fails.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	Progress string `json:"progress,omitempty"`

	// warnings lists problems that do not block the ensemble, one per item, such as risky
	// settings, changes made by admission policies, PVCs that are being deleted, resized Pods,
	// or a cluster domain that differs from the operator's.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	// +kubebuilder:validation:items:MaxLength=1024
	Warnings []string `json:"warnings,omitempty"`

	// largestSubtree is the path of the subtree that uses the most heap. It is set while a member
	// reports HeapPressure or HeapFull, and may be truncated.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	LargestSubtree string `json:"largestSubtree,omitempty"`

	// usersSecretVersion is the last resourceVersion of spec.authentication.sasl.usersSecretName
	// that every member has loaded.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	UsersSecretVersion string `json:"usersSecretVersion,omitempty"`

	// life is the data generation. It starts at 0 and increases with each in-place restore or
	// recovery. A server never starts on data from an earlier generation.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Life int32 `json:"life,omitempty"`

	// restoreUID is the metadata.uid of the ZooKeeperRestore that started the current data
	// generation.
	// +optional
	// +kubebuilder:validation:MaxLength=36
	RestoreUID string `json:"restoreUID,omitempty"`

	// restoreJob is Blocked while the Job that downloads an archive cannot make progress.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	RestoreJob string `json:"restoreJob,omitempty"`

	// recovery describes the remaining data while the ensemble reports MajorityLost.
	// +optional
	Recovery RecoveryStatus `json:"recovery,omitzero"`

	// comparison describes the operator's comparisons of the members' trees.
	// +optional
	Comparison ComparisonStatus `json:"comparison,omitzero"`

	// beforePause is Ready if a paused ensemble was Ready when the pause began. It is then
	// Ready whenever all members serve.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	BeforePause string `json:"beforePause,omitempty"`

	// replicas is the number of voter Pods that exist.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Replicas int32 `json:"replicas"`

	// readyReplicas is the number of voters that are serving and in sync.
	// +optional
	// +kubebuilder:validation:Minimum=0
	ReadyReplicas int32 `json:"readyReplicas"`

	// readyVoters shows ready and desired voters, such as 3/3. Before the cutover of a live
	// migration, it counts the members that follow the source.
	// +optional
	// +kubebuilder:validation:MaxLength=32
	ReadyVoters string `json:"readyVoters,omitempty"`

	// updatedReplicas is the number of voters that run updateRevision.
	// +optional
	// +kubebuilder:validation:Minimum=0
	UpdatedReplicas int32 `json:"updatedReplicas"`

	// selector is the label selector of the voter Pods, used by the scale subresource.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Selector string `json:"selector,omitempty"`

	// updateRevision is the Pod template revision that all voters should run. Use it to
	// approve a canary update.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	UpdateRevision string `json:"updateRevision,omitempty"`

	// version is the ZooKeeper version reported by the servers. It is empty if they report
	// different versions or none.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	Version string `json:"version,omitempty"`

	// leader is the name of the leader's Pod. It is empty unless there is exactly one leader.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	Leader string `json:"leader,omitempty"`

	// connectString lists all voters, for clients in the cluster that must reach each server.
	// Other clients reconnect faster with ZOOKEEPER_CONNECTION from the ConfigMap NAME-discovery.
	// +optional
	// +kubebuilder:validation:MaxLength=4096
	ConnectString string `json:"connectString,omitempty"`

	// services lists the addresses of the per-member Services, the additional Services, and
	// the client Service if its type is NodePort or LoadBalancer.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=64
	Services []ServiceStatus `json:"services,omitempty"`

	// tls is the observed TLS state. It is empty if TLS is neither in use nor requested.
	// +optional
	TLS TLSStatus `json:"tls,omitzero"`

	// backup is the observed state of the backup store.
	// +optional
	Backup BackupStatus `json:"backup,omitzero"`

	// members lists the voters and observers by server ID.
	// +optional
	// +listType=map
	// +listMapKey=id
	// +kubebuilder:validation:MaxItems=256
	Members []MemberStatus `json:"members,omitempty"`
}

// RecoveryStatus describes the data that remains after a majority of the disks is lost.
type RecoveryStatus struct {
	// from is the value of the annotation zkensemble.dev/recover-from that recovers from the
	// newest disk. It is empty if that disk is not a voter's.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	From string `json:"from,omitempty"`

	// uncomparedObservers is the number of observers whose PVCs have no Pod and may have
	// newer data.
	// +optional
	// +kubebuilder:validation:Minimum=1
	UncomparedObservers int32 `json:"uncomparedObservers,omitempty"`
}

// Values of status fields.
const (
	// RestoreJobBlocked is the status.restoreJob of a Job that cannot make progress.
	RestoreJobBlocked = "Blocked"
	// BeforePauseReady is the status.beforePause of an ensemble that was Ready.
	BeforePauseReady = "Ready"
	// ReplacementOffered is the replacement of the member whose files should be saved and replaced next.
	ReplacementOffered = "Offered"
	// ReplacementWithheld is the replacement of a member that may have the only right copy.
	ReplacementWithheld = "Withheld"
)

// ServiceStatus lists the addresses of a client Service.
type ServiceStatus struct {
	// name is the name of the Service.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name,omitempty"`

	// cluster lists the in-cluster addresses, one per IP family, such as 10.96.4.7:2181. The
	// port is the same as in status.connectString.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=259
	Cluster []string `json:"cluster,omitempty"`

	// loadBalancer lists up to eight IP addresses or host names of the load balancer, with the
	// same port. It is empty until the load balancer is provisioned.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:items:MaxLength=259
	LoadBalancer []string `json:"loadBalancer,omitempty"`

	// nodePort is the node port for plaintext connections.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	NodePort int32 `json:"nodePort,omitempty"`

	// tlsNodePort is the node port for TLS connections.
	// +optional
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=65535
	TLSNodePort int32 `json:"tlsNodePort,omitempty"`
}

// MemberStatus is the most recently observed state of one member.
type MemberStatus struct {
	// id is the server ID (myid): spec.firstServerID plus the ordinal for a voter, and 100
	// more for an observer.
	// +required
	// +kubebuilder:validation:Minimum=1
	// +kubebuilder:validation:Maximum=255
	ID int64 `json:"id,omitempty"`

	// ordinal is the numeric suffix of the Pod name. A voter and an observer can have the same
	// ordinal.
	// +required
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=254
	Ordinal int32 `json:"ordinal"`

	// pod is the name of the member's Pod. It is set even if the Pod does not exist.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	Pod string `json:"pod,omitempty"`

	// role is Voter, Observer, or NonVoter for a member that is joining or leaving. It is
	// empty if the role is unknown.
	// +optional
	Role MemberRole `json:"role,omitempty"`

	// health is Serving, Syncing (behind the leader), NotServing (starting, waiting or without
	// a quorum), Down (confirmed by Kubernetes or a serving majority) or Unknown (not
	// responding, but possibly serving).
	// +required
	Health MemberHealth `json:"health,omitempty"`

	// reason is why the member is not serving, if known. Loading, Reloading and Synchronizing
	// are progress. Failures are DiskFull, NotWritable, CorruptLog, CorruptSnapshot,
	// IncompleteLog, InconsistentEpoch, RecordTooLarge, HeapExhausted, OOMKilled, SyncTimeout,
	// LoadTimeout, NoProgress, NotJoining, Diverged, LivenessProbeFailed, Evicted,
	// InitContainerFailed, Killed and ServerError. A member that serves can have DataUnsaved.
	// Later releases may add values.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	Reason string `json:"reason,omitempty"`

	// message explains reason and gives the next step. It also describes a repair, and names
	// files that the member moved aside.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`

	// lastFailure is the member's most recent failure. It remains after the member has
	// recovered or its Pod was replaced.
	// +optional
	LastFailure MemberFailure `json:"lastFailure,omitzero"`

	// repair is the phase of the member's repair, if any: Scheduled, Requested (waiting for
	// the operator's permission), Syncing or Stopped (manual action is needed).
	// +optional
	// +kubebuilder:validation:MaxLength=64
	Repair string `json:"repair,omitempty"`

	// replacement is set while the Consistent condition is false. It is Offered if the next step
	// is to save this member's files and replace its volumes, and otherwise Withheld.
	// +optional
	// +kubebuilder:validation:MaxLength=64
	Replacement string `json:"replacement,omitempty"`

	// pressure lists the resources that the member is running out of, separated by commas:
	// HeapFull, DiskPressure, HeapPressure, MemoryPressure, WatchPressure, SequencePressure or ChildListPressure.
	// +optional
	// +kubebuilder:validation:MaxLength=256
	Pressure string `json:"pressure,omitempty"`

	// revision is the Pod template revision that the member runs. It is empty if the Pod does
	// not exist.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	Revision string `json:"revision,omitempty"`
}

// MemberRole is a member's role in the ensemble.
// +kubebuilder:validation:Enum=Voter;Observer;NonVoter
type MemberRole string

// Member roles. The role is empty if it is unknown.
const (
	// MemberRoleVoter counts toward the quorum in the committed configuration.
	MemberRoleVoter MemberRole = "Voter"
	// MemberRoleObserver serves clients but does not vote.
	MemberRoleObserver MemberRole = "Observer"
	// MemberRoleNonVoter is joining or leaving, and is not in the committed configuration.
	MemberRoleNonVoter MemberRole = "NonVoter"
)

// MemberHealth is the observed health of a member.
// +kubebuilder:validation:Enum=Unknown;Down;NotServing;Syncing;Serving
type MemberHealth string

// Member health states, from unknown to fully healthy.
const (
	// MemberHealthUnknown means that the member does not respond. It may still be serving.
	MemberHealthUnknown MemberHealth = "Unknown"
	// MemberHealthDown means that the member is not serving, as confirmed by Kubernetes or by
	// a serving majority.
	MemberHealthDown MemberHealth = "Down"
	// MemberHealthNotServing means that the member reports that it is not serving: it is
	// starting or waiting, has no quorum, or lacks the credentials for any client.
	MemberHealthNotServing MemberHealth = "NotServing"
	// MemberHealthSyncing means that the member is a follower that is behind the leader.
	MemberHealthSyncing MemberHealth = "Syncing"
	// MemberHealthServing means that the member is the leader, an in-sync follower or an
	// observer.
	MemberHealthServing MemberHealth = "Serving"
)

// MemberHealths lists all member health states.
var MemberHealths = []MemberHealth{
	MemberHealthUnknown, MemberHealthDown, MemberHealthNotServing, MemberHealthSyncing, MemberHealthServing,
}
