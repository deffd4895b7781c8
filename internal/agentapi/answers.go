package agentapi

import (
	"crypto/sha1" //nolint:gosec // ZooKeeper's digest scheme is SHA-1 by default, and on every version.
	"encoding/base64"
)

// Ports of a member. Other programs know them by the API's constants of
// the same names.
const (
	ClientPort   = 2181 // clients; plain text
	SecurePort   = 2281 // clients; TLS, where they are offered it
	QuorumPort   = 2888 // followers and observers talk to the leader
	ElectionPort = 3888 // voters elect the leader
	HandoverPort = 2889 // the quorum port of a server that has handed over
	AgentPort    = 8079 // probes, and what the operator asks the agent
	TunnelPort   = 8077 // the operator's way to a server that speaks TLS with clients
	MetricsPort  = 7000 // what Prometheus asks the agent
	BackupPort   = 8078 // backups, on the Pod's loopback alone: "kubectl port-forward" leads there
	ArchivePort  = 8076 // the archiver and a restore, with [FlagArchive]; mutual TLS
)

// Paths that the agent answers at [AgentPort].
const (
	ReadyPath = "/readyz" // is the server fit for clients?
	LivePath  = "/livez"  // is the server certainly not frozen?
	StatePath = "/state"  // a [State] as JSON
)

// MetricsPath is what the agent answers at [MetricsPort].
const MetricsPath = "/metrics"

// BackupPath is what the agent answers at [BackupPort], to the super user: GET saves the
// tree, and PUT gives it to a member that awaits one.
const BackupPath = "/backup"

// Parameters of [BackupPath].
const (
	BackupHistory     = "history"     // of GET, true: with all earlier states that the member can tell
	BackupUncommitted = "uncommitted" // of GET, true: what is on the member's disk, whoever leads
	BackupVersion     = "version"     // of GET: the ZooKeeper version that the member runs, or ran last
	BackupUntil       = "to"          // of PUT: a zxid or a time to which the backup is put back
	BackupNow         = "now"         // of PUT: the time at which it is sent
	BackupLife        = "life"        // of PUT: the only [Life] that may begin with it; any where it is left out
)

// BackupTaken answers PUT.
type BackupTaken struct {
	// Zxid is that of the last transaction whose changes the member has now.
	Zxid string `json:"zxid"`
	// ClosedNodes counts the znodes whose ACL the backup lacks. Only the super user can use them.
	ClosedNodes int `json:"closedNodes,omitempty"`
}

// Superuser is the name of ZooKeeper's super user, whose password the operator's Secret
// holds.
const Superuser = "super"

// SuperuserDigest is the value of ZooKeeper's superDigest for a password.
func SuperuserDigest(password string) string {
	sum := sha1.Sum([]byte(Superuser + ":" + password)) //nolint:gosec // The password is random; the digest scheme is ZooKeeper's.
	return Superuser + ":" + base64.StdEncoding.EncodeToString(sum[:])
}

// ExitNeedsNewPod is the exit code of the agent when its server died after it
// used up the grant of this Pod and before it saved anything, while the
// formation record is open.
//
// A Pod is granted once, because the agent cannot tell this state from a disk
// that was wiped under a running Pod. A new Pod is granted anew as long as the
// record is open, so the operator deletes the Pod.
const ExitNeedsNewPod = 86
