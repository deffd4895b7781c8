package v1alpha1

// Update configures rolling updates. Regardless of these settings, voters restart one at a
// time, only while the ensemble is fully healthy, and the leader restarts last.
type Update struct {
	// paused suspends rolling updates, including one in progress. Members that are down are
	// still repaired, and scaling continues. Defaults to false.
	// +optional
	Paused bool `json:"paused,omitempty"`

	// canary is the number of voters that receive a new revision first. The other members wait
	// until the ensemble's zkensemble.dev/approve annotation is set to status.updateRevision.
	// The leader is never a canary. Defaults to 0, which requires no approval.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=15
	Canary int32 `json:"canary,omitempty"`

	// leaderHandover is None or QuorumPort. With None, the leader is stopped and the other
	// voters elect a new one. QuorumPort first transfers leadership by switching the leader's
	// quorum port between 2888 and 2889. Defaults to None.
	// +optional
	LeaderHandover LeaderHandover `json:"leaderHandover,omitempty"`

	// settleSeconds is how long the ensemble must be fully healthy before the next member
	// restarts. Defaults to 0.
	// +optional
	// +kubebuilder:validation:Minimum=0
	// +kubebuilder:validation:Maximum=3600
	SettleSeconds int32 `json:"settleSeconds,omitempty"`

	// progressDeadlineSeconds is how long a restarted or new member can take to start serving
	// before the ensemble is reported as Stalled. It affects only the status: an update never
	// proceeds past a member that is not serving. Defaults to 600.
	// +optional
	// +kubebuilder:validation:Minimum=30
	// +kubebuilder:validation:Maximum=86400
	ProgressDeadlineSeconds int32 `json:"progressDeadlineSeconds,omitempty"`
}

// LeaderHandover specifies how leadership is transferred before the leader restarts.
// +kubebuilder:validation:Enum=None;QuorumPort
type LeaderHandover string

// Leader handover methods.
const (
	// LeaderHandoverNone stops the leader immediately, and the other voters elect a new one.
	LeaderHandoverNone LeaderHandover = "None"
	// LeaderHandoverQuorumPort changes the leader's quorum port in the dynamic configuration,
	// which makes it a voting follower of a new leader, and then restarts it.
	LeaderHandoverQuorumPort LeaderHandover = "QuorumPort"
)
