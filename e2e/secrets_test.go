//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/e2e/history"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
)

var _ = Describe("An invalid certificate Secret", Ordered, Label("tls", "secrets"), func() {
	zk := Watched("secrets", func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.TLS.Client = &v1alpha1.ClientTLS{Mode: v1alpha1.ClientTLSRequired, SecretName: certificateSecret}
	})
	var company *certs.Authority

	// certify stores a certificate for 30 days, with an intermediate CA of the given lifetime.
	certify := func(ctx context.Context, validity time.Duration) {
		GinkgoHelper()
		issuing := got(company.Intermediate("issuing", validity))
		pair := got(issuing.Issue("zookeeper", 30*24*time.Hour, zk.hosts()...))
		pair.Certificate = slices.Concat(pair.Certificate, issuing.PEM)
		must(zk.storeCertificate(ctx, pair))
	}
	connect := func(ctx context.Context, ordinal int) error {
		_, err := zk.Securely(ctx, ordinal, history.Credentials{Authority: company.PEM}, "/everybodys", "all")
		return err
	}

	BeforeAll(func(ctx SpecContext) {
		company = zk.createCA(ctx)
		certify(ctx, 2*time.Hour)
		must(zk.Create(ctx))
		zk.AwaitHealthy(ctx, beginTimeout)
	}, NodeTimeout(beginTimeout))

	It("makes the first evicted member unready, so that the second eviction is refused", func(ctx SpecContext) {
		first, second, before := zk.Follower(), zk.Leader(), zk.pods(ctx)
		over := zk.Disturb("delete the certificate and evict a member", first)
		must(zk.cluster.Kube.CoreV1().Secrets(zk.Namespace).Delete(ctx, certificateSecret, metav1.DeleteOptions{}))
		zk.drain(ctx, first)
		zk.awaitCertificateInvalid(ctx, "reject clients: spec.tls.client: tls.crt is missing ("+zk.Member(first)+")")
		// The delay for DNS caches can keep a Pod unready for 45 s.
		Hold(ctx, 50*time.Second, "the second eviction is refused", func(ctx context.Context) error {
			if err := zk.Evict(ctx, second); !apierrors.IsTooManyRequests(err) {
				return errors.Join(errors.New("the budget did not refuse it"), err)
			}
			return zk.says(ctx, v1alpha1.ConditionAvailable, "True")
		})
		Expect(podReady(got(zk.Pod(ctx, first)))).To(BeFalse())
		must(connect(ctx, second))

		certify(ctx, 2*time.Hour)
		zk.refreshSecretMounts(ctx)
		zk.AwaitHealthy(ctx, reloadTimeout)
		over()
		must(connect(ctx, first))
		must(zk.allUntouched(before, zk.Member(first))(ctx))
	}, NodeTimeout(3*reloadTimeout))

	It("is named and not loaded if an intermediate CA has expired", func(ctx SpecContext) {
		before, over := zk.pods(ctx), zk.Disturb("store an expired chain")
		certify(ctx, -time.Second)
		zk.refreshSecretMounts(ctx)
		zk.awaitCertificateInvalid(ctx, `"CN=issuing" in the chain expired at`, strings.Join(zk.Members(), ", "))
		for _, ordinal := range zk.Ordinals() {
			must(connect(ctx, ordinal))
		}
		Expect(got(zk.Get(ctx)).Status.TLS.CertificateExpires).To(HaveField("Time", BeTemporally("~", time.Now().Add(time.Hour), time.Hour)),
			"the expiry of the intermediate CA in use")

		certify(ctx, 2*time.Hour)
		zk.refreshSecretMounts(ctx)
		zk.AwaitHealthy(ctx, reloadTimeout)
		over()
		must(zk.allUntouched(before)(ctx))
	}, NodeTimeout(2*reloadTimeout))
})

// awaitCertificateInvalid waits for the reason CertificateInvalid, with a message that has all phrases.
func (e *Ensemble) awaitCertificateInvalid(ctx context.Context, phrases ...string) {
	GinkgoHelper()
	Await(ctx, reloadTimeout, "the status names the problem", func(ctx context.Context) error {
		live, err := e.Get(ctx)
		if err != nil {
			return err
		}
		if slices.ContainsFunc(phrases, func(phrase string) bool { return !strings.Contains(live.Status.Activity, phrase) }) {
			return fmt.Errorf("it says: %s", live.Status.Activity)
		}
		return e.saysWhy(ctx, v1alpha1.ConditionReady, "False", v1alpha1.ReasonCertificateInvalid)
	})
}

// refreshSecretMounts annotates the Pods, so that the kubelet updates their mounts before its next periodic sync.
func (e *Ensemble) refreshSecretMounts(ctx context.Context) {
	GinkgoHelper()
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"e2e/refreshed":%q}}}`, time.Now().Format(time.RFC3339Nano))
	for _, name := range e.Members() {
		got(e.cluster.Kube.CoreV1().Pods(e.Namespace).Patch(ctx, name, types.MergePatchType, patch, metav1.PatchOptions{}))
	}
}
