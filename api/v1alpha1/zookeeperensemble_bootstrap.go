package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// Bootstrap specifies the initial data of a new ensemble.
//
// +kubebuilder:validation:XValidation:rule="(has(self.from) && self.from == 'Archive') == has(self.archive)",message="bootstrap.archive and from: Archive require each other; set both, or neither"
// +kubebuilder:validation:XValidation:rule="(has(self.from) && self.from == 'Ensemble') == has(self.ensemble)",message="bootstrap.ensemble and from: Ensemble require each other; set both, or neither"
// +kubebuilder:validation:XValidation:rule="!has(self.ensemble) || has(oldSelf.ensemble)",message="bootstrap.from cannot become Ensemble: it applies only to a new ensemble; create another ensemble"
// +kubebuilder:validation:XValidation:rule="!has(oldSelf.ensemble) || !has(self.from) || self.from in ['Ensemble', 'Nothing']",message="bootstrap.from cannot change from Ensemble to Backup or Archive: it applies only to a new ensemble; create another ensemble"
type Bootstrap struct {
	// from is the source of the initial data. Nothing starts an empty ensemble. Archive
	// restores from a backup store. Backup restores from a backup file: the first member waits
	// until "kubectl zk restore" uploads it. Ensemble migrates a running installation without
	// downtime. An existing ensemble can switch from Nothing to Archive or Backup only while
	// it reports CheckingStore or EarlierBackupsFound. The field has no effect after the
	// initial bootstrap. Defaults to Nothing.
	// +optional
	// +kubebuilder:validation:Enum=Nothing;Backup;Archive;Ensemble
	From BootstrapSource `json:"from,omitempty"`

	// archive selects the backup to restore when from is Archive. Changing it restarts the
	// restore, until the first member has received the data.
	// +optional
	Archive *ArchiveSource `json:"archive,omitempty"`

	// ensemble is the running installation to migrate from when from is Ensemble.
	// "kubectl zk migrate" generates it.
	// +optional
	Ensemble *EnsembleSource `json:"ensemble,omitempty"`
}

// BootstrapSource is the source of an ensemble's initial or restored data.
type BootstrapSource string

// Bootstrap sources.
const (
	// BootstrapNothing starts with no data.
	BootstrapNothing BootstrapSource = "Nothing"
	// BootstrapBackup restores a backup file that a user uploads to the first member.
	BootstrapBackup BootstrapSource = "Backup"
	// BootstrapArchive restores a backup that a Job downloads from a store.
	BootstrapArchive BootstrapSource = "Archive"
	// BootstrapEnsemble joins a running ensemble and then replaces its voters.
	BootstrapEnsemble BootstrapSource = "Ensemble"
)

// Restores reports whether the first member receives its data from a backup file or a
// store.
func (b Bootstrap) Restores() bool { return b.From == BootstrapBackup || b.From == BootstrapArchive }

// AwaitsInitialData reports whether, according to the status, the ensemble has started no member because its
// store has or may have backups of its namespace and name.
func (e *ZooKeeperEnsemble) AwaitsInitialData() bool {
	stalled := meta.FindStatusCondition(e.Status.Conditions, ConditionStalled)
	return stalled != nil && (stalled.Reason == ReasonCheckingStore || stalled.Reason == ReasonEarlierBackupsFound)
}

// ArchiveSource selects an ensemble and a recovery point in a backup store.
type ArchiveSource struct {
	// store is the bucket or PVC to restore from. Defaults to spec.backup.store.
	// +optional
	Store *Store `json:"store,omitempty"`

	// identitySecret is the name of the Secret whose "identity" key decrypts the backup.
	// Defaults to spec.backup.encryption.identitySecret.
	// +optional
	IdentitySecret IdentitySecret `json:"identitySecret,omitempty"`

	// ensemble identifies the ensemble that was backed up. It does not need to exist anymore.
	// +required
	Ensemble ArchivedEnsemble `json:"ensemble,omitzero"`

	// base is the base backup to start from, given as the name of its ZooKeeperBackup.
	// Defaults to the latest base backup before the target.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9][-.a-z0-9]*$')",message="base must be the name of a ZooKeeperBackup; list them with kubectl get zkb"
	Base string `json:"base,omitempty"`

	// target is the last transaction to restore, for point-in-time recovery. Defaults to the
	// last transaction of base if base is set, and to the last transaction in the store
	// otherwise.
	// +optional
	Target RestoreTarget `json:"target,omitzero"`
}

// ArchivedEnsemble identifies an ensemble in a backup store.
type ArchivedEnsemble struct {
	// namespace is the namespace of the ensemble that was backed up. Defaults to the namespace
	// of this object.
	// +optional
	// +kubebuilder:validation:MaxLength=63
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z0-9][-a-z0-9]*$')",message="namespace must be a valid namespace name; use lowercase letters, digits and '-'"
	Namespace string `json:"namespace,omitempty"`

	// name is the name of the ensemble that was backed up.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z][-a-z0-9]*$')",message="name must be the name of an ensemble; set namespace and uid in their own fields"
	Name string `json:"name,omitempty"`

	// uid is the metadata.uid of the ensemble, or its first eight characters. Required if the
	// store contains several ensembles with the same name.
	// +optional
	// +kubebuilder:validation:MaxLength=36
	// +kubebuilder:validation:XValidation:rule="self.matches('^[0-9a-f]{8}(-[-0-9a-f]{27})?$')",message="uid must be the metadata.uid of the ensemble; use the full UID, or its first eight characters in quotes"
	UID string `json:"uid,omitempty"`
}

// RestoreTarget is a recovery point, given as a transaction ID or a time.
//
// +kubebuilder:validation:XValidation:rule="!(has(self.zxid) && has(self.time))",message="zxid and time are mutually exclusive; remove one of the two"
type RestoreTarget struct {
	// zxid is a transaction ID as a quoted string, such as "0x500000007".
	// +optional
	// +kubebuilder:validation:MaxLength=18
	// +kubebuilder:validation:XValidation:rule="self.matches('^0x[0-9a-f]+$')",message="zxid must be 0x followed by lowercase hexadecimal digits, in quotes, such as '0x500000007'"
	Zxid string `json:"zxid,omitempty"`

	// time selects the last transaction at or before this time, according to the leader's
	// clock. Use RFC 3339 format with whole seconds, such as "2026-11-26T14:02:11Z".
	// +optional
	// +kubebuilder:validation:Type=string
	// +kubebuilder:validation:Format=date-time
	// +kubebuilder:validation:Pattern=`^2\d{3}-\d\d-\d\dT([01]\d|2[0-3]):[0-5]\d:[0-5]\d(Z|[+-]([01]\d|2[0-3]):[0-5]\d)$`
	Time *metav1.Time `json:"time,omitempty"`
}
