package ensemble

import (
	"cmp"
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// defaultProgressDeadline is the default of spec.update.progressDeadlineSeconds.
const defaultProgressDeadline = 600

// observeUpdate collects the inputs for a rolling update. All history is read from the Pods, so that another
// operator instance reaches the same conclusion.
func (r *observerT) observeUpdate(ctx context.Context, seen *observed) error {
	spec, u := seen.ensemble.Spec.Update, &seen.facts.Update
	u.Paused = spec.Paused
	u.Canary = int(spec.Canary)
	u.Handover = spec.LeaderHandover == v1alpha1.LeaderHandoverQuorumPort
	if set := seen.statefulSet; set != nil {
		approved := seen.ensemble.Annotations[v1alpha1.AnnotationApprove]
		// The pinned revision, which all members ran last, needs no approval.
		u.Approved = approved != "" && approved == set.Status.UpdateRevision || rolledOut(set)
	}
	settle := time.Duration(spec.SettleSeconds) * time.Second
	deadline := time.Duration(cmp.Or(spec.ProgressDeadlineSeconds, defaultProgressDeadline)) * time.Second
	for i := range seen.members {
		m := &seen.members[i]
		if m.Pod != plan.Present || m.Revision != plan.Current {
			continue
		}
		u.Settling = u.Settling || settle > 0 && m.Health.Serves() && readyFor(m.pod) < settle
		u.Overdue = u.Overdue || unreadyFor(m.pod) > deadline && seen.isLate(m)
		u.WrongVersion = u.WrongVersion || seen.wrongVersion(m)
	}
	u.Settling = u.Settling || seen.awaitsClientPorts()
	u.Uncertified = seen.takesCertificate()
	return r.observeBudgets(ctx, seen)
}

// awaitsClientPorts reports whether an updated member serves but clients may not reach it yet.
func (seen *observed) awaitsClientPorts() bool {
	return seen.any(seen.holdsRoll) || seen.any(awaitsHandshake) && seen.any(isOutdatedWithCertificate)
}

// isLate reports whether a member should be serving by now, provided that its Pod is old enough. During a
// restore, the age of the first member's Pod includes the wait for the backup and is not meaningful. In a
// later incarnation that applies to all Pods.
func (seen *observed) isLate(m *observedMember) bool {
	awaitsData := seen.facts.FromBackup && (seen.record == nil || seen.life > 0)
	return !m.Health.Serves() && (!awaitsData || m.Crashes)
}

// wrongVersion reports whether a member at the newest revision reports a ZooKeeper version that matches
// neither its Pod template nor the spec.
func (seen *observed) wrongVersion(m *observedMember) bool {
	return m.Revision == plan.Current && seen.belies(m) && m.report.Version != seen.ensemble.Spec.Version
}

// belies reports whether a member reports a different ZooKeeper version than its Pod was created for, for
// example because the image does not match its tag.
func (seen *observed) belies(m *observedMember) bool {
	set := seen.sets()[m.Group].live
	made := workload.VersionOf(set)
	switch {
	case m.Revision == plan.Current:
	case m.Ran:
		made = cmp.Or(workload.HeldVersionOf(set), made)
	default: // the Pod's intended version is unknown, but the newest template was validated against it
		return workload.CheckVersion([]string{m.report.Version}, made) != nil
	}
	return made != "" && m.report.Version != "" && m.report.Version != made
}

// readyFor returns how long the Pod has been ready, or 0 if it is not ready.
func readyFor(pod *corev1.Pod) time.Duration { return conditionFor(pod, corev1.ConditionTrue) }

// unreadyFor returns how long the Pod has not been ready, or 0 if it is ready. For a Pod without a Ready
// condition it returns the Pod's age.
func unreadyFor(pod *corev1.Pod) time.Duration {
	if _, known := readiness(pod); !known {
		return time.Since(pod.CreationTimestamp.Time)
	}
	return conditionFor(pod, corev1.ConditionFalse)
}

// conditionFor returns how long the Pod's Ready condition has had the given status, or 0.
func conditionFor(pod *corev1.Pod, status corev1.ConditionStatus) time.Duration {
	if c, known := readiness(pod); known && c.Status == status {
		return time.Since(c.LastTransitionTime.Time)
	}
	return 0
}

// readiness returns the Pod's Ready condition and whether it exists.
func readiness(pod *corev1.Pod) (corev1.PodCondition, bool) {
	for _, c := range pod.Status.Conditions {
		if c.Type == corev1.PodReady {
			return c, true
		}
	}
	return corev1.PodCondition{}, false
}

// observeBudgets reads the PodDisruptionBudgets that select member Pods and whether they allow an eviction.
func (r *observerT) observeBudgets(ctx context.Context, seen *observed) error {
	e, u := seen.ensemble, &seen.facts.Update
	budgets := &policyv1.PodDisruptionBudgetList{}
	if err := r.List(ctx, budgets, client.InNamespace(e.Namespace), client.UnsafeDisableDeepCopy); err != nil {
		return err
	}
	kube.SortByName(budgets.Items)
	u.BudgetExhausted[plan.Voters] = e.Spec.Disruption.Budget != v1alpha1.BudgetNone
	var over [2]int
	for i := range budgets.Items {
		b := &budgets.Items[i]
		ours, allows := isOurs(e, b), b.Status.ObservedGeneration >= b.Generation && b.Status.DisruptionsAllowed > 0
		if ours && b.Name == e.Name {
			seen.disruptedPods, u.BudgetExhausted[plan.Voters] = b.Status.DisruptedPods, !allows
		}
		for g, selected := range selects(b, seen) {
			if !selected {
				continue
			}
			if over[g]++; !ours && (seen.foreignBudgets[g] == "" || !allows) {
				seen.foreignBudgets[g] = b.Name
			}
			u.SecondBudget[g] = over[g] > 1
			u.BudgetExhausted[g] = u.BudgetExhausted[g] || !ours && !allows
		}
	}
	return nil
}

// cutOff reports whether the ensemble's PDB allowed the eviction of a Pod that is nevertheless not
// terminating, for example because the requester crashed midway. The disruption controller waits two minutes
// for such a Pod to be deleted.
func (seen *observed) cutOff(m *observedMember) bool {
	if m.pod == nil || m.pod.DeletionTimestamp != nil {
		return false
	}
	_, booked := seen.disruptedPods[m.pod.Name]
	return booked
}

// selects reports, for each group, whether a PDB selects any of its Pods.
func selects(b *policyv1.PodDisruptionBudget, seen *observed) (groups [2]bool) {
	selector, err := metav1.LabelSelectorAsSelector(b.Spec.Selector)
	if err != nil {
		return groups
	}
	for i := range seen.members {
		m := &seen.members[i]
		groups[m.Group] = groups[m.Group] || m.pod != nil && selector.Matches(labels.Set(m.pod.Labels))
	}
	return groups
}

// runningVersions returns the ZooKeeper versions that a version change must be compatible with. The version
// of an image that does not match its tag is excluded, because it would cause the spec that corrects it to be
// rejected. The version of the StatefulSet's newest template is included if no server reports a version or if
// a Pod was created from that template.
func runningVersions(seen *observed) []string {
	var versions []string
	for i := range seen.members {
		if m := &seen.members[i]; m.report.Version != "" && !seen.belies(m) {
			versions = append(versions, m.report.Version)
		}
	}
	set, says := seen.statefulSet, len(versions) > 0
	if v := workload.HeldVersionOf(set); v != "" && seen.mayComeBack(set) {
		versions = append(versions, v)
	}
	made := seen.any(func(m *observedMember) bool { return m.pod != nil && m.Revision == plan.Current })
	if v := workload.VersionOf(set); v != "" && seen.hasData() && (made || !says) {
		versions = append(versions, v)
	}
	return versions
}
