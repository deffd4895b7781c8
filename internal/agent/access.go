package agent

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"strings"
	"syscall"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agent/sasl"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/mount"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/tunnel"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// access is who may use the server.
type access struct {
	tunnel      string // address
	required    string // schemes
	sasl        string
	saslDir     string
	principal   string
	credentials string // for [member.State]
}

func (a *access) addFlags(flags *flag.FlagSet) {
	flags.StringVar(&a.tunnel, agentapi.FlagTunnel, "", "address at which the operator is let through to the server")
	flags.StringVar(&a.required, agentapi.FlagRequire, "", "schemes of which a client needs one, such as sasl,x509")
	flags.StringVar(&a.sasl, agentapi.FlagSASL, "", "how clients log in: users or kerberos")
	flags.StringVar(&a.principal, agentapi.FlagPrincipal, "", "the server's principal in Kerberos")
	flags.StringVar(&a.saslDir, "sasl-dir", agentapi.SASLDir, "mount of the users, or of the keytab")
}

// prepareAccess gives the server the files and properties by which it knows clients.
func (s *settings) prepareAccess() error {
	set := func(key, value string) { s.Further = append(s.Further, zkconfig.Property{Key: key, Value: value}) }
	if s.required != "" {
		set("enforce.auth.enabled", "true")
		set("enforce.auth.schemes", s.required)
		if err := s.clients.AdmitAgent(); err != nil {
			return err
		}
	}
	if s.sasl == "" {
		return nil
	}
	var config string
	files := sasl.Read(s.saslDir)
	switch s.sasl {
	case agentapi.SASLUsers:
		var leftOut error
		if config, leftOut = sasl.Users(files); leftOut != nil {
			logf("not all users can log in: %v", leftOut)
		}
		set("fips-mode", "false") // in which releases after 3.9.5 refuse DIGEST-MD5
	case agentapi.SASLKerberos:
		config = sasl.Kerberos(s.saslDir, s.principal, s.PodName+"."+s.HostSuffix)
	default:
		return fmt.Errorf("%w: --%s=%s", fs.ErrInvalid, agentapi.FlagSASL, s.sasl)
	}
	s.credentials = agentapi.CredentialsHash(s.superuserDigest(), files)
	set("authProvider.sasl", "org.apache.zookeeper.server.auth.SASLAuthenticationProvider")
	return os.WriteFile(filepath.Join(s.keys.Installed, agentapi.JAAS), []byte(config), 0o600)
}

// dialServer connects to the server in plain text, or with the agent's certificate where a session
// needs credentials.
func (s *settings) dialServer(ctx context.Context, purpose tunnel.Purpose) (net.Conn, error) {
	if purpose == tunnel.Word || s.required == "" {
		return new(net.Dialer).DialContext(ctx, "tcp", s.clientAddr)
	}
	conn, err := s.clients.Dial(ctx)
	if err != nil && !errors.Is(err, syscall.ECONNREFUSED) {
		logf("no TLS with the server: %v", err)
	}
	return conn, err
}

// proveCommit has the ensemble commit something through the server.
func (s *settings) proveCommit(ctx context.Context, addr string) error {
	client := zkclient.Client{Dial: func(ctx context.Context, _ string, purpose tunnel.Purpose) (net.Conn, error) {
		return s.dialServer(ctx, purpose)
	}}
	return client.ProveCommit(ctx, addr)
}

// superuserDigest is the one that is mounted now, "" where there is none.
func (s *settings) superuserDigest() string {
	digest, _ := os.ReadFile(filepath.Join(mount.Dir(s.SuperuserDir), agentapi.Digest))
	return strings.TrimSpace(string(digest))
}

// tunnelVisitors is how many connections the tunnel keeps. One that speaks TLS needs more memory than others.
const tunnelVisitors = 64

// serveTunnel lets the operator through to the server, until the process ends.
func (s *settings) serveTunnel(ctx context.Context) error {
	if s.tunnel == "" {
		return nil
	}
	listener, err := new(net.ListenConfig).Listen(ctx, "tcp", s.tunnel)
	if err != nil {
		return err
	}
	go func() {
		for room := (&crowded{Listener: listener, most: tunnelVisitors}); ; {
			conn, err := room.Accept()
			if err != nil { // as where the node has no file left
				logf("accept at %s: %v", s.tunnel, err)
				<-time.After(time.Second)
				continue
			}
			go tunnel.Serve(ctx, conn, s.superuserDigest(), s.dialServer)
		}
	}()
	return nil
}
