package agentapi

import "net/netip"

// ClientsPath is where the agent, at [AgentPort], returns a [ClientsReport] as JSON. Older agents return 404.
const ClientsPath = "/clients"

// MaxClients is the largest number of addresses in a [ClientsReport].
const MaxClients = 10_000

// ClientsReport lists the sources of the established connections to a member's client ports.
type ClientsReport struct {
	// PodUID is the Pod that answers.
	PodUID string `json:"podUID"`
	// Addresses are sorted. They include no loopback address, nor that of the requester.
	Addresses []netip.Addr `json:"addresses,omitempty"`
	// Truncated means that there are more than [MaxClients] addresses.
	Truncated bool `json:"truncated,omitempty"`
}

// PolicyTestPort is a port that the ensemble's NetworkPolicy opens to nobody. The agent answers every HTTP request
// there with its Pod's UID, which shows that the policy has no effect.
const PolicyTestPort = 8075
