// Package agentstate describes the state that the agent of a member reports.
//
// Deprecated: This is an implementation detail of the operator, kept for existing programs.
package agentstate

import (
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// ExitNeedsNewPod is the exit code of an agent that can only continue in a new Pod.
const ExitNeedsNewPod = agentapi.ExitNeedsNewPod

// State is what the agent reports.
type State = agentapi.State

// Phase is how far the agent has come since its container started.
type Phase = agentapi.Phase

// Source is where the server list of a member came from.
type Source = agentapi.Source

// Values of [Phase].
const (
	Preparing = agentapi.Preparing
	Waiting   = agentapi.Waiting
	Running   = agentapi.Running
)

// Values of [Source].
const (
	FromFormation = agentapi.FromFormation
	FromVolume    = agentapi.FromVolume
	FromMembers   = agentapi.FromMembers
)
