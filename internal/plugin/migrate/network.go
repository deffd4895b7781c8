package migrate

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// Suffixes of the NetworkPolicies in the manifest. The last one is still needed after the migration.
const (
	sourceIngressSuffix = "-migration-ingress"
	sourceEgressSuffix  = "-migration-egress"
	memberEgressSuffix  = "-egress"
)

// isolating returns the user's policies that restrict one direction of a Pod's traffic.
func (f *facts) isolating(podLabels map[string]string, direction networkingv1.PolicyType) []networkingv1.NetworkPolicy {
	return slices.DeleteFunc(slices.Clone(f.policies), func(p networkingv1.NetworkPolicy) bool {
		own := p.Name == f.name+sourceIngressSuffix || p.Name == f.name+sourceEgressSuffix || p.Name == f.name+memberEgressSuffix
		return own || !slices.Contains(p.Spec.PolicyTypes, direction) || !selects(&p.Spec.PodSelector, podLabels)
	})
}

// isolatedPods returns the source's Pods that a policy already restricts in one direction.
func (f *facts) isolatedPods(direction networkingv1.PolicyType) []string {
	var names []string
	for i := range f.pods {
		if len(f.isolating(f.pods[i].Labels, direction)) > 0 {
			names = append(names, f.pods[i].Name)
		}
	}
	return names
}

func podsNamed(names []string) *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
		{Key: appsv1.StatefulSetPodNameLabel, Operator: metav1.LabelSelectorOpIn, Values: names},
	}}
}

func policyPorts(protocol corev1.Protocol, numbers ...int32) []networkingv1.NetworkPolicyPort {
	ports := make([]networkingv1.NetworkPolicyPort, len(numbers))
	for i, number := range numbers {
		ports[i] = networkingv1.NetworkPolicyPort{Protocol: &protocol, Port: new(intstr.FromInt32(number))}
	}
	return ports
}

// peerPorts returns the source's quorum and election ports.
func (f *facts) peerPorts() []networkingv1.NetworkPolicyPort {
	var numbers []int32
	for _, s := range f.servers[0].membership().Servers {
		for _, address := range s.Addresses {
			numbers = append(numbers, int32(address.QuorumPort), int32(address.ElectionPort))
		}
	}
	slices.Sort(numbers)
	return policyPorts(corev1.ProtocolTCP, slices.Compact(numbers)...)
}

func (f *facts) members() []networkingv1.NetworkPolicyPeer {
	return []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: workload.EnsembleSelector(f.name)}}}
}

// extraPolicies returns the policies that admit the migration's traffic. They select only Pods and directions
// that are already isolated, because the first policy to select a Pod blocks everything that it does not list.
func (f *facts) extraPolicies(path migrationPath) []networkingv1.NetworkPolicy {
	var policies []networkingv1.NetworkPolicy
	add := func(suffix string, pods *metav1.LabelSelector, direction networkingv1.PolicyType, spec networkingv1.NetworkPolicySpec) {
		spec.PodSelector, spec.PolicyTypes = *pods, []networkingv1.PolicyType{direction}
		policies = append(policies, networkingv1.NetworkPolicy{
			TypeMeta:   metav1.TypeMeta{APIVersion: networkingv1.SchemeGroupVersion.String(), Kind: "NetworkPolicy"},
			ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: f.name + suffix},
			Spec:       spec,
		})
	}
	memberEgress := []networkingv1.NetworkPolicyEgressRule{
		{To: f.members()},
		{Ports: append(policyPorts(corev1.ProtocolUDP, 53), policyPorts(corev1.ProtocolTCP, 53)...)},
	}
	if path == livePath {
		if pods := f.isolatedPods(networkingv1.PolicyTypeIngress); len(pods) > 0 {
			add(sourceIngressSuffix, podsNamed(pods), networkingv1.PolicyTypeIngress, networkingv1.NetworkPolicySpec{
				Ingress: []networkingv1.NetworkPolicyIngressRule{{From: f.members(), Ports: f.peerPorts()}},
			})
		}
		if pods := f.isolatedPods(networkingv1.PolicyTypeEgress); len(pods) > 0 {
			add(sourceEgressSuffix, podsNamed(pods), networkingv1.PolicyTypeEgress, networkingv1.NetworkPolicySpec{
				Egress: []networkingv1.NetworkPolicyEgressRule{{To: f.members(), Ports: policyPorts(corev1.ProtocolTCP, v1alpha1.QuorumPort, v1alpha1.ElectionPort)}},
			})
		}
		memberEgress = append(memberEgress, networkingv1.NetworkPolicyEgressRule{
			To: []networkingv1.NetworkPolicyPeer{{PodSelector: podsNamed(f.podNames())}}, Ports: f.peerPorts(),
		})
	}
	if len(f.isolating(f.memberLabels(), networkingv1.PolicyTypeEgress)) > 0 {
		add(memberEgressSuffix, f.members()[0].PodSelector, networkingv1.PolicyTypeEgress, networkingv1.NetworkPolicySpec{Egress: memberEgress})
	}
	return policies
}

