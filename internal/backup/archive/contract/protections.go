package contract

import (
	"encoding/json"
	"slices"
	"strings"
)

// Protections that the records of 0.3.0 and earlier do not list correctly.
const (
	// ProtectionNetwork was listed for any spec.network.clients, even one without effect.
	ProtectionNetwork = "network.clients"
	// ProtectionQuotas was never listed.
	ProtectionQuotas = "quotaProtection"
)

// IsEveryAddress reports whether a CIDR covers its whole IP family.
func IsEveryAddress(cidr string) bool { return strings.HasSuffix(strings.TrimSpace(cidr), "/0") }

// storedRecord is [Protected], and the fields of the stored spec that correct the list of an old record.
type storedRecord struct {
	Protected
	Spec struct {
		QuotaProtection string `json:"quotaProtection"`
		Network         struct {
			Policy  string       `json:"policy"`
			Clients []storedPeer `json:"clients"`
		} `json:"network"`
	} `json:"spec"`
}

// storedPeer is a NetworkPolicyPeer. A selector without fields selects everything.
type storedPeer struct {
	IPBlock struct {
		CIDR   string   `json:"cidr"`
		Except []string `json:"except"`
	} `json:"ipBlock"`
	NamespaceSelector map[string]json.RawMessage `json:"namespaceSelector"`
	PodSelector       map[string]json.RawMessage `json:"podSelector"`
}

func (p storedPeer) admitsEverybody() bool {
	everyPod := p.NamespaceSelector != nil && len(p.NamespaceSelector)+len(p.PodSelector) == 0
	return everyPod || (IsEveryAddress(p.IPBlock.CIDR) && len(p.IPBlock.Except) == 0)
}

// effective returns the protections that the data had. An unset field adds none, because its default may have changed.
func (r *storedRecord) effective() []string {
	had, network := slices.Clone(r.Protections), &r.Spec.Network
	if network.Policy == "Disabled" || slices.ContainsFunc(network.Clients, storedPeer.admitsEverybody) {
		had = slices.DeleteFunc(had, func(p string) bool { return p == ProtectionNetwork })
	}
	if r.Spec.QuotaProtection == "Enabled" && !slices.Contains(had, ProtectionQuotas) {
		had = append(had, ProtectionQuotas)
	}
	return had
}
