package keys

import (
	"bytes"
	"cmp"
	"context"
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/pem"
	"errors"
	"fmt"
	"io/fs"
	"net"
	"os"
	"path/filepath"
	"slices"
	"time"

	"github.com/pavlo-v-chernykh/keystore-go/v4"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/mount"
)

// Clients gives the server the certificate that it shows to clients, and the authorities of
// theirs.
//
// No certificate keeps a server from running: the other members need its vote, and clients can
// turn to another one, or to the port without TLS. So what cannot be used changes nothing, and
// a server that never had anything begins with a certificate that nobody accepts.
type Clients struct {
	// Mounted is the mount of what its owner keeps in a Secret, and of the authorities.
	Mounted string
	// Installed is the directory in which the server reads it. It is in memory.
	Installed string
	// Address is where the server speaks TLS with clients.
	Address string
	// Asked says that clients are asked for certificates.
	Asked bool
	// Watched says that the server learns of changes to its files, see [Watchable].
	Watched bool

	agent   *tls.Certificate    // see [Clients.AdmitAgent], nil without it
	chain   []*x509.Certificate // that the server is to show
	shown   []*x509.Certificate // that it showed last
	since   time.Time           // when a file was changed last, or the server was not up
	looked  time.Time           // when the server was asked last
	trusts  bool                // the server was given authorities
	settled bool                // the server shows what it is to
	invalid error               // why the mounted files cannot be used
	behind  error               // why it does not
	frozen  error               // why it takes nothing anew
}

// reloadWithin is how long a server may take to show another certificate, and how often one that
// took longer is asked.
const reloadWithin = time.Minute

var (
	errNotReloaded = errors.New("the server has not reloaded its certificates, and uses the previous ones until it restarts")
	errNoHandshake = errors.New(agentapi.HandshakeFails)
)

// Install gives the server what is mounted, in the forms that it reads, and returns what clients
// are shown.
func (c *Clients) Install() agentapi.ClientCertificate { return c.status(c.install()) }

// status says what clients are shown.
func (c *Clients) status(problem error) (told agentapi.ClientCertificate) {
	if c.shown != nil && !isPlaceholder(c.shown) {
		first := slices.MinFunc(c.shown, func(a, b *x509.Certificate) int { return a.NotAfter.Compare(b.NotAfter) })
		told.From, told.Until = first.NotBefore, first.NotAfter
	}
	if problem = cmp.Or(problem, c.frozen, c.behind); problem != nil {
		told.Problem = problem.Error()
	}
	told.NoAuthority = c.Asked && !c.trusts
	return told
}

// Follow installs what is mounted from now on, until the context ends, and tells what clients
// are shown.
func (c *Clients) Follow(ctx context.Context, tell func(agentapi.ClientCertificate)) {
	ticker := time.NewTicker(interval)
	defer ticker.Stop()
	c.since = time.Now()
	for {
		select {
		case <-ctx.Done():
			return
		case <-ticker.C:
			tell(c.next(ctx))
		}
	}
}

// next installs what is mounted by now, and looks whether the server shows it.
func (c *Clients) next(ctx context.Context) agentapi.ClientCertificate {
	problem := c.install()
	if known := errors.Is(c.behind, errNotReloaded); !c.settled && c.chain != nil && (!known || time.Since(c.looked) > reloadWithin) {
		c.look(ctx)
	}
	return c.status(problem)
}

// look asks the server what it shows.
func (c *Clients) look(ctx context.Context) {
	chain, err := handshake(ctx, c.Address, &tls.Config{})
	if failed, is := errors.AsType[*net.OpError](err); is && failed.Op == "dial" {
		c.since = time.Now()
		return // it is not up yet
	}
	c.looked, c.behind = time.Now(), nil
	if chain == nil {
		err = errNoHandshake
	} else if c.shown, err = chain, nil; !slices.EqualFunc(chain, c.chain, (*x509.Certificate).Equal) {
		err = errNotReloaded
	}
	if c.settled = err == nil; c.settled || time.Since(c.since) < reloadWithin {
		return
	}
	if c.behind = err; errors.Is(err, errNotReloaded) {
		c.remind()
	}
}

// remind has the server read its files again: where two of them change at once, some versions
// keep what they read of the first.
func (c *Clients) remind() {
	for _, name := range []string{agentapi.ClientTrust, agentapi.ClientPair} {
		path := filepath.Join(c.Installed, name)
		if content, err := os.ReadFile(path); err == nil {
			_ = replace(path, content) // it is tried again
		}
	}
}

// install gives the server each file that it can use of what is mounted, and says why it cannot
// use all. The trusted certificates come before the server's own.
func (c *Clients) install() error {
	var authorities []byte
	var unfit error
	dir := mount.Dir(c.Mounted)
	if c.Asked {
		loads := c.Watched || c.shown == nil
		c.trusts = c.trusts || loads && c.hasInstalledCAs()
		authorities, unfit = c.trustIn(dir)
		c.trusts = c.trusts || loads && authorities != nil
	}
	problem := c.give(agentapi.ClientTrust, authorities, unfit)
	pair, unfit := PairIn(dir)
	problem = cmp.Or(c.give(agentapi.ClientPair, pair, unfit), problem)
	if c.chain == nil {
		if installed, err := os.ReadFile(filepath.Join(c.Installed, agentapi.ClientPair)); err == nil {
			c.chain, _ = agentapi.ParseCertificates(installed) // also that of before the container was started again
		}
	}
	c.invalid = problem
	return problem
}

