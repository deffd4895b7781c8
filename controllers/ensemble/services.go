package ensemble

import (
	"context"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// observeMemberServices adds the Services of single members to the managed objects. They follow the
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
	pods, err := r.withoutEnsembles(ctx, seen, pods)
	if err != nil {
		return err
	}
	for _, pod := range pods {
		if err := r.findMemberService(ctx, seen, pod); err != nil {
			return err
		}
	}
	return r.findUnwantedServices(ctx, seen, pods)
}

// withoutEnsembles leaves out the Pods that have the name of an ensemble. The Service of that name
// belongs to the clients of that ensemble, which must never reach this one.
func (r *Reconciler) withoutEnsembles(ctx context.Context, seen *observed, pods []string) (free []string, _ error) {
	for _, pod := range pods {
		switch err := r.Get(ctx, client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: pod}, &v1alpha1.ZooKeeperEnsemble{}); {
		case apierrors.IsNotFound(err):
			free = append(free, pod)
		case err != nil:
			return nil, err
		default:
			seen.warnings = append(seen.warnings, fmt.Sprintf(
				"spec.services.members: another ensemble is named %s, so that member has no Service. Fix: Put the two in different namespaces.", pod))
		}
	}
	return free, nil
}

// findMemberService finds the Service of one member. A foreign Service of that name is a warning and
// no conflict: no member needs its Service, so repairs go on.
func (r *Reconciler) findMemberService(ctx context.Context, seen *observed, pod string) error {
	e, live := seen.ensemble, &corev1.Service{}
	exists, err := r.Find(ctx, client.ObjectKey{Namespace: e.Namespace, Name: pod}, live)
	service := optional(workload.MemberService(r.input(seen), pod))
	service.extra = true
	switch {
	case err != nil:
		return err
	case !exists:
	case !isOurs(e, live):
		seen.warnings = append(seen.warnings, fmt.Sprintf(
			"spec.services.members: Service %s exists and is not this ensemble's, so that member has none. Fix: Remove or rename it.", pod))
		return nil
	case kube.IsTerminating(live):
		seen.warnings = append(seen.warnings, fmt.Sprintf("spec.services.members: Service %s is being deleted, and is made again once it is gone.", pod))
		return nil
	default:
		if service.live = live; isOrphan(e, live) {
			seen.orphans = append(seen.orphans, live)
		}
	}
	seen.managed = append(seen.managed, service)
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
		if s.Labels[v1alpha1.LabelMember] == s.Name && !slices.Contains(pods, s.Name) && isOurs(e, s) && !kube.IsTerminating(s) {
			seen.managed = append(seen.managed, managed{live: s, extra: true})
		}
	}
	return err
}
