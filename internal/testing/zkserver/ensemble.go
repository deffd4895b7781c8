package zkserver

import (
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
)

// Password is the superuser's password on a server with [SuperuserConfig].
const Password = "test-password"

// SuperuserConfig is the line of zoo.cfg that enables the superuser.
var SuperuserConfig = "DigestAuthenticationProvider.superDigest=" + zk.DigestACL(zk.PermAll, "super", Password)[0].ID + "\n"

// Ensemble is some or all members of an ensemble.
type Ensemble []*Member

// NewEnsemble configures voters with IDs from 1, and starts none. The properties are lines of zoo.cfg that override the defaults.
func NewEnsemble(tb testing.TB, release string, size int, properties string) Ensemble {
	tb.Helper()
	const defaults = "tickTime=2000\ninitLimit=30\nsyncLimit=15\nstandaloneEnabled=false\nadmin.enableServer=false\n"
	e := make(Ensemble, size)
	for i := range e {
		e[i] = &Member{Peer: NewPeer(i+1, "127.0.0.1", FreePorts(tb), tb.TempDir()), Release: release, tb: tb}
	}
	for _, m := range e {
		m.Config, m.ServerList = defaults+properties, ServerList(e...)
	}
	return e
}

// StartEnsemble starts an ensemble with a superuser, TTL znodes, small logs and no fsync.
func StartEnsemble(tb testing.TB, release string, size int) Ensemble {
	tb.Helper()
	e := NewEnsemble(tb, release, size, "preAllocSize=64\nforceSync=no\nextendedTypesEnabled=true\n"+SuperuserConfig)
	e.Start()
	return e
}

// Launch starts the members with additional JVM flags, and does not wait for them.
func (e Ensemble) Launch(flags ...string) {
	for _, m := range e {
		m.Launch(flags...)
	}
}

// Start launches the members, and waits until each grants a session.
func (e Ensemble) Start() {
	e.Launch()
	e.AwaitSessions()
}

// Shutdown kills the members once they have applied all transactions.
func (e Ensemble) Shutdown() {
	e.AwaitSessions()
	for _, m := range e {
		m.Stop()
	}
}

// Addrs returns the client addresses.
func (e Ensemble) Addrs() (addrs []string) {
	for _, m := range e {
		addrs = append(addrs, m.Addr)
	}
	return addrs
}

// Leader returns the index of the leader or the standalone server, or -1 if there is none.
func (e Ensemble) Leader() int {
	return slices.IndexFunc(e, func(m *Member) bool { return slices.Contains([]string{"leader", "standalone"}, m.Status().Mode) })
}

// Await is [Await] with the output of the members.
func (e Ensemble) Await(timeout time.Duration, what string, condition func() bool) {
	e[0].tb.Helper()
	var servers []*Server
	for _, m := range e {
		servers = append(servers, m.Server)
	}
	Await(e[0].tb, timeout, what, condition, servers...)
}

// AwaitSessions waits until each member grants a session, which is a transaction.
func (e Ensemble) AwaitSessions() { e.awaitEach("grants a session", (*Member).HasSession) }

// AwaitServing waits until each member serves, and causes no transaction.
func (e Ensemble) AwaitServing() {
	e.awaitEach("serves", func(m *Member) bool { return m.Status().Mode != "" })
}

// AwaitLeader waits until all members serve and one of them leads, and returns its index.
func (e Ensemble) AwaitLeader() (leader int) {
	e.Await(startTimeout, "a server leads", func() bool {
		leader = e.Leader()
		e.AwaitServing()
		return leader >= 0
	})
	return leader
}

func (e Ensemble) awaitEach(what string, condition func(*Member) bool) {
	for _, m := range e {
		e.Await(startTimeout, fmt.Sprintf("server %d %s", m.ID, what), func() bool {
			if m.Exited() {
				m.tb.Fatalf("server %d exited:\n%s", m.ID, m.Tail())
			}
			return condition(m)
		})
	}
}
