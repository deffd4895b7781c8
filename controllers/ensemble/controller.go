package ensemble

import (
	"context"
	"sync"
	"time"

	"k8s.io/client-go/tools/events"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/cache"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/reconciler"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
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

// Reconciler reconciles ZooKeeperEnsemble objects. Its fields must be set before it starts and not changed
// later.
type Reconciler struct {
	// Client reads and writes Kubernetes objects.
	kube.Client
	// Members queries the ZooKeeper servers.
	Members *zkclient.Client
	// Recorder records events.
	Recorder events.EventRecorder
	// Settings is the operator's configuration.
	Settings Settings
	// Questions is the time after which a reconcile starts no further queries to the servers. Defaults to 6
	// seconds.
	Questions time.Duration
	// EndpointDelay is how long the client Service must have had an endpoint before
	// an ensemble becomes Ready, see [DefaultEndpointDelay].
	EndpointDelay time.Duration

	once  sync.Once
	inner reconciler.Reconciler
}

// Settings holds the configuration from the operator's flags and environment.
type Settings struct {
	AgentImage    string // image that contains the agent, normally the operator's own
	ClusterDomain string // DNS domain of the cluster, such as cluster.local
	Namespace     string // namespace in which the operator runs
	Release       string // name of the installation in that namespace
	TakeOver      bool   // take over every ensemble that another operator owns

	Kubernetes kube.Version // API server version at operator startup

	DomainDetected bool // ClusterDomain was not configured by a user

	ServerRepository string // mirror of ZooKeeper's official image, or empty
}

// Operator returns the name that this operator writes into the ensembles it owns. All Pods of one
// installation have the same name.
func (s Settings) Operator() string { return reconciler.Settings(s).Operator() }

// configured returns the implementation, which takes its settings from r on first use.
func (r *Reconciler) configured() *reconciler.Reconciler {
	r.once.Do(func() {
		r.inner.Client, r.inner.Members, r.inner.Recorder = &r.Client, r.Members, r.Recorder
		r.inner.Settings, r.inner.QueryBudget, r.inner.EndpointDelay = reconciler.Settings(r.Settings), r.Questions, r.EndpointDelay
	})
	return &r.inner
}

// Reconcile reconciles one ensemble.
func (r *Reconciler) Reconcile(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) (ctrl.Result, error) {
	return r.configured().Reconcile(ctx, e)
}

// SetupWithManager registers the reconciler and its watches.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return r.configured().SetupWithManager(mgr)
}

// CacheOptions restricts the manager's cache to the objects and fields that the reconciler reads.
func CacheOptions() cache.Options { return reconciler.CacheOptions() }

// DefaultEndpointDelay is the time for the first endpoint of a Service to reach the nodes. By default
// kube-proxy updates its rules at most once a second.
const DefaultEndpointDelay = 2 * time.Second
