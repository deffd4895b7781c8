package progress

import (
	"bufio"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"syscall"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// process reads /proc, which responds even when the process or its disk does not. See proc(5).
type process int

func (p process) path(name string) string { return filepath.Join("/proc", strconv.Itoa(int(p)), name) }

func (p process) read(name string) string {
	content, _ := os.ReadFile(p.path(name)) // threads and files can end at any time
	return string(content)
}

func (p process) list(dir string) []os.DirEntry {
	entries, _ := os.ReadDir(p.path(dir)) // as above
	return entries
}

func field(content, key string) string {
	_, rest, _ := strings.Cut("\n"+content, "\n"+key+":")
	value, _, _ := strings.Cut(rest, "\n")
	return strings.TrimSpace(value)
}

// isJVM is false for a start script that runs Java as a child, and where /proc lacks file positions.
func (p process) isJVM() bool {
	return p.read("comm") == "java\n" && field(p.read("fdinfo/1"), "pos") != ""
}

// dumpsThreads is false if SIGQUIT would end the process, as with -Xrs.
func (p process) dumpsThreads() bool {
	caught, _ := strconv.ParseUint(field(p.read("status"), "SigCgt"), 16, 64)
	return p.isJVM() && caught&(1<<(syscall.SIGQUIT-1)) != 0
}

// logPosition describes how far the transaction logs among some descriptors are written, and returns their descriptors.
func (p process) logPosition(descriptors []os.DirEntry) (position string, logs []os.DirEntry) {
	var positions []string
	for _, fd := range descriptors {
		target, _ := os.Readlink(p.path("fd/" + fd.Name()))
		if !strings.Contains(target, "/version-2/log.") {
			continue
		}
		info := p.read("fdinfo/" + fd.Name())
		if flags, _ := strconv.ParseUint(field(info, "flags"), 8, 64); flags&syscall.O_ACCMODE != syscall.O_RDONLY {
			positions, logs = append(positions, target, field(info, "pos")), append(logs, fd)
		}
	}
	return strings.Join(positions, " "), logs
}

type thread struct {
	id, name string
	state    string // one letter
	switches string // changes whenever the thread has run
}

func (p process) threads() []thread {
	entries := p.list("task")
	threads := make([]thread, len(entries))
	for i, entry := range entries {
		status := p.read("task/" + entry.Name() + "/status")
		state, _, _ := strings.Cut(field(status, "State"), " ")
		threads[i] = thread{entry.Name(), field(status, "Name"), state, field(status, "voluntary_ctxt_switches") + " " + field(status, "nonvoluntary_ctxt_switches")}
	}
	return threads
}

// checkedPeerPorts returns the ports at which a waiting connection shows a stall. The election listener reads each
// connection's first message before it accepts the next, so idle connections also queue behind a working one.
func checkedPeerPorts(before, after []thread) []uint64 {
	ports := []uint64{agentapi.QuorumPort, agentapi.HandoverPort}
	if hasNotRun("ListenerHandler", before, after) {
		ports = append(ports, agentapi.ElectionPort)
	}
	return ports
}

// peerBacklog counts the connections to the peer ports that the server has not accepted yet.
func (p process) peerBacklog(ports []uint64) (backlog uint64) {
	listeners := p.listeners()
	for _, port := range ports {
		backlog += listeners[port]
	}
	return backlog
}

// Listens reports whether the kernel lists a listener at a port, in the network namespace of a process.
func Listens(pid, port int) bool {
	_, listens := process(pid).listeners()[uint64(port)]
	return listens
}

// listeners returns the backlog of each port that has a listener.
func (p process) listeners() map[uint64]uint64 {
	backlogs := map[uint64]uint64{}
	p.addListeners("net/tcp", backlogs)
	p.addListeners("net/tcp6", backlogs)
	return backlogs
}

func (p process) addListeners(table string, backlogs map[uint64]uint64) {
	file, err := os.Open(p.path(table))
	if err != nil {
		return
	}
	defer file.Close()
	afterColon := func(text string) uint64 {
		_, hex, _ := strings.Cut(text, ":")
		n, _ := strconv.ParseUint(hex, 16, 32)
		return n
	}
	const local, state, queues, listening = 1, 3, 4, "0A"
	lines := bufio.NewScanner(file)
	for lines.Scan(); lines.Scan(); { // the heading, then the listeners, then all connections
		fields := strings.Fields(lines.Text())
		if len(fields) <= queues || fields[state] != listening {
			break
		}
		backlogs[afterColon(fields[local])] += afterColon(fields[queues])
	}
}
