package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Bootstrap says what a new ensemble begins with.
//
// +kubebuilder:validation:XValidation:rule="(has(self.from) && self.from == 'Archive') == has(self.archive)",message="bootstrap.archive says what from: Archive restores; write both, or neither"
type Bootstrap struct {
	// from is Nothing for an empty tree, Archive for a tree that an archiver has stored, or
	// Backup for that of a file: the first member then waits until "kubectl zk restore" sends
	// it. It means nothing once the ensemble was formed. Defaults to Nothing.
	// +optional
	From BootstrapSource `json:"from,omitempty"`

	// archive says which tree from: Archive restores. A change begins anew, until the first
	// member has the data.
	// +optional
	Archive *ArchiveSource `json:"archive,omitempty"`
}

// BootstrapSource is what the tree of a new ensemble is.
// +kubebuilder:validation:Enum=Nothing;Backup;Archive
type BootstrapSource string

// Sources of the first tree.
const (
	// BootstrapNothing begins with an empty tree.
	BootstrapNothing BootstrapSource = "Nothing"
	// BootstrapBackup begins with the tree that a person sends to the first member.
	BootstrapBackup BootstrapSource = "Backup"
	// BootstrapArchive begins with a tree that a Job fetches from a store.
	BootstrapArchive BootstrapSource = "Archive"
)

// Restores reports whether the first member is given a tree, by a person or by a Job.
func (b Bootstrap) Restores() bool { return b.From == BootstrapBackup || b.From == BootstrapArchive }

// ArchiveSource is one state of one ensemble in a store.
type ArchiveSource struct {
	// store is where it is. Defaults to spec.backup.store.
	// +optional
	Store *Store `json:"store,omitempty"`

	// identitySecret names the Secret that decrypts it. Defaults to
	// spec.backup.encryption.identitySecret.
	// +optional
	IdentitySecret IdentitySecret `json:"identitySecret,omitempty"`

	// ensemble is whose backups these are. It need not exist any more.
	// +required
	Ensemble ArchivedEnsemble `json:"ensemble,omitzero"`

	// base names the base to begin with, as its ZooKeeperBackup does. Defaults to the
	// newest one before the target.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9][-.a-z0-9]*$')",message="base must be the name of a ZooKeeperBackup; see kubectl get zkb"
	Base string `json:"base,omitempty"`

	// target is the last transaction to keep. Defaults to that of base where one is
	// named, and else to the last one in the store.
	// +optional
	Target RestoreTarget `json:"target,omitzero"`
}

// ArchivedEnsemble names an ensemble in a store.
type ArchivedEnsemble struct {
	// namespace is where it ran. Defaults to the namespace of this object.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9][-a-z0-9]*$')",message="namespace must be the name of a namespace; use lower-case letters, digits and '-'"
	Namespace string `json:"namespace,omitempty"`

	// name is what it was called.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z][-a-z0-9]*$')",message="name must be the name of an ensemble; write its namespace and uid in their own fields"
	Name string `json:"name,omitempty"`

	// uid is its metadata.uid, or the first eight characters of that. It is needed where
	// several ensembles had the name.
	// +optional
	// +kubebuilder:validation:MaxLength=36
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-f]{8}(-[-0-9a-f]{27})?$')",message="uid must be the metadata.uid of the ensemble; write all of it, or its first eight characters in quotes"
	UID string `json:"uid,omitempty"`
}

// RestoreTarget is a moment in the history of an ensemble.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.zxid) && has(self.time))",message="a target is either a zxid or a time; remove one of the two"
type RestoreTarget struct {
	// zxid is a transaction, such as "0x500000007", in quotes.
	// +optional
	// +kubebuilder:validation:MaxLength=18
	// +kubebuilder:validation:XValidation:rule="self.matches('^0x[0-9a-f]+$')",message="zxid must be 0x and hexadecimal digits in lower case; write it in quotes, such as '0x500000007'"
	Zxid string `json:"zxid,omitempty"`

	// time chooses the last transaction that was not later, by the leader's clock. It is
	// a whole second, such as "2026-11-26T14:02:11Z".
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Format=date-time
	// +kubebuilder:validation:Pattern=`^2\d{3}-\d\d-\d\dT([01]\d|2[0-3]):[0-5]\d:[0-5]\d(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$`
	Time *metav1.Time `json:"time,omitempty"`
}
