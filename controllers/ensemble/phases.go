package ensemble

import (
	"sigs.k8s.io/controller-runtime/pkg/event"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/act"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/observe"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/owner"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/status"
)

// Operator returns the name that this operator writes into the ensembles it owns. All Pods of one
// installation have the same name.
func (s Settings) Operator() string { return s.Namespace + "/" + s.Release }

// observer returns the observe phase. The phases are built on demand, because callers create a
// Reconciler with a struct literal.
func (r *Reconciler) observer() *observe.Observer {
	s := &r.Settings
	return &observe.Observer{
		Client: &r.Client, Clock: r.clock, Members: r.Members, QueryBudget: r.Questions, EndpointDelay: r.EndpointDelay,
		Settings: observe.Settings{AgentImage: s.AgentImage, ClusterDomain: s.ClusterDomain, Namespace: s.Namespace, Kubernetes: s.Kubernetes},
		Caches:   &r.observations, Counters: &r.counters,
	}
}

// executor returns the act phase.
func (r *Reconciler) executor() *act.Executor {
	return &act.Executor{Client: &r.Client, Members: r.Members, Owner: r.guard(), AgentImage: r.Settings.AgentImage, FindManaged: r.observer().FindManaged}
}

// reporter returns the status phase.
func (r *Reconciler) reporter() *status.Reporter {
	return &status.Reporter{Client: &r.Client, Clock: r.clock, Recorder: r.Recorder, Caches: &r.reports}
}

// guard returns the ownership checks of this operator.
func (r *Reconciler) guard() *owner.Guard {
	return &owner.Guard{Client: &r.Client, Name: r.Settings.Operator(), TakeOver: r.Settings.TakeOver, Owned: &r.owned}
}

// forget drops the in-memory state of a deleted ensemble.
func (r *Reconciler) forget(deleted event.DeleteEvent) bool {
	uid := deleted.Object.GetUID()
	r.observations.Forget(uid)
	r.reports.Forget(uid)
	r.owned.Delete(uid)
	r.counters.Delete(uid)
	r.backoffs.Delete(uid)
	r.standby.Delete(uid)
	return true
}
