package keys

import (
	"bytes"
	"crypto/ecdsa"
	"crypto/ed25519"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/pavlo-v-chernykh/keystore-go/v4"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
)

func newAuthority(t *testing.T, name string) *certs.Authority {
	t.Helper()
	a, err := certs.New(name)
	if err != nil {
		t.Fatal(err)
	}
	return a
}

func issue(t *testing.T, by *certs.Authority, life time.Duration) certs.Pair {
	t.Helper()
	pair, err := by.Issue("server", life, "localhost")
	if err != nil {
		t.Fatal(err)
	}
	return pair
}

// files are those of a mount.
func files(pair certs.Pair, authorities ...*certs.Authority) map[string]string {
	files := map[string]string{agentapi.Certificate: string(pair.Certificate), agentapi.PrivateKey: string(pair.Key)}
	for _, a := range authorities {
		files[agentapi.ClientCAs] += string(a.PEM)
	}
	return files
}

func newClients(t *testing.T, asked bool) (*Clients, *fakeMount) {
	t.Helper()
	m := &fakeMount{T: t, dir: t.TempDir()}
	return &Clients{Mounted: m.dir, Installed: t.TempDir(), Asked: asked}, m
}

// shows is the certificate that the server reads now.
func (c *Clients) shows(t *testing.T) *x509.Certificate {
	t.Helper()
	file := filepath.Join(c.Installed, agentapi.ClientPair)
	pair, err := tls.LoadX509KeyPair(file, file)
	if err != nil {
		t.Fatal(err)
	}
	text, err := os.ReadFile(file)
	if block, _ := pem.Decode(text); err != nil || block.Type != "PRIVATE KEY" {
		t.Fatalf("the server reads no key of the type %s", block.Type)
	}
	return pair.Leaf
}

// What its owner keeps in any usual form is given to the server in the one that it reads, and
// what cannot be used changes nothing.
func TestCertificatesAreInstalledInTheFormOfTheServer(t *testing.T) {
	t.Parallel()
	c, m := newClients(t, false)
	if told := c.Install(); told.Problem != "tls.crt is missing" || !told.Until.IsZero() || c.shows(t).NotAfter.After(time.Now()) {
		t.Errorf("without a certificate: %+v", told)
	}
	ca := newAuthority(t, "ca")
	good, other := issue(t, ca, time.Hour), issue(t, ca, time.Hour)
	curve := ellipticPair(t)
	shown := func(pair certs.Pair) *x509.Certificate {
		block, _ := pem.Decode(pair.Certificate)
		certificate, err := x509.ParseCertificate(block.Bytes)
		if err != nil {
			t.Fatal(err)
		}
		return certificate
	}
	last := good
	damaged := certs.Pair{Certificate: append(bytes.Clone(other.Certificate), pemOf("CERTIFICATE", []byte("x"))...), Key: other.Key}
	for _, step := range []struct {
		name, problem string
		files         map[string]string
		shows         *certs.Pair
	}{
		{"an RSA key as cert-manager writes it", "", files(good), &good},
		{"no key", "tls.key is missing", map[string]string{agentapi.Certificate: string(other.Certificate)}, nil},
		{"the key of another", "tls: private key does not match", files(certs.Pair{Certificate: other.Certificate, Key: good.Key}), nil},
		{"no PEM", "tls.crt and tls.key cannot be used: ", files(certs.Pair{Certificate: []byte("x"), Key: []byte("y")}), nil},
		{"a damaged certificate behind a good one", "x509: malformed", files(damaged), nil},
		{"two without a line break between them", "only 1 of 3 blocks can be read", files(certs.Pair{
			Certificate: bytes.Join([][]byte{other.Certificate, bytes.TrimSpace(ca.PEM), ca.PEM}, nil), Key: other.Key,
		}), nil},
		{"one that is over", "the certificate expired at", files(issue(t, ca, -time.Second)), nil},
		{"a key that ZooKeeper does not read", "ZooKeeper reads RSA and ECDSA keys only", files(edwardsPair(t)), nil},
		{"an elliptic key", "", files(curve), &curve},
		{"another certificate", "", files(other), &other},
	} {
		m.update(step.files)
		before := c.since
		told := c.Install()
		if !strings.Contains(told.Problem, step.problem) || (told.Problem == "") != (step.problem == "") || c.since.Equal(before) != (step.shows == nil) {
			t.Errorf("%s: installed %t, %+v", step.name, !c.since.Equal(before), told)
		}
		if step.shows != nil {
			last = *step.shows
		}
		if want := shown(last); !c.shows(t).Equal(want) || !c.chain[0].Equal(want) {
			t.Errorf("%s: the server is to show %v", step.name, c.shows(t).Subject)
		}
		if last := c.since; c.Install() != told || !c.since.Equal(last) {
			t.Errorf("%s: it is installed once more", step.name)
		}
	}
}

func pemOf(kind string, der []byte) []byte {
	return pem.EncodeToMemory(&pem.Block{Type: kind, Bytes: der})
}

// ellipticPair is one that was made by openssl, with the key in its own form.
func ellipticPair(t *testing.T) certs.Pair {
	t.Helper()
	own := newPair(t, "curve")
	der, err := x509.MarshalECPrivateKey(own.PrivateKey.(*ecdsa.PrivateKey))
	if err != nil {
		t.Fatal(err)
	}
	return certs.Pair{Certificate: []byte(own.certificate), Key: pemOf("EC PRIVATE KEY", der)}
}

