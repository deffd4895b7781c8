package ensemble

import (
	"context"
	"errors"
	"fmt"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// observePods finds the Pod of each desired or existing member.
func (r *observerT) observePods(ctx context.Context, seen *observed) error {
	pods, err := r.findPods(ctx, seen)
	if err != nil {
		return err
	}
	f := &seen.facts
	servers, observers := f.Groups[plan.Voters].Live, f.Groups[plan.Observers].Live
	if f.Record != nil {
		servers, observers = max(servers, f.Record.Voters.Span()), max(observers, f.Record.Observers.Span())
	} else {
		servers = max(servers, f.Life.Founder+f.Founders) // once there is a record, initial voters may have left
	}
	seen.addMembers(plan.Voters, seen.statefulSet, servers, pods)
	seen.addMembers(plan.Observers, seen.observers, observers, pods)
	return nil
}

// findPods lists the member Pods from the cache, or from the API server if the cache lacks a Pod that a
// StatefulSet should have. Such a Pod may still exist, because the cache selects on the operator's label and
// anyone can remove that label.
func (r *observerT) findPods(ctx context.Context, seen *observed) ([]corev1.Pod, error) {
	cached := &corev1.PodList{}
	err := r.List(ctx, cached, client.InNamespace(seen.ensemble.Namespace),
		client.MatchingLabels(workload.EnsembleSelector(seen.ensemble.Name)), client.UnsafeDisableDeepCopy)
	if err != nil {
		return nil, err
	}
	known := map[string]bool{}
	for i := range cached.Items {
		known[cached.Items[i].Name] = true
	}
	if !seen.lacks(known, func(_ *appsv1.StatefulSet, pod string) []string { return []string{pod} }) {
		return cached.Items, nil
	}
	pods, err := livePods(ctx, r.Live, seen.ensemble)
	for i := range pods {
		if pod := &pods[i]; !known[pod.Name] && seen.runs(pod) && !isSeen(pod) {
			seen.warnings = append(seen.warnings, fmt.Sprintf("Pod %s lacks the label by which the operator learns of its changes at once: "+
				"kubectl label pod %s %s", pod.Name, pod.Name, managedBy()))
		}
	}
	return pods, err
}

// lacks reports whether any object that belongs to an expected Pod of a StatefulSet is missing from the known
// names.
func (seen *observed) lacks(known map[string]bool, of func(set *appsv1.StatefulSet, pod string) []string) bool {
	for g, set := range seen.sets() {
		for ordinal := range seen.facts.Groups[g].Live {
			for _, name := range of(set.live, podName(seen.ensemble, plan.Group(g), ordinal)) {
				if !known[name] {
					return true
				}
			}
		}
	}
	return false
}

// addMembers adds the members of a group to the snapshot: the expected number, plus any further ones that
// have a Pod.
func (seen *observed) addMembers(g plan.Group, set *appsv1.StatefulSet, size int32, pods []corev1.Pod) {
	byOrdinal := map[int32]*corev1.Pod{}
	for i := range pods {
		if set == nil || !metav1.IsControlledBy(&pods[i], set) {
			continue
		}
		ordinal, ok := workload.Ordinal(pods[i].Name, set.Name)
		if !ok || ordinal >= workload.MaxReplicas(g == plan.Observers) {
			continue
		}
		byOrdinal[ordinal] = &pods[i]
		size = max(size, ordinal+1)
	}
	for ordinal := range size {
		m := observedMember{id: idOf(seen.ensemble, g, ordinal), pod: byOrdinal[ordinal]}
		m.Group, m.Ordinal = g, ordinal
		m.Revision = revision(set, m.pod)
		m.Ran = m.pod != nil && set.Status.CurrentRevision == m.pod.Labels[appsv1.ControllerRevisionHashLabelKey]
		m.Departed = seen.departed(g, ordinal, m.pod)
		switch {
		case m.pod == nil:
			m.Pod = plan.NoPod
		case m.pod.DeletionTimestamp != nil:
			m.Pod = plan.Terminating
		default:
			m.Pod = plan.Present
		}
		seen.members = append(seen.members, m)
	}
}

// podName returns the name of a member's Pod.
func podName(e *v1alpha1.ZooKeeperEnsemble, g plan.Group, ordinal int32) string {
	if g == plan.Observers {
		return workload.ObserverPodName(e.Name, ordinal)
	}
	return workload.PodName(e.Name, ordinal)
}

// idOf returns the server ID of a member.
func idOf(e *v1alpha1.ZooKeeperEnsemble, g plan.Group, ordinal int32) int64 {
	if g == plan.Observers {
		return workload.ObserverID(e, ordinal)
	}
	return workload.VoterID(e, ordinal)
}

// revision compares a Pod with the newest template of its StatefulSet. A missing Pod counts as current,
// unless the StatefulSet is pinned to an older revision.
func revision(sts *appsv1.StatefulSet, pod *corev1.Pod) plan.Revision {
	switch {
	case pod == nil && sts != nil && !workload.IsOpen(sts) && !lags(sts) && !rolledOut(sts):
		return plan.Outdated
	case pod == nil:
		return plan.Current
	case sts == nil || lags(sts):
		return plan.UnknownRevision
	case pod.Labels[appsv1.ControllerRevisionHashLabelKey] == sts.Status.UpdateRevision:
		return plan.Current
	default:
		return plan.Outdated
	}
}

// askMembers queries all members that have a Pod IP, in parallel.
func (r *observerT) askMembers(ctx context.Context, seen *observed) error {
	var targets []zkclient.Target
	var asked []*observedMember
	for i := range seen.members {
		if m := &seen.members[i]; m.pod != nil && m.pod.Status.PodIP != "" {
			targets, asked = append(targets, m.target()), append(asked, m)
		}
	}
	seen.asked = time.Now()
	reports := r.servers(seen).Ask(ctx, targets)
	r.askAgain(ctx, seen, asked, reports)
	r.Counters.countAsking(seen.ensemble.UID, time.Since(seen.asked))
	for i, report := range reports {
		m := asked[i]
		m.report = own(report, m.pod)
		// A granted vote is durable only after it has been used and saved to disk.
		m.Granted = m.report.Agent != nil && m.report.Agent.Granted && m.report.Agent.Saved
		awaits := m.report.Agent != nil && m.report.Agent.AwaitsBackup
		seen.facts.BackupAwaited = seen.facts.BackupAwaited || seen.facts.FromBackup && awaits
	}
	return nil
}

// askAgain retries the members that responded in the previous reconcile but not in this one. A single
// response that is lost, or delayed by a flood of connections, should not change a member's health.
func (r *observerT) askAgain(ctx context.Context, seen *observed, asked []*observedMember, reports []zkclient.Report) {
	var targets []zkclient.Target
	var of []int
	for i := range reports {
		m := observedMember{pod: asked[i].pod, report: reports[i]}
		says := m.report.Agent != nil && m.answers()
		if !says && !kube.IsTerminating(m.pod) && r.sightings.answered(seen.ensemble.UID, m.pod.UID) {
			targets, of = append(targets, m.report.Target), append(of, i)
		}
	}
	if len(targets) == 0 {
		return
	}
	first := time.Since(seen.asked)
	for i, report := range r.servers(seen).Ask(ctx, targets) {
		report.Duration += first // measured from the start of the first query
		reports[of[i]] = report
	}
}

// judgeMembers evaluates each member's health from its response and its Kubernetes status.
func (r *observerT) judgeMembers(_ context.Context, seen *observed) error {
	limit := seen.downAfter()
	r.sightings.update(seen.ensemble.UID, seen.members, time.Now())
	shutOut, followed := servingMajority(seen), silentFollower(seen)
	for i := range seen.members {
		m := &seen.members[i]
		m.Health = health(m, shutOut, limit, followed)
		m.NeverServed = neverServed(m.pod)
		if m.Health == plan.Electing && (!seen.hasServed() && agentWaits(m) || m.loadsAbandonedRevision()) {
			m.Health = plan.Down
		}
		m.NeedsNewPod = needsNewPod(m.pod)
		m.Lasting = m.Health == plan.Down && lasting(m, limit)
		m.Stranded, m.Crashes = stranded(m), m.recentRestarts >= manyRestarts
	}
	return nil
}

// own returns a report only if it came from the given Pod, as confirmed by the agent that runs alongside the
// server. Pod IPs are reused, and the next Pod may be a server of another ensemble with its own leader and
// members. A report from another Pod, or without an agent response, is therefore discarded.
func own(report zkclient.Report, pod *corev1.Pod) zkclient.Report {
	if report.Agent != nil && report.Agent.PodUID == string(pod.UID) {
		return report
	}
	void := zkclient.Report{Target: report.Target, Err: report.Err, Duration: report.Duration}
	if report.Agent != nil {
		void.Err = errAnotherPod
	}
	return void
}

// errAnotherPod indicates that a different Pod responded at a Pod's IP address.
var errAnotherPod = errors.New("another Pod answers at this address")
