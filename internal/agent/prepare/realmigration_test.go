package prepare

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"sync"
	"syscall"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// The source has no superuser, so only the members know this password.
const migrationPassword = "only-the-members"

func TestRealMigration_CutoverAndRollback(t *testing.T) {
	for _, c := range []struct {
		release     string
		clientPorts bool
	}{{"3.5.10", true}, {"3.5.10", false}, {"3.6.4", true}, {"3.7.2", true}, {"3.8.6", true}, {"3.9.7", true}, {"3.9.7", false}} {
		t.Run(fmt.Sprintf("%s/clientPorts=%t", c.release, c.clientPorts), func(t *testing.T) {
			m := newRealMigration(t, c.release, c.clientPorts, true)
			m.awaitConfig(m.members, m.source)
			m.startWriter()
			m.members[0].kill()
			m.start(m.members[0]) // its volume has the source's list
			committed := m.awaitConfig(m.members, m.source)
			if _, err := m.client.Reconfig(t.Context(), m.members[0].addr(), "wrong", zkclient.Replacement(committed, m.target)); !errors.Is(err, zkclient.ErrNoAuth) {
				t.Fatalf("cutover with a wrong password: %v, want %v", err, zkclient.ErrNoAuth)
			}
			m.replace(m.target)
			m.replace(m.source)
			if m.leader(m.sources) == nil {
				t.Error("no source server leads after the rollback")
			}
			m.finish()
		})
	}
}

func TestRealMigration_EnableReconfig(t *testing.T) {
	for _, release := range []string{"3.5.10", "3.9.7"} {
		t.Run(release, func(t *testing.T) {
			m := newRealMigration(t, release, true, false)
			m.await("a member reports version 0", func() bool {
				committed, err := m.client.Membership(t.Context(), m.members[0].addr())
				return err == nil && committed.Version == 0 && len(committed.Voters()) == len(m.sources)
			})
			m.startWriter()
			m.reconfig = true
			for _, s := range slices.Backward(m.sources) {
				s.kill()
				m.start(s)
				m.awaitServing(m.sources)
				m.awaitWrites()
			}
			m.awaitConfig(m.members, m.source)
			m.finish()
		})
	}
}

// Two frozen members keep the cutover from committing, so the failure comes between proposal and commit.
func TestRealMigration_FailureDuringCutover(t *testing.T) {
	for _, release := range []string{"3.5.10", "3.9.7"} {
		for _, victims := range []string{"leader", "members"} {
			t.Run(release+"/"+victims, func(t *testing.T) {
				m := newRealMigration(t, release, true, true)
				committed := m.awaitConfig(m.members, m.source)
				m.startWriter()
				leader := m.leader(m.sources)
				m.signal(m.members[1:], syscall.SIGSTOP)
				var request sync.WaitGroup
				defer request.Wait()
				request.Go(func() {
					_, err := m.client.Reconfig(t.Context(), m.members[0].addr(), migrationPassword, zkclient.Replacement(committed, m.target))
					t.Logf("the interrupted cutover returned: %v", err)
				})
				m.await("every source server has the proposal", func() bool {
					return !slices.ContainsFunc(m.sources, func(s *migrationServer) bool {
						proposed, _ := readList(filepath.Join(s.folder, "conf", proposedList))
						return proposed.Lines() != m.target.Lines()
					})
				})
				if victims == "leader" {
					leader.kill()
					m.signal(m.members[1:], syscall.SIGCONT)
				} else {
					for _, s := range m.members {
						s.kill()
					}
					for _, s := range m.members {
						m.start(s)
					}
				}
				t.Logf("after the failure:\n%s", m.awaitConfig(m.members, m.source, m.target))
				m.awaitWrites()
				m.finish()
			})
		}
	}
}

// migrationServer is a source server, or a member if it has volumes.
type migrationServer struct {
	*zkserver.Server
	id      int64
	host    string
	folder  string
	ports   zkserver.Ports
	volumes *diskDir
}

func (s *migrationServer) addr() string { return fmt.Sprintf("127.0.0.1:%d", s.ports.Client) }

func (s *migrationServer) kill() {
	_ = s.Command.Process.Kill() // it may have ended
	<-s.Done
}

// realMigration is a source, members that the agent prepares, and a client of all of them.
type realMigration struct {
	t                *testing.T
	client           zkclient.Client
	release, hosts   string
	reconfig         bool
	sources, members []*migrationServer
	source, target   zkconfig.Membership

	holder   *zk.Conn // keeps an ephemeral znode
	session  int64
	workload *treemodel.Workload
}

