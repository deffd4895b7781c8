package agent

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/poll"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

// fault is a way in which a member becomes absent.
type fault string

const (
	faultKill      fault = "kill"
	faultPause     fault = "pause"
	faultPartition fault = "partition" // the others notice after syncLimit
	faultReset     fault = "reset"     // a partition that closes the connections
)

const (
	// longAbsence is more writes than a leader keeps in memory.
	longAbsence = 550
	// inFlight is the time for requests to reach the members that are still connected.
	inFlight = 150 * time.Millisecond
)

// volumeSettings are what the agent derives for a volume of that size. The default volume also has
// ZooKeeper's snapshotSizeFactor, as if a user had set it, so that only the launcher prevents a DIFF from logs.
var volumeSettings = map[string]string{
	"256Mi": "snapSizeLimitInKb=16384\npreAllocSize=4096\nmaxBatchSize=32\nsnapshotSizeFactor=-1\n",
	"10Gi":  "snapSizeLimitInKb=655360\npreAllocSize=65536\nsnapshotSizeFactor=0.33\n",
}

type topology struct {
	voters, observers int
	volume            string
}

// faultyEnsemble is members under the model workload, several of which can be absent.
type faultyEnsemble struct {
	t       *testing.T
	all     []*realPod
	voters  int
	members zkserver.Ensemble
	network *zkserver.Network
	clients clientGate
	load    *treemodel.Workload
	absent  map[*realPod]fault
}

func startFaultyEnsemble(t *testing.T, spec realSpec, shape topology, seed uint64, flags ...string) *faultyEnsemble {
	t.Helper()
	spec.properties = "tickTime=500\nsyncLimit=4\ninitLimit=16\nmaxSessionTimeout=60000\nextendedTypesEnabled=true\n" +
		"fastleader.maxNotificationInterval=400\nleader.maxTimeToWaitForEpoch=2000\n" + volumeSettings[shape.volume] + spec.properties
	spec.observers = shape.observers
	spec.shell = `export SERVER_JVMFLAGS="$(cat "${0%/*}/network")"`
	e := &faultyEnsemble{t: t, all: spec.configure(t, shape.voters+shape.observers), voters: shape.voters, absent: map[*realPod]fault{}}
	for _, m := range e.all {
		e.members = append(e.members, m.Member)
	}
	e.network = zkserver.NewNetwork(t, e.members)
	for _, m := range e.all {
		m.flags = append(m.flags, flags...)
		m.write("network", strings.Join(e.network.JVMFlags(m.Member), " "), 0o600)
	}
	form(e.all[:e.voters])
	for _, m := range e.all[e.voters:] {
		m.closeFormation()
	}
	form(e.all[e.voters:])
	e.clients = clientGate{refused: map[string]bool{}, open: map[string][]net.Conn{}}
	e.load = startWorkload(t, e.all, treemodel.Options{
		Seed: seed, Clients: 8, Rate: 120, Fill: 120, FillBytes: 100, Reuse: true, TTL: true, Unprotected: spec.unprotected, Dial: e.clients.dial,
	})
	return e
}

// finish must be deferred, because a paused agent would ignore the end of the test.
func (e *faultyEnsemble) finish() {
	for _, m := range e.all {
		if m.Server != nil && strings.Contains(m.allOutput(), "was truncated or overwritten") {
			e.t.Errorf("zk-%d took a change by its own server or agent for damage", m.ordinal)
		}
	}
	e.stop()
}

// stop is finish without its check.
func (e *faultyEnsemble) stop() {
	saveFailure(e.t, e.all)
	signalAll(syscall.SIGKILL, e.all...)
}

func (e *faultyEnsemble) log(action string, m *realPod) {
	e.t.Logf("%s %s zk-%d", time.Now().Format("15:04:05.000"), action, m.ordinal)
}

func (e *faultyEnsemble) present() []*realPod {
	return slices.DeleteFunc(slices.Clone(e.all), func(m *realPod) bool { return e.absent[m] != "" })
}

func (e *faultyEnsemble) votes(m *realPod) bool { return m.ordinal < e.voters }

// spareVoters is how many more voters may be absent. It is negative without a quorum.
func (e *faultyEnsemble) spareVoters() int {
	spare := (e.voters - 1) / 2
	for m := range e.absent {
		if e.votes(m) {
			spare--
		}
	}
	return spare
}

// await also fails if a member exits or requests a repair, because no fault here damages a file.
func (e *faultyEnsemble) await(what string, condition func() bool) {
	e.t.Helper()
	zkserver.Await(e.t, 2*time.Minute, what, func() bool {
		if condition() {
			return true
		}
		for _, m := range e.present() {
			if m.Exited() {
				e.t.Fatalf("zk-%d exited:\n%s", m.ordinal, m.Tail())
			}
			if state, _ := m.state(); state.Repair != nil && state.Repair.Phase == agentapi.RepairRequested {
				e.t.Fatalf("zk-%d requests a repair: %+v", m.ordinal, state.Diagnosis)
			}
		}
		return false
	})
}

