package ensemble

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// observeMemberServices finds the Services of single members. They follow the
// members record. While that is lost they stay as they are, since a deleted Service loses its address.
func (r *Reconciler) observeMemberServices(ctx context.Context, seen *observed) error {
	e, f := seen.ensemble, &seen.facts
	wanted := e.Spec.Services.Members != nil
	if f.Invalid || wanted && (f.Record == nil || !seen.formed()) {
		return nil
	}
	var pods []string
	if wanted {
		for _, g := range []plan.Group{plan.Voters, plan.Observers} {
			for ordinal := range f.Listed(g).All() {
				pods = append(pods, podName(e, g, ordinal))
			}
		}
	}
	for _, pod := range pods {
		if err := r.findMemberService(ctx, seen, pod); err != nil {
			return err
		}
	}
	return r.findUnwantedServices(ctx, seen, pods)
}

// findMemberService finds the Service of one member. A foreign Service of that name is a warning and
// no conflict: no member needs its Service, so repairs go on.
func (r *Reconciler) findMemberService(ctx context.Context, seen *observed, pod string) error {
	e, name, live := seen.ensemble, workload.MemberServiceName(pod), &corev1.Service{}
	exists, err := r.Find(ctx, client.ObjectKey{Namespace: e.Namespace, Name: name}, live)
	service := optional(workload.MemberService(seen.input, pod))
	switch {
	case err != nil:
		return err
	case !exists:
	case !isOurs(e, live):
		seen.warnings = append(seen.warnings, fmt.Sprintf(
			"spec.services.members: Service %s exists and is not this ensemble's, so that member has none. Fix: Remove or rename it.", name))
		return nil
	case kube.IsTerminating(live):
		seen.warnings = append(seen.warnings, fmt.Sprintf("spec.services.members: Service %s is being deleted, and is made again once it is gone.", name))
		return nil
	default:
		service.live = live
	}
	seen.memberServices = append(seen.memberServices, service)
	return nil
}

// findUnwantedServices notes our Services of all members but those of some Pods.
func (r *Reconciler) findUnwantedServices(ctx context.Context, seen *observed, pods []string) error {
	e, services := seen.ensemble, &corev1.ServiceList{}
	err := r.List(ctx, services, client.InNamespace(e.Namespace), client.MatchingLabels(workload.EnsembleSelector(e.Name)), client.HasLabels{v1alpha1.LabelMember})
	kube.SortByName(services.Items)
	for i := range services.Items {
		// A person's copy of such a Service has the label too, and another name.
		s := &services.Items[i]
		pod := s.Labels[v1alpha1.LabelMember]
		if s.Name == workload.MemberServiceName(pod) && !slices.Contains(pods, pod) && isOurs(e, s) && !kube.IsTerminating(s) {
			seen.memberServices = append(seen.memberServices, managed{live: s})
		}
	}
	return err
}

// observeAddresses finds where the Services of members are reached, and the client Service where
// it leads out of the cluster. It tells of those that exist, whatever is specified by now.
func (r *Reconciler) observeAddresses(ctx context.Context, seen *observed) error {
	e, services := seen.ensemble, &corev1.ServiceList{}
	outward := func(t corev1.ServiceType) bool {
		return t == corev1.ServiceTypeNodePort || t == corev1.ServiceTypeLoadBalancer
	}
	if e.Spec.Services.Members == nil && !outward(e.Spec.Services.Client.Type) && len(e.Status.Services) == 0 {
		return nil
	}
	err := r.List(ctx, services, client.InNamespace(e.Namespace), client.MatchingLabels(workload.EnsembleSelector(e.Name)))
	for i := range services.Items {
		s := &services.Items[i]
		told := s.Name == workload.MemberServiceName(s.Labels[v1alpha1.LabelMember]) || s.Name == e.Name && outward(s.Spec.Type)
		if told && isOurs(e, s) && !kube.IsTerminating(s) {
			seen.addresses = append(seen.addresses, workload.ServiceStatus(s))
		}
	}
	return err
}

// applyMemberService makes, adopts, changes or deletes the Service of a member.
func (r *Reconciler) applyMemberService(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, service managed, done *outcome) error {
	wanted := service.desired != nil
	adopts := wanted && service.live != nil && isOrphan(e, service.live)
	if adopts || !wanted { // a deleted Service does not get its address back
		if err := r.stillKept(ctx, e); err != nil {
			return err
		}
	}
	if adopts {
		return r.adoptOne(ctx, e, service.live, done)
	}
	return r.applyOne(ctx, e, service, done)
}
