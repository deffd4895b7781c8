package backupspec

import (
	"cmp"
	"maps"
	"slices"

	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/backup/archive/contract"
)

// Unprotected returns the protections that an ensemble lacks, or none if it has [contract.AnnotationAllowUnprotected].
func Unprotected(e *v1alpha1.ZooKeeperEnsemble) []string {
	if e.Annotations[contract.AnnotationAllowUnprotected] == "true" {
		return nil
	}
	return protections(&e.Spec, false)
}

// inEffect returns the protections of a spec, without that of the client ports if they stay open.
func inEffect(spec *v1alpha1.ZooKeeperEnsembleSpec, staysOpen bool) []string {
	return slices.DeleteFunc(protections(spec, true), func(p string) bool { return staysOpen && p == contract.ProtectionNetwork })
}

// protections returns those that are in effect, by default or not, or the others. Their names are stored, and must not change.
func protections(spec *v1alpha1.ZooKeeperEnsembleSpec, enabled bool) []string {
	clients := cmp.Or(spec.TLS.Client, &v1alpha1.ClientTLS{Mode: v1alpha1.ClientTLSDisabled})
	tls := clients.Mode != v1alpha1.ClientTLSDisabled
	all := map[string]bool{
		"tls.quorum":                             spec.TLS.QuorumMode() == v1alpha1.QuorumTLSRequired,
		"tls.client":                             tls,
		"tls.client.mode=Required":               clients.Mode == v1alpha1.ClientTLSRequired,
		"tls.client.clientCertificates=Required": tls && clients.ClientCertificates == v1alpha1.ClientCertificatesRequired,
		"authentication.sasl":                    spec.Authentication.SASL != nil,
		"authentication.requireAnyOf":            len(spec.Authentication.RequireAnyOf) > 0,
		contract.ProtectionNetwork:               RestrictsClients(spec),
		contract.ProtectionQuotas:                spec.QuotaProtection != v1alpha1.QuotaProtectionDisabled,
	}
	maps.DeleteFunc(all, func(_ string, is bool) bool { return is != enabled })
	return slices.Sorted(maps.Keys(all))
}

// RestrictsClients reports whether a NetworkPolicy keeps some clients out. Without spec.network.clients, it admits
// the ensemble's namespace and the source ranges of its load balancers.
func RestrictsClients(spec *v1alpha1.ZooKeeperEnsembleSpec) bool {
	switch network := &spec.Network; {
	case network.Policy == v1alpha1.NetworkPolicyDisabled:
		return false
	case len(network.Clients) > 0:
		return !slices.ContainsFunc(network.Clients, admitsEverybody)
	}
	ranges := slices.Concat(spec.Services.Client.LoadBalancerSourceRanges, cmp.Or(spec.Services.Members, &v1alpha1.ClientService{}).LoadBalancerSourceRanges)
	for i := range spec.Services.Additional {
		ranges = append(ranges, spec.Services.Additional[i].LoadBalancerSourceRanges...)
	}
	return !slices.ContainsFunc(ranges, contract.IsEveryAddress)
}

// admitsEverybody reports whether a peer is every address of an IP family, or every Pod of the cluster.
func admitsEverybody(peer networkingv1.NetworkPolicyPeer) bool {
	if block := peer.IPBlock; block != nil {
		return contract.IsEveryAddress(block.CIDR) && len(block.Except) == 0
	}
	selectsAll := func(s *metav1.LabelSelector) bool { return s == nil || len(s.MatchLabels)+len(s.MatchExpressions) == 0 }
	return peer.NamespaceSelector != nil && selectsAll(peer.NamespaceSelector) && selectsAll(peer.PodSelector)
}
