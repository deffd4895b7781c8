package agentapi

// ChecksumsPath accepts a POST at [AgentPort], with a [ChecksumsSignature] appended. After the response 101, the
// connection is a tunnel to the server for one request. The agent responds with 404 if the server has no checksums, and
// with 429 if it is computing too many. See docs/design/comparison.md.
//
// A request is a line of three words: [ChecksumSums] or [ChecksumZnodes], the decimal zxid at which the comparison
// began, and a bitmap of the selected buckets in Base64, lowest bit first. The response is a series of records.
const ChecksumsPath = "/checksums/"

// ChecksumsSignature keeps strangers from occupying the tunnels, which also need the superuser's password.
func ChecksumsSignature(digest string) string { return Sign(digest, ChecksumsPath) }

// ChecksumBuckets is the number of buckets that a server divides the paths into.
const ChecksumBuckets = 1 << 16

// The kinds of request.
const (
	ChecksumSums   = "sums"   // a [RecordSum] for each selected bucket that is not empty
	ChecksumZnodes = "znodes" // a [RecordZnode] for each znode in the selected buckets
)

// The first byte of a record, and its fields. Numbers are big-endian, and a text follows its length of four bytes.
const (
	RecordProgress = 'p' // the number of znodes so far (8)
	RecordSum      = 's' // the bucket (2), the sum of its hashes (8), whether a znode is unlisted or has lost its ACL (1)
	RecordZnode    = 'z' // flags (1), the hash (8), the size of its subtree if it is unlisted (8), the path
	RecordError    = 'e' // the cause; it ends the response
	RecordEnd      = '.' // the number of znodes in the selected buckets (8)
)

// The flags of a [RecordZnode].
const (
	ZnodeUnlisted    = 1 << iota // its parent does not list it
	ZnodeUnreachable             // it or an ancestor is unlisted
	ZnodeLostACL                 // its ACL is unreadable, or the placeholder
)
