package ensemble

import (
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// restartedAtAnnotation is what kubectl rollout restart sets on a Pod template.
const restartedAtAnnotation = "kubectl.kubernetes.io/restartedAt"

// defaults returns the defaults for the next Pod template. The StatefulSet records them. If it was
// deleted, the Pods, the formation record or retained PVCs do. An ensemble without any of these is new.
func (seen *observed) defaults(in workload.Input) workload.DefaultSet {
	if seen.statefulSet != nil {
		return workload.NextDefaults(in, seen.rolloutRestart())
	}
	var ofPods, ofClaims workload.DefaultSet
	hasPods := false
	for i := range seen.members {
		if pod := seen.members[i].pod; pod != nil {
			ofPods, hasPods = ofPods|defaultsOf(pod), true
		}
	}
	for _, c := range seen.claims {
		ofClaims |= defaultsOf(c)
	}
	switch {
	case hasPods:
		return ofPods
	case seen.formation != nil:
		return defaultsOf(seen.formation).Protected()
	case len(seen.claims) > 0:
		return ofClaims.Protected()
	default:
		return workload.AllDefaults() | seen.platformDefaults
	}
}

// defaultsOf returns the defaults recorded in an object's annotations.
func defaultsOf(o metav1.Object) workload.DefaultSet {
	return workload.ParseDefaults(o.GetAnnotations()[workload.DefaultsAnnotation])
}

// rolloutRestart derives the progress of a kubectl rollout restart from the voters' Pods.
func (seen *observed) rolloutRestart() workload.RolloutRestart {
	requested := seen.statefulSet.Spec.Template.Annotations[restartedAtAnnotation]
	running := func(m *observedMember) bool { return m.Group == plan.Voters && m.pod != nil }
	done := func(m *observedMember) bool {
		return running(m) && m.pod.Annotations[restartedAtAnnotation] == requested
	}
	switch {
	case requested != "" && seen.any(running) && !seen.any(done):
		return workload.RestartRequested
	case seen.any(func(m *observedMember) bool { return done(m) && defaultsOf(m.pod) != defaultsOf(seen.statefulSet) }):
		return workload.RestartWithdrawn
	default:
		return workload.NoRestart
	}
}

// defaultsWarning names the protective defaults that wait for the next rolling update.
func (seen *observed) defaultsWarning() []string {
	if seen.statefulSet == nil {
		return nil
	}
	if pending := workload.DefaultsOf(seen.statefulSet).Pending(); pending != "" {
		return []string{"The next rolling update applies new protective defaults: " + pending + ". To apply them now, run: kubectl zk restart " + seen.ensemble.Name}
	}
	return nil
}
