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

// managed pairs the desired and the live state of an object that the operator manages.
type managed struct {
	desired runtime.ApplyConfiguration  // nil if the object should not exist
	live    client.Object               // nil if the object does not exist
	needed  bool                        // no Pod can start without it
	draft   func() (*kube.Draft, error) // returns a copy of desired to send to the API server
}

// optional returns a managed object that Pods do not need in order to start.
func optional[E any, T kube.Configuration[E, T]](desired T) managed {
	return managed{desired: desired, draft: func() (*kube.Draft, error) { return kube.DraftOf(desired) }}
}

// required returns a managed object that Pods need in order to start.
func required[E any, T kube.Configuration[E, T]](desired T) managed {
	o := optional(desired)
	o.needed = true
	return o
}

// input collects the input for building the objects.
func (r *observerT) input(seen *observed) workload.Input {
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

// complete reports whether there is at least one desired member and all of them are serving at the newest
// revision.
func (seen *observed) complete() bool {
	wanted := func(m *observedMember) bool { return seen.facts.Wanted(&m.Member) }
	return seen.any(wanted) && !seen.any(func(m *observedMember) bool {
		return wanted(m) && (m.Pod != plan.Present || m.Revision != plan.Current || !m.Health.Serves())
	})
}

// mayComeBack reports whether the pinned revision, which all members ran last, still matters: a member may be
// recreated with it, or may have data on its volume that it wrote. That is so until the newest revision is
// fully rolled out.
func (seen *observed) mayComeBack(set *appsv1.StatefulSet) bool {
	return set != nil && (!seen.complete() || !rolledOut(set))
}

// clusterDomain returns the DNS domain of the members' addresses. Once committed, it is part of every server
// address and does not change. If no readable record has it, serving members show that the domain in their
// StatefulSet is correct.
func (r *observerT) clusterDomain(seen *observed) string {
	domain := workload.DomainOf(seen.ensemble, seen.recorded)
	if domain == "" && seen.life > 0 && seen.formation != nil { // existing disks use the same domain
		first, _ := zkconfig.ParseMembership(seen.formation.Data[agentapi.FormationServersKey])
		domain = workload.DomainOf(seen.ensemble, first)
	}
	if domain == "" && seen.serves() {
		domain = workload.DomainOfSet(seen.ensemble, seen.statefulSet)
	}
	return cmp.Or(domain, r.Settings.ClusterDomain)
}

// domainWarning warns if the operator is configured with a different cluster domain than the members use.
func (r *observerT) domainWarning(seen *observed) []string {
	kept := r.clusterDomain(seen)
	if kept == r.Settings.ClusterDomain {
		return nil
	}
	return []string{fmt.Sprintf("the members keep the cluster domain %s of their committed addresses; the operator's clusterDomain is %s",
		kept, r.Settings.ClusterDomain)}
}

// observeWanted computes the desired objects, unless nothing has changed since they were last found up to
// date.
func (r *observerT) observeWanted(ctx context.Context, seen *observed) error {
	seen.warnings = slices.Concat(seen.warnings, seen.config.Warnings(), r.domainWarning(seen), seen.defaultsWarning())
	seen.input = r.input(seen)
	seen.config = seen.input.Config
	if last := r.lastComparison(ctx, seen); last != nil && seen.nameConflict == nil && checkChange(seen, seen.configsInUse()) == nil {
		seen.unchanged = last
		return seen.observeHolds()
	}
	return r.buildWanted(ctx, seen)
}

// buildWanted builds the desired objects and looks up their live state. The replica counts of the
// StatefulSets are set later, from the decision.
func (r *observerT) buildWanted(ctx context.Context, seen *observed) (err error) {
	defer func() { seen.facts.NameConflict = seen.nameConflict != nil }()
	if seen.wanted, seen.invalid, err = seen.build(); err != nil {
		return err
	}
	if seen.invalid == nil {
		seen.invalid = r.checkTemplates(ctx, seen)
	}
	if seen.facts.Invalid = seen.invalid != nil; seen.facts.Invalid {
		return nil // reported in the status and not retried until the spec changes
	}
	if err := seen.observeHolds(); err != nil {
		return err
	}
	return r.findManaged(ctx, seen)
}

// findManaged looks up the live state of the desired objects and finds the objects that are no longer
// desired.
func (r *observerT) findManaged(ctx context.Context, seen *observed) (err error) {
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

// build builds the desired objects. The first error result reports an invalid spec.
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
	case seen.facts.Life.Ends: // all members are being stopped, so there is no reason to withhold the template
	case seen.ensemble.Spec.Update.Paused:
		seen.facts.Update.Withheld, err = withhold(seen, &o)
	case in.Complete && seen.facts.Record != nil && seen.statefulSet != nil && !rolledOut(seen.statefulSet):
		_, err = withhold(seen, &o) // pin the revision that all members run before applying a newer one
	}
	return o, nil, err
}

// configsInUse returns the ConfigMaps that members use or may be started with, taking their responses into
// account.
func (seen *observed) configsInUse() []*corev1.ConfigMap {
	used := seen.usedConfigs()
	return slices.DeleteFunc(slices.Clone(seen.runningConfigs), func(c *corev1.ConfigMap) bool { return !used[c.Name] })
}

// checkChange rejects version and configuration changes that are incompatible with what members run or may
// return to. An ensemble that has never served has no data to lose, so it accepts any change.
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

// withhold keeps the current Pod templates in the desired StatefulSets, and reports whether a newer one was
// withheld.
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

// findUnwanted marks an object of the ensemble for deletion because the spec no longer calls for it.
func (r *observerT) findUnwanted(ctx context.Context, seen *observed, name string, into client.Object) error {
	err := r.Get(ctx, client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: name}, into)
	seen.noteVersion(name, into)
	if err == nil && isOurs(seen.ensemble, into) && !kube.IsTerminating(into) {
		seen.managed = append(seen.managed, managed{live: into})
	}
	return client.IgnoreNotFound(err)
}
