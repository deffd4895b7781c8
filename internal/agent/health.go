package agent

import (
	"cmp"
	"context"
	"errors"
	"os"
	"strconv"
	"strings"
	"sync/atomic"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/catchup"
	"github.com/zkensemble/zookeeper-operator/internal/agent/cgroup"
	"github.com/zkensemble/zookeeper-operator/internal/agent/diagnose"
	"github.com/zkensemble/zookeeper-operator/internal/agent/metrics"
	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agent/repair"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/fourletter"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// health is what the agent knows about the failures and the memory of its server.
type health struct {
	heap        metrics.Heap
	coverage    logCoverage
	truncated   truncatedLog
	election    closedPort
	current     atomic.Pointer[agentapi.Diagnosis] // of this container's server
	exhaustion  atomic.Pointer[string]
	lastFailure atomic.Pointer[agentapi.Failure]
}

// watchInterval is how often a server that does not serve is examined.
const watchInterval = time.Second

// reportHealth adds the memory usage and the causes of failures to a state.
func (a *Agent) reportHealth(probed *probe.Member, state *agentapi.State) {
	memory := readMemory()
	state.Usage.Memory, state.Usage.MemoryLimit = memory.Used, memory.Limit
	state.Usage.HeapLive, state.Usage.HeapMax = a.health.heap.Estimate()
	state.Exhaustion = a.exhaustion()
	state.LastFailure, state.Tree = a.health.lastFailure.Load(), a.launcher.TreeUsage()
	state.DeletedFiles, state.RefusedClient = a.deletedFiles(), a.launcher.RefusedClient()

	_, serving := probed.LastServed()
	state.ElectionPortClosed = a.health.election.observe(serving && a.refusesVotes(), time.Now())
	if serving {
		state.Epoch = a.diagnosed().CurrentEpoch()
	} else {
		state.Diagnosis = cmp.Or(a.health.current.Load(), state.Diagnosis)
	}
}

// exhaustion describes an exhausted heap, or returns "". It keeps its first text, because each change is a write to the API server.
func (a *Agent) exhaustion() string {
	if !a.health.heap.Exhausted() {
		a.health.exhaustion.Store(nil)
		return ""
	}
	text := cmp.Or(a.health.exhaustion.Load(), new(diagnose.WithTreeUsage(diagnose.Exhaustion(), a.launcher.TreeUsage()).Message))
	a.health.exhaustion.Store(text)
	return *text
}

func readMemory() cgroup.Memory { return cgroup.ReadMemory(os.DirFS("/")) }

// diagnosed describes the volumes for a diagnosis.
func (c *Config) diagnosed() diagnose.Server {
	return diagnose.Server{DataDir: c.DataDir, LogDir: c.LogDir, Log: new(diagnose.Log)}
}

// diagnosedWith adds the limits from the server's zoo.cfg.
func (c *Config) diagnosedWith(properties zkconfig.Properties) diagnose.Server {
	server := c.diagnosed()
	server.Limits, server.InitLimit = agentapi.LimitsOf(c.JVMFlags, properties.Get), ticks(properties, "initLimit")
	return server
}

func readProperties(configFile string) (zkconfig.Properties, error) {
	content, err := os.ReadFile(configFile)
	if err != nil {
		return nil, err
	}
	return zkconfig.Parse(string(content))
}

// ticks returns a property multiplied by tickTime.
func ticks(properties zkconfig.Properties, key string) time.Duration {
	number := func(key string) time.Duration {
		text, _ := properties.Get(key)
		n, _ := strconv.Atoi(strings.TrimSpace(text)) // without it the server does not start
		return time.Duration(n)
	}
	return number(key) * number("tickTime") * time.Millisecond
}

// watchServer diagnoses the server while it does not serve. It returns a fault that only a repair
// can cure, or nil when the context ends.
func (a *Agent) watchServer(ctx context.Context, probed *probe.Member, server diagnose.Server) *agentapi.Diagnosis {
	sockets := &catchup.Detector{QuorumPorts: []int{agentapi.QuorumPort, agentapi.HandoverPort}}
	watcher := &diagnose.Watcher{
		Server:       server,
		LeaderSocket: func() string { return sockets.LeaderSocket(int(a.pid.Load())) },
		QuorumEpoch:  func(ctx context.Context) int64 { return diagnose.QuorumEpoch(ctx, a.Voters(), a.serverID()) },
	}
	for {
		select {
		case <-ctx.Done():
			return nil
		case <-time.After(watchInterval):
		}
		// The kubelet's probes notice when a server stops serving, so a healthy one gets no further requests.
		var err error
		if _, serving := probed.LastServed(); !serving && probed.Answered() {
			_, err = probed.Monitor()
		}
		served, serving := probed.LastServed()
		watcher.Served(served)
		if serving {
			a.health.current.Store(nil)
		}
		if serving || !errors.Is(err, fourletter.ErrNotServing) {
			continue
		}
		d := watcher.NotServing(ctx, time.Now())
		if d != nil && repair.Repairable(d.Reason) {
			return d
		}
		if before := a.health.current.Swap(d); d != nil && (before == nil || *before != *d) {
			logf("the server does not serve: %s", d.TerminationMessage())
		}
	}
}

func (c *Config) serverID() int64 {
	_, ordinal := c.statefulSet()
	return c.IDOffset + int64(ordinal)
}

// serverFailed records an unrequested exit, and has the next start request a repair if that cures it.
func (a *Agent) serverFailed(d agentapi.Diagnosis) {
	if repair.Repairable(d.Reason) {
		if err := repair.Note(a.DataDir, d); err != nil {
			logf("cannot request a repair: %v", err)
		}
		d.Message += "; the member needs a repair: run kubectl zk why for the next step"
	}
	a.health.current.Store(&d)
	a.health.lastFailure.Store(a.recordFailure(d))
}
