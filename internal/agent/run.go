package agent

import (
	"context"
	"crypto/tls"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"net"
	"net/http"
	"net/netip"
	"os"
	"os/exec"
	"os/signal"
	"strings"
	"sync"
	"sync/atomic"
	"syscall"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/catchup"
	"github.com/zkensemble/zookeeper-operator/internal/agent/keys"
	"github.com/zkensemble/zookeeper-operator/internal/agent/metrics"
	"github.com/zkensemble/zookeeper-operator/internal/agent/prepare"
	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agent/resolve"
	"github.com/zkensemble/zookeeper-operator/internal/agent/supervise"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// settings are the flags and the environment of the command run.
type settings struct {
	prepare.Options
	access
	archive    archivePort
	volumes    volumes
	moving     sync.Mutex   // held while a backup is on its way
	rescuing   sync.Mutex   // held while what no quorum vouches for is sent
	pid        atomic.Int64 // of the server, once it runs
	prove      func(ctx context.Context, addr string) error
	keys       keys.Keys
	quorumTLS  zkconfig.QuorumTLS
	clients    keys.Clients
	clientTLS  bool
	family     string
	podIP      netip.Addr
	listen     string
	metrics    string
	backups    string
	clientAddr string
	resolvConf string
	server     string
}

const (
	// mountInterval is how often mounts are read again while the member waits
	// for something in them.
	mountInterval = time.Second
	// roomInterval is how often work that reads or copies all the data is tried again.
	roomInterval = 15 * time.Second
	// reminderInterval is how often the log repeats what is waited for.
	reminderInterval = 30 * time.Second
)

func parseSettings(args []string) (*settings, error) {
	s := &settings{Options: prepare.Options{PodName: os.Getenv(agentapi.EnvPodName), PodUID: os.Getenv(agentapi.EnvPodUID), AnyServes: anyServes}}
	s.prove, s.JVMFlags = s.proveCommit, os.Getenv(agentapi.EnvJVMFlags)
	flags := flag.NewFlagSet("run", flag.ContinueOnError)
	s.addFlags(flags)
	s.archive.addFlags(flags)
	flags.BoolVar(&s.TLSOnly, agentapi.FlagTLSOnly, false, "the server takes plain text on the loopback alone")
	flags.Int64Var(&s.IDOffset, agentapi.FlagIDOffset, 1, "server id minus Pod ordinal")
	flags.StringVar(&s.HostSuffix, agentapi.FlagHostSuffix, "", "what follows the Pod's name in its host name")
	flags.Func(agentapi.FlagLife, "the life for which the Pod was made (default: the first)", func(text string) (err error) {
		s.Life, err = agentapi.ParseLife(text)
		return err
	})
	flags.StringVar(&s.family, agentapi.FlagIPFamily, "", "IPv4 or IPv6: which address in POD_IP the others dial (default: the first)")
	flags.StringVar(&s.DataDir, agentapi.FlagDataDir, agentapi.DataDir, "data volume")
	flags.StringVar(&s.LogDir, agentapi.FlagLogDir, "", "volume of the transaction log (default: the data volume)")
	flags.StringVar(&s.ConfigDir, "config-dir", agentapi.ConfigDir, "mount of the checked zoo.cfg")
	flags.StringVar(&s.MembersDir, "members-dir", agentapi.MembersDir, "mount of the members record")
	flags.StringVar(&s.FormationDir, "formation-dir", agentapi.FormationDir, "mount of the formation record")
	flags.StringVar(&s.SuperuserDir, "superuser-dir", agentapi.SuperuserDir, "mount of the super-user's digest")
	flags.StringVar(&s.StateDir, "state-dir", agentapi.StateDir, "directory that lives as long as the Pod")
	flags.TextVar(&s.quorumTLS, agentapi.FlagQuorumTLS, zkconfig.QuorumPlain, "how the server speaks with the others: Plain, Accept, Speak or Only")
	flags.StringVar(&s.keys.Staged, "staged-tls-dir", agentapi.StagedTLSDir, "mount of the keys and certificates")
	flags.BoolVar(&s.clientTLS, agentapi.FlagClientTLS, false, "the server speaks TLS with clients as well")
	flags.BoolVar(&s.clients.Asked, agentapi.FlagClientCAs, false, "clients are asked for certificates")
	flags.StringVar(&s.clients.Mounted, "client-tls-dir", agentapi.ClientTLSDir, "mount of the certificate for clients")
	flags.StringVar(&s.keys.Installed, "tls-dir", agentapi.TLSDir, "directory in memory from which the server reads them")
	flags.StringVar(&s.listen, "listen", fmt.Sprintf(":%d", agentapi.AgentPort), "address for probes and for the operator")
	flags.StringVar(&s.metrics, "metrics-listen", fmt.Sprintf(":%d", agentapi.MetricsPort), "address for Prometheus")
	flags.StringVar(&s.backups, "backup-listen", fmt.Sprintf("127.0.0.1:%d", agentapi.BackupPort), "address for backups, on the loopback")
	flags.StringVar(&s.clientAddr, "client-addr", fmt.Sprintf("127.0.0.1:%d", agentapi.ClientPort), "address at which the server answers four-letter words")
	flags.StringVar(&s.resolvConf, "resolv-conf", "/etc/resolv.conf", "file with the name servers; empty: do not wait for names")
	flags.StringVar(&s.server, "server", "zkServer.sh", "program that starts the server")
	if err := flags.Parse(args); err != nil {
		return nil, fmt.Errorf("%w: %w", fs.ErrInvalid, err)
	}
	if s.LogDir == "" {
		s.LogDir = s.DataDir
	}
	return s, s.complete()
}

func (s *settings) complete() (err error) {
	if s.PodName == "" || s.PodUID == "" || s.HostSuffix == "" {
		return fmt.Errorf("%w: POD_NAME, POD_UID and --host-suffix are required", fs.ErrInvalid)
	}
	if s.podIP, err = agentapi.AddressOf(s.family, strings.Split(os.Getenv(agentapi.EnvPodIP), ",")); err != nil {
		return fmt.Errorf("%w: POD_IP: %w", fs.ErrInvalid, err)
	}
	s.keys.Election = netip.AddrPortFrom(s.podIP, agentapi.ElectionPort).String()
	s.clients.Installed, s.clients.Address = s.keys.Installed, fmt.Sprintf("127.0.0.1:%d", agentapi.SecurePort)
	quorum := s.quorumTLS != zkconfig.QuorumPlain
	watchable := keys.Watchable(quorum, s.clientTLS)
	if !watchable {
		logf("no inotify instance is left on the node (fs.inotify.max_user_instances): the server takes new keys and certificates only when it is restarted")
	}
	if s.clients.Watched = watchable; quorum {
		s.Further = s.keys.Properties(s.quorumTLS, watchable)
	}
	if s.server, err = exec.LookPath(s.server); err != nil {
		return fmt.Errorf("%w: %w", fs.ErrInvalid, err)
	}
	return nil
}

// runMember returns the exit code of the server.
func runMember(ctx context.Context, args []string) (int, error) {
	s, err := parseSettings(args)
	if err != nil {
		return 0, err
	}
	if err := s.prepareAccess(); err != nil {
		return 0, err
	}
	if err := s.serveTunnel(ctx); err != nil {
		return 0, err
	}
	probed := s.probed() //nolint:contextcheck // Answers are shared by all who ask, so no context of one of them ends them.
	if err := serve(ctx, s.listen, s.withDNSReport(ctx, probed.Handler())); err != nil {
		return 0, err
	}
	if err := serve(ctx, s.metrics, s.measured(probed)); err != nil {
		logf("no metrics: %v", err) // a member serves clients without them
	}
	if err := s.serveBackups(ctx); err != nil {
		logf("no backups: %v", err) // nor does it need these
	}
	if err := s.serveArchive(ctx, probed.State); err != nil {
		logf("no archive: %v", err)
	}
	// Until the server runs, the signals only end the context below; from then
	// on they kill the server. Nothing is lost in between: the channel keeps one.
	stop := make(chan os.Signal, 1)
	signal.Notify(stop, syscall.SIGTERM, syscall.SIGINT)
	ctx, cancel := signal.NotifyContext(ctx, syscall.SIGTERM, syscall.SIGINT)
	defer cancel()

	s.serveClients(ctx, probed)
	configFile, err := s.makeReady(ctx, probed)
	if ctx.Err() != nil {
		logf("told to stop before the server was started")
		return 0, nil
	}
	if err != nil {
		return 0, err
	}
	probed.Update(func(state *agentapi.State) {
		state.Phase, state.Waiting, state.Credentials = agentapi.Running, "", s.credentials
	})
	if s.quorumTLS != zkconfig.QuorumPlain {
		go s.keys.Follow(ctx, func(seen agentapi.Certificates) {
			probed.Update(func(state *agentapi.State) { state.Quorum = &seen })
		}, func(err error) { logf("install certificates: %v", err) })
	}
	s.delayReadiness(ctx, probed)
	if err := s.tellFamily(); err != nil {
		return 0, err
	}
	go logLoading(ctx, probed)
	code, err := supervise.Run([]string{s.server, "start-foreground", configFile}, stop, func(pid int) { s.pid.Store(int64(pid)) })
	if err == nil {
		logf("the server ended with exit code %d", code)
	}
	s.letSave(ctx)
	if ctx.Err() != nil { // after a crash, the container restarts at the same address
		delayShutdown(probed)
	}
	return code, err
}

// probed is the member as the kubelet and the operator see it.
func (s *settings) probed() (probed *probe.Member) {
	disk := &survey{stamp: s.Stamp, read: s.Survey}
	catchUp := &catchup.Detector{QuorumPorts: []int{agentapi.QuorumPort, agentapi.HandoverPort}}
	probed = probe.NewMember(s.clientAddr, s.PodUID, func(state *agentapi.State) {
		state.Saved, state.ConfigVersion = prepare.Saved(s.DataDir), prepare.ConfigVersion(s.DataDir)
		state.Free = s.Free()
		if !probed.Idle() {
			catchUp.Reset()
			return
		}
		state.Disk, state.Diagnosis = disk.tell(time.Now()), catchUp.Diagnose(int(s.pid.Load()), time.Now())
	})
	return probed
}

// tellFamily has the server listen where the others dial. It listens at the address of its own name,
// for which /etc/hosts has all of the Pod's, and of those Java takes IPv4 unless it is told otherwise.
func (s *settings) tellFamily() error {
	if !s.podIP.Is6() {
		return nil
	}
	const flags = "SERVER_JVMFLAGS"
	return os.Setenv(flags, os.Getenv(flags)+" -Djava.net.preferIPv6Addresses=true")
}

// letSave keeps the agent running until a backup of this disk is sent, or the container is told to
// stop. A server that ends at every start would cut it off otherwise.
func (s *settings) letSave(ctx context.Context) {
	sent := make(chan struct{})
	go func() {
		s.rescuing.Lock()
		close(sent)
	}()
	select {
	case <-sent:
	case <-ctx.Done():
	}
}

// serveClients gives the server what clients are shown, now and whenever it changes.
func (s *settings) serveClients(ctx context.Context, probed *probe.Member) {
	if !s.clientTLS {
		return
	}
	tell := func(shown agentapi.ClientCertificate) {
		probed.Update(func(state *agentapi.State) { state.Client = &shown })
	}
	tell(s.clients.Install())
	go s.clients.Follow(ctx, tell)
}

// measured answers Prometheus.
func (s *settings) measured(probed *probe.Member) http.Handler {
	return metrics.Source{Member: probed, DataDir: s.DataDir, LogDir: s.LogDir, PID: func() int { return int(s.pid.Load()) }}.Handler()
}

// makeReady returns when the server may be started.
func (s *settings) makeReady(ctx context.Context, probed *probe.Member) (configFile string, err error) {
	result, err := s.prepare(ctx, probed)
	if err != nil {
		return "", err
	}
	if s.resolvConf == "" {
		return result.ConfigFile, nil
	}
	names, err := resolve.FromFile(s.resolvConf)
	if err != nil {
		return "", err
	}
	names.Report = func(reason string) { wait(probed, reason) }
	return result.ConfigFile, names.Wait(ctx, result.Host, s.podIP)
}

// prepare tries until nothing is missing any more.
func (s *settings) prepare(ctx context.Context, probed *probe.Member) (prepare.Result, error) {
	var said string
	var when time.Time
	for {
		result, err := s.prepareOnce(ctx)
		missing, isMissing := errors.AsType[*prepare.WaitError](err)
		if !isMissing {
			if err == nil {
				announce(probed, result)
			}
			return result, err
		}
		record(probed, result)
		if missing.Reason != said || time.Since(when) >= reminderInterval {
			said, when = missing.Reason, time.Now()
			wait(probed, said)
		}
		pause := mountInterval
		if errors.Is(err, prepare.ErrNoRoom) || errors.Is(err, prepare.ErrLimits) {
			pause = roomInterval
		}
		select {
		case <-ctx.Done():
			return prepare.Result{}, context.Cause(ctx)
		case <-time.After(pause):
		}
	}
}

// prepareOnce prepares the volumes once what the server speaks TLS with is installed.
func (s *settings) prepareOnce(ctx context.Context) (prepare.Result, error) {
	if s.quorumTLS != zkconfig.QuorumPlain {
		if _, err := s.keys.Install(); errors.Is(err, keys.ErrMissing) {
			return prepare.Result{}, &prepare.WaitError{Reason: err.Error()}
		} else if err != nil {
			return prepare.Result{}, err
		}
	}
	return s.volumes.prepare(ctx, s.Options)
}

func wait(probed *probe.Member, reason string) {
	logf("waiting: %s", reason)
	probed.Update(func(state *agentapi.State) { state.Phase, state.Waiting = agentapi.Waiting, reason })
}

func announce(probed *probe.Member, r prepare.Result) {
	logf("server %d: blank=%t granted=%t joiner=%t list=%s", r.ID, r.Blank, r.Granted, r.Joiner, r.List)
	for _, path := range r.MovedAside {
		logf("kept, but not used: %s", path)
	}
	record(probed, r)
	probed.Update(func(state *agentapi.State) { state.Phase, state.Waiting = agentapi.Preparing, "" })
}

func record(probed *probe.Member, r prepare.Result) {
	probed.Update(func(state *agentapi.State) {
		state.ID, state.Blank, state.Granted, state.AwaitsBackup = r.ID, r.Blank, r.Granted, r.AwaitsBackup
		state.Joiner, state.List, state.MovedAside, state.PlaintextOpen = r.Joiner, r.List, r.MovedAside, r.PlaintextOpen
	})
}

// serve answers short requests until the process ends.
func serve(ctx context.Context, address string, handler http.Handler) error {
	return listen(ctx, address, &http.Server{Handler: handler, ReadHeaderTimeout: headTimeout, ReadTimeout: 5 * time.Second, WriteTimeout: 10 * time.Second})
}

// headTimeout is how long whoever asks may take to say what for.
const headTimeout = 2 * time.Second

// listen answers requests until the process ends.
func listen(ctx context.Context, address string, server *http.Server) error {
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", address)
	if err != nil {
		return err
	}
	server.MaxHeaderBytes = 4 << 10
	server.SetKeepAlivesEnabled(false)
	room := net.Listener(&crowded{Listener: listener, most: visitors})
	if server.TLSConfig != nil {
		room = tls.NewListener(&crowded{Listener: listener, most: tunnelVisitors}, server.TLSConfig)
	}
	go func() {
		if err := server.Serve(room); err != nil {
			logf("no longer answering at %s: %v", address, err)
		}
	}()
	return nil
}
