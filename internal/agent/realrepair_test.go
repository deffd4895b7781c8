package agent

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strconv"
	"strings"
	"syscall"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// TestRealServersAreRepaired runs three agents with real servers. A member whose log was emptied must
// not form a quorum with a stale one, because that would lose an acknowledged write.
func TestRealServersAreRepaired(t *testing.T) {
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts real servers: set ZK_REAL_STARTS=1")
	}
	for _, release := range zkserver.Releases {
		t.Run(release, func(t *testing.T) {
			all := newRealEnsemble(t, release)
			emptied, stale, intact := all[0], all[1], all[2]
			intact.create("/before")
			stale.kill()
			emptied.awaitServing()
			emptied.create("/acknowledged")
			emptied.awaitWatermark()
			log := emptied.newestLog()
			emptied.must(os.Truncate(log, 0))
			intact.kill() // the other server deletes its empty log when it loses the quorum
			emptied.kill()

			emptied.launch()
			stale.launch()
			if state := emptied.awaitRepair(agentapi.RepairRequested); state.Diagnosis.Reason != agentapi.IncompleteLog || !strings.Contains(state.Diagnosis.Message, filepath.Dir(log)) {
				t.Fatalf("got %+v", state.Diagnosis)
			}
			stale.eventually("the stale server has loaded its data", func() bool { return strings.Contains(stale.logged(), "has loaded its data") })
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
			stale.kill()
			file, err := os.OpenFile(stale.newestLog(), os.O_WRONLY, 0)
			stale.must(err)
			stale.must(second(file.Write(make([]byte, 4096))))
			stale.must(file.Close())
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
				m.kill()
			}
			for _, m := range all {
				m.write("data/version-2/log.ff00000001", "", 0o600) // as a full volume leaves it
				m.launch()
			}
			for _, m := range all {
				m.expectNode("/last")
				m.must(m.compare(load))
			}
		})
	}
}

// realPod is an agent with a real server.
type realPod struct {
	*pod
	ordinal int
	agent   *exec.Cmd
	flags   []string // of the agent
}

// realSpec describes the members of a test.
type realSpec struct {
	release     string
	properties  string
	shell       string // runs before the start script
	unprotected bool
}

// configure returns the members of a new ensemble and their server list, and starts nothing.
func (s realSpec) configure(tb testing.TB, count int) (all []*realPod, list string) {
	tb.Helper()
	script := zkserver.StartScript(tb, s.release)
	for i := range count {
		m, ports := &realPod{pod: newPod(tb), ordinal: i}, zkserver.FreePorts(tb)
		if s.unprotected {
			m.flags = []string{"--" + agentapi.FlagReplayProtection + "=false"}
		}
		m.client = fmt.Sprint("127.0.0.1:", ports.Client)
		list += fmt.Sprintf("server.%d=127.0.0.1:%d:%d:participant;%s\n", i+1, ports.Quorum, ports.Election, m.client)
		m.write("superuser/digest", agentapi.SuperuserDigest(password), 0o600)
		m.write("config/zoo.cfg", "dataDir="+m.path("data")+"\ntickTime=1000\ninitLimit=20\nsyncLimit=10\nstandaloneEnabled=false\nreconfigEnabled=true\n"+
			"db.autocreate=false\nadmin.enableServer=false\npreAllocSize=64\n4lw.commands.whitelist=srvr,mntr,ruok\n"+s.properties, 0o644)
		m.write("server", fmt.Sprintf("#!/bin/sh\necho $$ >>%s\n%s\nexec %s \"$@\"\n", m.path("pids"), s.shell, script), 0o755)
		tb.Cleanup(m.kill)
		all = append(all, m)
	}
	for _, m := range all {
		m.write("formation/servers", list, 0o644)
		m.write("formation/state", "open", 0o644)
	}
	return all, list
}

