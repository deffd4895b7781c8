//go:build linux

package agent

import (
	"fmt"
	"io"
	"net"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"syscall"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/catchup"
	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/fourletter"
)

// realConfig is the zoo.cfg of a server in a folder, without the server list.
func realConfig(t *testing.T, folder string) string {
	t.Helper()
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts real servers: set ZK_REAL_STARTS=1")
	}
	return fmt.Sprintf("dataDir=%s/data\ntickTime=500\ninitLimit=240\nsyncLimit=20\nstandaloneEnabled=false\n"+
		"admin.enableServer=false\npreAllocSize=64\n4lw.commands.whitelist=mntr,ruok\n", folder)
}

func newestJars(t *testing.T) string {
	t.Helper()
	return zkserver.Jars(t, zkserver.Releases[len(zkserver.Releases)-1])
}

// TestRealServersAreAliveWhileTheyLoad blocks the load on a FIFO with the name of a snapshot.
func TestRealServersAreAliveWhileTheyLoad(t *testing.T) {
	for _, factory := range []string{"NIO", "Netty"} {
		t.Run(factory, func(t *testing.T) {
			folder, p := t.TempDir(), zkserver.FreePorts(t)
			config := realConfig(t, folder) + fmt.Sprintf("serverCnxnFactory=org.apache.zookeeper.server.%sServerCnxnFactory\n"+
				"server.1=127.0.0.1:%d:%d;127.0.0.1:%d\n", factory, p.Quorum, p.Election, p.Client)
			fifo := filepath.Join(folder, "data/version-2/snapshot.ffff00000000")
			noError(t, os.MkdirAll(filepath.Dir(fifo), 0o700))
			noError(t, syscall.Mkfifo(fifo, 0o600))
			server := zkserver.Launch(t, newestJars(t), folder, config, 1)
			probed := probe.NewMember(fmt.Sprintf("127.0.0.1:%d", p.Client), "pod", func(*agentapi.State) {})
			probed.Update(func(s *agentapi.State) { s.Phase = agentapi.Running })
			go logLoading(t.Context(), probed)
			passes := func(path string) bool {
				answer := httptest.NewRecorder()
				probed.Handler().ServeHTTP(answer, httptest.NewRequestWithContext(t.Context(), http.MethodGet, path, nil))
				return answer.Code == http.StatusOK
			}

			zkserver.Await(t, 2*time.Minute, "it begins to load", func() bool { return server.Logged("zookeeper.snapshot.compression.method") }, server)
			conn, err := zkserver.Dial(t.Context(), p.Client)
			if err == nil {
				noError(t, conn.Close())
			}
			if listens := err == nil; listens != (factory == "NIO") {
				t.Errorf("a connection to the loading server: %v", err)
			}
			if live, ready, d := passes(agentapi.LivePath), passes(agentapi.ReadyPath), probed.State().Diagnosis; !live || ready || d == nil || d.Reason != agentapi.Loading {
				t.Fatalf("while it loads: live %t, ready %t, diagnosis %+v", live, ready, d)
			}

			writer, err := os.OpenFile(fifo, os.O_WRONLY|syscall.O_NONBLOCK, 0) // fails unless the server waits at the other end
			noError(t, err)
			noError(t, os.Remove(fifo))
			noError(t, writer.Close())
			zkserver.Await(t, time.Minute, "loading ends without any probe", func() bool { return probed.State().Diagnosis == nil }, server)
			zkserver.Await(t, time.Minute, "it is ready", func() bool { return passes(agentapi.ReadyPath) }, server)

			noError(t, server.Command.Process.Signal(syscall.SIGSTOP))
			zkserver.Await(t, 15*time.Second, "the frozen server fails the liveness probe", func() bool { return !passes(agentapi.LivePath) }, server)
		})
	}
}

// TestRealServersAreSeenToSynchronize holds back what the leader sends to an observer.
func TestRealServersAreSeenToSynchronize(t *testing.T) {
	leaderFolder, folder := t.TempDir(), t.TempDir()
	leader, own := zkserver.FreePorts(t), zkserver.FreePorts(t)
	relay, err := net.Listen("tcp", "127.0.0.1:0")
	noError(t, err)
	defer relay.Close()
	relayPort := relay.Addr().(*net.TCPAddr).Port
	list := func(quorumPort int) string {
		return fmt.Sprintf("server.1=127.0.0.1:%d:%d;127.0.0.1:%d\nserver.2=127.0.0.1:%d:%d:observer;127.0.0.1:%d\n",
			quorumPort, leader.Election, leader.Client, own.Quorum, own.Election, own.Client)
	}
	config := realConfig(t, folder) + "peerType=observer\n" + list(relayPort)
	server := zkserver.Launch(t, newestJars(t), folder, config, 2)
	detector, pid := &catchup.Detector{QuorumPorts: []int{relayPort}}, server.Command.Process.Pid
	answers := func(word string) bool {
		_, err := fourletter.Ask(t.Context(), fmt.Sprintf("127.0.0.1:%d", own.Client), word)
		return err == nil
	}
	zkserver.Await(t, 2*time.Minute, "it has loaded", func() bool { return answers("ruok") }, server)
	if d := detector.Diagnose(pid, time.Now()); d != nil {
		t.Fatalf("a server without a leader: %+v", d)
	}

	first := zkserver.Launch(t, newestJars(t), leaderFolder, realConfig(t, leaderFolder)+list(leader.Quorum), 1)
	zkserver.Await(t, 2*time.Minute, "it synchronizes", func() bool {
		d := detector.Diagnose(pid, time.Now())
		return d != nil && d.Reason == agentapi.Synchronizing
	}, server, first)
	if !answers("ruok") || answers("mntr") {
		t.Error("a synchronizing server must be alive and must not serve")
	}

	zkserver.Await(t, time.Minute, "the leader serves", func() bool { return zkserver.HasSession(t.Context(), leader.Client) }, first)
	from, err := relay.Accept()
	noError(t, err)
	defer from.Close()
	to, err := net.Dial("tcp", fmt.Sprintf("127.0.0.1:%d", leader.Quorum))
	noError(t, err)
	defer to.Close()
	go func() { _, _ = io.Copy(to, from) }()
	go func() { _, _ = io.Copy(from, to) }()
	zkserver.Await(t, time.Minute, "it serves", func() bool { return zkserver.HasSession(t.Context(), own.Client) }, server, first)

	noError(t, first.Command.Process.Kill())
	noError(t, from.Close())
	noError(t, relay.Close())
	zkserver.Await(t, time.Minute, "it looks for a leader, with no diagnosis", func() bool {
		return answers("ruok") && !answers("mntr") && detector.Diagnose(pid, time.Now()) == nil
	}, server)
}

func noError(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
