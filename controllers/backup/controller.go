package backup

import (
	"context"
	"errors"
	"net/http"
	"sync"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/client-go/tools/events"
	"k8s.io/client-go/util/workqueue"
	ctrl "sigs.k8s.io/controller-runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/controller"
	"sigs.k8s.io/controller-runtime/pkg/handler"
	"sigs.k8s.io/controller-runtime/pkg/manager"
	"sigs.k8s.io/controller-runtime/pkg/reconcile"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// +kubebuilder:rbac:groups=zkensemble.dev,resources=zookeeperbackups,verbs=get;list;watch;create;delete
// +kubebuilder:rbac:groups=zkensemble.dev,resources=zookeeperbackups/status,verbs=patch
// +kubebuilder:rbac:groups=apps,resources=deployments,verbs=get;list;watch;create;patch;delete
// +kubebuilder:rbac:groups=batch,resources=jobs,verbs=get;list;watch;create;delete

// How long a pass may be followed by none when nothing else wakes the loop.
const (
	soon         = 2 * time.Second  // a base or the end of a problem is awaited
	whileSettled = 10 * time.Second // nothing is expected to change
)

// Reconciler keeps the backups of ensembles. Its exported fields are set once, before it is started.
type Reconciler struct {
	// Client reads and writes the objects.
	kube.Client
	// Recorder writes the events.
	Recorder events.EventRecorder
	// Image is the operator's own, which has the archiver.
	Image string
	// Namespace is where the operator runs.
	Namespace string
	// Operator is how the ensembles name it that it keeps, see [v1alpha1.AnnotationOperator].
	Operator string

	archivers http.RoundTripper // leads to the archivers; the network where it is nil
	clock     func() time.Time  // the real one where it is nil
	last      sync.Map          // namespace and name of an ensemble → *report
}

// Reconcile makes one pass over the backups of an ensemble, which need not exist.
func (r *Reconciler) Reconcile(ctx context.Context, request reconcile.Request) (ctrl.Result, error) {
	seen, err := r.observe(ctx, request.NamespacedName)
	switch {
	case err != nil:
		return ctrl.Result{}, err
	case seen.elsewhere:
		r.last.Delete(request.NamespacedName)
		return ctrl.Result{}, nil
	case seen.spec == nil:
		r.last.Delete(request.NamespacedName)
		return after(0, kube.Join(r.removeArchiver(ctx, seen), r.syncBackups(ctx, seen), r.setBackedUp(ctx, seen, nil)))
	}
	archiverRefused := r.keepArchiver(ctx, seen)
	err = r.syncBackups(ctx, seen)
	var testRefused error
	if err == nil { // the verdict of a Job is written down before the Job goes
		testRefused = r.keepTest(ctx, seen)
	}
	said := r.report(seen, kube.Permanent(archiverRefused, lookAgain), kube.Permanent(testRefused, lookAgain))
	err = kube.Join(err, r.setBackedUp(ctx, seen, &said.condition))
	if said.awaited || seen.hasWishes() || lookAgain(archiverRefused) || lookAgain(testRefused) {
		return after(soon, err)
	}
	return after(whileSettled, err)
}

// after looks again in a while, never for 0, and soon where somebody else was faster.
func after(rest time.Duration, err error) (ctrl.Result, error) {
	if refused := kube.Permanent(err, lookAgain); refused != nil {
		return ctrl.Result{}, refused
	}
	if err != nil {
		rest = soon
	}
	return ctrl.Result{RequeueAfter: rest}, nil
}

// lookAgain says of an error that somebody else was faster.
func lookAgain(err error) bool {
	return errors.Is(err, errChanged) || apierrors.IsConflict(err) || apierrors.IsAlreadyExists(err) || apierrors.IsNotFound(err)
}

// SetupWithManager starts the reconciler as soon as the API server has the kind ZooKeeperBackup.
// An operator that is newer than its definitions keeps its ensembles meanwhile.
func (r *Reconciler) SetupWithManager(mgr ctrl.Manager) error {
	return mgr.Add(manager.RunnableFunc(func(ctx context.Context) error {
		var told sync.Once
		err := wait.PollUntilContextCancel(ctx, whileSettled, true, func(context.Context) (bool, error) {
			_, err := mgr.GetRESTMapper().RESTMapping(v1alpha1.GroupVersion.WithKind(v1alpha1.BackupKind).GroupKind(), v1alpha1.GroupVersion.Version)
			if err != nil {
				told.Do(func() {
					mgr.GetLogger().Error(err, "No archiver runs until the definition of ZooKeeperBackup is installed")
				})
			}
			return err == nil, nil
		})
		if err == nil {
			err = r.watch(mgr)
		}
		if ctx.Err() != nil {
			return nil //nolint:nilerr // The operator ends, which is all that the error says.
		}
		return err
	}))
}

// watch registers the reconciler and everything that wakes it.
func (r *Reconciler) watch(mgr ctrl.Manager) error {
	wake := handler.EnqueueRequestsFromMapFunc(ensembleOf)
	return ctrl.NewControllerManagedBy(mgr).
		Named("zookeeperbackup").
		For(&v1alpha1.ZooKeeperEnsemble{}).
		Owns(&appsv1.StatefulSet{}).
		Watches(&v1alpha1.ZooKeeperBackup{}, wake).
		Watches(&appsv1.Deployment{}, wake).
		Watches(&networkingv1.NetworkPolicy{}, wake).
		Watches(&batchv1.Job{}, wake).
		Watches(&corev1.Pod{}, wake).
		WithOptions(controller.Options{
			MaxConcurrentReconciles: 16, // each may wait for an archiver that does not answer
			ReconciliationTimeout:   30 * time.Second,
			NewQueue:                kube.NewFairQueue,
			RateLimiter:             workqueue.NewTypedItemExponentialFailureRateLimiter[reconcile.Request](soon, whileSettled),
		}).
		Complete(r)
}

// ensembleOf finds the ensemble that an object is about.
func ensembleOf(_ context.Context, o client.Object) []reconcile.Request {
	name := o.GetLabels()[v1alpha1.LabelArchiveOf]
	if backup, is := o.(*v1alpha1.ZooKeeperBackup); is {
		name = backup.Spec.Ensemble
	}
	if name == "" {
		return nil
	}
	return []reconcile.Request{{NamespacedName: client.ObjectKey{Namespace: o.GetNamespace(), Name: name}}}
}
