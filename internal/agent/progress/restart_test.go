package progress

import (
	"net"
	"net/netip"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// notJoining returns a server that has accepted its restart, and whose last check could not reach the voter at port.
func notJoining(port int) *evaluator {
	voter := zkconfig.Server{ID: 2, Addresses: []zkconfig.Address{{Host: "127.0.0.1", QuorumPort: port, ElectionPort: port}}}
	m := &Monitor{tracker: newTracker(), updated: time.Now(), server: Server{Peers: func() []zkconfig.Server { return []zkconfig.Server{voter} }}}
	m.tracker.now, m.tracker.served, m.tracker.unreachable = time.Minute, true, []peer{{voter.ID, "zk-1"}}
	m.restart.Store(new("nonce"))
	return &evaluator{Monitor: m, nonce: "nonce", stalled: joining}
}

func TestRestart_OfAServerThatIsNotJoiningNeedsNewSamples(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct{ voterReturns, elected, restarts bool }{
		"nothing changes":      {restarts: true},
		"a voter has returned": {voterReturns: true},
		"it was just elected":  {elected: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			port := 0 // refuses every connection
			if c.voterReturns {
				listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
				require.NoError(t, err)
				t.Cleanup(func() { require.NoError(t, listener.Close()) })
				port = int(netip.MustParseAddrPort(listener.Addr().String()).Port())
			}
			j := notJoining(port)
			for range 3 {
				if j.update(t.Context()) || !j.Report().Stall.Restarting {
					t.Fatalf("the restart must be reported, and wait for an election: %+v", j.Report().Stall)
				}
			}
			if c.elected {
				j.tracker.answered(1, fourletter.Status{Mode: "leader", Zxid: 2 << 32})
			}
			if restarts := j.update(t.Context()); restarts != c.restarts || j.Report().Stall.Restarting != c.restarts {
				t.Errorf("it restarts: %t, with the stall %+v", restarts, j.Report().Stall)
			}
		})
	}
}

func TestRestart_OfAStuckServerDoesNotWait(t *testing.T) {
	t.Parallel()
	j := notJoining(0)
	j.tracker.answered(1, fourletter.Status{Mode: "leader", Zxid: 2 << 32})
	j.tracker.now, j.stalled = j.tracker.now+time.Minute, commits
	if !j.update(t.Context()) {
		t.Errorf("no restart for the stall %+v", j.Report().Stall)
	}
}
