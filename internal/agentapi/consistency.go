package agentapi

// Consistency is what a member knows about whether its tree equals the leader's.
type Consistency struct {
	// Digests is empty while the server does not serve, until the first comparison, and while the
	// leader's own mismatches may explain those of this server.
	Digests Digests `json:"digests,omitempty"`
	// Zxid is the last transaction that matched, or the one at which the mismatch was confirmed.
	// Its epoch identifies the leader that the result refers to.
	Zxid uint64 `json:"zxid,omitempty"`
	// Leader means that the server was the leader at Zxid.
	Leader bool `json:"leader,omitempty"`
	// Defect describes a defect of a snapshot that the server loaded and the agent could not repair
	// exactly. Digests do not reveal such defects.
	Defect string `json:"defect,omitempty"`
	// LostACL is the path of a znode whose ACL this member lacks, if that is the defect.
	LostACL string `json:"lostACL,omitempty"`

	// Sample counts the agent's mntr requests.
	Sample int64 `json:"sample,omitempty"`
	// SyncedFollowers is the leader's count in the last response.
	SyncedFollowers int `json:"syncedFollowers,omitempty"`
	// Mismatches is the count in the last response. Other agents compare theirs with the leader's.
	Mismatches Mismatches `json:"mismatches,omitzero"`
}

// Suspicion returns why a member's readable disk may lack znodes, or "".
func (s *State) Suspicion() string {
	switch {
	case s == nil:
		return ""
	case s.Repair != nil && s.Repair.Reason == Diverged && s.Repair.Phase != "" && s.Repair.Phase != RepairSyncing:
		return "its data differed from the leader's"
	case s.Consistency != nil:
		return Plain(s.Consistency.Defect)
	default:
		return ""
	}
}

// Mismatches is a server's count of digest mismatches, read between two zxids.
type Mismatches struct {
	Count int64  `json:"count"`
	From  uint64 `json:"from"`
	To    uint64 `json:"to"`
}

// Epoch returns the epoch that the result refers to.
func (c *Consistency) Epoch() uint32 { return uint32(c.Zxid >> 32) }

// Digests is the result of comparing the digest of a member's tree with the one that the leader
// attaches to each transaction.
type Digests string

const (
	// DigestsMatch means that the server counts no new mismatches.
	DigestsMatch Digests = "Match"
	// DigestsDiffer means that a transaction which the agent committed as a test did not match.
	DigestsDiffer Digests = "Differ"
	// DigestsDisabled means that the server computes no digests, or does not report mismatches.
	DigestsDisabled Digests = "Disabled"
)

func (c *Consistency) sanitize() {
	if c != nil {
		c.Digests, c.Defect, c.LostACL = Digests(Plain(string(c.Digests))), Plain(c.Defect), Plain(c.LostACL)
	}
}