// start returns when all members serve.
func (s realSpec) start(tb testing.TB, count int) []*realPod {
	tb.Helper()
	all, list := s.configure(tb, count)
	for _, m := range all {
		m.launch()
	}
	for _, m := range all {
		m.awaitServing()
		m.write("formation/state", "closed", 0o644)
		m.write("members/membership", list+"version=100000000\n", 0o644)
	}
	return all
}

func newRealEnsemble(t *testing.T, release string) []*realPod {
	t.Helper()
	return realSpec{release: release}.start(t, 3)
}

// serverPIDs returns the process ID of each start of the server.
func (m *realPod) serverPIDs() []string {
	pids, err := os.ReadFile(m.path("pids"))
	m.must(err)
	return strings.Fields(string(pids))
}

func (m *realPod) serverPID() int {
	pids := m.serverPIDs()
	pid, err := strconv.Atoi(pids[len(pids)-1])
	m.must(err)
	return pid
}

func (m *realPod) signalServer(signal syscall.Signal) { m.must(syscall.Kill(m.serverPID(), signal)) }

func (m *realPod) must(err error) {
	if m.t.Helper(); err != nil {
		m.t.Fatal(err)
	}
}

func (m *realPod) launch() {
	m.agent = exec.Command(os.Args[0], "run", "--host-suffix=zk-servers.ns.svc", "--data-dir="+m.path("data"), "--config-dir="+m.path("config"),
		"--members-dir="+m.path("members"), "--formation-dir="+m.path("formation"), "--superuser-dir="+m.path("superuser"), "--state-dir="+m.path("state"),
		"--listen="+m.listen, "--metrics-listen="+m.metrics, "--backup-listen=127.0.0.1:0", "--client-addr="+m.client, "--resolv-conf=", "--server="+m.path("server"))
	m.agent.Args = append(m.agent.Args, m.flags...)
	m.agent.Env = append(os.Environ(), asAgent+"=1", fmt.Sprint("POD_NAME=zk-", m.ordinal), "POD_UID=pod-a", "POD_IP=127.0.0.1")
	log, err := os.Create(m.path("log"))
	m.must(err)
	defer log.Close()
	m.agent.Stdout, m.agent.Stderr = log, log
	m.must(m.agent.Start())
}

// kill stops the agent, which kills its server at once.
func (m *realPod) kill() {
	if m.agent != nil {
		_ = m.agent.Process.Signal(syscall.SIGTERM) // it may have exited
		_ = m.agent.Wait()
		m.agent = nil
	}
}

func (m *realPod) eventually(what string, is func() bool) {
	m.t.Helper()
	defer func() {
		if m.t.Failed() {
			log := m.logged()
			m.t.Log(log[max(0, len(log)-4000):])
		}
	}()
	zkserver.Await(m.t, 90*time.Second, fmt.Sprintf("zk-%d: %s", m.ordinal, what), is)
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
	m.must(err)
	response, err := http.Post("http://"+m.listen+agentapi.RepairPath, "application/json", bytes.NewReader(body))
	m.must(err)
	m.must(response.Body.Close())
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
	m.must(err)
	return m.path("data/version-2/" + folder.Logs[len(folder.Logs)-1].String())
}

func (m *realPod) connect() *zk.Conn {
	m.t.Helper()
	m.eventually("it opens a session", func() bool {
		address := netip.MustParseAddrPort(m.client)
		return zkserver.HasSession(m.t.Context(), int(address.Port()))
	})
	client, _, err := zk.Connect([]string{m.client}, 20*time.Second, zk.WithLogger(quiet{}))
	m.must(err)
	return client
}

func (m *realPod) create(path string) {
	m.t.Helper()
	client := m.connect()
	defer client.Close()
	m.must(second(client.Create(path, nil, 0, anyone)))
}

func (m *realPod) expectNode(path string) {
	m.t.Helper()
	client := m.connect()
	defer client.Close()
	_, _, err := client.Get(path)
	m.must(err)
}
