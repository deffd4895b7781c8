package agent

import (
	"context"
	"os"

	"github.com/zkensemble/zookeeper-operator/internal/agent/diagnose"
	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// runServer runs the server until it exits or the context ends, and returns its exit code.
func (a *Agent) runServer(ctx context.Context, probed *probe.Member, configFile string) (int, error) {
	if err := a.setJVMIPFamily(); err != nil {
		return 0, err
	}
	properties, err := readProperties(configFile)
	if err != nil {
		return 0, err
	}
	ended, err := a.watchProgress(ctx, probed)
	if err != nil {
		return 0, err
	}
	server, oomKills := a.diagnosedWith(properties), readMemory().OOMKills
	code, fault, err := a.superviseServer(ctx, probed, server, configFile, properties)
	ended()
	if err != nil {
		return 0, err
	}
	logf("the server exited with code %d", code)
	if fault != nil {
		code = 1 // 137 would suggest a lack of memory
	} else if ctx.Err() == nil {
		served, _ := probed.LastServed()
		server.Log.Served(served)
		fault = new(server.Exited(ctx, diagnose.Exit{Code: code, Answered: probed.Answered(), OOMKills: readMemory().OOMKills - oomKills}))
	}
	if fault != nil && ctx.Err() == nil {
		a.serverFailed(diagnose.WithTreeUsage(*fault, a.launcher.TreeUsage()))
	}
	a.awaitUncommittedBackup(ctx)
	if ctx.Err() != nil && !a.exitsAtOnce.Load() { // after a crash, the container restarts at the same address
		delayShutdown(probed)
	}
	return code, nil
}

// superviseServer returns when the server has exited. fault is set if it was killed because it could never join, or made no progress.
func (a *Agent) superviseServer(
	ctx context.Context, probed *probe.Member, server diagnose.Server, configFile string, properties zkconfig.Properties,
) (code int, fault *agentapi.Diagnosis, err error) {
	running, cancel := context.WithCancel(ctx)
	defer cancel()
	watched := make(chan *agentapi.Diagnosis, 2)
	go func() {
		if stall := a.checkProgress(running, probed, properties); stall != nil {
			if a.health.heap.Exhausted() {
				*stall = diagnose.Exhaustion()
			}
			watched <- stall
			cancel()
		}
	}()
	go func() {
		watched <- a.watchServer(running, probed, server)
		cancel()
	}()
	go logLoading(running, probed)
	code, err = a.launchServer(running, configFile, server.Log.Stream)
	probed.ServerExited()
	cancel()
	select {
	case fault = <-watched:
	case <-ctx.Done(): // a stop does not wait for a request in progress
	}
	return code, fault, err
}

// setJVMIPFamily makes the server listen on the IP family that its peers use. The server binds to its own
// host name, /etc/hosts maps that to all Pod addresses, and Java prefers IPv4 by default.
func (a *Agent) setJVMIPFamily() error {
	if !a.podIP.Is6() {
		return nil
	}
	const flags = "SERVER_JVMFLAGS"
	return os.Setenv(flags, os.Getenv(flags)+" -Djava.net.preferIPv6Addresses=true")
}

// awaitUncommittedBackup waits until a running backup of this disk completes or the container is
// stopped. Otherwise a server in a crash loop would interrupt every such backup.
func (a *Agent) awaitUncommittedBackup(ctx context.Context) {
	sent := make(chan struct{})
	go func() {
		a.uncommittedBackupMu.Lock()
		close(sent)
	}()
	select {
	case <-sent:
	case <-ctx.Done():
	}
}
