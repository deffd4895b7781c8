package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ZooKeeperBackup is one base in the store of an ensemble: the whole tree at one
// transaction. To create one asks for a base of that name. Those of the schedule
// appear by themselves, and each goes when retention deletes its base. To delete
// the object deletes nothing in the store.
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
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 63",message="metadata.name is longer than 63 characters: it becomes part of a name in the store; use a shorter name"
type ZooKeeperBackup struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// spec says whose base this is.
	// +required
	Spec ZooKeeperBackupSpec `json:"spec,omitzero"`

	// status is what is known of the base.
	// +optional
	Status ZooKeeperBackupStatus `json:"status,omitzero"`
}

// ZooKeeperBackupSpec says whose base a backup is.
type ZooKeeperBackupSpec struct {
	// ensemble names a ZooKeeperEnsemble of the namespace that has spec.backup. It
	// cannot change.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="ensemble cannot change: a backup is of one ensemble; create another ZooKeeperBackup"
	Ensemble string `json:"ensemble,omitempty"`
}

// ZooKeeperBackupStatus is what is known of a base.
type ZooKeeperBackupStatus struct {
	// conditions are Complete, Reconciling until then, and Verified once the base was tested.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// ensembleUID tells the ensemble from others that had its name.
	// +optional
	// +kubebuilder:validation:MaxLength=36
	EnsembleUID string `json:"ensembleUID,omitempty"`

	// zxid is the last transaction in the base.
	// +optional
	// +kubebuilder:validation:MaxLength=18
	Zxid string `json:"zxid,omitempty"`

	// time is when that transaction was made.
	// +optional
	Time *metav1.Time `json:"time,omitempty"`

	// bytes is the size of its file.
	// +optional
	// +kubebuilder:validation:Minimum=0
	Bytes int64 `json:"bytes,omitempty"`

	// path is where the file is in the store. "kubectl zk restore -f" reads it.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Path string `json:"path,omitempty"`

	// verificationTime is when its last test ended.
	// +optional
	VerificationTime *metav1.Time `json:"verificationTime,omitempty"`
}

// ZooKeeperBackupList is a list of backups.
//
// +kubebuilder:object:root=true
type ZooKeeperBackupList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`

	// items are the backups of the list.
	Items []ZooKeeperBackup `json:"items"`
}

// Types of the conditions of a ZooKeeperBackup, beside [ConditionReconciling].
const (
	// ConditionComplete is true when the base is in the store.
	ConditionComplete = "Complete"
	// ConditionVerified is true when a real server started from the base, and had the
	// tree that its files describe.
	ConditionVerified = "Verified"
)

// Reasons of the conditions of a ZooKeeperBackup.
const (
	// ReasonStored says that the base is in the store.
	ReasonStored = "Stored"
	// ReasonRequested says that the archiver was asked for the base; the message tells what
	// holds it up.
	ReasonRequested = "Requested"
	// ReasonNoArchiver says that nobody can be asked for the base yet; the message tells why.
	ReasonNoArchiver = "NoArchiver"
	// ReasonServerStarted says that the base passed its test.
	ReasonServerStarted = "ServerStarted"
	// ReasonVerificationFailed says that it did not; the message is that of the Job.
	ReasonVerificationFailed = "VerificationFailed"
)
