package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// Repair configures the repair of members.
type Repair struct {
	// policy is Automatic or Manual. With Automatic, a member whose files are corrupt or whose
	// data has diverged moves its files aside and copies the data from the leader. The operator
	// repairs one member at a time, and only after a majority without that member has committed
	// a write. With Manual, it only reports the cause. Defaults to Automatic.
	// +optional
	Policy RepairPolicy `json:"policy,omitempty"`

	// dailyComparison is Enabled or Disabled. With Enabled, the operator compares the members'
	// trees once a day, which finds lost children and ACLs that ZooKeeper's digests miss. It
	// needs replay protection on all members. A change restarts no member. Defaults to Enabled.
	// +optional
	DailyComparison DailyComparison `json:"dailyComparison,omitempty"`
}

// RepairPolicy specifies whether the operator repairs members.
// +kubebuilder:validation:Enum=Automatic;Manual
type RepairPolicy string

// Repair policies.
const (
	// RepairAutomatic lets the operator repair one member at a time.
	RepairAutomatic RepairPolicy = "Automatic"
	// RepairManual reports faults but does not repair them.
	RepairManual RepairPolicy = "Manual"
)

// ReplayProtection specifies whether servers start through the launcher.
// +kubebuilder:validation:Enum=Enabled;Disabled
type ReplayProtection string

// Values of replayProtection.
const (
	// ReplayProtectionEnabled starts servers through the launcher.
	ReplayProtectionEnabled ReplayProtection = "Enabled"
	// ReplayProtectionDisabled starts servers without it. They can lose acknowledged writes.
	ReplayProtectionDisabled ReplayProtection = "Disabled"
)

// MemberFailure describes an unrequested exit of a member's server, or a fault that kept it
// from serving.
type MemberFailure struct {
	// reason is the cause, with the same values as the member's reason.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=64
	Reason string `json:"reason,omitempty"`

	// message gives the details and the next step.
	// +optional
	// +kubebuilder:validation:MaxLength=1024
	Message string `json:"message,omitempty"`

	// time is when the server exited, or when the operator first saw the fault.
	// +optional
	Time metav1.Time `json:"time,omitzero"`
}
