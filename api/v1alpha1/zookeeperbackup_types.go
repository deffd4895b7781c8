package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ZooKeeperBackup represents one base backup in an ensemble's backup store: a full copy of
// the data at one transaction. Create one to take an on-demand backup with that name. The
// operator creates one for each scheduled backup, and deletes the object when retention
// deletes the backup. Deleting the object does not delete the backup from the store. If a
// name is used again, a new backup is taken, and the name refers to that one.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=zkb,singular=zookeeperbackup
// +kubebuilder:printcolumn:name="Ensemble",type=string,JSONPath=`.spec.ensemble`
// +kubebuilder:printcolumn:name="Status",type=string,JSONPath=`.status.conditions[?(@.type=="Complete")].reason`
// +kubebuilder:printcolumn:name="Verified",type=string,JSONPath=`.status.conditions[?(@.type=="Verified")].status`
// +kubebuilder:printcolumn:name="Zxid",type=string,JSONPath=`.status.zxid`
// +kubebuilder:printcolumn:name="Time",type=string,JSONPath=`.status.time`
// +kubebuilder:printcolumn:name="Bytes",type=integer,JSONPath=`.status.bytes`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Path",type=string,priority=1,JSONPath=`.status.path`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63",message="metadata.name is longer than 63 characters: it becomes part of a file name in the backup store; use a shorter name"
type ZooKeeperBackup struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// spec specifies the ensemble to back up.
	// +required
	Spec ZooKeeperBackupSpec `json:"spec,omitzero"`

	// status is the observed state of the backup.
	// +optional
	// +default={"conditions": [{"type": "Reconciling", "status": "True", "reason": "Pending", "message": "Waiting for the operator", "lastTransitionTime": "1970-01-01T00:00:00Z"}]}
	Status ZooKeeperBackupStatus `json:"status,omitzero"`
}

// ZooKeeperBackupSpec specifies the ensemble to back up.
type ZooKeeperBackupSpec struct {
	// ensemble is the name of a ZooKeeperEnsemble in the same namespace that has spec.backup.
	// Immutable.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="ensemble cannot change: a backup belongs to one ensemble; create another ZooKeeperBackup"
	Ensemble string `json:"ensemble,omitempty"`
}

// ZooKeeperBackupStatus is the observed state of the backup.
type ZooKeeperBackupStatus struct {
	// conditions are Complete, Reconciling while the backup is pending, Stalled if it is lost,
	// and Verified once it has been tested.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// ensembleUID is the UID of the ensemble, which distinguishes it from other ensembles that
	// had the same name.
	// +optional
	// +kubebuilder:validation:MaxLength=36
	EnsembleUID string `json:"ensembleUID,omitempty"`

	// zxid is the ID of the last transaction in the backup.
	// +optional
	// +kubebuilder:validation:MaxLength=18
	Zxid string `json:"zxid,omitempty"`

	// time is the timestamp of the last transaction in the backup.
	// +optional
	Time *metav1.Time `json:"time,omitempty"`

	// bytes is the size of the backup file.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Bytes int64 `json:"bytes,omitempty"`

	// path is the location of the backup file in the store. "kubectl zk restore -f" accepts
	// this file.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Path string `json:"path,omitempty"`

	// verificationTime is when the last verification of the backup finished.
	// +optional
	VerificationTime *metav1.Time `json:"verificationTime,omitempty"`
}

// ZooKeeperBackupList is a list of backups.
//
// +kubebuilder:object:root=true
type ZooKeeperBackupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`

	// items is the list of backups.
	Items []ZooKeeperBackup `json:"items"`
}

// Condition types of a ZooKeeperBackup, in addition to [ConditionReconciling].
const (
	// ConditionComplete is true when the backup is in the store.
	ConditionComplete = "Complete"
	// ConditionVerified is true when a ZooKeeper server started from the backup and its data
	// matched the backup's files.
	ConditionVerified = "Verified"
)

// Condition reasons of a ZooKeeperBackup.
const (
	// ReasonStored means that the backup is in the store.
	ReasonStored = "Stored"
	// ReasonRequested means that the backup was requested from the archiver. The message
	// explains any delay.
	ReasonRequested = "Requested"
	// ReasonNoArchiver means that no archiver is available to take the backup yet. The message
	// gives the cause.
	ReasonNoArchiver = "NoArchiver"
	// ReasonBackupLost means that the backup is missing or corrupt although it has not expired.
	ReasonBackupLost = "BackupLost"
	// ReasonServerStarted means that the backup passed verification.
	ReasonServerStarted = "ServerStarted"
	// ReasonVerificationFailed means that the backup failed verification. The message comes
	// from the Job.
	ReasonVerificationFailed = "VerificationFailed"
)
