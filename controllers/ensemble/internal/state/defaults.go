package state

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// RestartedAtAnnotation is what kubectl rollout restart sets on a Pod template.
const RestartedAtAnnotation = "kubectl.kubernetes.io/restartedAt"

// NextDefaults returns the defaults for the next Pod template. The StatefulSet records them. If it was
// deleted, the Pods, the formation record or retained PVCs do. An ensemble without any of these is new.
func (snap *Snapshot) NextDefaults(in workload.Input) workload.DefaultSet {
	if snap.VoterSet != nil {
		return workload.NextDefaults(in, snap.rolloutRestart())
	}
	var ofPods, ofPVCs workload.DefaultSet
	hasPods := false
	for i := range snap.Members {
		if pod := snap.Members[i].LivePod; pod != nil {
			ofPods, hasPods = ofPods|defaultsOf(pod), true
		}
	}
	for _, c := range snap.PVCs {
		ofPVCs |= defaultsOf(c)
	}
	switch {
	case hasPods:
		return ofPods
	case snap.FormationRecord != nil:
		return defaultsOf(snap.FormationRecord).Protected()
	case len(snap.PVCs) > 0:
		return ofPVCs.Protected()
	default:
		return workload.AllDefaults() | snap.PlatformDefaults
	}
}

// defaultsOf returns the defaults recorded in an object's annotations.
func defaultsOf(o metav1.Object) workload.DefaultSet {
	return workload.ParseDefaults(o.GetAnnotations()[workload.DefaultsAnnotation])
}

// rolloutRestart derives the progress of a kubectl rollout restart from the voters' Pods.
func (snap *Snapshot) rolloutRestart() workload.RolloutRestart {
	requested := snap.VoterSet.Spec.Template.Annotations[RestartedAtAnnotation]
	running := func(m *Member) bool { return m.Group == plan.Voters && m.LivePod != nil }
	done := func(m *Member) bool {
		return running(m) && m.LivePod.Annotations[RestartedAtAnnotation] == requested
	}
	switch {
	case requested != "" && snap.AnyMember(running) && !snap.AnyMember(done):
		return workload.RestartRequested
	case snap.AnyMember(func(m *Member) bool { return done(m) && defaultsOf(m.LivePod) != defaultsOf(snap.VoterSet) }):
		return workload.RestartWithdrawn
	default:
		return workload.NoRestart
	}
}
