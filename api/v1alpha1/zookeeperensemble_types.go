package v1alpha1

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// ZooKeeperEnsemble is a cluster of Apache ZooKeeper servers that replicate one tree of
// znodes.
//
// Its name is part of every server's host name, which ZooKeeper stores permanently in its
// dynamic configuration.
//
// +kubebuilder:object:root=true
// +kubebuilder:subresource:status
// +kubebuilder:subresource:scale:specpath=.spec.replicas,statuspath=.status.replicas,selectorpath=.status.selector
// +kubebuilder:resource:shortName=zke,singular=zookeeperensemble
// +kubebuilder:printcolumn:name="Ready",type=string,JSONPath=`.status.readyVoters`
// +kubebuilder:printcolumn:name="Status",type=string,JSONPath=`.status.conditions[?(@.type=="Ready")].reason`
// +kubebuilder:printcolumn:name="Up-to-date",type=integer,JSONPath=`.status.updatedReplicas`
// +kubebuilder:printcolumn:name="Available",type=string,JSONPath=`.status.conditions[?(@.type=="Available")].status`
// +kubebuilder:printcolumn:name="Age",type=date,JSONPath=`.metadata.creationTimestamp`
// +kubebuilder:printcolumn:name="Version",type=string,priority=1,JSONPath=`.status.version`
// +kubebuilder:printcolumn:name="Leader",type=string,priority=1,JSONPath=`.status.leader`
// +kubebuilder:printcolumn:name="Activity",type=string,priority=1,JSONPath=`.status.activity`
// +kubebuilder:printcolumn:name="Progress",type=string,JSONPath=`.status.progress`
// +kubebuilder:validation:XValidation:rule="size(self.metadata.name) <= 40",message="metadata.name is longer than 40 characters: it becomes part of the servers' host names; use a shorter name"
// +kubebuilder:validation:XValidation:rule="self.metadata.name.matches('^[a-z]([-a-z0-9]*[a-z0-9])?$')",message="metadata.name is not usable as a Service name; use lowercase letters, digits and '-', start with a letter and end with a letter or digit"
// +kubebuilder:validation:XValidation:rule="oldSelf.hasValue() || !(self.metadata.name.endsWith('-observers') || self.metadata.name.endsWith('-servers'))",optionalOldSelf=true,message="metadata.name ends with -observers or -servers: these suffixes are reserved for the objects of other ensembles; use another name"
// +kubebuilder:validation:XValidation:rule="oldSelf.hasValue() || !self.metadata.name.matches('-[a-z0-9]+-client$')",optionalOldSelf=true,message="metadata.name ends with -<word>-client: this suffix is reserved for the per-member and additional Services of other ensembles; use another name"
// +kubebuilder:validation:XValidation:rule="oldSelf.hasValue() || !self.metadata.name.endsWith('-archiver')",optionalOldSelf=true,message="metadata.name ends with -archiver: this suffix is reserved for the archivers of other ensembles; use another name"
// +kubebuilder:validation:XValidation:rule="self.spec.?bootstrap.?from.orValue('Nothing') == 'Nothing' || oldSelf.spec.?bootstrap.?from.orValue('Nothing') != 'Nothing' || (self.spec.bootstrap.from != 'Ensemble' && has(oldSelf.status) && has(oldSelf.status.conditions) && oldSelf.status.conditions.exists(c, c.type == 'Stalled' && c.reason in ['CheckingStore', 'EarlierBackupsFound']))",fieldPath=".spec",message="bootstrap.from cannot become Backup or Archive, nor Ensemble: it applies only to a new ensemble; create another ensemble, or restore in place with a ZooKeeperRestore"
type ZooKeeperEnsemble struct {
	metav1.TypeMeta `json:",inline"`
	// metadata is the standard object metadata.
	// +optional
	metav1.ObjectMeta `json:"metadata,omitzero"`

	// spec is the desired state of the ensemble.
	// +required
	Spec ZooKeeperEnsembleSpec `json:"spec,omitzero"`

	// status is the most recently observed state of the ensemble.
	// +optional
	// +default={"observedGeneration": 0}
	Status ZooKeeperEnsembleStatus `json:"status,omitzero"`
}

// ZooKeeperEnsembleList is a list of ensembles.
//
// +kubebuilder:object:root=true
type ZooKeeperEnsembleList struct {
	metav1.TypeMeta `json:",inline"`
	metav1.ListMeta `json:"metadata,omitzero"`

	// items is the list of ensembles.
	Items []ZooKeeperEnsemble `json:"items"`
}
