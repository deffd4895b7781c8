package v1alpha1

import metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

// DailyComparison specifies whether the operator compares the members' trees once a day.
// +kubebuilder:validation:Enum=Enabled;Disabled
type DailyComparison string

// Values of dailyComparison.
const (
	// DailyComparisonEnabled compares the trees once a day, if all members provide checksums.
	DailyComparisonEnabled DailyComparison = "Enabled"
	// DailyComparisonDisabled compares them only after a report, or before a step that needs it.
	DailyComparisonDisabled DailyComparison = "Disabled"
)

// ComparisonStatus describes the operator's comparisons of the members' trees.
type ComparisonStatus struct {
	// lastEqualTime is when a comparison last found the same tree on all members. It is updated
	// at most once an hour.
	// +optional
	LastEqualTime metav1.Time `json:"lastEqualTime,omitzero"`

	// differenceTime is when a comparison confirmed that members differ. It is absent once they
	// no longer do.
	// +optional
	DifferenceTime metav1.Time `json:"differenceTime,omitzero"`

	// unconfirmedReports lists the servers that have reported a difference, until a comparison
	// confirms or refutes it.
	// +optional
	// +listType=map
	// +listMapKey=pod
	// +kubebuilder:validation:MaxItems=256
	UnconfirmedReports []DifferenceReport `json:"unconfirmedReports,omitempty"`
}

// DifferenceReport identifies a server process that has reported a digest mismatch or a defect.
type DifferenceReport struct {
	// pod is the name of the member's Pod.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=253
	Pod string `json:"pod,omitempty"`

	// startTime is when the server's container started.
	// +optional
	StartTime metav1.Time `json:"startTime,omitzero"`
}
