package agent

import (
	"crypto/hmac"
	"net/http"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// shutdownDelay is the time for all nodes to remove a terminating Pod from their Service rules.
const shutdownDelay = 5 * time.Second

// delayShutdown keeps the Pod's address alive after its server was stopped, so that a client which the
// Service still sends here is refused and tries again. Once the Pod is gone nothing answers, and a client
// with one address in its connect string waits for its whole session timeout, and loses the session.
func delayShutdown(probed *probe.Member) {
	if probed.MayBeEndpoint(time.Now()) {
		logf("refusing connections for %v, until the Services stop routing to this Pod", shutdownDelay)
		<-time.After(shutdownDelay)
	}
}

// skipShutdownDelay handles [agentapi.SkipShutdownDelayPath].
func (a *Agent) skipShutdownDelay(w http.ResponseWriter, r *http.Request) {
	digest := a.superuserDigest()
	if digest == "" || !hmac.Equal([]byte(r.PathValue("signature")), []byte(agentapi.ShutdownSignature(digest, a.PodUID))) {
		http.Error(w, "the signature does not match this Pod and its superuser digest", http.StatusForbidden)
		return
	}
	a.exitsAtOnce.Store(true)
	w.WriteHeader(http.StatusNoContent)
}
