package ensemble

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/client-go/tools/events"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// Operator returns the name that this operator writes into the ensembles it owns. All Pods of one
// installation have the same name.
func (s Settings) Operator() string { return s.Namespace + "/" + s.Release }

// observer returns the observe phase. The phases are built on demand, because callers create a
// Reconciler with a struct literal.
func (r *Reconciler) observer() *observerT {
	s := &r.Settings
	return &observerT{
		Client: &r.Client, Members: r.Members, QueryBudget: r.Questions, EndpointDelay: r.EndpointDelay,
		Settings:      observeSettings{AgentImage: s.AgentImage, ClusterDomain: s.ClusterDomain, Namespace: s.Namespace, Kubernetes: s.Kubernetes},
		observeMemory: &r.observations, Counters: &r.tallies,
	}
}

// executor returns the act phase.
func (r *Reconciler) executor() *executorT {
	return &executorT{Client: &r.Client, Members: r.Members, Owner: r.owner(), AgentImage: r.Settings.AgentImage, FindManaged: r.observer().findManaged}
}

// reporter returns the status phase.
func (r *Reconciler) reporter() *reporterT {
	return &reporterT{Client: &r.Client, Recorder: r.Recorder, statusMemory: &r.reports}
}

// owner returns the ownership checks of this operator.
func (r *Reconciler) owner() *ownerT {
	return &ownerT{Client: &r.Client, Name: r.Settings.Operator(), TakeOver: r.Settings.TakeOver, Owned: &r.keepers}
}

// forgets drops the in-memory state of a deleted ensemble.
func (r *Reconciler) forgets(deleted event.DeleteEvent) bool {
	uid := deleted.Object.GetUID()
	r.observations.Forget(uid)
	r.reports.Forget(uid)
	r.keepers.forget(uid)
	r.tallies.forget(uid)
	r.backoffs.forget(uid)
	r.stances.forget(uid)
	return true
}

// observerT reads the state of an ensemble from Kubernetes and from its members.
type observerT struct {
	*kube.Client
	*observeMemory

	Members       *zkclient.Client
	Counters      *tallies
	Settings      observeSettings
	QueryBudget   time.Duration // after which a reconcile starts no further query; 0 means the default
	EndpointDelay time.Duration // for which the client Service must have an endpoint before Ready
}

// observeSettings are the operator's settings that the desired objects depend on.
type observeSettings struct {
	AgentImage    string
	ClusterDomain string
	Namespace     string // of the operator
	Kubernetes    kube.Version
}

// observeMemory is what the observe phase caches between reconciles. Its zero value is ready to use.
type observeMemory struct {
	commitProofs    commitProofs
	followerAnswers followerAnswers
	dryRuns         dryRuns
	sightings       sightings
	idleness        idleness
	firstEndpoints  firstEndpoints
	configs         configs
	composed        composed
	comparisons     comparisons

	// The entries of these caches expire.
	zones           zones
	bindingModes    bindingModes
	disprovedClaims disprovedClaims
}

// Forget drops what is cached for a deleted ensemble.
func (m *observeMemory) Forget(ensemble types.UID) {
	m.commitProofs.forget(ensemble)
	m.followerAnswers.forget(ensemble)
	m.dryRuns.forget(ensemble)
	m.sightings.forget(ensemble)
	m.idleness.forget(ensemble)
	m.firstEndpoints.forget(ensemble)
	m.configs.forget(ensemble)
	m.composed.forget(ensemble)
	m.comparisons.forget(ensemble)
}

// ForgetComparison makes the next reconcile of an ensemble build and compare all its objects.
func (m *observeMemory) ForgetComparison(ensemble types.UID) { m.comparisons.forget(ensemble) }

// executorT writes the objects of an ensemble and executes the planner's step. It keeps no state.
type executorT struct {
	*kube.Client

	Members    *zkclient.Client
	Owner      *ownerT
	AgentImage string
	// FindManaged looks up the live counterparts of a snapshot's desired objects.
	FindManaged func(context.Context, *observed) error
}

// dry returns an executor whose writes are dry runs. It cannot reach the members.
func (r *executorT) dry() *executorT {
	dry := *r
	dry.Client, dry.Members = &kube.Client{Client: client.NewDryRunClient(r.Client.Client), Live: r.Live}, nil
	return &dry
}

// reporterT writes the status, the events and the log line of a reconcile.
type reporterT struct {
	*kube.Client
	*statusMemory

	Recorder events.EventRecorder
}

// statusMemory is what the status phase caches between reconciles. Its zero value is ready to use.
// Losing it costs at most one repeated status write and its events.
type statusMemory struct {
	// over is the resource version that the last status write replaced. Reading that version again
	// means that the informer cache is stale.
	over memory[string]
	// said is the status that was written last.
	said    memory[v1alpha1.ZooKeeperEnsembleStatus]
	outages outages
}

// Forget drops what is cached for a deleted ensemble.
func (r *statusMemory) Forget(ensemble types.UID) {
	r.over.forget(ensemble)
	r.said.forget(ensemble)
	r.outages.forget(ensemble)
}

// ownerT checks and claims the ownership of ensembles for one operator installation.
type ownerT struct {
	*kube.Client

	Name     string // as in the annotation [v1alpha1.AnnotationOperator]
	TakeOver bool   // claim the ensembles of other operators
	Owned    *keepers
}

// livePods lists the Pods of an ensemble. The reader must bypass the informer cache.
func livePods(ctx context.Context, live client.Reader, e *v1alpha1.ZooKeeperEnsemble) ([]corev1.Pod, error) {
	pods := &corev1.PodList{}
	err := live.List(ctx, pods, client.InNamespace(e.Namespace), client.MatchingLabels(workload.EnsembleSelector(e.Name)))
	return pods.Items, err
}