func newRealMigration(t *testing.T, release string, clientPorts, reconfig bool) *realMigration {
	t.Helper()
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts real servers: set ZK_REAL_STARTS=1")
	}
	root := scratch(t)
	m := &realMigration{t: t, client: zkclient.Client{SessionTimeout: 20 * time.Second}, release: release, hosts: filepath.Join(root, "hosts"), reconfig: reconfig}
	var hosts strings.Builder
	add := func(list *zkconfig.Membership, id int, host string) *migrationServer {
		s := &migrationServer{id: int64(id), host: host, folder: filepath.Join(root, host), ports: zkserver.FreePorts(t)}
		line := fmt.Sprintf("%s:%d:%d", host, s.ports.Quorum, s.ports.Election)
		if clientPorts {
			line += ";" + s.addr()
		}
		list.Servers = append(list.Servers, must(zkconfig.ParseServer(fmt.Sprintf("server.%d", id), line)))
		fmt.Fprintf(&hosts, "127.0.0.1 %s\n", host)
		return s
	}
	for i := range 3 {
		m.sources = append(m.sources, add(&m.source, 1+i, fmt.Sprintf("old-%d.old.ns.svc", i)))
		m.members = append(m.members, add(&m.target, 21+i, fmt.Sprintf("zk-%d.zk-servers.ns.svc", i)))
	}
	m.check(os.WriteFile(m.hosts, []byte("127.0.0.1 localhost\n"+hosts.String()), 0o644))
	for _, s := range m.sources {
		m.start(s)
	}
	m.awaitServing(m.sources)
	for _, s := range m.members {
		s.volumes = build(t, s.folder, diskCase{})
		s.volumes.put(t, map[string]string{
			"formation/state": "closed", "formation/source": m.source.Lines(), "formation/migration": "uid",
			"superuser/digest": zk.DigestACL(zk.PermAll, "super", migrationPassword)[0].ID,
			"config/zoo.cfg":   realConfig(s.folder, true),
		})
		m.start(s)
	}
	m.awaitServing(m.members)
	return m
}

func realConfig(folder string, reconfig bool) string {
	return fmt.Sprintf("dataDir=%s\nreconfigEnabled=%t\nstandaloneEnabled=false\nadmin.enableServer=false\npreAllocSize=1024\n"+
		"tickTime=2000\ninitLimit=10\nsyncLimit=10\nmaxSessionTimeout=300000\n", filepath.Join(folder, "data"), reconfig)
}

func (m *realMigration) check(err error) {
	m.t.Helper()
	if err != nil {
		m.t.Fatal(err)
	}
}

// start starts a source server from its static configuration, or a member from what the agent renders.
func (m *realMigration) start(s *migrationServer) {
	m.t.Helper()
	flags := []string{"-Djdk.net.hosts.file=" + m.hosts, "-Dzookeeper.jmx.log4j.disable=true", "-XX:+UseSerialGC"}
	clientPort := fmt.Sprintf("clientPort=%d\nclientPortAddress=127.0.0.1\n", s.ports.Client)
	if s.volumes == nil {
		config := realConfig(s.folder, m.reconfig) + clientPort + m.source.Lines()
		s.Server = zkserver.Launch(m.t, zkserver.Jars(m.t, m.release), s.folder, config, int(s.id), flags...)
		return
	}
	o := s.volumes.options()
	o.PodName, _, _ = strings.Cut(s.host, ".")
	o.IDOffset = m.members[0].id
	result, err := Run(m.t.Context(), o)
	m.check(err)
	config := strings.NewReplacer(":2888:3888", fmt.Sprintf(":%d:%d", s.ports.Quorum, s.ports.Election), "0.0.0.0:2181", s.addr(), "clientPort=2181\n", clientPort).
		Replace(string(must(os.ReadFile(result.ConfigFile))))
	s.Server = zkserver.Launch(m.t, zkserver.Jars(m.t, "3.9.7"), o.DataDir, config, int(s.id), append(flags, "-Dzookeeper.db.autocreate=false")...)
}

func (m *realMigration) signal(servers []*migrationServer, signal syscall.Signal) {
	m.t.Helper()
	for _, s := range servers {
		m.check(s.Command.Process.Signal(signal))
	}
}

func (m *realMigration) await(what string, holds func() bool) {
	m.t.Helper()
	var started []*zkserver.Server
	for _, s := range slices.Concat(m.sources, m.members) {
		if s.Server != nil {
			started = append(started, s.Server)
		}
	}
	zkserver.Await(m.t, 4*time.Minute, what, holds, started...)
}

func (m *realMigration) status(s *migrationServer) fourletter.Status {
	ctx, cancel := context.WithTimeout(m.t.Context(), 10*time.Second)
	defer cancel()
	status, _ := fourletter.Srvr(ctx, s.addr()) // zero unless it serves
	return status
}

