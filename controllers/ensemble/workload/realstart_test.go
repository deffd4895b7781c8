package workload_test

import (
	"bytes"
	"context"
	"crypto/tls"
	"crypto/x509"
	"fmt"
	"io"
	"os"
	"strings"
	"sync"
	"sync/atomic"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agent/keys"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

// TestRealServersSpeakTLSWithClients starts real servers with the properties of an ensemble, and
// gives them another certificate and other authorities while they run. It runs where
// ZK_REAL_STARTS=1 is set, as hack/e2e.sh does.
func TestRealServersSpeakTLSWithClients(t *testing.T) {
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts real servers: set ZK_REAL_STARTS=1")
	}
	for _, release := range zkserver.AllReleases {
		t.Run(release, func(t *testing.T) {
			s := startSecure(t, release)
			authorities := map[string]*certs.Authority{}
			clients := map[string]tls.Certificate{}
			for _, name := range []string{"servers", "alice", "bob"} {
				authorities[name], clients[name] = s.client(name)
			}
			s.trusted.AppendCertsFromPEM(authorities["servers"].PEM)
			s.keep(s.issue(authorities["servers"], "first"), authorities["servers"], authorities["alice"])
			s.launch()
			s.await("the server speaks TLS with alice, and not with bob", func() bool {
				return s.shows(clients["alice"]) == "first" && s.shows(clients["bob"]) == ""
			})
			if got := s.shows(tls.Certificate{}); got != "first" {
				t.Errorf("who has no certificate sees %q", got)
			}
			// One file at a time: a server may miss the second of two, and no agent reminds it here.
			next := s.issue(authorities["servers"], "next")
			s.keep(next, authorities["servers"], authorities["alice"])
			s.await("the server shows the next certificate", func() bool { return s.shows(clients["alice"]) == "next" })
			s.keep(next, authorities["servers"], authorities["bob"])
			s.await("the server shows the next certificate to bob, and not to alice", func() bool {
				return s.shows(clients["bob"]) == "next" && s.shows(clients["alice"]) == ""
			})
		})
	}
}

// TestRealServersIgnoreOrRequireCertificates shows the two other values of clientCertificates, and that the
// agent learns what its server shows although it has no certificate.
func TestRealServersIgnoreOrRequireCertificates(t *testing.T) {
	if os.Getenv("ZK_REAL_STARTS") == "" {
		t.Skip("starts real servers: set ZK_REAL_STARTS=1")
	}
	for _, release := range zkserver.AllReleases {
		for asked, others := range map[v1alpha1.ClientCertificates]string{v1alpha1.ClientCertificatesIgnored: "server", v1alpha1.ClientCertificatesRequired: ""} {
			t.Run(release+" "+string(asked), func(t *testing.T) {
				s := startSecure(t, release)
				s.asked, s.keys.Asked = asked, asked == v1alpha1.ClientCertificatesRequired
				ours, alice := s.client("alice")
				_, stranger := s.client("stranger")
				s.trusted.AppendCertsFromPEM(ours.PEM)
				s.keep(s.issue(ours, "server"), ours)
				s.launch()
				s.await("the server speaks TLS with alice", func() bool { return s.shows(alice) == "server" })
				for range 2 { // both protocols
					if got := s.shows(tls.Certificate{}); got != others {
						t.Errorf("who has no certificate sees %q", got)
					}
				}
				for range 2 {
					if got := s.shows(stranger); got != others {
						t.Errorf("a stranger sees %q", got)
					}
				}
				var shown atomic.Bool
				s.keys.Address = fmt.Sprintf("127.0.0.1:%d", s.server.Ports.Secure)
				var following sync.WaitGroup
				ctx, stop := context.WithCancel(t.Context())
				defer following.Wait()
				defer stop()
				following.Go(func() {
					s.keys.Follow(ctx, func(told agentapi.ClientCertificate) { shown.Store(told.Problem == "" && !told.Until.IsZero()) })
				})
				s.await("the agent has seen the certificate", shown.Load)
			})
		}
	}
}

