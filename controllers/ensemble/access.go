package ensemble

import (
	"context"
	"fmt"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// password returns the superuser password, or "" if the Secret does not exist.
func (seen *observed) password() string {
	if seen.superuser == nil {
		return ""
	}
	return string(seen.superuser.Data[workload.SuperuserPasswordKey])
}

// servers returns a client that queries the members of this ensemble.
func (r *observerT) servers(seen *observed) *zkclient.Client {
	return r.Members.ThroughTunnels(seen.password())
}

// observeAccess derives the client access settings from the Pods, the StatefulSets and the members record.
func (r *observerT) observeAccess(_ context.Context, seen *observed) error {
	a, e := &seen.access, &seen.encryption
	a.Wanted, a.PortsListed, a.Forming = workload.WantedAccess(seen.ensemble), seen.recorded.ListsClientPorts(), e.Forming
	// Without a valid certificate, clients would have no other way to connect.
	a.Settled = e.Settled && seen.facts.Record != nil && len(seen.certificate.problems) == 0
	a.PortsUnknown = seen.facts.Record == nil && len(seen.claims) > 0 && !e.Forming
	a.Certificates = workload.WantsCertificates(seen.ensemble)
	seen.collectAccesses()
	if set := seen.statefulSet; set != nil && a.LocksStopped() && !seen.ensemble.Spec.Update.Paused {
		seen.facts.AwaitsLock = workload.AccessOf(&set.Spec.Template.Spec) != a.Next() || !rolledOut(set)
	}
	if a.Settled && slices.ContainsFunc(a.Present, func(p zkconfig.ClientAccess) bool { return p != a.Wanted }) {
		seen.awaitHandshakes()
	}
	if seen.facts.UnlistsPorts = a.UnlistsPorts(); seen.facts.UnlistsPorts {
		e.Settled = false // the next rolling update applies both changes
	}
	seen.facts.RewritesLines = a.RewritesLines(workload.WantsClientPorts(seen.ensemble))
	seen.facts.RestartNeeded = seen.any(needsRestart)
	return nil
}

// omitsClientPorts reports whether server lines are to have no client port. Without
// spec.serverLines, an ensemble keeps the form that it has.
func (seen *observed) omitsClientPorts(defaults workload.DefaultSet) bool {
	if listed, specified := workload.WantsClientPorts(seen.ensemble); specified {
		return !listed
	}
	if len(seen.recorded.Servers) > 0 {
		return !seen.recorded.ListsClientPorts()
	}
	return defaults.Has(workload.DefaultNoClientPorts)
}

// collectAccesses records the client access settings of each Pod and Pod template, in addition to those
// already recorded for Pods without a StatefulSet.
func (seen *observed) collectAccesses() {
	a := &seen.access
	a.Stopped = len(a.Present) == 0 && !seen.any(func(m *observedMember) bool { return m.pod != nil })
	for _, set := range seen.sets() {
		if set.live == nil {
			continue
		}
		a.Stopped = a.Stopped && *set.live.Spec.Replicas == 0
		a.Present = append(a.Present, workload.AccessOf(&set.live.Spec.Template.Spec))
		if access, held := workload.HeldAccessOf(set.live); held && !rolledOut(set.live) {
			a.Held = append(a.Held, access)
		}
	}
	for i := range seen.members {
		if pod := seen.members[i].pod; pod != nil {
			a.Present = append(a.Present, workload.AccessOf(&pod.Spec))
		}
	}
}

// awaitHandshakes delays the next Pod template until a TLS handshake has succeeded with every server.
func (seen *observed) awaitHandshakes() {
	e := &seen.encryption
	if e.untried = seen.list(awaitsHandshake); e.untried != "" {
		seen.access.Settled, e.Settled, seen.facts.EncryptionChanges = false, false, true
	}
}

// needsRestart reports whether a running server uses different client access settings than its Pod specifies.
func needsRestart(m *observedMember) bool {
	agent := m.report.Agent
	return keepsPlaintext(m) || agent != nil && agent.Credentials != "" && agent.Credentials != m.pod.Annotations[workload.CredentialsHashAnnotation]
}

// keepsPlaintext reports whether a server accepts plaintext network connections although its Pod spec
// disables them.
func keepsPlaintext(m *observedMember) bool {
	return m.report.Agent != nil && m.report.Agent.PlaintextOpen
}

// tellSecurity sets the Secure condition if the spec configures TLS or authentication, and removes it
// otherwise.
func (seen *observed) tellSecurity(conditions *[]metav1.Condition) {
	if s := &seen.ensemble.Spec; s.TLS == (v1alpha1.TLS{}) && s.Authentication.SASL == nil {
		meta.RemoveStatusCondition(conditions, v1alpha1.ConditionSecure)
		return
	}
	c := seen.security()
	if c.Status == metav1.ConditionTrue && !seen.encryption.Settled && !meta.IsStatusConditionTrue(*conditions, c.Type) {
		c.Status, c.Reason = metav1.ConditionUnknown, v1alpha1.ReasonNotConfirmed
		c.Message = "No Pod is to leave anything open, but not every member has served with the newest revision yet"
	}
	kube.SetCondition(conditions, seen.ensemble.Generation, c)
}

// security computes the Secure condition. The message lists every weakness of any current or upcoming member,
// and the first one is used as the reason.
func (seen *observed) security() metav1.Condition {
	least, e := seen.access.Least(), &seen.encryption
	plaintext := !least.TLSOnly || seen.any(keepsPlaintext)
	var reasons, open []string
	if min(e.Least(), e.Next()) < zkconfig.QuorumOnly {
		reasons, open = append(reasons, v1alpha1.ReasonQuorumPlaintext), append(open, "members accept other servers in plain text (spec.tls.quorum.mode)")
	}
	if plaintext {
		reasons, open = append(reasons, v1alpha1.ReasonClientPlaintext), append(open, fmt.Sprintf("port %d takes plain text (spec.tls.client.mode)", v1alpha1.ClientPort))
	}
	if !least.Authenticated && (plaintext || !seen.needCertificates()) {
		reasons, open = append(reasons, v1alpha1.ReasonAnonymousClients), append(open, "clients need not say who they are (spec.authentication.requireAnyOf)")
	}
	if open == nil {
		return kube.Condition(v1alpha1.ConditionSecure, true, v1alpha1.ReasonAuthenticated, "Members and clients speak nothing but TLS, and prove who they are")
	}
	risk := "Anyone who reaches a port may write"
	if slices.Equal(reasons, []string{v1alpha1.ReasonClientPlaintext}) {
		risk = "Anyone on the way may read what clients send"
	}
	return kube.Condition(v1alpha1.ConditionSecure, false, reasons[0], risk+": "+strings.Join(open, "; "))
}

// needCertificates reports whether every server requires a client certificate in the TLS handshake.
func (seen *observed) needCertificates() bool {
	needs := func(properties zkconfig.Properties) bool {
		value, _ := properties.Get("ssl.clientAuth")
		return value == "need"
	}
	return needs(seen.config.Properties) && !slices.ContainsFunc(seen.configsInUse(), func(config *corev1.ConfigMap) bool {
		properties, err := workload.PropertiesOf(config)
		return err != nil || !needs(properties)
	})
}

// unknownSecurity returns the Secure condition with status Unknown, for use when the ensemble is not
// observed. It returns nil if the status has no such condition.
func unknownSecurity(s *v1alpha1.ZooKeeperEnsembleStatus, reason, why string) []metav1.Condition {
	if meta.FindStatusCondition(s.Conditions, v1alpha1.ConditionSecure) == nil {
		return nil
	}
	return []metav1.Condition{{Type: v1alpha1.ConditionSecure, Status: metav1.ConditionUnknown, Reason: reason, Message: why}}
}
