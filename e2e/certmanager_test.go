//go:build e2e

package e2e

import (
	"context"
	"crypto/sha256"
	"crypto/tls"
	"crypto/x509"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/e2e/history"
)

const clientTLSPage = "operations/client-tls.md"

// companyIssuer is the Issuer that the manual assumes, with a self-signed CA.
const companyIssuer = `
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: self-signed}
spec: {selfSigned: {}}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata: {name: company-ca}
spec: {isCA: true, commonName: company-servers, duration: 8760h, secretName: company-ca, issuerRef: {name: self-signed}}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata: {name: company}
spec: {ca: {secretName: company-ca}}
`

var _ = Describe("cert-manager", Ordered, Label("cert-manager", "tls"), func() {
	zk := Watched("zk")

	It("issues and renews the manual's certificate, which the members serve without a restart", Label("certificate-renewal"), func(ctx SpecContext) {
		authority, documented := zk.startCertManager(ctx), zk.object()
		must(yaml.UnmarshalStrict([]byte(got(codeBlock(clientTLSPage, "Use your own certificate", "yaml"))), documented))
		zk.spec.TLS = documented.Spec.TLS
		zk.kubectlWith(ctx, "", zk.withOwnDNSNames(got(codeBlock(clientTLSPage, "Use cert-manager", "yaml"))), "apply", "-f", "-")
		must(zk.Create(ctx))
		zk.AwaitHealthy(ctx, reloadTimeout)
		first, before := zk.awaitCertificateServed(ctx, zk.spec.TLS.Client.SecretName, authority), zk.pods(ctx)
		Expect(got(zk.Get(ctx)).Status.Warnings).NotTo(ContainElement(MatchRegexp(`(?i)certificate`)))

		By("moving the renewal time to five seconds from now")
		over, from := zk.Disturb("renew the certificate"), time.Now() // the status reports its expiry
		renewBefore := time.Until(first.NotAfter).Round(time.Second) - 5*time.Second
		zk.kubectl(ctx, fmt.Sprintf(`kubectl patch certificate zk --type=merge -p {"spec":{"renewBefore":%q}}`, renewBefore))
		zk.kubectl(ctx, "kubectl wait certificate/zk --for=jsonpath={.status.revision}=2 --timeout=1m")
		// Otherwise the next certificate would be renewed just as early.
		zk.kubectl(ctx, `kubectl patch certificate zk --type=merge -p {"spec":{"renewBefore":null}}`)

		renewed := zk.awaitCertificateServed(ctx, zk.spec.TLS.Client.SecretName, authority)
		Expect(renewed.NotAfter).To(BeTemporally(">", first.NotAfter))
		Expect(renewed.PublicKey).NotTo(Equal(first.PublicKey), "cert-manager also replaces the key")
		zk.AwaitHealthy(ctx, healTimeout)
		over()
		must(zk.allUntouched(before)(ctx))
		zk.expectWritesWentOn(from)
	}, NodeTimeout(3*reloadTimeout))
})

// withOwnDNSNames moves a manifest's DNS names from the namespace default to that of the ensemble.
func (e *Ensemble) withOwnDNSNames(manifest string) string {
	return strings.NewReplacer(".default.svc", "."+e.Namespace+".svc", "cluster.local", clusterDomain).Replace(manifest)
}

// awaitCertificateServed returns the certificate in a Secret, once every member presents it and the status has its expiry.
func (e *Ensemble) awaitCertificateServed(ctx context.Context, name string, authority []byte) *x509.Certificate {
	GinkgoHelper()
	secret := got(e.cluster.Kube.CoreV1().Secrets(e.Namespace).Get(ctx, name, metav1.GetOptions{}))
	issued := got(tls.X509KeyPair(secret.Data[corev1.TLSCertKey], secret.Data[corev1.TLSPrivateKeyKey])).Leaf
	want := fmt.Sprintf("%x", sha256.Sum256(issued.Raw))
	for _, ordinal := range e.Ordinals() {
		Await(ctx, reloadTimeout, e.Member(ordinal)+" presents the certificate "+want, func(ctx context.Context) error {
			znode, err := e.Securely(ctx, ordinal, history.Credentials{Authority: authority}, "/issued", "")
			if err == nil && znode.Shown != want {
				err = fmt.Errorf("it presents %s", znode.Shown)
			}
			return err
		})
	}
	Await(ctx, time.Minute, "the status reports its expiry", func(ctx context.Context) error {
		live, err := e.Get(ctx)
		if err == nil && !live.Status.TLS.CertificateExpires.Equal(&metav1.Time{Time: issued.NotAfter}) {
			err = fmt.Errorf("it reports %v", live.Status.TLS.CertificateExpires)
		}
		return err
	})
	return issued
}

// startCertManager runs cert-manager on this host for the ensemble's namespace until ctx ends. It creates the
// Issuer "company", and returns its CA certificate. The spec needs the label cert-manager.
func (e *Ensemble) startCertManager(ctx context.Context) []byte {
	GinkgoHelper()
	download := exec.CommandContext(ctx, "go", "mod", "download", "-json", "github.com/cert-manager/cert-manager")
	download.Dir = filepath.Join(got(moduleRoot()), "hack/lib/tools/cert-manager")
	var module struct{ Dir string }
	must(json.Unmarshal(got(download.Output()), &module))
	for _, resource := range []string{"certificates", "certificaterequests", "issuers"} {
		e.kubectlWith(ctx, "", "", "apply", "--server-side", "-f", filepath.Join(module.Dir, "deploy/crds", "cert-manager.io_"+resource+".yaml"))
		awaitCRD(ctx, resource+".cert-manager.io")
	}

	controllers := exec.CommandContext(ctx, tool(ctx, "cert-manager"), e.Namespace)
	controllers.Stderr = GinkgoWriter
	must(controllers.Start())
	DeferCleanup(func() { _, _ = controllers.Process.Kill(), controllers.Wait() })

	e.kubectlWith(ctx, "", companyIssuer, "apply", "-f", "-")
	e.kubectl(ctx, "kubectl wait --for=condition=Ready issuer/company --timeout=1m")
	return got(e.cluster.Kube.CoreV1().Secrets(e.Namespace).Get(ctx, "company-ca", metav1.GetOptions{})).Data[corev1.TLSCertKey]
}
