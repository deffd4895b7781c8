package ensemble

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/runtime"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// managed is one object that is kept as the specification says: what it should
// be and what it is.
type managed struct {
	desired runtime.ApplyConfiguration  // nil when there should be none
	live    client.Object               // nil when there is none
	needed  bool                        // no Pod can start without it
	draft   func() (*kube.Draft, error) // a copy of desired, to be sent
}

// optional is an object that should be.
func optional[E any, T kube.Configuration[E, T]](desired T) managed {
	return managed{desired: desired, draft: func() (*kube.Draft, error) { return kube.DraftOf(desired) }}
}

// required is an object without which no Pod can start.
func required[E any, T kube.Configuration[E, T]](desired T) managed {
	o := optional(desired)
	o.needed = true
	return o
}

// input collects what the objects are built from.
func (r *Reconciler) input(seen *observed) workload.Input {
	in := workload.Input{
		Ensemble:          seen.ensemble,
		Config:            seen.config,
		ClusterDomain:     r.clusterDomain(seen),
		OperatorNamespace: r.Settings.Namespace,
		AgentImage:        r.Settings.AgentImage,
		Replicas:          seen.ensemble.Spec.Replicas,
		ObserverReplicas:  seen.ensemble.Spec.Observers.Replicas,
		QuorumTLS:         seen.encryption.Next(),
		ClientTLS:         seen.certificate.offered > 0,
		Access:            seen.access.Next(),
		PlaintextClosed:   seen.access.Least().Unadvertised,
		CredentialsHash:   seen.credentials.hash,
		Spreads:           seen.formation != nil && seen.facts.FromBackup,
		Life:              seen.life,
		Live:              seen.statefulSet,
		LiveObservers:     seen.observers,
	}
	in.PreferClose = r.Settings.Kubernetes.Before(hasPreferSameZone)
	in.Complete, in.Served = seen.complete(), seen.hasServed()
	if seen.superuser != nil {
		in.SuperuserHash = workload.SuperuserHash(string(seen.superuser.Data[agentapi.Digest]))
	}
	in.RequestCap = seen.requestCap()
	in.Defaults = seen.defaults(in)
	in.Config, in.OmitClientPorts = in.Config.With(in.Defaults), seen.omitsClientPorts(in.Defaults)
	return in
}

// complete reports whether there are members, and every one of them serves with the
// newest revision.
func (seen *observed) complete() bool {
	wanted := func(m *observedMember) bool { return seen.facts.Wanted(&m.Member) }
	return seen.any(wanted) && !seen.any(func(m *observedMember) bool {
		return wanted(m) && (m.Pod != plan.Present || m.Revision != plan.Current || !m.Health.Serves())
	})
}

// mayComeBack reports whether a member can still be given the template that all of them
// ran last, beside the newest, or its volume holds what it left there: the StatefulSet
// remembers it, and not all run the newest permanently.
func (seen *observed) mayComeBack(set *appsv1.StatefulSet) bool {
	return set != nil && (!seen.complete() || !rolledOut(set))
}

// clusterDomain is the one in which the members know one another. Once it is
// committed it is a part of every server's address, and stays. Where nothing is on record
// that can be read, members that serve have shown that theirs is right.
func (r *Reconciler) clusterDomain(seen *observed) string {
	domain := workload.DomainOf(seen.ensemble, seen.recorded)
	if domain == "" && seen.life > 0 && seen.formation != nil { // the disks of before have it too
		first, _ := zkconfig.ParseMembership(seen.formation.Data[agentapi.FormationServersKey])
		domain = workload.DomainOf(seen.ensemble, first)
	}
	if domain == "" && seen.serves() {
		domain = workload.DomainOfSet(seen.ensemble, seen.statefulSet)
	}
	return cmp.Or(domain, r.Settings.ClusterDomain)
}

// domainWarning tells that the operator was given another cluster domain than the
// one that the members keep.
func (r *Reconciler) domainWarning(seen *observed) []string {
	kept := r.clusterDomain(seen)
	if kept == r.Settings.ClusterDomain {
		return nil
	}
	return []string{fmt.Sprintf("the members keep the cluster domain %s of their committed addresses; the operator's clusterDomain is %s",
		kept, r.Settings.ClusterDomain)}
}

// observeWanted finds what the ordinary objects should be, unless nothing has changed since they were so.
func (r *Reconciler) observeWanted(ctx context.Context, seen *observed) error {
	seen.warnings = slices.Concat(seen.warnings, seen.config.Warnings(), r.domainWarning(seen), seen.defaultsWarning())
	seen.input = r.input(seen)
	seen.config = seen.input.Config
	if last := r.lastComparison(ctx, seen); last != nil && seen.nameConflict == nil && checkChange(seen, seen.configsInUse()) == nil {
		seen.unchanged = last
		return seen.observeHolds()
	}
	return r.buildWanted(ctx, seen)
}

// buildWanted builds the ordinary objects and finds what they are now. The size of the
// StatefulSets is set when it is decided.
func (r *Reconciler) buildWanted(ctx context.Context, seen *observed) (err error) {
	defer func() { seen.facts.NameConflict = seen.nameConflict != nil }()
	if seen.wanted, seen.invalid, err = seen.build(); err != nil {
		return err
	}
	if seen.invalid == nil {
		seen.invalid = r.checkTemplates(ctx, seen)
	}
	if seen.facts.Invalid = seen.invalid != nil; seen.facts.Invalid {
		return nil // it is reported, and not tried again until it changes
	}
	if err := seen.observeHolds(); err != nil {
		return err
	}
	return r.findManaged(ctx, seen)
}

