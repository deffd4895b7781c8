package v1alpha1

// UserIDs specifies how the user, group and fsGroup of the Pods are assigned.
// +kubebuilder:validation:Enum=Fixed;Platform
type UserIDs string

// Sources of the IDs.
const (
	// UserIDsFixed sets all three to 1000.
	UserIDsFixed UserIDs = "Fixed"
	// UserIDsPlatform omits them, for an admission controller to assign.
	UserIDsPlatform UserIDs = "Platform"
)

// ServiceMesh specifies whether and how the Pods join a service mesh.
// +kubebuilder:validation:Enum=Disabled;Sidecar;Ambient
type ServiceMesh string

// Ways to join a service mesh.
const (
	// ServiceMeshDisabled opts out of Istio and Linkerd.
	ServiceMeshDisabled ServiceMesh = "Disabled"
	// ServiceMeshSidecar leaves sidecar injection to the namespace.
	ServiceMeshSidecar ServiceMesh = "Sidecar"
	// ServiceMeshAmbient joins Istio's ambient mode.
	ServiceMeshAmbient ServiceMesh = "Ambient"
)

// DNSNamesPolicy specifies whether dnsNames extends or replaces the in-cluster names of a
// certificate.
// +kubebuilder:validation:Enum=Append;Replace
type DNSNamesPolicy string

// Policies for dnsNames.
const (
	// DNSNamesAppend requests dnsNames and the in-cluster names.
	DNSNamesAppend DNSNamesPolicy = "Append"
	// DNSNamesReplace requests only dnsNames.
	DNSNamesReplace DNSNamesPolicy = "Replace"
)

// AnnotationSafeToEvictVolumes lists the emptyDir volumes of a Pod that do not keep the cluster
// autoscaler from removing its node.
const AnnotationSafeToEvictVolumes = "cluster-autoscaler.kubernetes.io/safe-to-evict-local-volumes"
