package main

import (
	"crypto/ecdsa"
	"crypto/elliptic"
	"crypto/rand"
	"crypto/tls"
	"crypto/x509"
	"encoding/pem"
	"net"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"golang.org/x/crypto/x509roots/fallback/bundle"

	"github.com/zkensemble/zookeeper-operator/internal/archive/archivetest"
	"github.com/zkensemble/zookeeper-operator/internal/archive/contract"
	"github.com/zkensemble/zookeeper-operator/internal/archive/store"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// The image has no CA files. No test can own a certificate of a public CA, so the server's
// certificate only names one as its issuer. The error names that CA only if the client has it.
func TestS3ClientTrustsPublicCAsWithoutCAFiles(t *testing.T) {
	prereq.Slow(t, "waits for the retries of the S3 client")
	t.Setenv("SSL_CERT_FILE", os.DevNull)
	t.Setenv("SSL_CERT_DIR", t.TempDir())
	t.Setenv("AWS_CA_BUNDLE", "")
	for _, name := range []string{"Amazon Root CA 1", "ISRG Root X1", "GTS Root R1"} {
		t.Run(name, func(t *testing.T) {
			bucket, certificate := archivetest.NewBucket(t), certificateWithIssuer(t, name)
			server := httptest.NewUnstartedServer(bucket)
			server.TLS = &tls.Config{Certificates: []tls.Certificate{certificate}}
			server.StartTLS()
			defer server.Close()
			bucket.Config.S3.Endpoint = server.URL

			want := `candidate authority certificate "` + name + `"`
			if err := put(t, bucket); err == nil || !strings.Contains(err.Error(), want) {
				t.Errorf("without caSecret: %v, want an error with %s", err, want)
			}

			bucket.Mounts.CA = t.TempDir()
			own := pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: certificate.Certificate[0]})
			must(t, os.WriteFile(filepath.Join(bucket.Mounts.CA, contract.CA), own, 0o600))
			if err := put(t, bucket); err != nil {
				t.Errorf("with caSecret: %v", err)
			}
		})
	}
}

func put(t *testing.T, bucket *archivetest.Bucket) error {
	t.Helper()
	s, err := store.Open(t.Context(), bucket.Config, bucket.Mounts)
	must(t, err)
	return s.Put(t.Context(), "key", strings.NewReader("x"), 1)
}

// certificateWithIssuer returns a certificate for loopback that names a public CA as its issuer
// and is signed with its own key.
func certificateWithIssuer(t *testing.T, name string) tls.Certificate {
	t.Helper()
	key, err := ecdsa.GenerateKey(elliptic.P256(), rand.Reader)
	must(t, err)
	for root := range bundle.Roots() {
		ca, err := x509.ParseCertificate(root.Certificate)
		must(t, err)
		if ca.Subject.CommonName != name {
			continue
		}
		template := &x509.Certificate{IPAddresses: []net.IP{net.IPv4(127, 0, 0, 1)}, NotAfter: time.Now().Add(time.Hour)}
		der, err := x509.CreateCertificate(rand.Reader, template, &x509.Certificate{RawSubject: ca.RawSubject}, key.Public(), key)
		must(t, err)
		return tls.Certificate{Certificate: [][]byte{der}, PrivateKey: key}
	}
	t.Fatalf("the public CAs do not include %s", name)
	return tls.Certificate{}
}

func must(t *testing.T, err error) {
	t.Helper()
	if err != nil {
		t.Fatal(err)
	}
}