// client is a new authority, and a certificate of it.
func (s *secured) client(name string) (*certs.Authority, tls.Certificate) {
	s.Helper()
	by, err := certs.New("company") // all have one name, as after renewals
	require.NoError(s, err)
	pair := s.issue(by, name)
	certificate, err := tls.X509KeyPair(pair.Certificate, pair.Key)
	require.NoError(s, err)
	return by, certificate
}

// secured is a server that speaks TLS with clients.
type secured struct {
	*testing.T

	asked    v1alpha1.ClientCertificates
	keys     *keys.Clients
	trusted  *x509.CertPool
	protocol uint16 // of the last client
	server   *zkserver.Member
}

func startSecure(t *testing.T, release string) *secured {
	t.Helper()
	return &secured{
		T: t, asked: v1alpha1.ClientCertificatesOptional,
		keys:   &keys.Clients{Mounted: t.TempDir(), Installed: t.TempDir(), Asked: true},
		server: zkserver.NewMember(t, release, ""), trusted: x509.NewCertPool(), protocol: tls.VersionTLS12,
	}
}

func (s *secured) issue(by *certs.Authority, name string) certs.Pair {
	s.Helper()
	pair, err := by.Issue(name, time.Hour, "localhost")
	require.NoError(s, err)
	return pair
}

// keep changes what the server is given.
func (s *secured) keep(pair certs.Pair, authorities ...*certs.Authority) {
	s.Helper()
	var known []byte
	for _, one := range authorities {
		known = append(known, one.PEM...)
	}
	zkserver.WriteFiles(s, s.keys.Mounted, map[string][]byte{agentapi.Certificate: pair.Certificate, agentapi.PrivateKey: pair.Key, agentapi.ClientCAs: known})
	if told := s.keys.Install(); told.Problem != "" {
		s.Fatal(told.Problem)
	}
}

// launch starts the server with what the operator writes, but for places and ports.
func (s *secured) launch() {
	s.Helper()
	in := input(secure)
	in.Ensemble.Spec.Version, in.Ensemble.Spec.TLS.Client.ClientCertificates = s.server.Release, s.asked
	if s.asked == v1alpha1.ClientCertificatesIgnored {
		in.Ensemble.Spec.TLS.Client.ClientCAs = nil
	}
	s.server.Config = strings.ReplaceAll(workload.ConfigOf(in.Ensemble).Properties.Render(), agentapi.TLSDir, s.keys.Installed) +
		fmt.Sprintf("dataDir=%s/data\ndataLogDir=%[1]s/data\nsecureClientPort=%d\ndb.autocreate=true\n", s.server.Dir, s.server.Ports.Secure)
	s.server.Start()
}

// shows is the name in the certificate that the server shows a client to which it speaks, "" where
// it refuses the client.
func (s *secured) shows(client tls.Certificate) string {
	s.Helper()
	s.protocol = tls.VersionTLS12 + tls.VersionTLS13 - s.protocol // both in turn
	config := &tls.Config{MinVersion: s.protocol, MaxVersion: s.protocol, RootCAs: s.trusted, ServerName: "localhost"}
	if client.Certificate != nil {
		config.Certificates = []tls.Certificate{client}
	}
	plain, err := zkserver.Dial(s.Context(), s.server.Ports.Secure)
	if err != nil {
		return ""
	}
	conn := tls.Client(plain, config)
	defer conn.Close()
	if _, err := conn.Write([]byte("srvr")); err != nil {
		return ""
	}
	if answer, _ := io.ReadAll(conn); !bytes.Contains(answer, []byte("Mode: ")) {
		return ""
	}
	return conn.ConnectionState().PeerCertificates[0].Subject.CommonName
}

func (s *secured) await(what string, is func() bool) {
	s.Helper()
	zkserver.Await(s.T, time.Minute, what, is, s.server.Server)
}
