package ensemble

import (
	"cmp"
	"context"
	"maps"
	"strings"
	"sync"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// desc returns the descriptor of a per-ensemble metric.
func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("zookeeper_ensemble_"+name, help, append([]string{"namespace", "ensemble"}, labels...), nil)
}

// Descriptors of the per-ensemble metrics.
var (
	infoDesc      = desc("info", "1, with the version that the servers report, empty while they report different ones or none, and the mode.", "version", "mode")
	conditionDesc = desc("condition", "1 for the status that a condition has, 0 for the two others: true, false and unknown. "+
		"A condition that is not there yet is unknown.", "condition", "status")
	sinceDesc = desc("condition_timestamp_seconds", "Unix time since when a condition has had its status; the reason is the present one.",
		"condition", "reason")
	replicasDesc    = desc("replicas", "Members that the specification asks for, as voter or as observer.", "role")
	membersDesc     = desc("members", "Members by what the operator last saw of them.", "health")
	outdatedDesc    = desc("outdated_members", "Voters whose Pod does not run the newest template.")
	terminatingDesc = desc("terminating_claims", "Volume claims that are being deleted, those of members that left excepted. "+
		"Each goes, with its data, as soon as its Pod does.")
	generationDesc = desc("generation", "Generation of the specification.")
	observedDesc   = desc("observed_generation", "Generation of the specification that the status is about.")
	expiresDesc    = desc("certificate_expiration_timestamp_seconds", "Unix time when the first certificate ends that members show to clients.")
	renewByDesc    = desc("certificate_renew_by_timestamp_seconds", "Unix time when the renewal of that certificate is overdue.")
	stepsDesc      = desc("steps_total", "Steps that the operator took since it started, by their kind.", "step")
	askingDesc     = desc("asking_duration_seconds", "How long the operator takes to ask all members how they are, those without an answer included.")
	proofsDesc     = desc("proofs_total", "Sessions that the operator opened through a member to see a write committed, by their result: "+
		"committed or failed. A settled ensemble needs none.", "result")
)

// Descriptions returns the descriptors of all operator metrics except those of controller-runtime.
func Descriptions() []*prometheus.Desc { return allDescriptions() }

// allDescriptions returns the descriptions of the ensemble metrics.
func allDescriptions() []*prometheus.Desc {
	return []*prometheus.Desc{
		infoDesc, conditionDesc, sinceDesc, replicasDesc, membersDesc, outdatedDesc, terminatingDesc, generationDesc, observedDesc, expiresDesc,
		renewByDesc, stepsDesc, askingDesc, proofsDesc, availableDesc, reasonSecondsDesc,
	}
}

// tally holds the counters for one ensemble since the operator started.
type tally struct {
	steps             map[plan.Action]int
	asked             uint64        // number of times that all members were queried
	asking            time.Duration // total duration of those queries
	committed, failed int           // write checks by result
}

// tallies holds the counters of each ensemble. A read that is concurrent with an update sees the previous
// values.
type tallies struct {
	memory[tally]

	changing sync.Mutex // one reconcile runs several write checks concurrently
}

// change updates the counters of an ensemble under the lock.
func (t *tallies) change(ensemble types.UID, by func(*tally)) {
	t.changing.Lock()
	defer t.changing.Unlock()
	now, _ := t.recall(ensemble)
	by(&now)
	t.note(ensemble, now)
}

// countStep counts an executed step.
func (t *tallies) countStep(ensemble types.UID, step plan.Action) {
	t.change(ensemble, func(now *tally) {
		steps := map[plan.Action]int{}
		maps.Copy(steps, now.steps)
		steps[step]++
		now.steps = steps
	})
}

// countAsking counts one round of member queries and its duration.
func (t *tallies) countAsking(ensemble types.UID, took time.Duration) {
	t.change(ensemble, func(now *tally) { now.asked, now.asking = now.asked+1, now.asking+took })
}

// countProofs counts successful and failed write checks.
func (t *tallies) countProofs(ensemble types.UID, committed, failed int) {
	t.change(ensemble, func(now *tally) { now.committed, now.failed = now.committed+committed, now.failed+failed })
}

// Collector computes the metrics of all ensembles from the cache at scrape time, so that no series is stale
// or outlives its ensemble.
type Collector struct {
	// Reconciler provides the cache and the counters.
	Reconciler *Reconciler
	// Elected is closed when this process wins the leader election. The other replicas export no ensemble
	// metrics, so that each ensemble is reported once.
	Elected <-chan struct{}
}

// collectDeadline is the timeout for reading the cache during a scrape.
const collectDeadline = 5 * time.Second

// Describe implements [prometheus.Collector].
func (c Collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range Descriptions() {
		ch <- d
	}
}

