package contract

import (
	"encoding/json"
	"time"
)

// Result is the JSON termination message of the commands [Restore], [Check], [Unpack] and [Verify].
type Result struct {
	// From, Base and Zxid are the resolved flags. As [FlagFrom], [FlagBase] and [FlagTo] they always select the same state.
	From string `json:"from,omitempty"`
	Base string `json:"base,omitempty"`
	Zxid string `json:"zxid,omitempty"`
	// Time is that of the transaction, or of the base if that is the state.
	Time time.Time `json:"time,omitzero"`
	// Bytes is the size of snapshot and logs, as a member keeps them.
	Bytes int64 `json:"bytes,omitempty"`
	// LogBytes is the logs' share of Bytes.
	LogBytes int64 `json:"logBytes,omitempty"`
	// TreeBytes is the size of the paths and the data of Nodes.
	TreeBytes int64 `json:"treeBytes,omitempty"`
	// Nodes is the number of znodes that are not ephemeral, except for /zookeeper and those below it.
	Nodes int64 `json:"nodes,omitempty"`
	// TTLNodes is how many of Nodes have a TTL.
	TTLNodes int64 `json:"ttlNodes,omitempty"`
	// LargestRecordBytes is the size of the largest transaction or znode.
	LargestRecordBytes int64 `json:"largestRecordBytes,omitempty"`
	// Version is that of the ZooKeeper that wrote the base.
	Version string `json:"version,omitempty"`
	// AlreadyThere means that [Restore] sent nothing, because the member has its data. The store may not have been read,
	// and the other fields are empty.
	AlreadyThere bool `json:"alreadyThere,omitempty"`
	// NeedsStoredBytes is the listed size of a state that exceeds [EnvStoredLimit].
	NeedsStoredBytes int64 `json:"needsStoredBytes,omitempty"`
	// Choice is set if the command failed because several archives match.
	Choice *Choice `json:"choice,omitempty"`
	// Occupied is set if [Vacant] found backups.
	Occupied *Occupied `json:"occupied,omitempty"`
	// Error is why the command failed, "" if it did not.
	Error string `json:"error,omitempty"`
	// Final means that a retry cannot succeed.
	Final bool `json:"final,omitempty"`
}

// ParseResult parses a termination message, and sanitizes and truncates its text.
func ParseResult(message []byte) (*Result, error) {
	var r Result
	if err := json.Unmarshal(message, &r); err != nil {
		return nil, err
	}
	clean(&r.From, &r.Base, &r.Zxid, &r.Version, &r.Error)
	if c := r.Choice; c != nil {
		c.Candidates = c.Candidates[:min(len(c.Candidates), CandidateLimit)]
		for i := range c.Candidates {
			clean(&c.Candidates[i].UID)
		}
	}
	if o := r.Occupied; o != nil {
		clean(&o.Newest.UID, &o.Abandon)
	}
	return &r, nil
}
