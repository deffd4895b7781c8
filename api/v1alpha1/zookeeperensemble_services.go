package v1alpha1

import (
	corev1 "k8s.io/api/core/v1"
)

// Services configures the Services that expose the ensemble.
type Services struct {
	// client configures the main client Service, which has the same name as the ensemble and
	// routes to all serving members.
	// +optional
	Client ClientService `json:"client,omitzero"`

	// members creates one Service per member, such as zk-0-client, whose address is stable
	// across Pod restarts. An empty object enables it. Each Service is created when its member
	// joins and deleted when it leaves. Defaults to no per-member Services.
	// +optional
	Members *ClientService `json:"members,omitempty"`

	// additional lists extra Services that route to all serving members, such as a load
	// balancer in addition to the in-cluster Service. Removing an item deletes its Service.
	// +optional
	// +listType=map
	// +listMapKey=name
	// +kubebuilder:validation:MaxItems=8
	Additional []AdditionalService `json:"additional,omitempty"`

	// headless configures the headless Service that provides the members' host names.
	// +optional
	Headless HeadlessService `json:"headless,omitzero"`
}

// AdditionalService is an extra client Service.
type AdditionalService struct {
	// name identifies the Service. For example, the name "external" in the ensemble zk creates
	// the Service zk-external-client.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=15
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z][a-z0-9]*$')",message="name becomes part of a Service name; use lowercase letters and digits, starting with a letter"
	Name string `json:"name,omitempty"`

	ClientService `json:",inline"`
}

// HeadlessService customizes the headless Service that provides the members' host names.
type HeadlessService struct {
	// annotations are added to the Service, for example to publish the members' names with
	// external-dns.
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('zkensemble.dev/'))",message="zkensemble.dev/* is reserved for the operator; use another annotation"
	Annotations map[string]string `json:"annotations,omitempty"`
}

// ClientService configures a Service for clients.
//
// +kubebuilder:validation:XValidation:rule="(has(self.type) && self.type == 'LoadBalancer') == has(self.loadBalancerSourceRanges)",message="loadBalancerSourceRanges is required for type LoadBalancer and not allowed for other types; list the allowed clients (0.0.0.0/0 allows all), or remove the field"
// +kubebuilder:validation:XValidation:rule="(has(self.type) && self.type == 'LoadBalancer') || !has(self.loadBalancerClass)",message="loadBalancerClass requires type LoadBalancer; remove it, or set that type"
// +kubebuilder:validation:XValidation:rule="(has(self.type) && self.type != 'ClusterIP') || !has(self.externalTrafficPolicy)",message="externalTrafficPolicy requires type NodePort or LoadBalancer; remove it, or set one of these types"
// +kubebuilder:validation:XValidation:rule="!(has(self.type) && self.type == 'LoadBalancer' && has(oldSelf.type) && oldSelf.type == 'LoadBalancer') || (has(self.loadBalancerClass) ? self.loadBalancerClass : '(default)') == (has(oldSelf.loadBalancerClass) ? oldSelf.loadBalancerClass : '(default)')",message="loadBalancerClass cannot change while the type is LoadBalancer; set the type to ClusterIP first, and wait until the Service is updated"
type ClientService struct {
	// type is ClusterIP, NodePort or LoadBalancer. LoadBalancer requires
	// loadBalancerSourceRanges. NodePort requires spec.network.clients, unless
	// spec.network.policy is Disabled. Defaults to ClusterIP.
	// +optional
	// +kubebuilder:validation:Enum=ClusterIP;NodePort;LoadBalancer
	Type corev1.ServiceType `json:"type,omitempty"`

	// ipFamilyPolicy is SingleStack or PreferDualStack, which assigns both an IPv4 and an IPv6
	// address on a dual-stack cluster. If unset, a new Service is SingleStack, and an existing
	// one keeps its addresses unless spec.network.ipFamily is set.
	// +optional
	// +kubebuilder:validation:Enum=SingleStack;PreferDualStack
	IPFamilyPolicy corev1.IPFamilyPolicy `json:"ipFamilyPolicy,omitempty"`

	// labels are added to the Service.
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('zkensemble.dev/') || k in ['app.kubernetes.io/name', 'app.kubernetes.io/instance', 'app.kubernetes.io/managed-by'])",message="zkensemble.dev/* and app.kubernetes.io/name, instance and managed-by are reserved for the operator; use another label"
	Labels map[string]string `json:"labels,omitempty"`

	// annotations are added to the Service, for example to configure a load balancer or a DNS
	// controller.
	// +optional
	// +kubebuilder:validation:MaxProperties=64
	// +kubebuilder:validation:XValidation:rule="!self.exists(k, k.startsWith('zkensemble.dev/'))",message="zkensemble.dev/* is reserved for the operator; use another annotation"
	// +kubebuilder:validation:XValidation:rule="!('service.beta.kubernetes.io/load-balancer-source-ranges' in self)",message="source ranges must be set in loadBalancerSourceRanges; use that field instead of the annotation"
	Annotations map[string]string `json:"annotations,omitempty"`

	// loadBalancerClass selects the load balancer implementation if the cluster has several.
	// It cannot change while the type is LoadBalancer.
	// +optional
	// +kubebuilder:validation:MaxLength=316
	LoadBalancerClass string `json:"loadBalancerClass,omitempty"`

	// loadBalancerSourceRanges lists the CIDRs that can connect through the load balancer,
	// such as 10.20.0.0/16. The NetworkPolicy admits them unless spec.network.clients is set.
	// They do not restrict the Service's node port, and some load balancers ignore them.
	// +optional
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=64
	// +kubebuilder:validation:items:MaxLength=64
	LoadBalancerSourceRanges []string `json:"loadBalancerSourceRanges,omitempty"`

	// externalTrafficPolicy is Cluster or Local. Local preserves client source IPs and routes
	// only to members on the node that received the connection. Defaults to Local for a load
	// balancer whose source ranges the NetworkPolicy admits by address, and otherwise to Cluster.
	// +optional
	// +kubebuilder:validation:Enum=Cluster;Local
	ExternalTrafficPolicy corev1.ServiceExternalTrafficPolicy `json:"externalTrafficPolicy,omitempty"`

	// trafficDistribution can be set to PreferSameZone to route a client to a serving member
	// in its own zone, if there is one. By default, clients are routed to any member.
	// +optional
	// +kubebuilder:validation:Enum=PreferSameZone
	TrafficDistribution string `json:"trafficDistribution,omitempty"`
}
