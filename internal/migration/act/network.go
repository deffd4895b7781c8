package act

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/migration/hostalias"
	"github.com/zkensemble/zookeeper-operator/internal/migration/observe"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/traffic"
	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
)

const (
	// policyDelay is how long a network plugin may take to apply a new policy.
	policyDelay = 15 * time.Second
	// trialDelay covers a negative answer in the cache of the cluster's DNS.
	trialDelay = 40 * time.Second
	skipAdvice = "To continue anyway, add --skip-network-check"
)

// checkConnections fails if a server of either side cannot reach one of the other. The members can follow the source
// although the opposite direction is blocked. The cutover would then stop the source's servers, and prevent a rollback.
func (x *Executor) checkConnections(ctx context.Context, snap *state.Snapshot) error {
	if x.SkipNetworkCheck {
		return nil
	}
	routes := traffic.Routes(snap)
	return x.await(ctx, policyDelay, func() error {
		blocked, failures := make([][]string, len(routes)), make([]error, len(routes))
		var wg sync.WaitGroup
		for i := range routes {
			wg.Go(func() { blocked[i], failures[i] = x.blockedOn(ctx, &routes[i]) })
		}
		wg.Wait()
		if i := slices.IndexFunc(blocked, func(targets []string) bool { return len(targets) > 0 }); i >= 0 {
			return fmt.Errorf("%s cannot connect to %s, so the cutover could stop servers and prevent a rollback. "+
				"Check the NetworkPolicies and DNS. %s", routes[i].Pod, strings.Join(blocked[i], ", "), skipAdvice)
		}
		if err := cmp.Or(failures...); err != nil && ctx.Err() == nil {
			x.Say("note: Not all connections between the source and the members were checked: " + err.Error() + ".")
		}
		return ctx.Err()
	})
}

// blockedOn returns the addresses of a route that are blocked.
func (x *Executor) blockedOn(ctx context.Context, route *traffic.Route) ([]string, error) {
	targets := slices.Concat(route.Election, route.Quorum)
	results, err := x.Cluster.Dial(ctx, route.Pod, route.Container, targets)
	if err != nil {
		return nil, err
	}
	return slices.DeleteFunc(targets, func(target string) bool {
		notLeading := results[target] == observe.Refused && slices.Contains(route.Quorum, target)
		return results[target] == observe.Open || notLeading
	}), nil
}

// tryAlias fails if the cluster's DNS does not resolve an alias that the operator has published for a temporary Service.
func (x *Executor) tryAlias(ctx context.Context, snap *state.Snapshot) error {
	// Offline, the real aliases exist only after the copy.
	unprovided := snap.Record.Path == state.LivePath && len(snap.Aliases) == 0
	if x.SkipNetworkCheck || x.aliasTried || !snap.AliasesRequested() || unprovided {
		return nil
	}
	trial := trialService(snap)
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), aliasDelay)
		defer cancel()
		_ = x.Cluster.Delete(ctx, trial) // otherwise it is deleted with the ensemble
	}()
	err := x.resolveTrial(ctx, snap, trial)
	if errors.Is(err, observe.ErrWrongAddress) {
		return fmt.Errorf("%w. The cluster's DNS does not read EndpointSlices, as kube-dns on GKE does not, so the host names below service/%s would stop working. "+
			"Use CoreDNS. Or change their clients to %s, set the operator's chart value hostAliases.enabled=false, and delete endpointslice/%s if it exists. %s",
			err, snap.Saved.Headless, snap.NewAddress(), hostalias.SliceName(snap.Saved.Headless), skipAdvice)
	}
	if err != nil && ctx.Err() == nil {
		x.Say("note: Host aliases were not tried: " + err.Error() + ".")
	}
	x.aliasTried = true
	return ctx.Err()
}

func (x *Executor) resolveTrial(ctx context.Context, snap *state.Snapshot, trial *corev1.Service) error {
	if err := x.create(ctx, trial); client.IgnoreAlreadyExists(err) != nil {
		return err
	}
	var address string
	err := x.Poll(ctx, aliasDelay, func() (bool, error) {
		slice := &discoveryv1.EndpointSlice{}
		_, err := x.Cluster.GetIfExists(ctx, snap.Namespace, hostalias.SliceName(trial.Name), slice)
		address = hostalias.Addresses(slice)[hostalias.TrialHost]
		return address != "", err
	})
	if err != nil || address == "" {
		return cmp.Or(err, errors.New("the operator has published none. It needs the chart value hostAliases.enabled=true"))
	}
	if len(snap.Target.Pods) == 0 {
		return observe.ErrNoLookup
	}
	x.Say("Checking that the cluster's DNS resolves host aliases.")
	name := fmt.Sprintf("%s.%s.%s.svc", hostalias.TrialHost, trial.Name, snap.Namespace)
	var unresolved error
	err = x.Poll(ctx, trialDelay, func() (bool, error) {
		unresolved = x.Cluster.CheckName(ctx, snap.Target.Pods[0].Name, name, []string{address})
		return !errors.Is(unresolved, observe.ErrWrongAddress), nil
	})
	return cmp.Or(err, unresolved)
}

func trialService(snap *state.Snapshot) *corev1.Service {
	e := snap.Target.Ensemble
	return &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: snap.Namespace, Name: snap.Name + "-alias-trial",
			Labels: map[string]string{hostalias.Label: snap.Name}, Annotations: map[string]string{hostalias.AnnotationTrial: "true"},
			OwnerReferences: []metav1.OwnerReference{{APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.Kind, Name: e.Name, UID: e.UID}},
		},
		// Without a selector, a headless Service would get both IP families.
		Spec: corev1.ServiceSpec{ClusterIP: corev1.ClusterIPNone, Selector: hostalias.Selector(snap.Name), Ports: []corev1.ServicePort{{Port: v1alpha1.ClientPort}}},
	}
}
