package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
)

// Storage configures the persistent volumes of the members.
type Storage struct {
	// data is the volume for snapshots. It also stores the transaction log unless log is set.
	// +optional
	Data Volume `json:"data,omitzero"`

	// log is a dedicated volume for the transaction log. It cannot be added or removed later.
	// By default, the transaction log is on the data volume.
	// +optional
	Log *Volume `json:"log,omitempty"`

	// retention is Retain or Delete. Retain never deletes PVCs. Delete deletes a member's PVCs
	// once its removal from the ensemble is committed, and all PVCs when the ensemble is
	// deleted. Defaults to Retain.
	// +optional
	Retention Retention `json:"retention,omitempty"`
}

// Retention specifies what happens to PVCs that are no longer in use.
// +kubebuilder:validation:Enum=Retain;Delete
type Retention string

// PVC retention policies.
const (
	// RetentionRetain keeps all PVCs.
	RetentionRetain Retention = "Retain"
	// RetentionDelete deletes the PVCs of removed members, and all PVCs when the ensemble is
	// deleted.
	RetentionDelete Retention = "Delete"
)

// Volume configures one PersistentVolumeClaim (PVC) of each member.
//
// +kubebuilder:validation:XValidation:rule="!has(self.size) || quantity(string(self.size)).compareTo(quantity('256Mi')) >= 0",message="size is smaller than 256Mi: each transaction log file takes 64Mi; use 256Mi or more"
// +kubebuilder:validation:XValidation:rule="!has(self.autoExpandLimit) || quantity(string(self.autoExpandLimit)).compareTo(quantity(string(has(self.size) ? self.size : '10Gi'))) >= 0",message="autoExpandLimit is smaller than size, which defaults to 10Gi; raise autoExpandLimit or remove it"
type Volume struct {
	// size is the capacity of the volume, at least 256Mi. Raising it expands the PVCs if the
	// StorageClass allows that. Lowering it affects only new PVCs and unfinished expansions.
	// Defaults to 10Gi.
	// +optional
	Size resource.Quantity `json:"size,omitzero"`

	// autoExpandLimit is the size up to which the operator expands a PVC that is running out of
	// space. It must be at least size, and the StorageClass must allow volume expansion. If
	// unset, PVCs are expanded only when size is increased.
	// +optional
	AutoExpandLimit *resource.Quantity `json:"autoExpandLimit,omitempty"`

	// storageClassName is the name of the StorageClass for new PVCs. Existing PVCs keep their
	// class until you replace them with "kubectl zk replace-member". Defaults to the cluster's
	// default StorageClass.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	StorageClassName *string `json:"storageClassName,omitempty"`

	// volumeAttributesClassName is the name of a VolumeAttributesClass with settings such as
	// IOPS. It is applied to bound PVCs one at a time, without restarting members. If unset,
	// the PVCs keep their current class.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	VolumeAttributesClassName string `json:"volumeAttributesClassName,omitempty"`

	// accessMode is ReadWriteOnce or ReadWriteOncePod. ReadWriteOncePod lets only one Pod in
	// the cluster mount the volume at a time, and requires support from the CSI driver.
	// Immutable. Defaults to ReadWriteOnce.
	// +optional
	AccessMode AccessMode `json:"accessMode,omitempty"`

	// labels are added to the PVCs after they are created. Changing them does not restart
	// members.
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('zkensemble.dev/') || k in ['app.kubernetes.io/instance', 'app.kubernetes.io/managed-by'])",message="zkensemble.dev/* and app.kubernetes.io/managed-by are reserved for the operator, and app.kubernetes.io/instance would let Argo CD prune the PVCs; use another label"
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are added to the PVCs after they are created. Changing them does not restart
	// members.
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('zkensemble.dev/') || k.startsWith('pv.kubernetes.io/') || k.startsWith('volume.kubernetes.io/') || k.startsWith('volume.beta.kubernetes.io/'))",message="zkensemble.dev/* is reserved for the operator, and pv.kubernetes.io/*, volume.kubernetes.io/* and volume.beta.kubernetes.io/* for Kubernetes volume binding; use another annotation"
	Annotations map[string]string `json:"annotations,omitempty"`
}

// AccessMode specifies which Pods can mount a volume at the same time.
// +kubebuilder:validation:Enum=ReadWriteOnce;ReadWriteOncePod
type AccessMode string

// Access modes of a volume.
const (
	// AccessModeReadWriteOnce lets the Pods of one node mount the volume.
	AccessModeReadWriteOnce AccessMode = "ReadWriteOnce"
	// AccessModeReadWriteOncePod lets one Pod mount the volume.
	AccessModeReadWriteOncePod AccessMode = "ReadWriteOncePod"
)
