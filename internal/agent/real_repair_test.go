package agent

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// TestRealServersAreRepaired runs three agents with real servers. A member whose log was emptied must
// not form a quorum with a stale one, because that would lose an acknowledged write.
func TestRealServersAreRepaired(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, release := range zkserver.Sample(zkserver.Releases) {
		t.Run(release, func(t *testing.T) {
			all := realSpec{release: release}.start(t, 3)
			emptied, stale, intact := all[0], all[1], all[2]
			intact.create("/before")
			stale.Stop()
			emptied.awaitServing()
			emptied.create("/acknowledged")
			emptied.awaitWatermark()
			intact.Stop()
			emptied.Stop()
			log := emptied.newestLog()
			require.NoError(emptied.t, os.Truncate(log, 0)) // a running server would notice this, and save its data

			emptied.launch()
			stale.launch()
			if state := emptied.awaitRepair(agentapi.RepairRequested); state.Diagnosis.Reason != agentapi.IncompleteLog || !strings.Contains(state.Diagnosis.Message, filepath.Dir(log)) {
				t.Fatalf("got %+v", state.Diagnosis)
			}
			stale.eventually("the stale server has loaded its data", func() bool { return stale.Logged("has loaded its data") })
			emptied.eventually("the disk is surveyed", func() bool { state, _ := emptied.state(); return state.Disk != nil })
			if stale.serves() {
				t.Fatal("the stale member has a quorum")
			}

			intact.launch()
			stale.awaitServing()
			emptied.repair()
			for _, m := range all {
				m.expectNode("/acknowledged")
			}

			// The header is zeroed while the member is stopped.
			stale.create("/later")
			stale.Stop()
			file, err := os.OpenFile(stale.newestLog(), os.O_WRONLY, 0)
			require.NoError(stale.t, err)
			require.NoError(stale.t, second(file.Write(make([]byte, 4096))))
			require.NoError(stale.t, file.Close())
			stale.launch()
			if state := stale.awaitRepair(agentapi.RepairRequested); state.Diagnosis.Reason != agentapi.CorruptLog {
				t.Fatalf("got %+v", state.Diagnosis)
			}
			emptied.awaitServing() // the repaired member votes again
			stale.repair()

			// All members are killed under writes, and none of them requests a repair.
			load := startWorkload(t, all, treemodel.Options{Rate: 200, Fill: 200})
			emptied.create("/last")
			for _, m := range all {
				m.Stop()
			}
			for _, m := range all {
				m.write("data/version-2/log.ff00000001", "", 0o600) // as a full volume leaves it
				m.launch()
			}
			for _, m := range all {
				m.expectNode("/last")
				require.NoError(m.t, m.compare(load))
			}
		})
	}
}

// realPod is a member whose server is started by an agent. Its process is the agent's.
type realPod struct {
	*pod
	*zkserver.Member
	ordinal int
	flags   []string // of the agent
	earlier string   // the output of its earlier processes
}

// realSpec describes the members of a test.
type realSpec struct {
	release     string
	properties  string
	shell       string // runs before the start script
	jvmFlags    string // are added to the flags that shell exports
	unprotected bool
	observers   int // how many of the last members do not vote
}

// configure returns the members of a new ensemble, and starts nothing.
func (s realSpec) configure(tb testing.TB, count int) (all []*realPod) {
	tb.Helper()
	script := zkserver.StartScript(tb, s.release)
	const config = "tickTime=1000\ninitLimit=20\nsyncLimit=10\nreconfigEnabled=true\ndb.autocreate=false\npreAllocSize=64\n4lw.commands.whitelist=srvr,mntr,ruok\n"
	for i, member := range zkserver.NewEnsemble(tb, s.release, count, config+s.properties) {
		m := &realPod{pod: newPod(tb), Member: member, ordinal: i}
		if s.unprotected {
			m.flags = []string{"--" + agentapi.FlagReplayProtection + "=false"}
		}
		lines := strings.SplitAfter(m.ServerList, "\n")
		voters := strings.Join(lines[:count-s.observers], "")
		m.ServerList = voters + strings.ReplaceAll(m.ServerList[len(voters):], "participant", "observer")
		m.client, m.Dir = m.Addr, m.root
		m.write("superuser/digest", agentapi.SuperuserDigest(password), 0o600)
		m.write("config/zoo.cfg", "dataDir="+m.path("data")+"\n"+m.Config, 0o644)
		m.write("server", fmt.Sprintf("#!/bin/sh\necho $$ >>%s\n%s\nexport SERVER_JVMFLAGS=\"$SERVER_JVMFLAGS %s\"\nexec %s \"$@\"\n", m.path("pids"), s.shell, s.jvmFlags, script), 0o755)
		m.write("formation/servers", m.ServerList, 0o644)
		m.write("formation/state", "open", 0o644)
		all = append(all, m)
	}
	return all
}

// start returns when all members serve.
func (s realSpec) start(tb testing.TB, count int) []*realPod {
	tb.Helper()
	return form(s.configure(tb, count))
}

func form(all []*realPod) []*realPod {
	for _, m := range all {
		m.launch()
	}
	for _, m := range all {
		m.awaitServing()
		m.closeFormation()
	}
	return all
}

