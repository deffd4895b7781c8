package ensemble

import (
	"context"
	"errors"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/builder"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/predicate"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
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

// passDeadline is the timeout for one reconcile, including the wait for unresponsive members.
const passDeadline = 30 * time.Second

// workers is the number of concurrent reconciles. A reconcile spends most of its time waiting for members,
// and one lost node can make dozens of ensembles wait at the same time.
const workers = 32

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

	// In-memory state, one field for each package that keeps any.
	observations observeMemory
	reports      statusMemory
	keepers      keepers
	tallies      tallies
	backoffs     backoffs
	stances      stances
}

// Settings holds the configuration from the operator's flags and environment.
type Settings struct {
	AgentImage    string // image that contains the agent, normally the operator's own
	ClusterDomain string // DNS domain of the cluster, such as cluster.local
	Namespace     string // namespace in which the operator runs
	Release       string // name of the installation in that namespace
	TakeOver      bool   // take over every ensemble that another operator owns

	Kubernetes kube.Version // API server version at operator startup
}

// Reconcile reconciles one ensemble.
func (r *Reconciler) Reconcile(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) (ctrl.Result, error) {
	seen, decision, wait, err := r.begin(ctx, e)
	if seen == nil {
		return ctrl.Result{RequeueAfter: wait}, err
	}
	return r.carryOut(ctx, seen, decision)
}

// begin observes an ensemble and plans the next step. If there is nothing to execute, it returns a nil
// snapshot and the requeue delay.
func (r *Reconciler) begin(
	ctx context.Context, e *v1alpha1.ZooKeeperEnsemble,
) (seen *observed, d plan.Decision, wait time.Duration, err error) {
	if r.reports.IsStale(e) {
		return nil, d, afterStep, nil // the cache does not have the last status update yet
	}
	if e.DeletionTimestamp != nil {
		wait, err = r.reportDeleted(ctx, e) // its objects are garbage collected
		return nil, d, wait, err
	}
	wait, unclaimed, err := r.keep(ctx, e)
	if wait > 0 {
		return nil, d, wait, nil
	}
	if err == nil {
		seen, err = r.observer().observe(ctx, e)
	}
	if err == nil {
		d, err = r.observer().decideOnObjects(ctx, seen)
	}
	outdated := false
	if err == nil {
		outdated, err = r.observer().superuserOutdated(ctx, seen)
	}
	if err != nil {
		r.observations.ForgetComparison(e.UID) // objects may drift for as long as observation fails
		return nil, d, 0, errors.Join(err, r.reporter().reportBlind(ctx, e, err))
	}
	if outdated {
		return r.begin(ctx, e) // this time without the cached comparison
	}
	seen.claimRefused = unclaimed
	return seen, d, 0, nil
}

// carryOut executes a decision and reports the result. Both use the same snapshot, which is not modified.
func (r *Reconciler) carryOut(ctx context.Context, seen *observed, decision plan.Decision) (ctrl.Result, error) {
	seen, decision, done := r.actPast(ctx, seen, decision)
	if done.step(decision) {
		r.tallies.countStep(seen.ensemble.UID, decision.Action)
	}
	done.noteOptional(seen.claimRefused)
	r.observer().noteComparison(seen, decision, done)
	if decision.Action == plan.Done && done.changed() {
		decision = plan.Decision{Reason: plan.RevisionUnknown} // a write made the snapshot stale
	}
	if err := r.reporter().report(ctx, seen, decision, done); err != nil {
		return ctrl.Result{}, err
	}
	rest := r.backoffs.after(seen.ensemble.UID, decision, time.Now())
	if seen.awaitsEndpoints(decision) && seen.endpoints.wait > 0 {
		rest = min(rest, seen.endpoints.wait)
	}
	switch refused := kube.Permanent(done.err(), lookAgain); {
	case refused != nil && kube.IsWaiting(refused):
		rest = max(rest, whileSettled)
	case refused != nil && rest <= whileSettled:
		return ctrl.Result{}, refused
	}
	return ctrl.Result{RequeueAfter: rest}, nil
}

// lookAgain reports whether an error should be retried without backoff: a concurrent write won, the
// PodDisruptionBudget rejected an eviction, or the outcome is unknown.
func lookAgain(err error) bool {
	for _, again := range []error{
		errChanged, errNoSuperuser, errKeyLost, zkclient.ErrUnknownOutcome, zkclient.ErrNoSession, zkclient.ErrBadVersion,
		zkclient.ErrReconfigInProgress, zkclient.ErrNewConfigNoQuorum,
	} {
		if errors.Is(err, again) {
			return true
		}
	}
	return apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err) ||
		apierrors.IsTooManyRequests(err)
}

// SetupWithManager registers the reconciler and its watches. The retry delay of a failed reconcile is capped
// at the steady-state interval, because the same reconcile also checks the members' health, even if writes
// are rejected.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	wake := handler.EnqueueRequestsFromMapFunc(ensembleOf)
	return ctrl.NewControllerManagedBy(mgr).
		Named("zookeeperensemble").
		For(&v1alpha1.ZooKeeperEnsemble{}, builder.WithPredicates(predicate.Funcs{UpdateFunc: r.reports.NeedsReconcile, DeleteFunc: r.forgets})).
		Owns(&appsv1.StatefulSet{}).
		Owns(&corev1.Service{}).
		Owns(&corev1.ConfigMap{}).
		Owns(&policyv1.PodDisruptionBudget{}).
		Owns(&networkingv1.NetworkPolicy{}).
		Watches(&corev1.Pod{}, wake).
		Watches(&corev1.PersistentVolumeClaim{}, wake).
		WithOptions(controller.Options{
			MaxConcurrentReconciles: workers,
			ReconciliationTimeout:   passDeadline,
			NewQueue:                kube.NewFairQueue,
			RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](afterStep, whileSettled),
		}).
		Complete(reconcile.AsReconciler(mgr.GetClient(), r))
}

// ensembleOf maps a Pod or PVC to its ensemble by label.
func ensembleOf(_ context.Context, o client.Object) []reconcile.Request {
	name, ok := o.GetLabels()[v1alpha1.LabelEnsemble]
	if !ok {
		return nil
	}
	return []reconcile.Request{{NamespacedName: types.NamespacedName{Namespace: o.GetNamespace(), Name: name}}}
}
