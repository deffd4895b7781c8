package v1alpha1

import (
	"slices"
	"strings"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// AllClients returns the value of spec.network.clients that admits every source. Some network plugins
// match no Pod by its address, so it also selects all namespaces.
func AllClients() []networkingv1.NetworkPolicyPeer {
	return []networkingv1.NetworkPolicyPeer{
		{NamespaceSelector: &metav1.LabelSelector{}},
		{IPBlock: &networkingv1.IPBlock{CIDR: "0.0.0.0/0"}},
		{IPBlock: &networkingv1.IPBlock{CIDR: "::/0"}},
	}
}

// AdmitsAllClients reports whether clients has every item of [AllClients].
func (n *Network) AdmitsAllClients() bool {
	return !slices.ContainsFunc(AllClients(), func(needed networkingv1.NetworkPolicyPeer) bool {
		return !slices.ContainsFunc(n.Clients, func(peer networkingv1.NetworkPolicyPeer) bool { return equality.Semantic.DeepEqual(peer, needed) })
	})
}

// MessagePortsStayOpen is part of the Secure condition while the client ports admit all sources, although the spec has the default clients.
const MessagePortsStayOpen = "The client ports are not closed to other namespaces yet"

// ReportsOpenPorts reports whether the status says that the default of spec.network.clients is not applied yet.
func (e *ZooKeeperEnsemble) ReportsOpenPorts() bool {
	secure := meta.FindStatusCondition(e.Status.Conditions, ConditionSecure)
	return len(e.Spec.Network.Clients) == 0 && secure != nil && strings.Contains(secure.Message, MessagePortsStayOpen)
}
