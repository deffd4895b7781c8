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

	// acceptedData is the progress of the annotation zkensemble.dev/accept-data-of.
	// +optional
	AcceptedData AcceptedDataStatus `json:"acceptedData,omitzero"`
}

// AcceptedDataState says what the annotation zkensemble.dev/accept-data-of still does.
// +kubebuilder:validation:Enum=Repairing;Applied;Ended
type AcceptedDataState string

const (
	// AcceptedDataRepairing means that the members which may lack the chosen data are repaired.
	AcceptedDataRepairing AcceptedDataState = "Repairing"
	// AcceptedDataApplied means that all members have the chosen data, but no comparison has found them equal.
	// Steps do not wait for one that fails.
	AcceptedDataApplied AcceptedDataState = "Applied"
	// AcceptedDataEnded means that the annotation is ignored.
	AcceptedDataEnded AcceptedDataState = "Ended"
)

// MaxAcceptedAnnotation is the length to which [AcceptedDataStatus.Annotation] is truncated.
const MaxAcceptedAnnotation = 128

// AcceptedDataStatus is the progress of one choice of the data to keep.
type AcceptedDataStatus struct {
	// annotation is the value that was chosen. Another value is a new choice.
	// +optional
	// +kubebuilder:validation:MaxLength=128
	Annotation string `json:"annotation,omitempty"`

	// state is Repairing until all members have the chosen data, and then Applied. It is Ended once
	// a comparison has found them equal, or they differ again.
	// +optional
	State AcceptedDataState `json:"state,omitempty"`

	// pods lists the members that have the chosen data, or get it from the repair that they wait for.
	// +optional
	// +listType=set
	// +kubebuilder:validation:MaxItems=256
	// +kubebuilder:validation:items:MaxLength=253
	Pods []string `json:"pods,omitempty"`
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