func (m *realMigration) awaitServing(servers []*migrationServer) {
	m.t.Helper()
	for _, s := range servers {
		m.await(s.host+" serves", func() bool { return m.status(s).Serving() })
	}
}

func (m *realMigration) leader(servers []*migrationServer) *migrationServer {
	for _, s := range servers {
		if m.status(s).Mode == "leader" {
			return s
		}
	}
	return nil
}

// awaitConfig waits until a session through each server returns the same one of some configurations.
func (m *realMigration) awaitConfig(through []*migrationServer, allowed ...zkconfig.Membership) (committed zkconfig.Membership) {
	m.t.Helper()
	m.await(fmt.Sprintf("the servers agree on one of %v", allowed), func() bool {
		for i, s := range through {
			got, err := m.client.Membership(m.t.Context(), s.addr())
			if err != nil || i > 0 && got.String() != committed.String() {
				return false
			}
			committed = got
		}
		return committed.Version != 0 && slices.ContainsFunc(allowed, func(a zkconfig.Membership) bool { return a.Lines() == committed.Lines() })
	})
	return committed
}

// replace commits a configuration through a member, and tries again after the errors after which the operator does.
func (m *realMigration) replace(next zkconfig.Membership) {
	m.t.Helper()
	m.await("the reconfig is committed", func() bool {
		committed := m.awaitConfig(m.members, m.source, m.target)
		if committed.Lines() == next.Lines() {
			return true
		}
		through := m.leader(m.members)
		if through == nil {
			through = m.members[0]
		}
		_, err := m.client.Reconfig(m.t.Context(), through.addr(), migrationPassword, zkclient.Replacement(committed, next))
		m.t.Logf("reconfig to server %d and its peers: %v", next.Servers[0].ID, err)
		if !errors.Is(err, zkclient.ErrUnknownOutcome) && !errors.Is(err, zkclient.ErrNoSession) && !errors.Is(err, zkclient.ErrNewConfigNoQuorum) {
			m.check(err)
		}
		return false
	})
	m.awaitWrites()
}

// startWriter opens one session with an ephemeral znode, and starts the workload. The source
// has no replay protection.
func (m *realMigration) startWriter() {
	m.t.Helper()
	var addrs []string
	for _, s := range slices.Concat(m.sources, m.members) {
		addrs = append(addrs, s.addr())
	}
	var err error
	m.holder, _, err = zk.Connect(addrs, 5*time.Minute, zk.WithLogger(log.New(io.Discard, "", 0)))
	m.check(err)
	m.await("the ephemeral znode exists", func() bool {
		_, err := m.holder.Create("/lock", nil, zk.FlagEphemeral, zk.WorldACL(zk.PermAll))
		return err == nil || errors.Is(err, zk.ErrNodeExists)
	})
	m.session = m.holder.SessionID()
	m.t.Cleanup(m.holder.Close)
	m.workload, err = treemodel.Start(m.t.Context(), treemodel.Options{Servers: addrs, Rate: 50, Unprotected: true})
	m.check(err)
	m.t.Cleanup(m.workload.Stop)
	m.awaitWrites()
}

func (m *realMigration) awaitWrites() {
	m.t.Helper()
	before := m.workload.Acknowledged()
	m.await("more writes are acknowledged", func() bool { return m.workload.Acknowledged() >= before+10 })
}

// finish cuts over, kills the source, and checks the session and every acknowledged write on each member.
func (m *realMigration) finish() {
	m.t.Helper()
	m.replace(m.target)
	for _, s := range m.members {
		if saved, _ := Committed(s.volumes.options().DataDir); saved.Lines() != m.target.Lines() {
			m.t.Errorf("%s has on its volume:\n%s", s.host, saved)
		}
	}
	for _, s := range m.sources {
		s.kill()
	}
	m.members[0].kill()
	m.check(os.Remove(m.members[0].volumes.path("formation/source")))
	m.start(m.members[0])
	m.awaitConfig(m.members, m.target)
	m.awaitWrites()
	ctx, cancel := context.WithTimeout(m.t.Context(), 2*time.Minute)
	defer cancel()
	for _, s := range m.members {
		conn, _, err := zk.Connect([]string{s.addr()}, time.Minute, zk.WithLogger(log.New(io.Discard, "", 0)))
		m.check(err)
		m.check(second(conn.Sync("/")))
		if err := m.workload.Check(ctx, s.addr()); err != nil {
			m.t.Errorf("%s: %v", s.host, err)
		}
		if _, stat, err := conn.Get("/lock"); err != nil || stat.EphemeralOwner != m.session || m.holder.SessionID() != m.session {
			m.t.Errorf("the session did not survive on %s: %v, %+v", s.host, err, stat)
		}
		conn.Close()
	}
	m.t.Logf("%d acknowledged writes", m.workload.Acknowledged())
}
