package zkserver

import (
	"context"
	"fmt"
	"slices"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/ports"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/fourletter"
)

// startTimeout allows for a busy machine.
const startTimeout = 5 * time.Minute

// FreePorts reserves the ports of one server until the test ends.
func FreePorts(tb testing.TB) Ports {
	tb.Helper()
	return Ports{Client: ports.Reserve(tb), Quorum: ports.Reserve(tb), Election: ports.Reserve(tb), Admin: ports.Reserve(tb), Secure: ports.Reserve(tb)}
}

// Member is an unmodified server without an agent. A test can change its fields before each start.
type Member struct {
	// Server is the latest process, or nil before the first start.
	*Server
	Peer
	Release string
	// Flags are JVM flags for each start.
	Flags []string

	tb testing.TB
}

// NewMember configures an ensemble of one, as [NewEnsemble] does.
func NewMember(tb testing.TB, release, properties string) *Member {
	tb.Helper()
	return NewEnsemble(tb, release, 1, properties)[0]
}

// NewStandalone configures a server without a server list.
func NewStandalone(tb testing.TB, release, properties string) *Member {
	tb.Helper()
	m := NewMember(tb, release, "")
	m.Config, m.ServerList = fmt.Sprintf("clientPortAddress=127.0.0.1\nclientPort=%d\nadmin.enableServer=false\n%s", m.Ports.Client, properties), ""
	return m
}

// Launch starts the server with additional JVM flags, and does not wait for it.
func (m *Member) Launch(flags ...string) {
	m.tb.Helper()
	m.Server = Launch(m.tb, Jars(m.tb, m.Release), m.Dir, m.ZooCfg(), m.ID, slices.Concat(m.Flags, flags)...)
}

// Start launches the server, and returns m once it grants a session.
func (m *Member) Start(flags ...string) *Member {
	m.tb.Helper()
	m.Launch(flags...)
	Ensemble{m}.AwaitSessions()
	return m
}

// HasSession reports whether the server grants a session.
func (m *Member) HasSession() bool { return HasSession(m.tb.Context(), m.Ports.Client) }

// Status returns the response to srvr, which is zero unless the server serves.
func (m *Member) Status() fourletter.Status {
	ctx, cancel := context.WithTimeout(m.tb.Context(), 10*time.Second) // a starting server may never respond
	defer cancel()
	status, _ := fourletter.Srvr(ctx, m.Addr)
	return status
}

// Connect waits until the server serves, and returns a client as [Connect] does.
func (m *Member) Connect() *zk.Conn {
	m.tb.Helper()
	Ensemble{m}.AwaitServing()
	return Connect(m.tb, m.Addr)
}
