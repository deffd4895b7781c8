package v1alpha1

// ElectionSnapshot specifies when a new leader writes a snapshot before it serves.
// +kubebuilder:validation:Enum=Always;WhenNeeded
type ElectionSnapshot string

// Values of spec.electionSnapshot.
const (
	// ElectionSnapshotAlways is ZooKeeper's own behavior.
	ElectionSnapshotAlways ElectionSnapshot = "Always"
	// ElectionSnapshotWhenNeeded omits the snapshot if the leader's files already contain its data.
	ElectionSnapshotWhenNeeded ElectionSnapshot = "WhenNeeded"
)
