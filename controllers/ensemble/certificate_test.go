package ensemble

import (
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// offersTLS has the members speak TLS with clients.
func offersTLS(e *v1alpha1.ZooKeeperEnsemble) {
	e.Spec.TLS.Client = &v1alpha1.ClientTLS{Mode: v1alpha1.ClientTLSOptional, SecretName: userSecret}
}

// toggleClientTLS has the members speak TLS with clients, or plain text alone again.
func toggleClientTLS(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	if e.Spec.TLS.Client == nil {
		h.certify(time.Now().Add(time.Hour * 24 * 80))
		h.change(e, offersTLS)
	} else {
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.TLS = v1alpha1.TLS{} })
	}
}

// certify gives the certificate for clients another end.
func (h *harness) certify(ends time.Time) {
	h.Helper()
	h.keep(ends.UTC().Format(time.RFC3339))
}

// keep changes what the owner of the certificate for clients keeps.
func (h *harness) keep(certificate string) {
	h.Helper()
	data := map[string][]byte{agentapi.Certificate: []byte(certificate)}
	if _, err := time.Parse(time.RFC3339, certificate); err == nil {
		data = h.certificateData(certificate)
	}
	h.keepSecret(userSecret, data)
}

// keepSecret makes a Secret of a user, or changes it.
func (h *harness) keepSecret(name string, data map[string][]byte) {
	h.Helper()
	secret := &corev1.Secret{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: name}}
	exists := h.get(name, secret)
	secret.Data = data
	write := func() error { return h.Create(h.Context(), secret) }
	if exists {
		write = func() error { return h.Update(h.Context(), secret) }
	}
	if err := write(); err != nil {
		h.Fatal(err)
	}
}

// A certificate that is missing, unfit or over keeps no member from serving, and is said to be so
// until it is put right. No member is restarted for it.
func TestNoCertificateKeepsMembersFromServing(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	says := func(problem string) func() bool {
		return func() bool {
			return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonCertificateInvalid &&
				strings.Contains(e.Status.Activity, problem+" (zk-0, zk-1, zk-2)")
		}
	}
	h.change(e, offersTLS)
	h.eventually("all run without a certificate, and say so", says("tls.crt is missing"))
	before := h.pods()
	for _, pod := range before {
		if !workload.HasClientTLS(&pod.Spec) {
			t.Errorf("%s speaks no TLS with clients", pod.Name)
		}
	}
	ends := time.Now().Add(50 * 24 * time.Hour).Truncate(time.Second)
	h.certify(ends)
	h.awaitSettled(e)
	if s := e.Status.TLS; s.CertificateExpires == nil || !s.CertificateExpires.Time.Equal(ends) || !strings.HasPrefix(s.ConnectString, "zk-0.zk-servers.") ||
		strings.Count(s.ConnectString, ":2281") != 3 || len(e.Status.Warnings) > 0 {
		t.Errorf("the status says %+v, and warns of %q", s, e.Status.Warnings)
	}
	h.keep("garbage")
	h.eventually("garbage is said to be that", says("tls.crt is missing"))
	h.certify(time.Now().Add(time.Hour))
	h.eventually("somebody is warned before the end", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionTrue) != "" && len(e.Status.Warnings) == 1 &&
			strings.Contains(e.Status.Warnings[0], "Renew Secret "+userSecret)
	})
	h.untouched(before)

	var service corev1.Service
	if h.get("zk", &service); len(service.Spec.Ports) != 2 {
		t.Errorf("clients have the ports %+v", service.Spec.Ports)
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.TLS.Client = nil })
	h.awaitSettled(e)
	if h.get("zk", &service); len(service.Spec.Ports) != 1 || e.Status.TLS != (v1alpha1.TLSStatus{}) {
		t.Errorf("without TLS clients have the ports %+v, and the status says %+v", service.Spec.Ports, e.Status.TLS)
	}
}

// A roll restarts no member while the Secret is invalid, as long as members have a
// certificate that clients accept.
func TestARollTakesNoCertificateFromClients(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.certify(time.Now().Add(80 * 24 * time.Hour))
	e := h.settled(3, offersTLS)
	before := h.pods()
	replaced := func() int {
		n := 0
		for name, pod := range h.pods() {
			if before[name].UID != pod.UID {
				n++
			}
		}
		return n
	}
	h.keep("garbage")
	h.changeTemplate(e)
	h.eventually("the roll waits for a certificate", func() bool {
		return replaced() == 0 && h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonCertificateInvalid
	})
	h.still(func() { h.get("zk", e) })
	if n := replaced(); n != 0 || !strings.Contains(e.Status.Activity, "not restarted until you correct this") {
		t.Errorf("%d members were replaced: %s", n, e.Status.Activity)
	}
	h.certify(time.Now().Add(80 * 24 * time.Hour))
	h.awaitSettled(e)
	if n := replaced(); n != 3 {
		t.Errorf("%d members were replaced in the end", n)
	}
}

// What an agent tells is checked before it reaches the API server, which would refuse the whole
// status for it.
func TestNoCertificateFreezesTheStatus(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.keep("9999-12-31T23:59:59-01:00") // which is in the year 10000
	e := h.settled(1, offersTLS)
	if e.Status.TLS.CertificateExpires != nil {
		t.Errorf("it ends at %v", e.Status.TLS.CertificateExpires)
	}
}