// give replaces a file of the server that differs. Where there is no content the server goes on
// with what it has, or begins with what is of no use to anybody.
func (c *Clients) give(name string, content []byte, unfit error) error {
	path := filepath.Join(c.Installed, name)
	installed, missing := os.ReadFile(path)
	switch {
	case missing == nil && (content == nil || bytes.Equal(installed, content)):
		return unfit
	case content == nil:
		var err error
		if content, err = c.nobodys(name); err != nil {
			return err
		}
	}
	if err := replace(path, content); err != nil {
		return err
	}
	c.chain, c.since, c.settled, c.behind = nil, time.Now(), false, nil
	if c.shown != nil && !c.Watched {
		c.frozen = errNotReloaded // also where nothing of it can be seen
	}
	return unfit
}

// PairIn is the key with its certificates in the one form that the server reads: a single file,
// in which the key is in PKCS #8.
func PairIn(dir string) ([]byte, error) {
	certificates, err := readIn(dir, agentapi.Certificate, agentapi.Certificate)
	if err != nil {
		return nil, err
	}
	key, err := readIn(dir, agentapi.PrivateKey, agentapi.PrivateKey)
	if err != nil {
		return nil, err
	}
	pair, err := agentapi.ParseKeyPair(certificates, key, time.Now())
	if err != nil {
		return nil, err
	}
	return encodePair(pair)
}

func encodePair(pair tls.Certificate) ([]byte, error) {
	key, err := x509.MarshalPKCS8PrivateKey(pair.PrivateKey)
	if err != nil {
		return nil, err
	}
	file := pem.EncodeToMemory(&pem.Block{Type: "PRIVATE KEY", Bytes: key})
	for _, certificate := range pair.Certificate {
		file = append(file, pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate})...)
	}
	return file, nil
}

// trustIn is a trust store of the authorities of clients.
func (c *Clients) trustIn(dir string) ([]byte, error) {
	text, err := readIn(dir, agentapi.ClientCAs, "clientCAs")
	if err != nil {
		return nil, err
	}
	// Java does not check the validity of a trusted CA, so an expired bundle is better than none.
	authorities, invalid := agentapi.ParseClientCAs(text, time.Now())
	if invalid != nil && (c.trusts || len(authorities) == 0) {
		return nil, invalid
	}
	store, err := c.trustStore(authorities)
	if err != nil {
		return nil, err
	}
	return store, invalid
}

// trustStore holds certificates, and the agent's. The same ones are always the same file.
func (c *Clients) trustStore(authorities []*x509.Certificate) ([]byte, error) {
	if c.agent != nil {
		authorities = append(authorities, c.agent.Leaf)
	}
	store := keystore.New(keystore.WithOrderedAliases())
	for _, authority := range authorities {
		entry := keystore.TrustedCertificateEntry{
			CreationTime: authority.NotBefore, Certificate: keystore.Certificate{Type: "X.509", Content: authority.Raw},
		}
		if err := store.SetTrustedCertificateEntry(agentapi.Fingerprint(authority.Raw), entry); err != nil {
			return nil, err
		}
	}
	var file bytes.Buffer
	err := store.Store(&file, nil)
	return file.Bytes(), err
}

// readIn reads a file of a mount. Its errors call it by the name that its owner knows.
func readIn(dir, file, name string) ([]byte, error) {
	content, err := os.ReadFile(filepath.Join(dir, file))
	failed, is := errors.AsType[*fs.PathError](err)
	switch {
	case errors.Is(err, fs.ErrNotExist):
		return nil, fmt.Errorf("%s is missing", name)
	case is:
		return nil, fmt.Errorf("%s cannot be read: %w", name, failed.Err)
	}
	return content, err
}

// nobodys is a file of the server that lets it start, and that is of no use to any client.
func (c *Clients) nobodys(name string) ([]byte, error) {
	pair, err := selfSigned("no certificate for clients yet", longAgo)
	if err != nil {
		return nil, err
	}
	if name == agentapi.ClientPair {
		return encodePair(pair)
	}
	return c.trustStore([]*x509.Certificate{pair.Leaf})
}

var longAgo = time.Unix(0, 0)

// selfSigned makes a key with a certificate that began long ago.
func selfSigned(name string, ends time.Time) (tls.Certificate, error) {
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	if err != nil {
		return tls.Certificate{}, err
	}
	template := &x509.Certificate{Subject: pkix.Name{CommonName: name}, NotBefore: longAgo, NotAfter: ends}
	der, err := x509.CreateCertificate(rand.Reader, template, template, key.Public(), key)
	if err != nil {
		return tls.Certificate{}, err
	}
	leaf, err := x509.ParseCertificate(der)
	return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key, Leaf: leaf}, err
}
