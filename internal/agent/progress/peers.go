package progress

import (
	"context"
	"errors"
	"fmt"
	"net"
	"slices"
	"strconv"
	"strings"
	"sync"
	"syscall"
	"time"

	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

const connectTimeout = 2 * time.Second

// peer is a voter to which the agent cannot connect.
type peer struct {
	id   int64
	name string // with the port, or the failure of its lookup
}

// connectToPeers finds out why a server does not join. Peers log each attempt, so it first waits for an election.
func (m *Monitor) connectToPeers(ctx context.Context) {
	var connected time.Time
	for sleep(ctx, interval) {
		var work check
		var waited time.Duration
		m.track(func(t *tracker) { work, waited = t.longestWait() })
		switch {
		case work != joining:
		case m.server.Explained():
			m.track(func(t *tracker) { t.due[joining] = t.now })
		case waited >= m.server.limit()/2 && time.Since(connected) >= retryInterval:
			peers := unreachable(ctx, m.server.Peers())
			m.track(func(t *tracker) { t.cannotReach(peers) })
			connected = time.Now()
		}
	}
}

func unreachable(ctx context.Context, voters []zkconfig.Server) []peer {
	peers := make([]peer, len(voters))
	var group sync.WaitGroup
	for i, voter := range voters {
		group.Go(func() {
			pod, _, _ := strings.Cut(voter.Addresses[0].Host, ".")
			port, err := blockedPort(ctx, voter.Addresses[0])
			switch lookup, unresolved := errors.AsType[*net.DNSError](err); {
			case unresolved && lookup.IsNotFound:
				peers[i] = peer{voter.ID, pod + ", which has no DNS record"}
			case unresolved:
				peers[i] = peer{voter.ID, pod + ", because the DNS lookup fails (check the cluster's DNS)"}
			case err != nil:
				peers[i] = peer{voter.ID, fmt.Sprintf("%s at port %d", pod, port)}
			}
		})
	}
	group.Wait()
	return slices.DeleteFunc(peers, func(p peer) bool { return p == peer{} })
}

// blockedPort returns no error if both ports are reachable. Only a leader listens at its quorum port.
// It tests only the network: unlike in package resolve, a peer that is stuck counts as reachable.
func blockedPort(ctx context.Context, a zkconfig.Address) (int, error) {
	for _, port := range []int{a.ElectionPort, a.QuorumPort} {
		conn, err := (&net.Dialer{Timeout: connectTimeout}).DialContext(ctx, "tcp", net.JoinHostPort(a.Host, strconv.Itoa(port)))
		if err == nil {
			_ = conn.Close() // nothing was sent
		} else if port == a.ElectionPort || !errors.Is(err, syscall.ECONNREFUSED) {
			return port, err
		}
	}
	return 0, nil
}
