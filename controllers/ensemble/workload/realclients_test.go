package workload_test

import (
	"io"
	"net"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

const plaintextAddr = "127.0.0.2:2181"

// TestRealServersRunEachProfile asks a real server for the settings of its profile, and writes
// the largest znode that the profile allows. The next profile must load it.
func TestRealServersRunEachProfile(t *testing.T) {
	m := newRealMember(t, input().Ensemble.Spec.Version)
	for _, profile := range []v1alpha1.Profile{
		v1alpha1.ProfileHBase, v1alpha1.ProfilePinot, v1alpha1.ProfileKafka, v1alpha1.ProfileClickHouse, v1alpha1.ProfileSolr, v1alpha1.ProfilePulsar,
	} {
		change := func(s *v1alpha1.ZooKeeperEnsembleSpec) {
			s.Profile, s.FourLetterWords = profile, []v1alpha1.FourLetterWord{"conf"}
		}
		m.start(change)
		e, conf := input(change).Ensemble, m.word("conf")
		for _, setting := range workload.ProfileSettings(e) {
			switch setting.Key {
			case "initLimit", "maxClientCnxns", "maxSessionTimeout":
				if !strings.Contains(conf, setting.Key+"="+setting.Value+"\n") {
					t.Errorf("%s: the server does not have %s=%s:\n%s", profile, setting.Key, setting.Value, conf)
				}
			case "fourLetterWords":
				if answer := m.word(setting.Value); strings.Contains(answer, "whitelist") {
					t.Errorf("%s: %s", profile, answer)
				}
			}
		}
		limit := int(workload.ConfigOf(e).BufferLimits().Request)
		conn, _, err := zk.Connect([]string{plaintextAddr}, patience, zk.WithLogger(unheard{}), zk.WithMaxConnBufferSize(2*limit))
		m.must(err)
		if _, err := conn.Create("/"+string(profile), make([]byte, limit-100), 0, zk.WorldACL(zk.PermAll)); err != nil {
			t.Errorf("%s: a znode just below %d bytes: %v", profile, limit, err)
		}
		if _, err := conn.Create("/too-large", make([]byte, limit), 0, zk.WorldACL(zk.PermAll)); err == nil {
			t.Errorf("%s: a request above %d bytes was accepted", profile, limit)
		}
		conn.Close()
	}
}

// TestRealServersKeepTheirClientsWhenTheServerLinesChange covers the NIO server and, with TLS, Netty.
func TestRealServersKeepTheirClientsWhenTheServerLinesChange(t *testing.T) {
	for _, release := range zkserver.Releases {
		t.Run(release, func(t *testing.T) {
			m := newRealMember(t, release)
			for _, change := range []func(*v1alpha1.ZooKeeperEnsembleSpec){func(*v1alpha1.ZooKeeperEnsembleSpec) {}, secure} {
				m.start(change)
				m.rewriteLines(false)
				m.rewriteLines(true)
				m.rewriteLines(false)
				m.start(change) // it now takes its port from zoo.cfg
				m.rewriteLines(true)
			}
		})
	}
}

// rewriteLines changes the form of the server lines. A connected client must stay connected, and a new one must get in.
func (m *realMember) rewriteLines(withPorts bool) {
	m.Helper()
	conn, _, err := zk.Connect([]string{plaintextAddr}, patience, zk.WithLogger(unheard{}))
	m.must(err)
	defer conn.Close()
	_, _, err = conn.Exists("/")
	m.must(err)
	session := conn.SessionID()

	before, err := m.operator.Membership(m.Context(), m.addr)
	m.must(err)
	change := zkclient.Change{Version: before.Version, Joining: before.WithoutClientPorts().Servers}
	if withPorts {
		change.Joining = workload.WithClientPorts(before)
	}
	if after, err := m.operator.Reconfig(m.Context(), m.addr, superPassword, change); err != nil || after.ListsClientPorts() != withPorts {
		m.Fatalf("committed is %s: %v", after, err)
	}
	if _, _, err := conn.Exists("/"); err != nil || conn.SessionID() != session {
		m.Errorf("the client lost its connection or its session: %v", err)
	}
	m.must(new(zkclient.Client).ProveCommit(m.Context(), plaintextAddr))
}

// word returns the server's answer to a four-letter word.
func (m *realMember) word(word string) string {
	m.Helper()
	conn, err := net.Dial("tcp", plaintextAddr)
	m.must(err)
	defer conn.Close()
	m.must(conn.SetDeadline(time.Now().Add(patience)))
	_, err = io.WriteString(conn, word)
	m.must(err)
	answer, err := io.ReadAll(conn)
	m.must(err)
	return string(answer)
}