func (m *realPod) closeFormation() {
	m.write("formation/state", "closed", 0o644)
	m.write("members/membership", m.ServerList+"version=100000000\n", 0o644)
}

func (m *realPod) allOutput() string { return m.earlier + m.OutputFrom(0) }

// serverPIDs returns the process ID of each start of the server.
func (m *realPod) serverPIDs() []string {
	pids, err := os.ReadFile(m.path("pids"))
	require.NoError(m.t, err)
	return strings.Fields(string(pids))
}

func (m *realPod) serverPID() int {
	pids := m.serverPIDs()
	pid, err := strconv.Atoi(pids[len(pids)-1])
	require.NoError(m.t, err)
	return pid
}

func (m *realPod) signalServer(signal syscall.Signal) {
	require.NoError(m.t, syscall.Kill(m.serverPID(), signal))
}

func (m *realPod) launch() {
	line := []string{
		os.Args[0], "run", "--host-suffix=zk-servers.ns.svc", "--data-dir=" + m.path("data"), "--config-dir=" + m.path("config"),
		"--members-dir=" + m.path("members"), "--formation-dir=" + m.path("formation"), "--superuser-dir=" + m.path("superuser"), "--state-dir=" + m.path("state"),
		"--listen=" + m.listen, "--metrics-listen=" + m.metrics, "--backup-listen=127.0.0.1:0", "--client-addr=" + m.client, "--resolv-conf=", "--server=" + m.path("server"),
	}
	if m.Server != nil {
		m.earlier = m.allOutput()
	}
	m.Server = zkserver.LaunchAgent(m.t, slices.Concat(line, m.flags), asAgent+"=1", fmt.Sprint("POD_NAME=zk-", m.ordinal), "POD_UID=pod-a", "POD_IP=127.0.0.1")
}

func (m *realPod) eventually(what string, is func() bool) {
	m.t.Helper()
	zkserver.Await(m.t, 90*time.Second, fmt.Sprintf("zk-%d: %s", m.ordinal, what), is, m.Server)
}

func (m *realPod) serves() bool {
	ctx, cancel := context.WithTimeout(m.t.Context(), 3*time.Second)
	defer cancel()
	monitor, err := fourletter.Mntr(ctx, m.client)
	return err == nil && monitor.Serving()
}

func (m *realPod) awaitServing() { m.t.Helper(); m.eventually("it serves", m.serves) }

func (m *realPod) awaitRepair(phase agentapi.RepairPhase) (state agentapi.State) {
	m.t.Helper()
	m.eventually(fmt.Sprintf("the repair phase is %q", phase), func() bool {
		state, _ = m.state()
		return state.Repair != nil && state.Repair.Phase == phase
	})
	return state
}

// awaitWatermark waits until the watermark is in the newest log.
func (m *realPod) awaitWatermark() {
	name, _ := zkfiles.ParseName(filepath.Base(m.newestLog()))
	m.eventually("the watermark is written", func() bool {
		var mark struct{ Committed []zkfiles.Zxid }
		content, _ := os.ReadFile(m.path("data/version-2/watermark"))
		return json.Unmarshal(content, &mark) == nil && slices.Max(append(mark.Committed, 0)) >= name.Zxid
	})
}

func (m *realPod) repair() {
	m.t.Helper()
	nonce := m.awaitRepair(agentapi.RepairRequested).Repair.Nonce
	body, err := json.Marshal(agentapi.SignRepair(agentapi.SuperuserDigest(password), "pod-a", agentapi.RepairPermit, nonce))
	require.NoError(m.t, err)
	response, err := http.Post("http://"+m.listen+agentapi.RepairPath, "application/json", bytes.NewReader(body))
	require.NoError(m.t, err)
	require.NoError(m.t, response.Body.Close())
	if response.StatusCode != http.StatusNoContent {
		m.t.Fatal(response.Status)
	}
	if state := m.awaitRepair(""); !state.Blank || !state.Joiner || state.Granted || len(state.MovedAside) != 1 {
		m.t.Fatalf("after the repair: %+v", state)
	}
	m.eventually("it votes", func() bool {
		monitor, err := fourletter.Mntr(m.t.Context(), m.client)
		return err == nil && monitor.Serving() && monitor.ServerState != "observer"
	})
}

func (m *realPod) newestLog() string {
	folder, err := zkfiles.ReadFolder(os.DirFS(m.path("data/version-2")))
	require.NoError(m.t, err)
	return m.path("data/version-2/" + folder.Logs[len(folder.Logs)-1].String())
}

func (m *realPod) connect() *zk.Conn {
	m.t.Helper()
	m.eventually("it opens a session", m.HasSession)
	return zkserver.Connect(m.t, m.Addr)
}

func (m *realPod) create(path string) {
	m.t.Helper()
	client := m.connect()
	defer client.Close()
	zkserver.Create(m.t, client, path)
}

func (m *realPod) expectNode(path string) {
	m.t.Helper()
	client := m.connect()
	defer client.Close()
	_, _, err := client.Get(path)
	require.NoError(m.t, err)
}
