package agent

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agent/resolve"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// readinessDelayLimit outlasts a DNS cache of 30 s that was filled just before the server started.
const readinessDelayLimit = 45 * time.Second

// statefulSet splits the Pod name. The name is validated when the volumes are prepared.
func (s *settings) statefulSet() (name string, ordinal int32) {
	i := strings.LastIndex(s.PodName, "-")
	n, _ := strconv.ParseInt(s.PodName[i+1:], 10, 32)
	return s.PodName[:max(i, 0)], int32(n)
}

// hostOf is the DNS name of a Pod of this Pod's StatefulSet.
func (s *settings) hostOf(ordinal int32) string {
	set, _ := s.statefulSet()
	return fmt.Sprintf("%s-%d.%s", set, ordinal, s.HostSuffix)
}

// withDNSReport adds [member.DNSPath] to a handler, if the Pod has name servers.
func (s *settings) withDNSReport(ctx context.Context, others http.Handler) http.Handler {
	names, err := resolve.FromFile(s.resolvConf)
	if err != nil {
		return others // makeReady reports a file that cannot be read
	}
	mux := http.NewServeMux()
	mux.Handle("/", others)
	mux.Handle("GET "+agentapi.DNSPath, names.Peers(ctx, s.PodUID, s.hostOf, s.podIP.Is6()))
	return mux
}

// delayReadiness puts a [resolve.Gate] before the first readiness of a voter.
func (s *settings) delayReadiness(ctx context.Context, probed *probe.Member) {
	_, ordinal := s.statefulSet()
	gate := &resolve.Gate{Ordinal: ordinal, Host: s.hostOf(ordinal), Addr: s.podIP, Interval: time.Second, Limit: readinessDelayLimit}
	var peers []string
	votes := false
	for _, voter := range s.Voters() {
		if host := voter.Addresses[0].Host; host == gate.Host {
			votes = true
		} else { // the final dot keeps the resolver from trying the search domains
			peers = append(peers, net.JoinHostPort(host+".", strconv.Itoa(agentapi.AgentPort)))
		}
	}
	if votes && s.resolvConf != "" {
		probed.GateReadiness(gate.Pass)
		go gate.Watch(ctx, peers)
	}
}