func (e *faultyEnsemble) leader() *realPod {
	present, index := e.present(), 0
	e.await("a server leads", func() bool {
		index = slices.IndexFunc(present, func(m *realPod) bool { return m.Status().Mode == "leader" })
		return index >= 0
	})
	return present[index]
}

// awaitWrites returns at once if there is no quorum.
func (e *faultyEnsemble) awaitWrites(count int64) {
	target := e.load.Acknowledged() + count
	e.await("the clients write", func() bool { return e.spareVoters() < 0 || e.load.Acknowledged() >= target })
}

func (e *faultyEnsemble) remove(m *realPod, how fault) {
	e.log(string(how), m)
	if m.Exited() {
		e.t.Fatalf("zk-%d exited:\n%s", m.ordinal, m.Tail())
	}
	e.absent[m] = how
	switch how {
	case faultKill:
		signalAll(syscall.SIGSTOP, m)
		m.crash(false)
	case faultPause:
		signalAll(syscall.SIGSTOP, m)
	case faultPartition, faultReset:
		e.network.Block(m.Member, e.members...)
		go zkserver.HasSession(e.t.Context(), m.Ports.Client) // a leader logs this, even if no client is connected to it
		<-time.After(inFlight)
	}
	if how == faultReset {
		e.network.Reset(m.Member, e.members...)
	}
	e.clients.refuse(m.client, true)
}

// restore does not wait for the member to join.
func (e *faultyEnsemble) restore(m *realPod) {
	e.log("restore", m)
	how := e.absent[m]
	delete(e.absent, m)
	for _, other := range e.all {
		if e.absent[other] != faultPartition && e.absent[other] != faultReset {
			e.network.Unblock(m.Member, other.Member)
		}
	}
	if how == faultKill {
		starts := len(m.serverPIDs())
		m.launch()
		e.await("the server starts", func() bool { return len(m.serverPIDs()) > starts })
	}
	signalAll(syscall.SIGCONT, m)
	e.clients.refuse(m.client, false)
}

// favor sends the leader's last proposals only to m, and removes the leader. Usually m wins the election.
func (e *faultyEnsemble) favor(m *realPod, how fault) (removed *realPod) {
	leader := e.leader()
	if leader == m {
		return nil
	}
	e.log("favor", m)
	others := slices.DeleteFunc(slices.Clone(e.members), func(other *zkserver.Member) bool { return other == m.Member })
	e.network.Block(leader.Member, others...)
	<-time.After(inFlight)
	e.remove(leader, how)
	e.network.Reset(leader.Member, others...)
	return leader
}

// withoutClients keeps clients and agents from the servers, as in an idle ensemble. A leader sends TRUNC only before its first commit.
func (e *faultyEnsemble) withoutClients(during func()) {
	for _, m := range e.present() {
		e.clients.refuse(m.client, true)
		m.Signal(syscall.SIGSTOP)
	}
	during()
	for _, m := range e.present() {
		m.Signal(syscall.SIGCONT)
		e.clients.refuse(m.client, false)
	}
}

// within waits for a moment at which a fault is most harmful. A schedule continues if that moment does not come.
func (e *faultyEnsemble) within(timeout, interval time.Duration, reached func() bool) bool {
	return poll.Until(e.t.Context(), interval, timeout, func(context.Context) error {
		if !reached() {
			return errors.New("not reached")
		}
		return nil
	}) == nil
}

// awaitLine calls trigger, and returns the first member that logs a text, or nil.
func (e *faultyEnsemble) awaitLine(text string, trigger func()) (found *realPod) {
	offsets := map[*zkserver.Server]int{}
	for _, m := range e.all {
		offsets[m.Server] = len(m.OutputFrom(0))
	}
	trigger()
	e.within(6*time.Second, 2*time.Millisecond, func() bool {
		for _, m := range e.present() {
			if strings.Contains(m.OutputFrom(offsets[m.Server]), text) {
				found = m
			}
		}
		return found != nil || e.spareVoters() < 0
	})
	return found
}

func (e *faultyEnsemble) compare(members ...*realPod) (err error) {
	for _, m := range members {
		e.await(fmt.Sprintf("zk-%d serves", m.ordinal), m.serves)
		err = errors.Join(err, m.compare(e.load))
	}
	return err
}

func (e *faultyEnsemble) absentMembers() []*realPod {
	return slices.SortedFunc(maps.Keys(e.absent), func(a, b *realPod) int { return a.ordinal - b.ordinal })
}

// clientGate keeps clients from absent members, as a Service does.
type clientGate struct {
	mutex   sync.Mutex
	refused map[string]bool
	open    map[string][]net.Conn
}

func (g *clientGate) dial(network, address string, timeout time.Duration) (net.Conn, error) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.refused[address] {
		return nil, syscall.ECONNREFUSED
	}
	conn, err := (&net.Dialer{Timeout: timeout}).Dial(network, address)
	if err == nil {
		g.open[address] = append(g.open[address], conn)
	}
	return conn, err
}

func (g *clientGate) refuse(address string, refused bool) {
	g.mutex.Lock()
	defer g.mutex.Unlock()
	if g.refused[address] = refused; refused {
		for _, conn := range g.open[address] {
			_ = conn.Close()
		}
		delete(g.open, address)
	}
}
