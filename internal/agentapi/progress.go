package agentapi

import "slices"

// Reasons for which a running server is restarted.
const (
	// NoProgress means that the server is part of a quorum, but does not complete its work.
	NoProgress Reason = "NoProgress"
	// NotJoining means that the server does not serve, and neither loads nor synchronizes its data.
	NotJoining Reason = "NotJoining"
)

// Progress says whether a running server completes its work. See docs/design/health.md.
type Progress struct {
	// Logging means that the server has recently logged a transaction, so a quorum may depend on it.
	// That is assumed for some seconds after an election.
	Logging bool `json:"logging,omitempty"`
	// Committed means that the agent has seen the server apply a transaction in its current role and epoch.
	Committed bool `json:"committed,omitempty"`
	// Delayed means that the server has made no progress for some seconds, and is not stalled yet.
	Delayed bool `json:"delayed,omitempty"`
	// BusyLeader means that the server leads, and that writes wait while it applies a large transaction or a backlog.
	BusyLeader bool `json:"busyLeader,omitempty"`
	// Slow describes a server that makes progress slowly.
	Slow string `json:"slow,omitempty"`
	// Stall is zero unless the server has made no progress for the whole limit.
	Stall Stall `json:"stall,omitzero"`
}

// Stall describes a server that makes no progress. Its reason is [NoProgress] or [NotJoining].
type Stall struct {
	Diagnosis
	// LimitSeconds is the time without progress after which a server is stalled.
	LimitSeconds int32 `json:"limitSeconds,omitempty"`
	// Leader means that the server last responded as a leader.
	Leader bool `json:"leader,omitempty"`
	// Leaving means that a server that is not joining still has threads of its last quorum.
	// It is only a hint, because older versions leak one of them.
	Leaving bool `json:"leaving,omitempty"`
	// Unreachable has the IDs of the voters to which a server that is not joining cannot connect.
	Unreachable []int64 `json:"unreachable,omitempty"`
	// Nonce identifies this stall in a [RestartSignature]. It is empty while the agent refuses a restart.
	Nonce string `json:"nonce,omitempty"`
	// Restarting means that the agent has accepted a restart.
	Restarting bool `json:"restarting,omitempty"`
}

// RestartPath accepts a POST at [AgentPort], with a [RestartSignature] appended. If the stall continues, the agent
// kills its server and exits. The response is 204, 403 for a wrong signature, or 409 if there is no [Stall.Nonce].
const RestartPath = "/restart/"

// RestartSignature is valid for one stall of one server.
func RestartSignature(digest, nonce string) string { return Sign(digest, nonce+"\n"+RestartPath) }

func (p *Progress) sanitize() {
	s := &p.Stall
	p.Slow, s.Message, s.Nonce = Plain(p.Slow), Plain(s.Message), Plain(s.Nonce)
	s.Unreachable = slices.Clone(s.Unreachable[:min(len(s.Unreachable), listLimit)])
	if s.Reason != NoProgress && s.Reason != NotJoining {
		*s = Stall{}
	}
}
