package ensemble

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// DefaultEndpointDelay is the time for the first endpoint of a Service to reach the nodes. By default
// kube-proxy updates its rules at most once a second.
const DefaultEndpointDelay = 2 * time.Second

// endpoints describes whether clients can connect through the client Service. It is derived from the cached
// Service, Pods and StatefulSet. EndpointSlices would need another permission and another cache, and would
// not show whether the nodes have applied them either.
type endpoints struct {
	problem string        // why clients cannot reach every member, or "" if they can
	wait    time.Duration // remainder of [Reconciler.EndpointDelay]
}

// firstEndpoints records when the client Service first selected a Ready Pod.
type firstEndpoints struct{ memory[time.Time] }

// observeEndpoints checks the client Service and the readiness of the Pods.
func (r *observerT) observeEndpoints(ctx context.Context, seen *observed) error {
	e := seen.ensemble
	selects, err := r.serviceSelectsReadyPod(ctx, seen)
	if err != nil {
		return err
	}
	// kube-controller-manager writes the endpoints, and can be down or behind. The status of the StatefulSet
	// shows whether it has seen a Ready Pod; the delay does not begin before that.
	lagging := r.EndpointDelay > 0 && (seen.statefulSet == nil || seen.statefulSet.Status.ReadyReplicas == 0)
	since, known := r.firstEndpoints.recall(e.UID)
	switch {
	case !selects || lagging:
		r.firstEndpoints.forget(e.UID)
	case !known:
		// A restart of the operator must not make a Ready ensemble wait again.
		if kube.ConditionIn(e.Status.Conditions, v1alpha1.ConditionReady).Reason != v1alpha1.ReasonAsSpecified {
			since = time.Now()
		}
		r.firstEndpoints.note(e.UID, since)
	}
	switch unready := seen.list(podUnready); {
	case unready != "":
		seen.endpoints.problem = "Waiting for Pods to be Ready, so that the client Service sends clients to them: " + unready
	case !selects:
		seen.endpoints.problem = fmt.Sprintf("Waiting for Service %s to exist and to select the members' Pods", e.Name)
	case lagging:
		seen.endpoints.problem = fmt.Sprintf("Waiting for kube-controller-manager to see the Ready Pods and to add them to Service %s", e.Name)
	case time.Since(since) < r.EndpointDelay:
		seen.endpoints = endpoints{fmt.Sprintf("Waiting for the endpoints of Service %s to reach the nodes", e.Name), r.EndpointDelay - time.Since(since)}
	}
	return nil
}

// serviceSelectsReadyPod reports whether Kubernetes gives the client Service an endpoint.
func (r *observerT) serviceSelectsReadyPod(ctx context.Context, seen *observed) (bool, error) {
	if !seen.formed() {
		return false, nil
	}
	service := &corev1.Service{}
	exists, err := r.Find(ctx, client.ObjectKeyFromObject(seen.ensemble), service)
	if err != nil || !exists || len(service.Spec.Selector) == 0 {
		return false, err
	}
	selector := labels.ValidatedSetSelector(service.Spec.Selector)
	return seen.any(func(m *observedMember) bool {
		return m.Pod == plan.Present && !podUnready(m) && selector.Matches(labels.Set(m.pod.Labels))
	}), nil
}

// podUnready reports whether a member has a Pod that is not Ready. The readiness probe runs every five
// seconds, so a Pod becomes Ready some time after its server starts serving.
func podUnready(m *observedMember) bool {
	if m.pod == nil {
		return false
	}
	c, _ := readiness(m.pod)
	return c.Status != corev1.ConditionTrue
}

// awaitsEndpoints reports whether only the client Service keeps the ensemble from being Ready.
func (seen *observed) awaitsEndpoints(d plan.Decision) bool {
	return d.Action == plan.Done && seen.endpoints.problem != ""
}

// holdsRoll reports whether an updated member is serving but is not a Service endpoint yet. Restarting the
// next member at that point could leave the Service without endpoints. A PDB, if present, enforces this wait
// by itself.
func (seen *observed) holdsRoll(m *observedMember) bool {
	return seen.ensemble.Spec.Disruption.Budget == v1alpha1.BudgetNone && m.Pod == plan.Present && m.Revision == plan.Current && m.Health.Serves() && podUnready(m)
}
