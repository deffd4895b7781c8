package resolve

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"net/http"
	"net/netip"
	"slices"
	"strconv"
	"sync"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/cached"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

const (
	// samples is how many queries one lookup sends. Each has its own source port, so a
	// Service spreads them over the name server replicas.
	samples = 10
	// lookupTimeout is shorter than the time for which the operator waits for an agent.
	lookupTimeout = 1500 * time.Millisecond
	// reuse limits the query rate, however many requests arrive.
	reuse = 500 * time.Millisecond
	// history is how long an answer stays in the reports. After a stale answer, the right
	// ones must last this long, which also outlasts the JVM's own cache of one second.
	history = 3 * time.Second
)

// Peers reports how this Pod's name servers resolve the other Pods of its StatefulSet. It
// sends queries only on request, because each query makes a cache keep the current address.
type Peers struct {
	// QuorumPort returns the quorum port of a host. If it is nil, only the election port is checked.
	QuorumPort func(host string) int

	podUID string
	names  [agentapi.MaxVoters]cached.Answer[agentapi.Lookup]

	electionPort      int
	connections       [agentapi.MaxVoters]cached.Answer[agentapi.Connection]
	quorumConnections [agentapi.MaxVoters]cached.Answer[agentapi.Connection]
}

// Peers returns the handler for [member.DNSPath]. host returns the name for an ordinal, and
// six selects IPv6 addresses. Queries end when ctx does.
func (w *Waiter) Peers(ctx context.Context, podUID string, host func(ordinal int32) string, six bool) *Peers {
	p := &Peers{podUID: podUID, electionPort: agentapi.ElectionPort}
	for ordinal := range int32(agentapi.MaxVoters) {
		name := &peerName{servers: w.Servers, ordinal: ordinal, name: host(ordinal), six: six, seen: map[netip.Addr]time.Time{}}
		p.names[ordinal].Keep = reuse
		p.names[ordinal].Ask = func() agentapi.Lookup { return name.lookup(ctx) }
		p.connections[ordinal].Keep = reuse
		p.connections[ordinal].Ask = func() agentapi.Connection { return connect(ctx, name.name, p.electionPort) }
		p.quorumConnections[ordinal].Keep = reuse
		p.quorumConnections[ordinal].Ask = func() agentapi.Connection { return connect(ctx, name.name, p.QuorumPort(name.name)) }
	}
	return p
}

// ServeHTTP answers with a [member.DNSReport].
func (p *Peers) ServeHTTP(w http.ResponseWriter, r *http.Request) {
	asked := r.URL.Query()[agentapi.DNSOrdinal]
	ordinals := map[uint64]bool{}
	for _, text := range asked {
		ordinal, err := strconv.ParseUint(text, 10, 8)
		if err != nil || ordinal >= agentapi.MaxVoters {
			http.Error(w, fmt.Sprintf("%s must be a number from 0 to %d", agentapi.DNSOrdinal, agentapi.MaxVoters-1), http.StatusBadRequest)
			return
		}
		ordinals[ordinal] = true
	}
	report := agentapi.DNSReport{PodUID: p.podUID, Lookups: make([]agentapi.Lookup, len(ordinals))}
	var group sync.WaitGroup
	for i, ordinal := range slices.Sorted(maps.Keys(ordinals)) {
		group.Go(func() { report.Lookups[i] = p.examine(ordinal, r.URL.Query().Has(agentapi.DNSConnect)) })
	}
	group.Wait()
	w.Header().Set("Content-Type", "application/json")
	_ = json.NewEncoder(w).Encode(report) // fails only if the client is gone
}

// examine looks up a member and, on request, connects to it at the same time.
func (p *Peers) examine(ordinal uint64, connects bool) agentapi.Lookup {
	var election, quorum agentapi.Connection
	var group sync.WaitGroup
	if connects {
		group.Go(func() { election = p.connections[ordinal].Get() })
	}
	if connects && p.QuorumPort != nil {
		group.Go(func() { quorum = p.quorumConnections[ordinal].Get() })
	}
	lookup := p.names[ordinal].Get()
	group.Wait()
	lookup.Election, lookup.Quorum = election, quorum
	return lookup
}

// peerName is one member's name and its recent answers.
type peerName struct {
	servers []string
	ordinal int32
	name    string
	six     bool
	// seen is when each address was last returned. The zero address stands for an empty answer.
	seen map[netip.Addr]time.Time
}

// lookup samples the name servers. Lost queries are ignored unless all are lost.
func (n *peerName) lookup(ctx context.Context) agentapi.Lookup {
	ctx, cancel := context.WithTimeout(ctx, lookupTimeout)
	defer cancel()
	var answers [samples][]netip.Addr
	var errs [samples]error
	var group sync.WaitGroup
	for i := range samples {
		group.Go(func() { answers[i], errs[i] = n.query(ctx) })
	}
	group.Wait()

	result, now := agentapi.Lookup{Ordinal: n.ordinal, Name: n.name}, time.Now()
	if !slices.Contains(errs[:], nil) {
		result.Error = errs[0].Error()
	}
	for i, addrs := range answers {
		if errs[i] == nil && len(addrs) == 0 {
			n.seen[netip.Addr{}] = now
		}
		for _, addr := range addrs {
			n.seen[addr] = now
		}
	}
	maps.DeleteFunc(n.seen, func(_ netip.Addr, last time.Time) bool { return now.Sub(last) > history })
	for _, addr := range slices.SortedFunc(maps.Keys(n.seen), netip.Addr.Compare) {
		if addr.IsValid() {
			result.Addresses = append(result.Addresses, addr)
		} else {
			result.NotFound = true
		}
	}
	return result
}

// query uses the first name server that answers, as the C library does.
func (n *peerName) query(ctx context.Context) ([]netip.Addr, error) {
	var first error
	for _, server := range n.servers {
		addrs, err := lookup(ctx, server, question(n.name, n.six))
		if err == nil {
			return addrs, nil
		}
		first = cmp.Or(first, fmt.Errorf("name server %s: %w", server, err))
	}
	return nil, first
}
