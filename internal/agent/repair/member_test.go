package repair

import (
	"bytes"
	"context"
	"encoding/binary"
	"encoding/json"
	"errors"
	"hash/adler32"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/prepare"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

const (
	e1, e2 = zkfiles.Zxid(1 << 32), zkfiles.Zxid(2 << 32)

	firstLog = "log/version-2/log.100000001"
	oneVoter = "server.1=zk-0.zk-servers.ns.svc:2888:3888:participant;2181\n"
	voters   = oneVoter + "server.2=zk-1.zk-servers.ns.svc:2888:3888:participant;2181\nserver.3=zk-2.zk-servers.ns.svc:2888:3888:participant;2181\n"
)

// member has two volumes with the transactions 1 to 5 of epoch 1.
type member struct {
	*Guard
	t         *testing.T
	root      string
	digest    string
	room      int64
	committed atomic.Int64 // 0 while the server does not serve
}

// withMember runs a test on a simulated clock.
func withMember(t *testing.T, test func(*member)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		m := &member{t: t, root: t.TempDir(), digest: "super:one", room: 1 << 30}
		for name, content := range map[string]string{
			"config/zoo.cfg": "preAllocSize=1024\n", "members/membership": voters, "state/started": "",
			"data/zookeeper-pairing-id": "a", "log/zookeeper-pairing-id": "a",
		} {
			m.write(name, content)
		}
		m.fill()
		m.restart()
		test(m)
	})
}

func (m *member) fill() {
	m.writeSnapshot("snapshot.0")
	m.writeLog(e1+1, 5)
	m.setEpochs("1", "1")
}

// restart begins a new run of the agent.
func (m *member) restart() {
	m.Guard = &Guard{
		Options: prepare.Options{
			PodName: "zk-0", PodUID: "pod", IDOffset: 1, HostSuffix: "zk-servers.ns.svc", DataDir: m.path("data"), LogDir: m.path("log"),
			ConfigDir: m.path("config"), MembersDir: m.path("members"), FormationDir: m.path("formation"), SuperuserDir: m.path("superuser"), StateDir: m.path("state"),
		},
		Digest: func() string { return m.digest }, Backup: new(sync.Mutex), Logf: m.t.Logf,
		freeSpace: func() *agentapi.Free { return &agentapi.Free{Data: m.room, Log: m.room} },
	}
}

func (m *member) must(err error) {
	if m.t.Helper(); err != nil {
		m.t.Fatal(err)
	}
}

func (m *member) path(name string) string { return filepath.Join(m.root, name) }

func (m *member) write(name, content string) {
	m.must(errors.Join(os.MkdirAll(filepath.Dir(m.path(name)), 0o755), os.WriteFile(m.path(name), []byte(content), 0o644)))
}

func (m *member) setEpochs(current, accepted string) {
	m.write("data/version-2/currentEpoch", current)
	m.write("data/version-2/acceptedEpoch", accepted)
}

func (m *member) writeSnapshot(name string) {
	content := []byte("ZKSN and a tree")
	m.write("data/version-2/"+name, string(binary.BigEndian.AppendUint64(content, uint64(adler32.Checksum(content))))+"\x00\x00\x00\x01/")
}

func (m *member) writeLog(first zkfiles.Zxid, count int) {
	var content bytes.Buffer
	log := zkfiles.NewLogWriter(&content)
	for i := range count {
		record := make([]byte, 40)
		binary.BigEndian.PutUint64(record[12:], uint64(first)+uint64(i))
		m.must(log.Append(&zkfiles.Txn{Bytes: record}))
	}
	m.write("log/version-2/"+zkfiles.Name{Kind: zkfiles.Log, Zxid: first}.String(), content.String()+string(make([]byte, 100)))
}

// expect prepares and checks the volumes as the agent does, and returns the diagnosis.
func (m *member) expect(phase agentapi.RepairPhase, reason agentapi.Reason) string {
	m.t.Helper()
	err := ErrMoved
	for errors.Is(err, ErrMoved) {
		_, err = prepare.Run(m.t.Context(), m.Options)
		m.must(err)
		err = m.Admit(1)
	}
	state := m.state()
	_, waits := errors.AsType[*prepare.WaitError](err)
	mustWait := phase == agentapi.RepairRequested || phase == agentapi.RepairStopped
	if state.Repair.Phase != phase || state.Repair.Reason != reason || waits != mustWait || waits != (err != nil) || waits != (state.Diagnosis != nil) {
		m.t.Fatalf("got %+v, %v; want %q, %q", state.Repair, err, phase, reason)
	}
	if !waits {
		return ""
	}
	if message := state.Diagnosis.Message; agentapi.Plain(message) != message {
		m.t.Errorf("the operator shortens %q", message)
	}
	return state.Diagnosis.Message
}

func (m *member) state() (state agentapi.State) {
	m.Report(&state)
	return state
}

// run starts a server that has committed up to a zxid. The result ends it.
func (m *member) run(committed zkfiles.Zxid) (end func()) {
	m.committed.Store(int64(committed))
	end, err := m.Watch(m.t.Context(), Server{
		AwaitLoaded: func(context.Context) error { return nil },
		Committed: func(context.Context) (zkfiles.Zxid, bool) {
			return zkfiles.Zxid(m.committed.Load()), m.committed.Load() != 0
		},
	})
	m.must(err)
	pass(2 * recordInterval)
	return end
}

// losePower ends the server and the agent, which records nothing more.
func (m *member) losePower(end func()) {
	mark := m.folders().readWatermark()
	end()
	m.must(m.folders().writeWatermark(mark))
	m.restart()
}

func pass(d time.Duration) {
	<-time.After(d)
	synctest.Wait()
}

func (m *member) sign(action agentapi.RepairAction) agentapi.RepairCommand {
	return agentapi.SignRepair(m.digest, "pod", action, m.state().Repair.Nonce)
}

func (m *member) post(command agentapi.RepairCommand, want int) {
	m.t.Helper()
	body, err := json.Marshal(command)
	m.must(err)
	response := httptest.NewRecorder()
	m.ServeHTTP(response, httptest.NewRequest(http.MethodPost, agentapi.RepairPath, bytes.NewReader(body)))
	if response.Code != want {
		m.t.Fatalf("got %d %s, want %d", response.Code, response.Body, want)
	}
}
