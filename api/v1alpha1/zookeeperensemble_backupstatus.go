package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// BackupStatus is the content of the backup store, as the archiver last reported it.
type BackupStatus struct {
	// recoveryWindowStart is the start of the newest period in which every transaction can be
	// restored. It is absent if there is no usable base backup.
	// +optional
	RecoveryWindowStart *metav1.Time `json:"recoveryWindowStart,omitempty"`

	// recoveryWindowEnd is the end of that period. It is absent while the period extends to the
	// last archived transaction.
	// +optional
	RecoveryWindowEnd *metav1.Time `json:"recoveryWindowEnd,omitempty"`

	// earlierArchives lists the backups of earlier ensembles with this namespace and name,
	// newest first. It is empty once restoredFromEarlier is true, or if the annotation
	// zkensemble.dev/ignore-earlier-backups names them or is "true".
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=8
	EarlierArchives []EarlierArchive `json:"earlierArchives,omitempty"`

	// restoredFromEarlier is true if the ensemble was bootstrapped or restored from the backups
	// of an earlier ensemble with this namespace and name. For a bootstrap, only the newest counts.
	// +optional
	RestoredFromEarlier bool `json:"restoredFromEarlier,omitempty"`
}

// EarlierArchive identifies the backups of an earlier ensemble.
type EarlierArchive struct {
	// uid is the first eight characters of that ensemble's UID.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=36
	UID string `json:"uid,omitempty"`

	// lastBaseTime is the time of its newest base backup.
	// +optional
	LastBaseTime *metav1.Time `json:"lastBaseTime,omitempty"`

	// message includes the command that restores these backups.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`
}