// resolvePort returns the number of a port of the server's container, or 0 for an unknown name.
func (s *server) resolvePort(port intstr.IntOrString) int {
	if port.Type == intstr.Int {
		return port.IntValue()
	}
	for _, declared := range s.container.Ports {
		if declared.Name == port.StrVal {
			return int(declared.ContainerPort)
		}
	}
	return 0
}

// opensClientPort reports whether the ports of a policy rule include a client port.
func (s *server) opensClientPort(ports []networkingv1.NetworkPolicyPort) bool {
	return len(ports) == 0 || slices.ContainsFunc(ports, func(p networkingv1.NetworkPolicyPort) bool {
		if p.Protocol != nil && *p.Protocol != corev1.ProtocolTCP {
			return false
		}
		if p.Port == nil {
			return true
		}
		first := s.resolvePort(*p.Port)
		last := first
		if p.EndPort != nil {
			last = int(*p.EndPort)
		}
		return slices.ContainsFunc([]int{s.settings.ClientPort, s.settings.SecureClientPort}, func(n int) bool { return n > 0 && first <= n && n <= last })
	})
}

// admittedClients returns the peers that can reach the source's client port, or nil for everyone.
func (f *facts) admittedClients() []networkingv1.NetworkPolicyPeer {
	s := &f.servers[0]
	policies := f.isolating(s.pod.Labels, networkingv1.PolicyTypeIngress)
	var peers []networkingv1.NetworkPolicyPeer
	for i := range policies {
		for _, rule := range policies[i].Spec.Ingress {
			if !s.opensClientPort(rule.Ports) {
				continue
			}
			if len(rule.From) == 0 {
				return nil
			}
			for _, peer := range rule.From {
				if !slices.ContainsFunc(peers, func(p networkingv1.NetworkPolicyPeer) bool { return reflect.DeepEqual(p, peer) }) {
					peers = append(peers, peer)
				}
			}
		}
	}
	if len(policies) > 0 && len(peers) == 0 {
		return f.members() // an empty list would admit everyone
	}
	return peers
}

// clientEgressNotes names the policies that let clients reach the source, but not the members.
func (f *facts) clientEgressNotes() []string { return f.egressNotes(f.policies) }

// checkEgress fails if the policies of a Pod let it reach the source, and none of them can let it reach the members.
func (f *facts) checkEgress(context.Context, *runner) error {
	for i := range f.otherPods {
		policies := f.isolating(f.otherPods[i].Labels, networkingv1.PolicyTypeEgress)
		if notes := f.egressNotes(policies); len(notes) > 0 && !slices.ContainsFunc(policies, f.mayAdmitMembers) && !f.disconnectClients {
			return fmt.Errorf("%s would reach no server: %s To continue anyway, add --disconnect-clients", f.otherPods[i].Name, notes[0])
		}
	}
	return nil
}

// mayAdmitMembers assumes that namespace selectors and IP blocks include the members.
func (f *facts) mayAdmitMembers(policy networkingv1.NetworkPolicy) bool {
	member := server{container: &corev1.Container{Ports: []corev1.ContainerPort{
		{Name: "client", ContainerPort: v1alpha1.ClientPort}, {Name: "client-tls", ContainerPort: v1alpha1.SecurePort},
	}}}
	member.settings.ClientPort, member.settings.SecureClientPort = int(v1alpha1.ClientPort), int(v1alpha1.SecurePort)
	return slices.ContainsFunc(policy.Spec.Egress, func(rule networkingv1.NetworkPolicyEgressRule) bool {
		return member.opensClientPort(rule.Ports) && (len(rule.To) == 0 || slices.ContainsFunc(rule.To, func(peer networkingv1.NetworkPolicyPeer) bool {
			return peer.PodSelector == nil || selects(peer.PodSelector, f.memberLabels())
		}))
	})
}

func (f *facts) egressNotes(policies []networkingv1.NetworkPolicy) []string {
	var notes []string
	for i := range policies {
		policy := &policies[i]
		toSource, toMembers := false, false
		for _, rule := range policy.Spec.Egress {
			for _, peer := range rule.To {
				toSource = toSource || len(f.selected(peer.PodSelector)) > 0
				toMembers = toMembers || selects(peer.PodSelector, f.memberLabels())
			}
		}
		if toSource && !toMembers && len(f.selected(&policy.Spec.PodSelector)) == 0 {
			notes = append(notes, fmt.Sprintf("networkpolicy/%s allows egress to the source's Pods, but not to the members. "+
				"Before you move the clients, add Pods with the label %s=%s to it.", policy.Name, v1alpha1.LabelEnsemble, f.name))
		}
	}
	return notes
}

// deletePolicies deletes those of the manifest's policies that exist.
func (f *facts) deletePolicies(suffixes ...string) []write {
	var policies []networkingv1.NetworkPolicy
	for _, suffix := range suffixes {
		// Without a trace of the migration, a policy with such a name may be the user's own.
		if policy := named(f.policies, f.name+suffix); policy != nil && (f.ensemble != nil || f.state.Source != "" || createdHere(policy)) {
			policies = append(policies, *policy)
		}
	}
	return removeAll("NetworkPolicies", policies)
}

func createdHere(object metav1.Object) bool {
	return slices.ContainsFunc(object.GetManagedFields(), func(entry metav1.ManagedFieldsEntry) bool { return entry.Manager == kube.FieldOwner })
}