func edwardsPair(t *testing.T) certs.Pair {
	t.Helper()
	public, private, err := ed25519.GenerateKey(rand.Reader)
	if err != nil {
		t.Fatal(err)
	}
	template := &x509.Certificate{NotAfter: time.Now().Add(time.Hour)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	if err != nil {
		t.Fatal(err)
	}
	key, err := x509.MarshalPKCS8PrivateKey(private)
	if err != nil {
		t.Fatal(err)
	}
	return certs.Pair{Certificate: pemOf("CERTIFICATE", der), Key: pemOf("PRIVATE KEY", key)}
}

// An authority and its renewal have one name, and both are known.
func TestAllAuthoritiesOfANameAreKnown(t *testing.T) {
	t.Parallel()
	c, m := newClients(t, true)
	ca, renewed := newAuthority(t, "ca"), newAuthority(t, "ca")
	pair := issue(t, ca, time.Hour)
	known := func() int {
		file, err := os.ReadFile(filepath.Join(c.Installed, agentapi.ClientTrust))
		if err != nil {
			t.Fatal(err)
		}
		store := keystore.New()
		if err := store.Load(bytes.NewReader(file), nil); err != nil {
			t.Fatal(err)
		}
		return len(store.Aliases())
	}
	for _, step := range []struct {
		name, problem string
		files         map[string]string
		known         int
	}{
		{"no authorities", "clientCAs is missing", files(pair), 1}, // of which nobody has a certificate
		{"one", "", files(pair, ca), 1},
		{"one and its renewal", "", files(pair, ca, renewed), 2},
		{"one that is cut off", "clientCAs cannot be used: only 1 of 2 blocks can be read; is a line break missing between two of them?", map[string]string{
			agentapi.Certificate: string(pair.Certificate), agentapi.PrivateKey: string(pair.Key), agentapi.ClientCAs: string(ca.PEM) + string(renewed.PEM[:100]),
		}, 2},
		{"an empty bundle", "clientCAs contains no PEM certificate", map[string]string{
			agentapi.Certificate: string(pair.Certificate), agentapi.PrivateKey: string(pair.Key), agentapi.ClientCAs: "# none",
		}, 2},
		{"the renewal alone", "", files(pair, renewed), 1},
	} {
		m.update(step.files)
		if told := c.Install(); told.Problem != step.problem || known() != step.known {
			t.Errorf("%s: %d are known, %+v", step.name, known(), told)
		}
	}
}

// A server that does not take a renewed certificate is told of once it had time to, and clients
// are told of the one that they see.
func TestAServerThatStaysBehindIsToldOf(t *testing.T) {
	t.Parallel()
	c, m := newClients(t, false)
	c.Watched = true
	ca := newAuthority(t, "ca")
	var reloads atomic.Bool
	var loaded *tls.Certificate
	c.Address = answering(t, &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		if loaded == nil || reloads.Load() {
			file := filepath.Join(c.Installed, agentapi.ClientPair)
			pair, err := tls.LoadX509KeyPair(file, file)
			if err != nil {
				return nil, err
			}
			loaded = &pair
		}
		return loaded, nil
	}})
	next := func(when, problem string, hours int) {
		t.Helper()
		told := c.next(t.Context())
		if left := time.Until(told.Until); told.Problem != problem || left < time.Duration(hours)*time.Hour-time.Minute || left > time.Duration(hours)*time.Hour {
			t.Errorf("%s: %+v", when, told)
		}
	}
	m.update(files(issue(t, ca, time.Hour)))
	next("at first", "", 1)
	m.update(files(issue(t, ca, 2*time.Hour)))
	next("a moment after it was renewed", "", 1)
	c.since = c.since.Add(-2 * reloadWithin)
	next("later", errNotReloaded.Error(), 1)
	reloads.Store(true)
	next("a moment after that", errNotReloaded.Error(), 1)
	c.looked = c.looked.Add(-2 * reloadWithin)
	next("in the end", "", 2)
	c.Watched = false
	m.update(files(issue(t, ca, 3*time.Hour)))
	next("where the server watches nothing", errNotReloaded.Error(), 3)
}

// One that is not up yet is waited for, and one that completes no handshake is told of.
func TestASilentServerIsToldOf(t *testing.T) {
	t.Parallel()
	c, m := newClients(t, false)
	m.update(files(issue(t, newAuthority(t, "ca"), time.Hour)))
	refusing := &tls.Config{MinVersion: tls.VersionTLS12, GetCertificate: func(*tls.ClientHelloInfo) (*tls.Certificate, error) {
		return nil, errors.New("there is none")
	}}
	for _, server := range []struct{ address, problem string }{{"127.0.0.1:1", ""}, {answering(t, refusing), errNoHandshake.Error()}} {
		c.Address = server.address
		c.Install()
		c.since = time.Now().Add(-2 * reloadWithin)
		if told := c.next(t.Context()); told.Problem != server.problem || c.settled {
			t.Errorf("%s: settled %t, %+v", server.address, c.settled, told)
		}
	}
}

// The agent has to get in whatever becomes of the authorities, also after a restart of its container.
func TestTheServerAlwaysAcceptsItsAgent(t *testing.T) {
	t.Parallel()
	first, _ := newClients(t, true)
	for _, bundle := range []string{"", string(newAuthority(t, "company").PEM), "garbage"} {
		c := &Clients{Mounted: first.Mounted, Installed: first.Installed, Asked: true}
		if err := errors.Join(os.WriteFile(filepath.Join(c.Mounted, agentapi.ClientCAs), []byte(bundle), 0o600), c.AdmitAgent()); err != nil {
			t.Fatal(err)
		}
		if told := c.Install(); told.NoAuthority != (bundle == "") {
			t.Errorf("with %.20q it tells %+v", bundle, told)
		}
		if store, err := os.ReadFile(filepath.Join(c.Installed, agentapi.ClientTrust)); !bytes.Contains(store, c.agent.Certificate[0]) {
			t.Errorf("with %.20q the agent is not accepted: %v", bundle, err)
		}
	}
}
