package workload

import (
	"strings"

	appsv1 "k8s.io/api/apps/v1"
)

// DefaultSet is a set of the defaults that were introduced after the first release. Each ensemble
// records the set that it runs with, so that an operator upgrade does not change its Pods.
type DefaultSet uint32

// Defaults that an ensemble may or may not have. Only their names are stored.
const (
	// DefaultLargeTransactions lets servers read transactions much larger than a client's request.
	DefaultLargeTransactions DefaultSet = 1 << iota
	// DefaultAgentChecks replaces the agent with one that detects loading servers and stale DNS.
	DefaultAgentChecks
	// DefaultConfCommand allows the four-letter word conf.
	DefaultConfCommand
	// DefaultNoClientPorts forms an ensemble without client ports in its server lines.
	DefaultNoClientPorts
	// DefaultZoneSpread prefers to spread members over zones.
	DefaultZoneSpread
	// DefaultMinZones makes a required zone spread wait for three zones.
	DefaultMinZones
	// DefaultMeshOptOut opts all Pods out of service meshes.
	DefaultMeshOptOut
	// DefaultEvictableVolumes lets the cluster autoscaler evict Pods despite their emptyDir volumes.
	DefaultEvictableVolumes
	// DefaultPlatformIDs omits user, group and fsGroup. Only a new ensemble on OpenShift gets it.
	DefaultPlatformIDs
	// DefaultReplayProtection replaces the agent with one that starts the server through the launcher.
	DefaultReplayProtection
	// DefaultLogRedaction keeps the superuser's digest and password out of the servers' logs.
	DefaultLogRedaction
	// DefaultQuotaProtection makes /zookeeper and the quota znodes read-only.
	DefaultQuotaProtection
	// DefaultProgressChecks replaces the agent with one that detects a server that makes no progress.
	DefaultProgressChecks
	// DefaultFastElections lets a new leader serve without writing a snapshot first.
	DefaultFastElections
	// defaultSafeSync replaces the agent with one whose leader sends no log with a gap, and that bounds the heap.
	defaultSafeSync
	// defaultG1 selects the G1 garbage collector.
	defaultG1
)

// laterDefaults lists every default of a [DefaultSet]. Append to it; never rename or reorder.
//
// New ensembles get all of them. An existing ensemble takes a protective default, which neither
// clients nor the scheduler can notice, with its next rolling update. It gets the effect of any
// other default only through a field of the spec.
var laterDefaults = []struct {
	is   DefaultSet
	name string
	// protection describes a protective default, and is empty for the others.
	protection string
}{
	{DefaultLargeTransactions, "large-transactions", "a larger jute.maxbuffer.extrasize, so that a client that exits with many ephemeral znodes cannot stop the servers"},
	{DefaultAgentChecks, "agent-checks", "an agent that does not restart a server while it loads its data, and that detects stale DNS answers"},
	{DefaultConfCommand, "conf-command", ""},
	{DefaultNoClientPorts, "no-client-ports", ""},
	{DefaultZoneSpread, "zone-spread", ""},
	{DefaultMinZones, "min-zones", ""},
	{DefaultMeshOptOut, "mesh-opt-out", ""},
	{DefaultEvictableVolumes, "evictable-volumes", ""},
	{DefaultPlatformIDs, "platform-ids", ""},
	{DefaultReplayProtection, "replay-protection", "a fix for a ZooKeeper bug that loses znodes and ACLs when a member copies the leader's data"},
	{DefaultLogRedaction, "log-redaction", "debug logs without the superuser's credentials"},
	{DefaultQuotaProtection, "quota-protection", ""},
	{DefaultProgressChecks, "progress-checks", "an agent that detects stuck servers"},
	{DefaultFastElections, "fast-elections", ""},
	{defaultSafeSync, "safe-sync", "fixes for lost writes after overlapping faults"},
	{defaultG1, "g1", ""},
}

// DefaultsAnnotation names the defaults of an ensemble on its StatefulSets, Pods, PVCs and
// formation record. It is absent where the set is empty.
const DefaultsAnnotation = "zkensemble.dev/defaults"

const heldDefaultsAnnotation = "zkensemble.dev/held-defaults"

// AllDefaults returns the defaults that every new ensemble gets.
func AllDefaults() (all DefaultSet) {
	for _, d := range laterDefaults {
		all |= d.is
	}
	return all &^ DefaultPlatformIDs
}

// ParseDefaults reads the value of [DefaultsAnnotation]. It ignores unknown names.
func ParseDefaults(text string) (set DefaultSet) {
	for name := range strings.SplitSeq(text, ",") {
		for _, d := range laterDefaults {
			if d.name == name {
				set |= d.is
			}
		}
	}
	return set
}

// DefaultsOf returns the defaults of the newest Pod template of a StatefulSet.
func DefaultsOf(live *appsv1.StatefulSet) DefaultSet {
	return ParseDefaults(live.Annotations[DefaultsAnnotation])
}

// Has reports whether the set contains a default.
func (s DefaultSet) Has(d DefaultSet) bool { return s&d == d }

// String returns the value of [DefaultsAnnotation].
func (s DefaultSet) String() string {
	var names []string
	for _, d := range laterDefaults {
		if s.Has(d.is) {
			names = append(names, d.name)
		}
	}
	return strings.Join(names, ",")
}

// Annotations returns the annotation that records the set, or nil for the empty set.
func (s DefaultSet) Annotations() map[string]string {
	if s == 0 {
		return nil
	}
	return map[string]string{DefaultsAnnotation: s.String()}
}

// Protected returns the set with every protective default added.
func (s DefaultSet) Protected() DefaultSet {
	for _, d := range laterDefaults {
		if d.protection != "" {
			s |= d.is
		}
	}
	return s
}

// Pending describes the protective defaults that the set lacks. It is empty if there are none.
func (s DefaultSet) Pending() string {
	var pending []string
	for _, d := range laterDefaults {
		if d.protection != "" && !s.Has(d.is) {
			pending = append(pending, d.protection)
		}
	}
	return strings.Join(pending, "; ")
}

// RolloutRestart is the state of a kubectl rollout restart of the voters.
type RolloutRestart int8

// States of a restart.
const (
	// NoRestart says that none is requested, or that it is under way.
	NoRestart RolloutRestart = iota
	// RestartRequested says that every voter is to be restarted, and none has been yet.
	RestartRequested
	// RestartWithdrawn says that no restart is requested for a voter that still has older defaults.
	RestartWithdrawn
)

// NextDefaults returns the defaults for the next Pod template of an ensemble whose StatefulSet
// exists. They stay as they are unless the members are restarted anyway: because the template
// changes, or because a user ran kubectl rollout restart.
func NextDefaults(in Input, restart RolloutRestart) DefaultSet {
	recorded, held := DefaultsOf(in.Live), ParseDefaults(in.Live.Annotations[heldDefaultsAnnotation])
	heldHash := in.Live.Annotations[heldHashAnnotation]
	if recorded == recorded.Protected() && (heldHash == "" || held == recorded) {
		return recorded
	}
	gives := func(defaults DefaultSet, hash string) bool {
		in.Defaults = defaults
		next := in.prepared()
		template, err := templateOf(next, voters(in.Ensemble.Name), *configMap(next).Name)
		return err == nil && template.hash == hash
	}
	unchanged := gives(recorded, in.Live.Annotations[templateHashAnnotation])
	switch {
	case (!unchanged || restart == RestartWithdrawn) && heldHash != "" && gives(held, heldHash):
		return held // a reverted change returns to the exact template that the members have run
	case unchanged && restart != RestartRequested:
		return recorded
	default:
		return recorded.Protected()
	}
}
