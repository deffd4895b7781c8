package ensemble

import (
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// certificate summarizes the serving certificates that members present to TLS clients.
type certificate struct {
	offered  int                 // number of Pods and templates with client TLS
	others   int                 // number of those without it
	ends     time.Time           // earliest certificate expiry, zero if unknown
	renewBy  time.Time           // when the renewal of that certificate is overdue
	problems map[string][]string // Pod names by certificate problem
}

// String explains why members are not serving the specified certificate, or returns "" if they are.
func (c *certificate) String() string {
	lines := make([]string, 0, len(c.problems))
	for _, problem := range slices.Sorted(maps.Keys(c.problems)) {
		lines = append(lines, fmt.Sprintf("%s (%s)", problem, strings.Join(c.problems[problem], ", ")))
	}
	return strings.Join(lines, "; ")
}

// count counts a Pod or Pod template and reports whether it has client TLS.
func (c *certificate) count(pod *corev1.PodSpec) (offers bool) {
	if offers = workload.HasClientTLS(pod); offers {
		c.offered++
	} else {
		c.others++
	}
	return offers
}

// add records the serving certificate of a member.
func (c *certificate) add(pod string, shown *agentapi.ClientCertificate) {
	if shown.Problem != "" {
		c.problems[shown.Problem] = append(c.problems[shown.Problem], pod)
	}
	if shown.Until.IsZero() {
		return
	}
	if c.ends.IsZero() || shown.Until.Before(c.ends) {
		c.ends, c.renewBy = shown.Until, renewBy(shown)
	}
}

// observeCertificate collects the members' serving certificates. Each member manages its own certificate,
// even when the operator is not running.
func (seen *observed) observeCertificate() {
	seen.certificate = certificate{problems: map[string][]string{}}
	c := &seen.certificate
	for _, set := range []*appsv1.StatefulSet{seen.statefulSet, seen.observers} {
		if set != nil {
			c.count(&set.Spec.Template.Spec)
		}
	}
	for i := range seen.members {
		m := &seen.members[i]
		if m.pod != nil && c.count(&m.pod.Spec) && m.shown() != nil {
			c.add(m.pod.Name, m.shown())
		}
	}
	if !workload.WantsClientTLS(seen.ensemble) {
		return
	}
	seen.facts.CertificateInvalid = len(c.problems) > 0
	if now := time.Now(); now.After(c.renewBy) && now.Before(c.ends) {
		seen.warnings = append(seen.warnings, fmt.Sprintf("The certificate that members show to clients ends at %s, and was not renewed. "+
			"Fix: Renew Secret %s; members take it without a restart.", c.ends.UTC().Format(time.RFC3339), workload.CertificateSecretName(seen.ensemble)))
	}
}

// shown returns the member's serving certificate, or nil if the agent does not report one.
func (m *observedMember) shown() *agentapi.ClientCertificate {
	if m.report.Agent == nil {
		return nil
	}
	return m.report.Agent.Client
}

// takesCertificate reports whether continuing the rolling update would break client TLS: an updated member
// has no usable serving certificate or no CA for client certificates, while an outdated member has both.
func (seen *observed) takesCertificate() bool {
	return seen.any(func(m *observedMember) bool {
		shown := m.shown()
		return m.Revision == plan.Current && shown != nil && shown.Problem != "" && (shown.Until.IsZero() || shown.NoAuthority)
	}) && seen.any(isOutdatedWithCertificate)
}

// isOutdatedWithCertificate reports whether a member runs an older revision with working client TLS.
func isOutdatedWithCertificate(m *observedMember) bool {
	shown := m.shown()
	return m.Revision == plan.Outdated && shown != nil && time.Now().Before(shown.Until) && !shown.NoAuthority
}

// awaitsHandshake reports whether a member is serving at the newest revision but client TLS has not been
// verified yet. The agent reports that as a problem only after a minute.
func awaitsHandshake(m *observedMember) bool {
	shown := m.shown()
	return m.Revision == plan.Current && m.Health.Serves() && workload.HasClientTLS(&m.pod.Spec) &&
		(shown == nil || shown.Problem == "" && shown.Until.IsZero())
}

// soonest is the maximum time before a certificate expires at which a warning is raised.
const soonest = 7 * 24 * time.Hour

// renewBy returns the time at which renewal is overdue: when a sixth of the certificate's lifetime remains,
// or a week for a long-lived certificate.
func renewBy(shown *agentapi.ClientCertificate) time.Time {
	return shown.Until.Add(-min(max(0, shown.Until.Sub(shown.From)/6), soonest))
}

// tellCertificate fills in the client TLS status once all members have client TLS enabled.
func (seen *observed) tellCertificate(s *v1alpha1.TLSStatus) {
	c := &seen.certificate
	if !workload.WantsClientTLS(seen.ensemble) || c.offered == 0 || c.others > 0 {
		return
	}
	s.ConnectString = workload.ConnectString(seen.ensemble, v1alpha1.SecurePort)
	switch {
	case !c.ends.IsZero():
		s.CertificateExpires, s.CertificateRenewBy = &metav1.Time{Time: c.ends}, &metav1.Time{Time: c.renewBy}
	case len(c.problems) == 0 && !seen.facts.Stop: // no member is reporting at the moment
		was := &seen.ensemble.Status.TLS
		s.CertificateExpires, s.CertificateRenewBy = was.CertificateExpires, was.CertificateRenewBy
	}
}
