package agent

import (
	"encoding/binary"
	"fmt"
	"io"
	"net"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/ports"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

const (
	watchedPath = "/watched"
	// busyPause is longer than any member of [startWatched] may go without progress.
	busyPause = 22 * time.Second
)

// TestRealBusyServersAreNotStalled has watchers only on the leader, so the followers wait without any work.
func TestRealBusyServersAreNotStalled(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, release := range zkserver.Sample(zkserver.Releases) {
		t.Run(release, func(t *testing.T) {
			all := startWatched(t, release)
			leader := inMode(all, "leader")
			for range 200 {
				leader.watchRecursively()
			}
			for znodes, pause := 100, time.Duration(0); pause < busyPause; znodes = int(float64(znodes) * min(10, 1.3*float64(busyPause)/float64(pause))) {
				pause = leader.endLargeSession(all, znodes)
				t.Logf("the end of a session with %d ephemeral znodes took %v", znodes, pause.Round(time.Second))
			}
		})
	}
}

func TestRealBusyWatchersHideNoStuckServer(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	all := startWatched(t, zkserver.Newest)
	stuck, writer := inMode(all, "follower"), inMode(all, "leader").connect()
	for range 200 {
		stuck.watchRecursively()
	}
	stuck.stopThreads("FollowerRequest")
	began, writes := time.Now(), 0
	stuck.eventually("it stalls", func() bool {
		require.NoError(t, second(writer.Set(watchedPath, nil, -1)))
		writes++
		state, _ := stuck.state()
		return state.Progress.Stall.Reason != ""
	})
	if took := time.Since(began); took > 16*time.Second {
		t.Errorf("the stall was found after %v and %d writes, but the limit is 10 s", took, writes)
	}
}

// startWatched starts three slow members with a limit of 10 s, whose agents reach one another.
func startWatched(t *testing.T, release string) []*realPod {
	t.Helper()
	ports.NeedLoopbackRange(t)
	spec := realSpec{release: release, properties: "syncLimit=5\nmaxClientCnxns=0\nmaxSessionTimeout=600000\n", jvmFlags: "-Xint"}
	all, port := spec.configure(t, 3), strconv.Itoa(ports.Reserve(t))
	host := func(m *realPod) string { return fmt.Sprint("127.0.0.", 1+m.ID) }
	for _, m := range all {
		for _, peer := range all {
			m.ServerList = strings.Replace(m.ServerList, fmt.Sprintf("server.%d=%s", peer.ID, peer.Host), fmt.Sprintf("server.%d=%s", peer.ID, host(peer)), 1)
		}
		m.listen = net.JoinHostPort(host(m), port)
		m.write("formation/servers", m.ServerList, 0o644)
	}
	form(all)[0].create(watchedPath)
	return all
}

// watchRecursively opens a session that reads every event below watchedPath. The Go client has no such watch.
func (m *realPod) watchRecursively() {
	const addWatch, persistentRecursive = 106, 1
	conn, err := zkserver.Dial(m.t.Context(), m.Ports.Client)
	require.NoError(m.t, err)
	m.t.Cleanup(func() { _ = conn.Close() })
	require.NoError(m.t, conn.SetDeadline(time.Time{}), second(zkserver.Handshake(conn, 0, zkserver.Session{Timeout: 600_000})))
	require.NoError(m.t, binary.Write(conn, binary.BigEndian, struct {
		Length, Xid, Type, PathLength int32
		Path                          [len(watchedPath)]byte
		Mode                          int32
	}{int32(16 + len(watchedPath)), 1, addWatch, int32(len(watchedPath)), [len(watchedPath)]byte([]byte(watchedPath)), persistentRecursive}))
	require.NoError(m.t, second(conn.Read(make([]byte, 64))))
	go func() { _, _ = io.Copy(io.Discard, conn) }()
}

// endLargeSession returns how long writes waited for the end of a session. No member may stall meanwhile.
func (m *realPod) endLargeSession(all []*realPod, znodes int) time.Duration {
	owner, writer := m.connect(), m.connect()
	for n := range znodes {
		require.NoError(m.t, second(owner.Create(fmt.Sprint(watchedPath, "/", n), nil, zk.FlagEphemeral, anyone)))
	}
	began, written := time.Now(), make(chan error, 1)
	go func() {
		owner.Close()
		written <- second(writer.Set("/", nil, -1))
	}()
	m.eventually("a write completes", func() bool {
		for _, member := range all {
			if state, _ := member.state(); state.Progress.Stall.Reason != "" {
				m.t.Fatalf("zk-%d is stalled after %v: %s", member.ordinal, time.Since(began), state.Progress.Stall.Message)
			}
		}
		return len(written) > 0
	})
	require.NoError(m.t, <-written)
	return time.Since(began)
}
