package convert

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// restrictClients carries over the clients that the chart's NetworkPolicy admits with allowExternal: false.
func (b bitnami) restrictClients() {
	fullname := b.look("fullnameOverride")
	if b.t.isTemplate(fullname) {
		fullname = ""
	}
	key, label := b.name("networkPolicy.allowExternal"), cmp.Or(fullname, b.t.ensemble.Name)+"-client"
	peers := []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: map[string]string{label: "true"}}}}
	if namespaces, _ := take[map[string]string](b.values, "networkPolicy.ingressNSMatchLabels"); len(namespaces) > 0 {
		peer := networkingv1.NetworkPolicyPeer{NamespaceSelector: &metav1.LabelSelector{MatchLabels: namespaces}}
		if pods, _ := take[map[string]string](b.values, "networkPolicy.ingressNSPodMatchLabels"); len(pods) > 0 {
			peer.PodSelector = &metav1.LabelSelector{MatchLabels: pods}
		}
		peers = append(peers, peer)
	}
	items(b.values, "networkPolicy.extraIngress", func(name string, rule networkingv1.NetworkPolicyIngressRule) {
		switch {
		case len(rule.Ports) > 0 && !slices.ContainsFunc(rule.Ports, b.isClientPort):
			b.t.omit(name, "It opens no client port. Use spec.network.metrics, or your own NetworkPolicy.")
		case len(rule.From) == 0:
			peers = append(peers, v1alpha1.AllClients()...)
		default:
			peers = append(peers, rule.From...)
		}
	})
	b.t.require(key, func(s *spec) { s.Network.Clients = peers })
	if len(peers) == 1 {
		b.t.note(key, "Only Pods with the label "+label+"=true can connect. Check that spec.network.clients selects your clients.")
	} else {
		b.t.note(key, "Pods with the label "+label+"=true and the policy's other sources can connect. Check that spec.network.clients selects your clients.")
	}
}

// isClientPort reports whether a port of a rule includes the chart's plaintext or TLS client port.
func (b bitnami) isClientPort(p networkingv1.NetworkPolicyPort) bool {
	switch {
	case p.Protocol != nil && *p.Protocol != corev1.ProtocolTCP:
		return false
	case p.Port == nil:
		return true
	case p.Port.Type == intstr.String:
		return p.Port.StrVal == "client" || p.Port.StrVal == "client-tls"
	}
	last := *cmp.Or(p.EndPort, &p.Port.IntVal)
	return slices.ContainsFunc([]string{cmp.Or(b.look("containerPorts.client"), "2181"), cmp.Or(b.look("containerPorts.tls"), "3181")}, func(text string) bool {
		port := intstr.Parse(text).IntVal
		return p.Port.IntVal <= port && port <= last
	})
}
