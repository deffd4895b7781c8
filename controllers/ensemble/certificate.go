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

// certificate is what members show to clients that speak TLS.
type certificate struct {
	offered  int                 // how many Pods and templates speak TLS with clients
	others   int                 // how many do not
	ends     time.Time           // when the first of the certificates does, zero where none is known
	renewBy  time.Time           // when the renewal of that one is overdue
	problems map[string][]string // why members do not show what is specified, and which
}

// String says why members do not show what is specified, "" where they do.
func (c *certificate) String() string {
	lines := make([]string, 0, len(c.problems))
	for _, problem := range slices.Sorted(maps.Keys(c.problems)) {
		lines = append(lines, fmt.Sprintf("%s (%s)", problem, strings.Join(c.problems[problem], ", ")))
	}
	return strings.Join(lines, "; ")
}

// count counts a Pod or a template.
func (c *certificate) count(pod *corev1.PodSpec) (offers bool) {
	if offers = workload.HasClientTLS(pod); offers {
		c.offered++
	} else {
		c.others++
	}
	return offers
}

// add takes in what a member shows.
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

// observeCertificate finds out what members show to clients. Each member looks after its own, also
// while there is no operator.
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

// shown is the certificate that a member shows to clients, nil where it does not say.
func (m *observedMember) shown() *agentapi.ClientCertificate {
	if m.report.Agent == nil {
		return nil
	}
	return m.report.Agent.Client
}

// takesCertificate reports whether a roll takes from clients what they speak TLS with: a member
// of the newest revision has no certificate that they accept, or accepts none of theirs, and one
// that is to follow does.
func (seen *observed) takesCertificate() bool {
	return seen.any(func(m *observedMember) bool {
		shown := m.shown()
		return m.Revision == plan.Current && shown != nil && shown.Problem != "" && (shown.Until.IsZero() || shown.NoAuthority)
	}) && seen.any(isOutdatedWithCertificate)
}

func isOutdatedWithCertificate(m *observedMember) bool {
	shown := m.shown()
	return m.Revision == plan.Outdated && shown != nil && time.Now().Before(shown.Until) && !shown.NoAuthority
}

// awaitsHandshake reports whether a member serves with the newest revision, and nothing tells yet
// whether clients can speak TLS with it. Its agent calls that a problem only after a minute.
func awaitsHandshake(m *observedMember) bool {
	shown := m.shown()
	return m.Revision == plan.Current && m.Health.Serves() && workload.HasClientTLS(&m.pod.Spec) &&
		(shown == nil || shown.Problem == "" && shown.Until.IsZero())
}

// soonest is the longest time before the end of a certificate in which somebody is warned.
const soonest = 7 * 24 * time.Hour

// renewBy is when whoever renews a certificate is late: a sixth of its life is left, or
// a week of a long one.
func renewBy(shown *agentapi.ClientCertificate) time.Time {
	return shown.Until.Add(-min(max(0, shown.Until.Sub(shown.From)/6), soonest))
}

// tellCertificate adds to a status what clients need to know, once all members speak TLS with them.
func (seen *observed) tellCertificate(s *v1alpha1.TLSStatus) {
	c := &seen.certificate
	if !workload.WantsClientTLS(seen.ensemble) || c.offered == 0 || c.others > 0 {
		return
	}
	s.ConnectString = workload.ConnectString(seen.ensemble, v1alpha1.SecurePort)
	switch {
	case !c.ends.IsZero():
		s.CertificateExpires, s.CertificateRenewBy = &metav1.Time{Time: c.ends}, &metav1.Time{Time: c.renewBy}
	case len(c.problems) == 0 && !seen.facts.Stop: // no member says anything now
		was := &seen.ensemble.Status.TLS
		s.CertificateExpires, s.CertificateRenewBy = was.CertificateExpires, was.CertificateRenewBy
	}
}
