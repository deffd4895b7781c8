package agentapi

import (
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"strings"
)

// SkipShutdownDelayPath accepts a POST at [AgentPort], with a [ShutdownSignature] appended. It stops nothing, but
// the agent then exits as soon as its server does. The response is 204, or 403 for a wrong signature.
const SkipShutdownDelayPath = "/skip-shutdown-delay/"

// ShutdownSignature is valid for one Pod. It needs no nonce, because a repeated request changes nothing.
func ShutdownSignature(digest, podUID string) string {
	return Sign(digest, podUID+"\n"+SkipShutdownDelayPath)
}

// Sign authenticates a text with the [SuperuserDigest]. The text must name the kind of request.
func Sign(digest, text string) string {
	mac := hmac.New(sha256.New, []byte(strings.TrimSpace(digest))) // an edited Secret may end in a newline
	mac.Write([]byte(text))
	return hex.EncodeToString(mac.Sum(nil))
}
