package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
)

// Placement controls how members are scheduled onto nodes and zones.
//
// +kubebuilder:validation:XValidation:rule="!has(self.minZones) || has(self.zoneSpread) && self.zoneSpread == 'Required'",message="minZones requires zoneSpread: Required; set it, or remove minZones"
type Placement struct {
	// antiAffinity is Preferred or Required. Preferred schedules voters on different nodes if
	// possible. Required always does, and a voter stays Pending if no node is free. The same
	// rule applies separately to observers. Defaults to Preferred.
	// +optional
	AntiAffinity AntiAffinity `json:"antiAffinity,omitempty"`

	// zoneSpread is Disabled, Preferred or Required. It spreads members evenly across zones,
	// using the node label topology.kubernetes.io/zone. With Required, a member stays Pending
	// if scheduling it would make the spread uneven. Defaults to Preferred, or to Disabled
	// with topologySpreadConstraints.
	// +optional
	ZoneSpread ZoneSpread `json:"zoneSpread,omitempty"`

	// minZones is the number of zones that must exist before two members can share a zone.
	// Requires zoneSpread: Required. Defaults to 3 for voters, unless their volumes were
	// placed without that default, and to 1 otherwise.
	// +optional
	// +kubebuilder:validation:Minimum=1
	MinZones int32 `json:"minZones,omitempty"`

	// nodeSelector restricts members to nodes with these labels.
	// +optional
	// +kubebuilder:validation:MaxProperties=32
	NodeSelector map[string]string `json:"nodeSelector,omitempty"`

	// nodeAffinity sets required or preferred node affinity rules, such as a choice of
	// instance types.
	// +optional
	NodeAffinity *corev1.NodeAffinity `json:"nodeAffinity,omitempty"`

	// podAffinity schedules members on the same nodes or zones as other Pods.
	// +optional
	PodAffinity *corev1.PodAffinity `json:"podAffinity,omitempty"`

	// podAntiAffinity keeps members away from other Pods, such as brokers that use the same
	// disks. Its terms are added to the term from antiAffinity. Required terms with namespaces
	// or namespaceSelector are rejected, because they would also block the scheduling of Pods
	// in other namespaces.
	// +optional
	PodAntiAffinity *corev1.PodAntiAffinity `json:"podAntiAffinity,omitempty"`

	// topologySpreadConstraints spreads members across topology domains such as racks,
	// separately for voters and observers. The operator sets the label selector. For zones,
	// use zoneSpread.
	// +optional
	// +listType=map
	// +listMapKey=topologyKey
	// +listMapKey=whenUnsatisfiable
	// +kubebuilder:validation:MaxItems=8
	// +kubebuilder:validation:XValidation:rule="!self.exists(c, has(c.labelSelector) || has(c.matchLabelKeys))",message="labelSelector and matchLabelKeys are managed by the operator, which selects the voters or the observers; remove them"
	TopologySpreadConstraints []corev1.TopologySpreadConstraint `json:"topologySpreadConstraints,omitempty"`

	// tolerations are the tolerations of the member Pods.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MaxItems=32
	Tolerations []corev1.Toleration `json:"tolerations,omitempty"`

	// priorityClassName is the name of the PriorityClass of the member Pods.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	PriorityClassName string `json:"priorityClassName,omitempty"`

	// schedulerName is the name of the scheduler for the member Pods. Defaults to the default
	// scheduler.
	// +optional
	// +kubebuilder:validation:MaxLength=253
	SchedulerName string `json:"schedulerName,omitempty"`
}

// AntiAffinity specifies how strictly members are kept on separate nodes.
// +kubebuilder:validation:Enum=Preferred;Required
type AntiAffinity string

// Anti-affinity modes.
const (
	// AntiAffinityPreferred lets members share a node if no other node is available.
	AntiAffinityPreferred AntiAffinity = "Preferred"
	// AntiAffinityRequired leaves a member Pending if it would have to share a node.
	AntiAffinityRequired AntiAffinity = "Required"
)

// ZoneSpread specifies how strictly members are spread across zones.
// +kubebuilder:validation:Enum=Disabled;Preferred;Required
type ZoneSpread string

// Zone spread modes.
const (
	// ZoneSpreadDisabled ignores zones.
	ZoneSpreadDisabled ZoneSpread = "Disabled"
	// ZoneSpreadPreferred allows an uneven spread if a member cannot be scheduled otherwise.
	ZoneSpreadPreferred ZoneSpread = "Preferred"
	// ZoneSpreadRequired leaves a member Pending if the spread would be uneven.
	ZoneSpreadRequired ZoneSpread = "Required"
)
