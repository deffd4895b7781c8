package v1alpha1

import (
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ZooKeeperZnode gives an application a chroot: a persistent znode with an ACL and an optional
// quota, and the ConfigMap NAME-znode with its connection strings. Deleting the object deletes
// only the ConfigMap. The znode, its ACL and its quota remain.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:resource:shortName=zkz,singular=zookeeperznode
// +kubebuilder:printcolumn:name="Ensemble",type=string,JSONPath=`.spec.ensemble`
// +kubebuilder:printcolumn:name="Path",type=string,JSONPath=`.spec.path`
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].status`
// +kubebuilder:printcolumn:name="Status",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Quota",type=string,JSONPath=`.status.conditions[?(@.type=="QuotaEnforced")].reason`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Message",type=string,priority=1,JSONPath=`.status.conditions[?(@.type=="Ready")].message`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 247",message="metadata.name is too long for the name of its ConfigMap; use at most 247 characters"
type ZooKeeperZnode struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// spec specifies the znode.
	// +required
	Spec ZooKeeperZnodeSpec `json:"spec,omitzero"`

	// status is the most recently observed state of the znode.
	// +optional
	// +default={"observedGeneration": 0}
	Status ZooKeeperZnodeStatus `json:"status,omitzero"`
}

// ZooKeeperZnodeSpec specifies a znode, its ACL and its quota.
//
// +kubebuilder:validation:XValidation:rule="!has(self.quota) || (has(self.policy) && self.policy == 'Enforce')",message="quota requires policy: Enforce, which also replaces the ACL of an existing znode; set it, or remove quota"
// +kubebuilder:validation:XValidation:rule="!has(self.quota) || self.path != '/'",message="ZooKeeper does not support a quota on /; remove quota"
type ZooKeeperZnodeSpec struct {
	// ensemble is the name of a ZooKeeperEnsemble in the same namespace. Immutable.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=40
	// +kubebuilder:validation:XValidation:rule="self.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="ensemble must be the name of a ZooKeeperEnsemble in the same namespace, such as zk"
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="ensemble cannot change: the operator does not move data; create another ZooKeeperZnode"
	Ensemble string `json:"ensemble,omitempty"`

	// path is the absolute path of the znode, such as /orders. Its parent must exist, or be
	// declared by another ZooKeeperZnode. Immutable.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	// +kubebuilder:validation:XValidation:rule="self == '/' || (self.matches('^(/[^/]+)+$') && !self.matches('/[.][.]?(/|$)'))",message="path must be absolute, such as /orders; remove any trailing slash, double slash, '.' and '..'"
	// +kubebuilder:validation:XValidation:rule=`!self.matches(r'[,\pZ\pC\x{fff0}-\x{10ffff}]')`,message="path has a character that ZooKeeper or a connection string does not allow; remove spaces, commas, emoji and invisible characters"
	// +kubebuilder:validation:XValidation:rule="!self.matches('^/zookeeper(/|$)|/zookeeper_(limits|stats)')",message="ZooKeeper reserves /zookeeper, and names that start with zookeeper_limits or zookeeper_stats; use another path"
	// +kubebuilder:validation:XValidation:rule="self == oldSelf",message="path cannot change: the operator does not move data; create another ZooKeeperZnode"
	Path string `json:"path,omitempty"`

	// policy is Create or Enforce. Both create a missing znode. If the znode exists with another
	// ACL, Create only reports the difference, and Enforce replaces the ACL. Defaults to Create.
	// +optional
	Policy ZnodePolicy `json:"policy,omitempty"`

	// acl is the access control list of the znode. Its children do not inherit it.
	// +required
	// +listType=atomic
	// +kubebuilder:validation:MinItems=1
	// +kubebuilder:validation:MaxItems=16
	ACL []ACLEntry `json:"acl,omitempty"`

	// quota sets hard limits on the znode and its descendants. It requires policy: Enforce, and
	// takes effect only with enforceQuota: "true" in the ensemble's config. If unset, an existing
	// quota is left unchanged. An empty quota removes it.
	// +optional
	Quota *ZnodeQuota `json:"quota,omitempty"`
}

// ZnodePolicy determines whether the operator changes an existing znode.
// +kubebuilder:validation:Enum=Create;Enforce
type ZnodePolicy string

// Znode policies.
const (
	// ZnodePolicyCreate creates a missing znode, and never changes an existing one.
	ZnodePolicyCreate ZnodePolicy = "Create"
	// ZnodePolicyEnforce also corrects the ACL and the quota.
	ZnodePolicyEnforce ZnodePolicy = "Enforce"
)

// ACLEntry grants permissions to one identity.
//
// +kubebuilder:validation:XValidation:rule="has(self.id) == (self.scheme != 'World')",message="SASL and X509 require an id, and World has none; add or remove id"
// +kubebuilder:validation:XValidation:rule=`self.scheme != 'SASL' || !has(self.id) || self.id.matches(r'^[^\pZ\pC@:]+(@[^\pZ\pC@/]+)?$')`,message="a SASL id must be a user name or a Kerberos principal, such as orders or orders@EXAMPLE.ORG; remove any spaces and the prefix sasl:"
// +kubebuilder:validation:XValidation:rule=`self.scheme != 'X509' || !has(self.id) || (self.id + ',').matches(r'^((CN|OU|O|L|ST|C|STREET|DC|UID|[0-9.]+)=(\\.|[^\s,=+\\])((\\.|[^\n,=+\\])*(\\.|[^\s,=+\\]))?[,+])+$')`,message="an X509 id must be the certificate's subject in RFC 2253 form, such as CN=orders,O=Example, without spaces around ',' and '='; the command whoami in kubectl zk shell prints it"
type ACLEntry struct {
	// scheme is SASL for a user or Kerberos principal, X509 for a client certificate, or World
	// for every client. The ensemble must have authentication.sasl for SASL, and
	// tls.client.clientCAs for X509.
	// +required
	Scheme ACLScheme `json:"scheme,omitempty"`

	// id is the SASL user name, the Kerberos principal with its realm, or the certificate's
	// subject in RFC 2253 form, such as CN=orders,O=Example. ZooKeeper compares it as an exact
	// string. World has no id.
	// +optional
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=512
	ID string `json:"id,omitempty"`

	// permissions has one or more of the letters c (create children), d (delete children),
	// r (read), w (write) and a (change the ACL), such as cdrwa.
	// +required
	// +kubebuilder:validation:MinLength=1
	// +kubebuilder:validation:MaxLength=16
	// +kubebuilder:validation:XValidation:rule="self.matches('^[cdrwa]+$') && ['c', 'd', 'r', 'w', 'a'].all(p, self.indexOf(p) == self.lastIndexOf(p))",message="permissions must be different letters from c (create), d (delete), r (read), w (write) and a (admin), such as cdrwa or r"
	Permissions string `json:"permissions,omitempty"`
}

// ACLScheme is the kind of identity in an ACL entry. ZooKeeper's digest scheme is not supported,
// because its identities change with the password.
// +kubebuilder:validation:Enum=SASL;X509;World
type ACLScheme string

// ACL schemes.
const (
	// ACLSchemeSASL matches a SASL user or a Kerberos principal.
	ACLSchemeSASL ACLScheme = "SASL"
	// ACLSchemeX509 matches the subject of a client certificate.
	ACLSchemeX509 ACLScheme = "X509"
	// ACLSchemeWorld matches every client.
	ACLSchemeWorld ACLScheme = "World"
)

// ZnodeQuota limits a znode and its descendants. Concurrent writes and multi requests can
// exceed the limits.
//
// +kubebuilder:validation:XValidation:rule="!has(self.bytes) || (!string(self.bytes).endsWith('m') && quantity(string(self.bytes)).compareTo(quantity('1')) >= 0 && quantity(string(self.bytes)).compareTo(quantity('1Pi')) <= 0)",message="bytes must be between 1 and 1Pi, such as 64Mi, and the suffix m means thousandths; for no limit, remove bytes"
type ZnodeQuota struct {
	// nodes is the maximum number of znodes, including this one. If unset, there is no limit.
	// +optional
	// +kubebuilder:validation:Minimum=1
	Nodes *int32 `json:"nodes,omitempty"`

	// bytes is the maximum total size of the znodes' data, such as 64Mi. If unset, there is no
	// limit.
	// +optional
	Bytes *resource.Quantity `json:"bytes,omitempty"`
}

// ZooKeeperZnodeStatus is the most recently observed state of a znode. A change that a client
// makes in ZooKeeper is noticed within ten minutes.
type ZooKeeperZnodeStatus struct {
	// conditions are Ready, Reconciling and Stalled. QuotaEnforced is present if the quota has a
	// limit.
	// +optional
	// +listType=map
	// +listMapKey=type
	// +kubebuilder:validation:MaxItems=8
	Conditions []metav1.Condition `json:"conditions,omitempty"`

	// observedGeneration is the metadata.generation that this status describes.
	// +optional
	// +kubebuilder:validation:Minimum=0
	ObservedGeneration int64 `json:"observedGeneration,omitempty"`

	// czxid is the ID of the transaction that created the znode, such as 0x100000007. It changes
	// if the znode is deleted and created again.
	// +optional
	// +kubebuilder:validation:MaxLength=18
	Czxid string `json:"czxid,omitempty"`
}

// ZooKeeperZnodeList is a list of znodes.
//
// +kubebuilder:object:root=true
type ZooKeeperZnodeList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`

	// items is the list of znodes.
	Items []ZooKeeperZnode `json:"items"`
}

