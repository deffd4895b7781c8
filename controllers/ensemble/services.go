package ensemble

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// observeServices reads the ensemble's Services that are not being deleted.
func (r *observerT) observeServices(ctx context.Context, seen *observed) error {
	e, services := seen.ensemble, &corev1.ServiceList{}
	if err := r.List(ctx, services, client.InNamespace(e.Namespace), client.MatchingLabels(workload.EnsembleSelector(e.Name))); err != nil {
		return err
	}
	kube.SortByName(services.Items)
	var ours []*corev1.Service
	for i := range services.Items {
		if s := &services.Items[i]; isOurs(e, s) && !kube.IsTerminating(s) {
			ours = append(ours, s)
		}
	}
	seen.observeAddresses(ours)
	return r.observeExtraServices(ctx, seen, ours)
}

// observeExtraServices finds the additional and per-member Services, which no member depends on. Like the
// client Service, they are created after bootstrap.
//
// Per-member Services follow the members record. While the record is missing they are left unchanged, because
// a deleted Service loses its address.
func (r *observerT) observeExtraServices(ctx context.Context, seen *observed, ours []*corev1.Service) error {
	e, f := seen.ensemble, &seen.facts
	if f.Invalid {
		return nil
	}
	wanted := seen.wantedExtraServices()
	for _, service := range wanted {
		exists := slices.ContainsFunc(ours, func(s *corev1.Service) bool { return s.Name == *service.Name })
		if !seen.keepsService(exists) {
			continue
		}
		if err := r.findExtraService(ctx, seen, service); err != nil {
			return err
		}
	}
	membersKnown := e.Spec.Services.Members == nil || f.Record != nil
	for _, s := range ours {
		named := func(w *corev1ac.ServiceApplyConfiguration) bool { return *w.Name == s.Name }
		if (workload.IsAdditionalService(e.Name, s) || membersKnown && workload.IsMemberService(s)) && !slices.ContainsFunc(wanted, named) {
			seen.extraServices = append(seen.extraServices, managed{live: s}) // to be deleted
		}
	}
	return nil
}

// wantedExtraServices returns the desired additional and per-member Services.
func (seen *observed) wantedExtraServices() (wanted []*corev1ac.ServiceApplyConfiguration) {
	e, f := seen.ensemble, &seen.facts
	for i := range e.Spec.Services.Additional {
		wanted = append(wanted, workload.AdditionalService(seen.input, &e.Spec.Services.Additional[i]))
	}
	if e.Spec.Services.Members == nil || f.Record == nil {
		return wanted
	}
	for _, g := range []plan.Group{plan.Voters, plan.Observers} {
		for ordinal := range f.Listed(g).All() {
			wanted = append(wanted, workload.MemberService(seen.input, podName(e, g, ordinal)))
		}
	}
	return wanted
}

// findExtraService looks up a desired Service. A foreign Service with the same name causes a warning rather
// than a conflict: no member needs the Service, so repairs continue.
func (r *observerT) findExtraService(ctx context.Context, seen *observed, wanted *corev1ac.ServiceApplyConfiguration) error {
	e, name, live := seen.ensemble, *wanted.Name, &corev1.Service{}
	exists, err := r.Find(ctx, client.ObjectKey{Namespace: e.Namespace, Name: name}, live)
	service := optional(wanted)
	switch {
	case err != nil:
		return err
	case !exists:
	case !isOurs(e, live):
		seen.warnings = append(seen.warnings, fmt.Sprintf(
			"spec.services: Service %s exists and is not this ensemble's, so it does not lead to the members. Fix: Remove or rename it.", name))
		return nil
	case kube.IsTerminating(live):
		seen.warnings = append(seen.warnings, fmt.Sprintf("spec.services: Service %s is being deleted, and is made again once it is gone.", name))
		return nil
	default:
		service.live = live
	}
	seen.extraServices = append(seen.extraServices, service)
	return nil
}

// observeAddresses collects the addresses of the additional and per-member Services, and of the client
// Service if it is exposed outside the cluster. It reports the Services that exist, regardless of the current
// spec.
func (seen *observed) observeAddresses(ours []*corev1.Service) {
	e := seen.ensemble
	outward := func(t corev1.ServiceType) bool {
		return t == corev1.ServiceTypeNodePort || t == corev1.ServiceTypeLoadBalancer
	}
	if asked := &e.Spec.Services; asked.Members == nil && len(asked.Additional) == 0 && !outward(asked.Client.Type) && len(e.Status.Services) == 0 {
		return
	}
	for _, s := range ours {
		if workload.IsMemberService(s) || workload.IsAdditionalService(e.Name, s) || s.Name == e.Name && outward(s.Spec.Type) {
			seen.addresses = append(seen.addresses, workload.ServiceStatus(s))
		}
	}
}

// applyExtraService creates, adopts, updates or deletes a Service that no member depends on.
func (r *executorT) applyExtraService(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, service managed, done *outcome) error {
	wanted := service.desired != nil
	adopts := wanted && service.live != nil && isOrphan(e, service.live)
	if adopts || !wanted { // a deleted Service does not get its address back
		if err := r.Owner.stillKept(ctx, e); err != nil {
			return err
		}
	}
	if adopts {
		return r.adoptOne(ctx, e, service.live, done)
	}
	return r.applyOne(ctx, e, service, done)
}
