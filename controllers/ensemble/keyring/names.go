package keyring

import (
	"bytes"
	"crypto/ed25519"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"math/big"
	"slices"
	"strings"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// Common names of the certificates that the operator makes.
const (
	ourName  = "zookeeper-quorum"      // of a key
	signName = "zookeeper-quorum-sign" // of the issuer of a [sign]
)

// isOurs reports whether the operator made a certificate, with a subject that no other has.
func isOurs(c *x509.Certificate) bool {
	return c.Subject.CommonName == ourName && c.Subject.SerialNumber != "" && bytes.Equal(c.RawSubject, c.RawIssuer)
}

// markOf is the subject that a server names when it accepts a certificate, and only then.
func markOf(c *x509.Certificate) []byte {
	if isOurs(c) {
		return c.RawSubject
	}
	name := pkix.Name{CommonName: signName, SerialNumber: agentapi.Fingerprint(c.Raw)}
	mark, _ := asn1.Marshal(name.ToRDNSequence()) // of two strings, which cannot fail
	return mark
}

// isTaken reports whether a certificate would push another one out of a file. A server keeps one
// for each subject, whatever its case.
func isTaken(accepted [][]byte, c *x509.Certificate) bool {
	return slices.ContainsFunc(parse(accepted), func(other *x509.Certificate) bool {
		return strings.EqualFold(other.Subject.String(), c.Subject.String())
	})
}

// sign is a certificate that puts a further subject among those that a server names in a
// handshake. It has the public key of the certificate that it is for. So it lets nobody in who
// lacks the key of the members, and the real owner of the name is never trusted.
type sign struct {
	subject []byte
	of      *x509.Certificate
}

// signs are those that a ring needs. The certificate of a user needs two: its issuer, since Java
// shows a certificate only to a server that names the issuer, and its mark.
func (r Ring) signs() (signs []sign) {
	accepted := parse(r.Accepted)
	named := map[string]bool{}
	for _, c := range accepted {
		named[string(c.RawSubject)] = true
	}
	for _, c := range accepted {
		for _, subject := range [][]byte{c.RawIssuer, markOf(c)} {
			if !named[string(subject)] {
				signs, named[string(subject)] = append(signs, sign{subject, c}), true
			}
		}
	}
	return signs
}

// trusted are the certificates of the trust store. Signs come first, since of two with one name
// the last counts.
func (r Ring) trusted() (ders [][]byte) {
	for _, s := range r.signs() {
		template := &x509.Certificate{SerialNumber: big.NewInt(1), RawSubject: s.subject, NotBefore: s.of.NotBefore, NotAfter: s.of.NotAfter}
		issuer := &x509.Certificate{Subject: pkix.Name{CommonName: signName}}
		// It fails for the key of a lying member at most, which nobody needs.
		if der, err := x509.CreateCertificate(nil, template, issuer, s.of.PublicKey, signer); err == nil {
			ders = append(ders, der)
		}
	}
	return append(ders, r.Accepted...)
}

// signer is no secret: a server never checks the signature of what it is told to trust. Ed25519
// signs without chance, so that a ring is always written in the same bytes.
var signer = ed25519.NewKeyFromSeed(make([]byte, ed25519.SeedSize))

func isSign(der []byte) bool {
	c, err := x509.ParseCertificate(der)
	return err == nil && c.Issuer.CommonName == signName
}

// parse leaves out what is no certificate.
func parse(ders [][]byte) (certificates []*x509.Certificate) {
	for _, der := range ders {
		if c, err := x509.ParseCertificate(der); err == nil {
			certificates = append(certificates, c)
		}
	}
	return certificates
}
