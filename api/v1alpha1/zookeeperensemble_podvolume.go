package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
)

// PodVolume is an additional volume of the member Pods. It does not store ZooKeeper data.
//
// +kubebuilder:validation:XValidation:rule="(has(self.configMap) ? 1 : 0) + (has(self.secret) ? 1 : 0) + (has(self.projected) ? 1 : 0) + (has(self.csi) ? 1 : 0) + (has(self.emptyDir) ? 1 : 0) == 1",message="a volume must have exactly one of configMap, secret, projected, csi and emptyDir; use a separate item for each source"
type PodVolume struct {
	// name is the name of the volume. It must differ from the names of the operator's volumes.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=63
	Name string `json:"name,omitempty"`

	// mountPath is the path in the ZooKeeper container at which the volume is mounted.
	// Directories used by the operator, the image or the system are rejected.
	// +required
	// +kubebuilder:validation:MinLength=2
	// +kubebuilder:validation:MaxLength=512
	MountPath string `json:"mountPath,omitempty"`

	// configMap mounts a ConfigMap.
	// +optional
	ConfigMap *corev1.ConfigMapVolumeSource `json:"configMap,omitempty"`

	// secret mounts a Secret.
	// +optional
	Secret *corev1.SecretVolumeSource `json:"secret,omitempty"`

	// projected mounts several ConfigMaps, Secrets and downward API fields in one directory.
	// ServiceAccount tokens and certificates are rejected.
	// +optional
	Projected *corev1.ProjectedVolumeSource `json:"projected,omitempty"`

	// csi mounts an ephemeral CSI volume, such as secrets from an external store.
	// +optional
	CSI *corev1.CSIVolumeSource `json:"csi,omitempty"`

	// emptyDir mounts a temporary directory that is empty when the Pod starts. It is the only
	// writable volume type.
	// +optional
	EmptyDir *corev1.EmptyDirVolumeSource `json:"emptyDir,omitempty"`
}