// Conditions of a ZooKeeperZnode, besides Ready, Reconciling and Stalled.
const (
	// ConditionQuotaEnforced is true when the leader rejects writes that exceed the quota.
	ConditionQuotaEnforced = "QuotaEnforced"
)

// Condition reasons of a ZooKeeperZnode. It also uses AsSpecified, NameConflict and WriteRefused.
const (
	// ReasonEnsembleNotReady means that the ensemble is missing, paused, stopped, migrating or
	// unavailable. The znode is not checked meanwhile.
	ReasonEnsembleNotReady = "EnsembleNotReady"
	// ReasonPathTaken means that an older ZooKeeperZnode has the same ensemble and path.
	ReasonPathTaken = "PathTaken"
	// ReasonSchemeUnavailable means that the ensemble does not support a scheme of the ACL.
	ReasonSchemeUnavailable = "SchemeUnavailable"
	// ReasonParentMissing means that the parent of the znode does not exist.
	ReasonParentMissing = "ParentMissing"
	// ReasonNotPersistent means that the znode or its parent is ephemeral.
	ReasonNotPersistent = "NotPersistent"
	// ReasonACLDiffers means that the znode has another ACL, which the policy Create leaves
	// unchanged.
	ReasonACLDiffers = "ACLDiffers"
	// ReasonQuotaNested means that an ancestor or a descendant of the znode has a quota.
	ReasonQuotaNested = "QuotaNested"
	// ReasonQuotaExceeded means that the quota of an ancestor prevents creating the znode.
	ReasonQuotaExceeded = "QuotaExceeded"
	// ReasonRequestFailed means that a request to ZooKeeper failed and will be retried.
	ReasonRequestFailed = "RequestFailed"
	// ReasonEnforced means that the quota is set and the leader runs with enforceQuota.
	ReasonEnforced = "Enforced"
	// ReasonNotEnforced means that the quota is set, but the leader runs without enforceQuota.
	ReasonNotEnforced = "NotEnforced"
)