// Collect implements [prometheus.Collector].
func (c Collector) Collect(ch chan<- prometheus.Metric) {
	select {
	case <-c.Elected:
	default:
		return
	}
	//nolint:forbidigo // Prometheus gives collectors no context.
	ctx, cancel := context.WithTimeout(context.Background(), collectDeadline)
	defer cancel()
	c.Reconciler.tallies.Collect(ctx, c.Reconciler, ch)
}

// countTerminating counts the terminating PVCs of each ensemble, except those of departed members, which are
// expected to be deleted.
func countTerminating(claims []corev1.PersistentVolumeClaim) map[types.NamespacedName]int {
	count := map[types.NamespacedName]int{}
	for i := range claims {
		if c := &claims[i]; c.DeletionTimestamp != nil && c.Labels[v1alpha1.LabelDeparted] == "" {
			count[types.NamespacedName{Namespace: c.Namespace, Name: c.Labels[v1alpha1.LabelEnsemble]}]++
		}
	}
	return count
}

// collect emits the metrics of one ensemble.
func collect(ch chan<- prometheus.Metric, e *v1alpha1.ZooKeeperEnsemble, terminating int, did *tally) {
	tell := func(kind prometheus.ValueType, desc *prometheus.Desc, value float64, labels ...string) {
		ch <- prometheus.MustNewConstMetric(desc, kind, value, append([]string{e.Namespace, e.Name}, labels...)...)
	}
	gauge := func(desc *prometheus.Desc, value float64, labels ...string) {
		tell(prometheus.GaugeValue, desc, value, labels...)
	}
	gauge(infoDesc, 1, e.Status.Version, string(cmp.Or(e.Spec.Mode, v1alpha1.ModeRun)))
	for _, kind := range v1alpha1.Conditions {
		c := cmp.Or(meta.FindStatusCondition(e.Status.Conditions, kind), &metav1.Condition{Status: metav1.ConditionUnknown})
		for _, status := range []metav1.ConditionStatus{metav1.ConditionTrue, metav1.ConditionFalse, metav1.ConditionUnknown} {
			gauge(conditionDesc, oneIf(c.Status == status), kind, strings.ToLower(string(status)))
		}
		if c.Reason != "" {
			gauge(sinceDesc, float64(c.LastTransitionTime.Unix()), kind, c.Reason)
		}
	}
	gauge(replicasDesc, float64(e.Spec.Replicas), "voter")
	gauge(replicasDesc, float64(e.Spec.Observers.Replicas), "observer")
	byHealth := map[v1alpha1.MemberHealth]int{}
	for _, m := range e.Status.Members {
		byHealth[m.Health]++
	}
	for _, health := range v1alpha1.MemberHealths {
		gauge(membersDesc, float64(byHealth[health]), string(health))
	}
	gauge(outdatedDesc, float64(e.Status.Replicas-e.Status.UpdatedReplicas))
	gauge(terminatingDesc, float64(terminating))
	gauge(generationDesc, float64(e.Generation))
	gauge(observedDesc, float64(e.Status.ObservedGeneration))
	if expires := e.Status.TLS.CertificateExpires; expires != nil {
		gauge(expiresDesc, float64(expires.Unix()))
	}
	if due := e.Status.TLS.CertificateRenewBy; due != nil {
		gauge(renewByDesc, float64(due.Unix()))
	}
	for _, step := range plan.Steps() { // include zeros, or Prometheus would miss the first increment
		tell(prometheus.CounterValue, stepsDesc, float64(did.steps[step]), step.String())
	}
	ch <- prometheus.MustNewConstSummary(askingDesc, did.asked, did.asking.Seconds(), nil, e.Namespace, e.Name)
	tell(prometheus.CounterValue, proofsDesc, float64(did.committed), "committed")
	tell(prometheus.CounterValue, proofsDesc, float64(did.failed), "failed")
}

// oneIf returns 1 for true and 0 for false.
func oneIf(is bool) float64 {
	if is {
		return 1
	}
	return 0
}

// Collect sends the metrics of every ensemble in the cache.
func (t *tallies) Collect(ctx context.Context, reader client.Reader, ch chan<- prometheus.Metric) {
	ensembles, claims := &v1alpha1.ZooKeeperEnsembleList{}, &corev1.PersistentVolumeClaimList{}
	if err := reader.List(ctx, ensembles); err != nil {
		ch <- prometheus.NewInvalidMetric(conditionDesc, err)
		return
	}
	if err := reader.List(ctx, claims, client.HasLabels{v1alpha1.LabelEnsemble}); err != nil {
		ch <- prometheus.NewInvalidMetric(terminatingDesc, err)
		return
	}
	terminating := countTerminating(claims.Items)
	for i := range ensembles.Items {
		e := &ensembles.Items[i]
		did, _ := t.recall(e.UID)
		collect(ch, e, terminating[client.ObjectKeyFromObject(e)], &did)
		collectDeprecated(ch, e)
	}
}
