package agentapi

import "time"

// Diagnosis is the agent's explanation of why its server does not serve. The operator copies it into
// the status of the member, also when it does not know the reason. Agents of earlier releases send none.
type Diagnosis struct {
	Reason Reason `json:"reason"`
	// Message is for people. It stays the same while the cause does, so that the status is not rewritten.
	Message string `json:"message,omitempty"`
}

// Reason names a diagnosis in one CamelCase word.
type Reason string

const (
	// Loading means that the server has not answered since it was started.
	Loading Reason = "Loading"
	// LoadTimeout means that it has not done so within [LoadAllowance], and fails the liveness probe.
	LoadTimeout Reason = "LoadTimeout"
	// Reloading means that a server that has answered before reads its data from disk again.
	Reloading Reason = "Reloading"
	// Synchronizing means that the server receives data from the leader, or saves that data.
	Synchronizing Reason = "Synchronizing"
)

// LoadAllowance is how long a server may take to load or to synchronize its data.
const LoadAllowance = time.Hour
