package state

import (
	"time"
)

// +kubebuilder:rbac:groups=zkensemble.dev,resources=zookeeperensembles,verbs=get;list;watch
// +kubebuilder:rbac:groups=zkensemble.dev,resources=zookeeperensembles/status,verbs=get;patch
// +kubebuilder:rbac:groups=zkensemble.dev,resources=zookeeperensembles/finalizers,verbs=update
// +kubebuilder:rbac:groups=apps,resources=statefulsets,verbs=get;list;watch;create;patch
// +kubebuilder:rbac:groups="",resources=services,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=configmaps,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=policy,resources=poddisruptionbudgets,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=networking.k8s.io,resources=networkpolicies,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups="",resources=secrets,verbs=get;create;patch
// +kubebuilder:rbac:groups="",resources=pods,verbs=get;list;watch;delete
// +kubebuilder:rbac:groups="",resources=pods/eviction,verbs=create
// +kubebuilder:rbac:groups="",resources=persistentvolumeclaims,verbs=get;list;watch;patch;delete
// +kubebuilder:rbac:groups=events.k8s.io,resources=events,verbs=create;patch
// +kubebuilder:rbac:groups="",resources=events,verbs=list

// ReconcileTimeout is the timeout for one reconcile, including the wait for unresponsive members.
const ReconcileTimeout = 30 * time.Second

// Requeue delays, which apply if no event triggers a reconcile first. Changes to Pods and owned objects
// trigger one immediately.
const (
	RequeueAfterStep     = 200 * time.Millisecond // a step was executed
	RequeueWhileChanging = time.Second            // members are about to change
	RequeueSteadyState   = 10 * time.Second       // nothing is expected to change
)
