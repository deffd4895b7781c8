package ensemble

import (
	"context"
	"fmt"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// maxSilence is the longest time that a working operator may leave an incorrect status uncorrected. Any
// change to the resource triggers a reconcile, which finishes within its timeout. The same time is allowed
// again for an operator restart.
const maxSilence = 2 * passDeadline

// stances records, for each ensemble that another operator owns, when that operator was last seen to maintain
// the status. Losing this state on an operator restart causes one extra probe.
type stances struct{ memory[stance] }

// stance is this operator's state for an ensemble that another operator owns.
type stance struct {
	words string    // this operator's message
	since time.Time // when we started waiting for the owning operator to update the status
}

// standBack leaves an ensemble to its owning operator and reports that without competing for the status.
//
// A working operator immediately corrects status.activity, whoever changed it. This operator therefore probes
// the owner once by writing that field. If the field is overwritten, the owner is running, and only an event
// and a log line are produced. If it is not, or a new generation stays unobserved, no operator is managing
// the ensemble, and the conditions are set to say so.
func (r *Reconciler) standBack(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, k keeper) {
	words, now := r.standsBack(e, k), time.Now()
	s, known := r.stances.recall(e.UID)
	observed, asked := e.Status.ObservedGeneration == e.Generation, e.Status.Activity == words
	after := *e.Status.DeepCopy()
	switch {
	case !known || s.words != words:
		s = stance{words, now}
		log.FromContext(ctx).Info("Standing back", "keeper", k.other)
		r.Recorder.Eventf(e, nil, corev1.EventTypeWarning, v1alpha1.ReasonOtherOperator, "StandBack", "%s", words)
		if observed {
			after.Activity = words
		}
	case observed && !asked:
		s.since = now
	case now.Sub(s.since) > maxSilence:
		unkept(&after, e.Generation, words)
	}
	if _, err := r.reporter().write(ctx, e, after); err != nil {
		log.FromContext(ctx).Error(err, "Standing back could not be told")
		return // not recorded, so the next reconcile tries again
	}
	r.stances.note(e.UID, s)
}

// standsBack returns a message that names the owning operator and the command that hands the ensemble over.
func (r *Reconciler) standsBack(e *v1alpha1.ZooKeeperEnsemble, k keeper) string {
	by, us := k.by, r.Settings.Operator()
	return kube.Line(fmt.Sprintf("Waiting, because %s %s names another operator, %s, and %s stands back. To hand the ensemble over: "+
		"kubectl annotate -n %s %s %s %s=%s --overwrite", kube.KindOf(by), by.GetName(), kube.Truncated(kube.Printable(k.other), maxName), us,
		e.Namespace, strings.ToLower(kube.KindOf(by)), by.GetName(), v1alpha1.AnnotationOperator, us))
}

// unkept updates a status to say that no operator is managing the ensemble. The last known member states are
// kept, but availability and fault tolerance become Unknown.
func unkept(s *v1alpha1.ZooKeeperEnsembleStatus, generation int64, words string) {
	s.ObservedGeneration, s.Activity = generation, words
	for _, c := range append([]metav1.Condition{
		{Type: v1alpha1.ConditionAvailable, Status: metav1.ConditionUnknown},
		{Type: v1alpha1.ConditionReady, Status: metav1.ConditionUnknown},
		{Type: v1alpha1.ConditionFaultTolerant, Status: metav1.ConditionUnknown},
		{Type: v1alpha1.ConditionReconciling, Status: metav1.ConditionFalse},
		{Type: v1alpha1.ConditionStalled, Status: metav1.ConditionTrue},
	}, unknownSecurity(s, v1alpha1.ReasonOtherOperator, words)...) {
		c.Reason, c.Message = v1alpha1.ReasonOtherOperator, words
		kube.SetCondition(&s.Conditions, generation, c)
	}
	if c := kube.ConditionIn(s.Conditions, v1alpha1.ConditionBackedUp); c.Type != "" {
		kube.SetCondition(&s.Conditions, generation, metav1.Condition{Type: c.Type, Status: metav1.ConditionUnknown, Reason: v1alpha1.ReasonOtherOperator, Message: words})
	}
}
