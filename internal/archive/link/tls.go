// Package link is the connection between the archiver and the agents.
//
// It is TLS 1.3 in which both sides show a key. The keys are derived from the digest of the super
// user's password, so there is nothing to issue or renew, and the archiver needs no password with
// which it could change the tree.
package link

import (
	"crypto/ed25519"
	"crypto/hmac"
	"crypto/rand"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"errors"
	"net/http"
)

// side is who shows a key. Each has its own, so neither can be answered with its own words.
type side string

const (
	agentSide    side = "zookeeper-agent archive port"
	archiverSide side = "zookeeper-archiver"
)

var (
	errNoDigest = errors.New("the superuser digest is not mounted")
	errStranger = errors.New("the peer does not have the superuser credentials in the Secret")
)

func (s side) key(digest string) ed25519.PrivateKey {
	seed := hmac.New(sha256.New, []byte(digest))
	seed.Write([]byte(s))
	return ed25519.NewKeyFromSeed(seed.Sum(nil))
}

// isPeer reports whether the other end of a connection has this side's key.
func (s side) isPeer(digest string, state *tls.ConnectionState) bool {
	known, _ := s.key(digest).Public().(ed25519.PublicKey)
	return len(state.PeerCertificates) > 0 && known.Equal(state.PeerCertificates[0].PublicKey)
}

// config is that of one side for one connection.
func config(digest string, own, other side) (*tls.Config, error) {
	if digest == "" {
		return nil, errNoDigest // anybody can derive the keys of no digest
	}
	key, empty := own.key(digest), &x509.Certificate{}
	der, err := x509.CreateCertificate(rand.Reader, empty, empty, key.Public(), key)
	if err != nil {
		return nil, err
	}
	return &tls.Config{
		MinVersion: tls.VersionTLS13, SessionTicketsDisabled: true,
		Certificates:       []tls.Certificate{{Certificate: [][]byte{der}, PrivateKey: key}},
		ClientAuth:         tls.RequireAnyClientCert,
		InsecureSkipVerify: true, //nolint:gosec // The key is compared below; no authority signed it.
		VerifyConnection: func(state tls.ConnectionState) error {
			if !other.isPeer(digest, &state) {
				return errStranger
			}
			return nil
		},
	}, nil
}

// AgentTLS is the agent's side. It asks for the digest at each connection, and lets nobody in
// without one.
func AgentTLS(digest func() string) *tls.Config {
	return &tls.Config{
		MinVersion:         tls.VersionTLS13,
		GetConfigForClient: func(*tls.ClientHelloInfo) (*tls.Config, error) { return config(digest(), agentSide, archiverSide) },
	}
}

// RequireCurrentKey closes a connection of [AgentTLS] at its first request after the digest was rotated.
func RequireCurrentKey(digest func() string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if !archiverSide.isPeer(digest(), r.TLS) {
			panic(http.ErrAbortHandler)
		}
		next.ServeHTTP(w, r)
	})
}
