package agent

import (
	"context"
	"fmt"
	"net"
	"net/http"
	"strconv"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/prepare"
	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agent/resolve"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// readinessDelayLimit outlasts a DNS cache of 30 s that was filled just before the server started.
const readinessDelayLimit = 45 * time.Second

// statefulSet splits the Pod name. The name is validated when the volumes are prepared.
func (c *Config) statefulSet() (name string, ordinal int32) {
	i := strings.LastIndex(c.PodName, "-")
	n, _ := strconv.ParseInt(c.PodName[i+1:], 10, 32)
	return c.PodName[:max(i, 0)], int32(n)
}

// hostOf is the DNS name of a Pod of this Pod's StatefulSet.
func (c *Config) hostOf(ordinal int32) string {
	set, _ := c.statefulSet()
	return fmt.Sprintf("%s-%d.%s", set, ordinal, c.HostSuffix)
}

// withDNSReport adds [member.DNSPath] to a handler, if the Pod has name servers.
func (a *Agent) withDNSReport(ctx context.Context, others http.Handler) http.Handler {
	names, err := resolve.FromFile(a.resolvConf)
	if err != nil {
		return others // awaitStartConditions reports a file that cannot be read
	}
	mux := http.NewServeMux()
	mux.Handle("/", others)
	peers := names.Peers(ctx, a.PodUID, a.hostOf, a.podIP.Is6())
	peers.QuorumPort = a.quorumPort
	mux.Handle("GET "+agentapi.DNSPath, peers)
	return mux
}

// quorumPort returns a member's committed quorum port, which a leader handover changes.
func (a *Agent) quorumPort(host string) int {
	list, _ := prepare.Committed(a.DataDir)
	for _, server := range list.Servers {
		if server.Addresses[0].Host == host {
			return server.Addresses[0].QuorumPort
		}
	}
	return agentapi.QuorumPort
}

// delayReadiness puts a [resolve.Gate] before the first readiness of a voter.
func (a *Agent) delayReadiness(ctx context.Context, probed *probe.Member) {
	_, ordinal := a.statefulSet()
	gate := &resolve.Gate{Ordinal: ordinal, Host: a.hostOf(ordinal), Addr: a.podIP, Interval: time.Second, Limit: readinessDelayLimit}
	var peers []string
	votes := false
	for _, voter := range a.Voters() {
		if host := voter.Addresses[0].Host; host == gate.Host {
			votes = true
		} else { // the final dot keeps the resolver from trying the search domains
			peers = append(peers, net.JoinHostPort(host+".", strconv.Itoa(agentapi.AgentPort)))
		}
	}
	if votes && a.resolvConf != "" {
		probed.GateReadiness(gate.Pass)
		go gate.Watch(ctx, peers)
	}
}
