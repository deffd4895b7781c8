package ensemble

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// One test has the whole story, since a kind is installed for all namespaces.
func TestAnIssuerIsAsked(t *testing.T) {
	t.Parallel()
	const name = "zk-tls-issued"
	must := func(err error) {
		t.Helper()
		if err != nil {
			t.Fatal(err)
		}
	}
	h := certified(t)
	e := h.settled(1)
	before := h.pods()
	h.invariants.refuses = true
	refused := func(words string) {
		t.Helper()
		h.eventually("the status says: "+words, func() bool {
			return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonWriteRefused && strings.Contains(e.Status.Activity, words)
		})
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.TLS.Client = &v1alpha1.ClientTLS{Mode: v1alpha1.ClientTLSOptional, IssuerRef: &v1alpha1.IssuerReference{Name: "company"}}
	})
	refused("needs cert-manager")

	kind := envtest.CRDInstallOptions{Paths: []string{"testdata/certificates.yaml"}, ErrorIfPathMissing: true}
	_, err := envtest.InstallCRDs(apiServer, kind)
	must(err)
	certificate := &unstructured.Unstructured{Object: map[string]any{
		"apiVersion": "cert-manager.io/v1", "kind": "Certificate", "metadata": map[string]any{"namespace": h.namespace, "name": name},
	}}
	must(h.Create(t.Context(), certificate))
	refused("Certificate " + name + " exists and does not belong to this ensemble")
	must(h.Delete(t.Context(), certificate))
	h.keepSecret(name, nil)
	refused("would overwrite Secret " + name)
	h.untouched(before)

	h.drop(name, &corev1.Secret{})
	h.awaitSettled(e)
	// It is restored without its owner, and somebody gave it a duration.
	must(h.Patch(t.Context(), certificate, client.RawPatch(client.Merge.Type(), []byte(`{"metadata":{"ownerReferences":null},"spec":{"duration":"24h"}}`))))
	before = h.pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.TLS.Client.DNSNames = []string{"zk.example.org"} })
	h.awaitSettled(e)
	h.untouched(before)
	h.get(name, certificate)
	names, _, _ := unstructured.NestedStringSlice(certificate.Object, "spec", "dnsNames")
	if duration, _, _ := unstructured.NestedString(certificate.Object, "spec", "duration"); duration != "24h" || !metav1.IsControlledBy(certificate, e) ||
		!slices.Contains(names, "zk.example.org") || !slices.Contains(names, "*.zk-servers."+h.namespace+".svc") {
		t.Errorf("it is %v", certificate.Object)
	}

	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.TLS.Client.DNSNamesPolicy = v1alpha1.DNSNamesReplace })
	h.awaitSettled(e)
	h.get(name, certificate)
	if _, stays, _ := unstructured.NestedString(certificate.Object, "spec", "commonName"); stays {
		t.Errorf("the in-cluster common name stays in %v", certificate.Object)
	}

	must(envtest.UninstallCRDs(apiServer, kind))
	refused("needs cert-manager")
	h.resize(e, 3)
	h.eventually("members join while cert-manager is gone", func() bool { return len(h.servers.Membership().Voters()) == 3 })

	// Members that have a certificate are not restarted for one that cannot be asked for.
	issued := e.Spec.TLS.Client.DeepCopy()
	h.change(e, offersTLS)
	h.awaitSettled(e)
	before = h.pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.TLS.Client = issued })
	refused("needs cert-manager")
	h.still(func() { h.untouched(before) })
}
