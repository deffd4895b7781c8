package ensemble

import (
	"errors"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// statusOf computes the status from the snapshot, the decision and the outcome. It has no side effects.
func statusOf(seen *observed, d plan.Decision, done *outcome) v1alpha1.ZooKeeperEnsembleStatus {
	refused := kube.Permanent(done.err(), lookAgain)
	s := membersOf(seen)
	s.Activity = activity(seen, d)
	conditions := conditionsOf(seen, d, refused)
	if seen.awaitsArchive(d) {
		s.Activity = seen.tellRestore(done.restore, conditions)
	}
	if refused != nil {
		s.Activity = beside(s.Activity, d, refused)
	}
	s.Warnings = slices.Concat(seen.lifeWarnings(d, done.err()), seen.warnings, seen.memoryWarnings(), done.warnings)
	for _, c := range append(conditions, faultTolerance(seen)) {
		kube.SetCondition(&s.Conditions, seen.ensemble.Generation, c)
	}
	seen.tellSecurity(&s.Conditions)
	return s
}

// membersOf computes the part of the status that does not depend on the decision. Conditions are copied
// unchanged.
func membersOf(seen *observed) v1alpha1.ZooKeeperEnsembleStatus {
	s := v1alpha1.ZooKeeperEnsembleStatus{
		Conditions:         slices.Clone(seen.ensemble.Status.Conditions),
		ObservedGeneration: seen.ensemble.Generation,
		Selector:           labels.FormatLabels(workload.Selector(seen.ensemble.Name)),
		Version:            commonVersion(seen),
		ConnectString:      workload.ConnectString(seen.ensemble, seen.input.ClientPort()),
		Services:           seen.addresses,
		Life:               int32(seen.life),
		RestoreUID:         seen.restoreUID(),
	}
	if seen.statefulSet != nil && !lags(seen.statefulSet) {
		s.UpdateRevision = seen.statefulSet.Status.UpdateRevision
	}
	if leader := seen.leader(); leader != nil {
		s.Leader = leader.pod.Name
	}
	if e := &seen.encryption; e.used {
		s.TLS.Quorum = e.Least().String()
	}
	seen.tellCertificate(&s.TLS)
	for i := range seen.members {
		m := &seen.members[i]
		s.Members = append(s.Members, memberStatus(seen, m))
		if m.Group == plan.Observers || m.pod == nil {
			continue
		}
		s.Replicas++
		if seen.facts.Voter(&m.Member) && m.Health >= plan.Following {
			s.ReadyReplicas++
		}
		if m.Revision == plan.Current {
			s.UpdatedReplicas++
		}
	}
	s.ReadyVoters = fmt.Sprintf("%d/%d", s.ReadyReplicas, seen.ensemble.Spec.Replicas)
	return s
}

// memberStatus returns the status entry of one member.
func memberStatus(seen *observed, m *observedMember) v1alpha1.MemberStatus {
	s := v1alpha1.MemberStatus{
		Ordinal: m.Ordinal, ID: m.id, Role: v1alpha1.MemberRoleNonVoter,
		Pod: podName(seen.ensemble, m.Group, m.Ordinal),
	}
	switch listed := seen.facts.Listed(m.Group).Has(m.Ordinal); {
	case listed && m.Group == plan.Voters:
		s.Role = v1alpha1.MemberRoleVoter
	case listed:
		s.Role = v1alpha1.MemberRoleObserver
	}
	s.Reason, s.Message = string(m.diagnosis().Reason), m.diagnosis().Message
	if m.pod != nil {
		s.Revision = m.pod.Labels[appsv1.ControllerRevisionHashLabelKey]
	}
	switch m.Health {
	case plan.Down:
		s.Health = v1alpha1.MemberHealthDown
	case plan.Electing:
		s.Health = v1alpha1.MemberHealthNotServing
	case plan.Syncing:
		s.Health = v1alpha1.MemberHealthSyncing
	case plan.Observing, plan.Following, plan.Leading:
		s.Health = v1alpha1.MemberHealthServing
	case plan.Unknown:
		s.Health = v1alpha1.MemberHealthUnknown
	}
	return s
}

// commonVersion returns the version that every responding server reports, or "".
func commonVersion(seen *observed) string {
	version := ""
	for i := range seen.members {
		switch v := seen.members[i].report.Version; {
		case v == "":
		case version == "":
			version = v
		case v != version:
			return ""
		}
	}
	return version
}

// conditionsOf computes the conditions from the snapshot, the decision and any rejected write.
func conditionsOf(seen *observed, d plan.Decision, refused error) []metav1.Condition {
	words := activity(seen, d)
	if seen.awaitsEndpoints(d) {
		d = plan.Decision{Action: plan.Wait, Reason: v1alpha1.ReasonEndpointsNotReady}
	}
	ready := kube.Condition(v1alpha1.ConditionReady, isAsSpecified(d), string(d.Reason), words)
	if was := meta.FindStatusCondition(seen.ensemble.Status.Conditions, v1alpha1.ConditionReady); d.Reason == plan.Paused && was != nil {
		ready.Status, ready.ObservedGeneration = was.Status, was.ObservedGeneration // keep the last known value
	}
	working := d.Action != plan.Done && !d.Stalled && d.Reason != plan.Paused && d.Reason != plan.Stopped
	reconciling := kube.Condition(v1alpha1.ConditionReconciling, working, string(d.Reason), words)
	stalled := kube.Condition(v1alpha1.ConditionStalled, d.Stalled, string(d.Reason), words)
	if refused != nil {
		reason := refusal(refused)
		ready = kube.Condition(v1alpha1.ConditionReady, false, reason, refused.Error())
		// The kstatus conventions do not allow Reconciling and Stalled to be true together.
		reconciling = kube.Condition(v1alpha1.ConditionReconciling, !d.Stalled, reason, refused.Error())
	}
	return []metav1.Condition{available(seen), ready, reconciling, stalled}
}

// isAsSpecified reports whether the planner has nothing left to do.
func isAsSpecified(d plan.Decision) bool { return d.Action == plan.Done || d.Reason == plan.Stopped }

// refusal returns the condition reason for a failed step: rejected by the servers, rejected by the API
// server, or only waiting for an object to be deleted.
func refusal(refused error) string {
	switch {
	case errors.Is(refused, errReconfig):
		return v1alpha1.ReasonReconfigRefused
	case kube.IsWaiting(refused):
		return v1alpha1.ReasonObjectsTerminating
	}
	return v1alpha1.ReasonWriteRefused
}