// findManaged finds the objects that were built, and those that are no longer wanted.
func (r *Reconciler) findManaged(ctx context.Context, seen *observed) (err error) {
	o, e := &seen.wanted, seen.ensemble
	add := func(name string, wanted managed, live client.Object) {
		if err == nil {
			wanted.live, err = find(ctx, r, seen, name, live)
			seen.noteVersion(name, live)
			seen.managed = append(seen.managed, wanted)
		}
	}
	add(*o.ConfigMap.Name, required(o.ConfigMap), &corev1.ConfigMap{})
	used := seen.usedConfigs()
	for _, config := range seen.lostConfigs {
		if used[*config.Name] && *config.Name != *o.ConfigMap.Name {
			add(*config.Name, required(config), &corev1.ConfigMap{})
		}
	}
	add(*o.ServersService.Name, required(o.ServersService), &corev1.Service{})
	if o.NetworkPolicy != nil {
		add(*o.NetworkPolicy.Name, optional(o.NetworkPolicy), &networkingv1.NetworkPolicy{})
	}
	if o.Budget != nil {
		add(*o.Budget.Name, optional(o.Budget), &policyv1.PodDisruptionBudget{})
	}
	if o.ObserversBudget != nil {
		add(*o.ObserversBudget.Name, optional(o.ObserversBudget), &policyv1.PodDisruptionBudget{})
	}
	add(*o.ClientService.Name, optional(o.ClientService), &corev1.Service{})
	add(*o.Discovery.Name, optional(o.Discovery), &corev1.ConfigMap{})
	for _, unwanted := range []struct {
		is   bool
		name string
		into client.Object
	}{
		{o.NetworkPolicy == nil, e.Name, &networkingv1.NetworkPolicy{}},
		{o.Budget == nil, e.Name, &policyv1.PodDisruptionBudget{}},
		{o.ObserversBudget == nil, workload.ObserversName(e.Name), &policyv1.PodDisruptionBudget{}},
	} {
		if unwanted.is && err == nil {
			err = r.findUnwanted(ctx, seen, unwanted.name, unwanted.into)
		}
	}
	return err
}

// build makes the objects. The first error is about the specification.
func (seen *observed) build() (o workload.Objects, invalid, err error) {
	if invalid = cmp.Or(checkChange(seen, seen.configsInUse()), seen.credentials.invalid); invalid != nil {
		return o, invalid, nil
	}
	in := seen.input
	if o, invalid = workload.Build(in); invalid == nil {
		invalid = seen.checkBufferLimits(&o)
	}
	switch {
	case invalid != nil:
		return workload.Objects{}, invalid, nil
	case seen.facts.Life.Ends: // nobody is left to be kept from a template
	case seen.ensemble.Spec.Update.Paused:
		seen.facts.Update.Withheld, err = withhold(seen, &o)
	case in.Complete && seen.facts.Record != nil && seen.statefulSet != nil && !rolledOut(seen.statefulSet):
		_, err = withhold(seen, &o) // what all run is to be what they come back with, before it has a successor
	}
	return o, nil, err
}

// configsInUse are the ConfigMaps that members run with or can be given, by what they have answered.
func (seen *observed) configsInUse() []*corev1.ConfigMap {
	used := seen.usedConfigs()
	return slices.DeleteFunc(slices.Clone(seen.runningConfigs), func(c *corev1.ConfigMap) bool { return !used[c.Name] })
}

// checkChange finds what cannot be changed from what runs or may come back. Before
// an ensemble ever served anything may be changed: it has nothing to lose.
func checkChange(seen *observed, running []*corev1.ConfigMap) error {
	if !seen.hasData() {
		return nil
	}
	if err := workload.CheckVersion(runningVersions(seen), seen.ensemble.Spec.Version); err != nil {
		return err
	}
	for _, config := range running {
		if seen.neverServedWith(config.Name) {
			continue
		}
		if err := seen.config.CheckChange(config); err != nil {
			return err
		}
	}
	return nil
}

// neverServedWith reports whether a ConfigMap belongs only to a revision that has not served, so that
// a change which cannot be undone, such as enabling TTL znodes, has not taken effect and can be reverted.
func (seen *observed) neverServedWith(config string) bool {
	served := func(m *observedMember) bool {
		return workload.ConfigMapOfPod(m.pod) == config && (m.Health.Serves() || !m.NeverServed)
	}
	return config != workload.HeldConfigMapOf(seen.statefulSet) && seen.serves() && !seen.any(served)
}

// withhold keeps a newer template from the StatefulSets, and reports whether there
// is one.
func withhold(seen *observed, o *workload.Objects) (withheld bool, err error) {
	for _, set := range []struct {
		wanted **appsv1ac.StatefulSetApplyConfiguration
		live   *appsv1.StatefulSet
	}{{&o.StatefulSet, seen.statefulSet}, {&o.Observers, seen.observers}} {
		if set.live == nil || *set.wanted == nil {
			continue
		}
		held, differs, err := workload.Withhold(*set.wanted, set.live)
		if err != nil {
			return false, err
		}
		if differs {
			*set.wanted, withheld = held, true
		}
	}
	return withheld, nil
}

// findUnwanted notes an object of ours that the specification no longer wants.
func (r *Reconciler) findUnwanted(ctx context.Context, seen *observed, name string, into client.Object) error {
	err := r.Get(ctx, client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: name}, into)
	seen.noteVersion(name, into)
	if err == nil && isOurs(seen.ensemble, into) && !kube.IsTerminating(into) {
		seen.managed = append(seen.managed, managed{live: into})
	}
	return client.IgnoreNotFound(err)
}
