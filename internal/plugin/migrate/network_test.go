package migrate

import (
	"testing"

	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
)

func policy(pods map[string]string, spec networkingv1.NetworkPolicySpec, directions ...networkingv1.PolicyType) change {
	spec.PodSelector, spec.PolicyTypes = metav1.LabelSelector{MatchLabels: pods}, directions
	return func(f *facts) {
		f.policies = append(f.policies, networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: "users"}, Spec: spec})
	}
}

var denyAll = policy(nil, networkingv1.NetworkPolicySpec{}, networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress)

func peers(labels map[string]string) []networkingv1.NetworkPolicyPeer {
	return []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: labels}}}
}

func TestExtraPolicies_IsolateNothingNew(t *testing.T) {
	t.Parallel()
	none, ingress, egress := networkingv1.NetworkPolicySpec{}, networkingv1.PolicyTypeIngress, networkingv1.PolicyTypeEgress
	all, special := []string{"old-0", "old-1", "old-2"}, map[string]string{"special": "yes"}
	for name, tt := range map[string]struct {
		changes []change
		want    map[string][]string // the source's Pods that each policy selects
	}{
		"no policy":      {nil, map[string][]string{}},
		"other Pods":     {[]change{policy(special, none, ingress, egress)}, map[string][]string{}},
		"source ingress": {[]change{policy(sourceLabels, none, ingress)}, map[string][]string{"zk-migration-ingress": all}},
		"source egress":  {[]change{policy(sourceLabels, none, egress)}, map[string][]string{"zk-migration-egress": all}},
		"default deny":   {[]change{denyAll}, map[string][]string{"zk-migration-ingress": all, "zk-migration-egress": all, "zk-egress": nil}},
		"offline":        {[]change{denyAll, offline}, map[string][]string{"zk-egress": nil}},
		"one Pod": {
			[]change{policy(special, none, ingress), func(f *facts) { f.pods[1].Labels = special }}, map[string][]string{"zk-migration-ingress": {"old-1"}},
		},
	} {
		got := map[string][]string{}
		for _, p := range apply(bitnami(3), tt.changes...).plan().policies {
			got[p.Name] = nil
			for _, requirement := range p.Spec.PodSelector.MatchExpressions {
				got[p.Name] = requirement.Values
			}
		}
		if diff := cmp.Diff(tt.want, got); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestAdmittedClients(t *testing.T) {
	t.Parallel()
	type rule = networkingv1.NetworkPolicyIngressRule
	type port = networkingv1.NetworkPolicyPort
	kafka, members := peers(map[string]string{"app": "kafka"}), bitnami(3).members()
	quorum := rule{From: peers(sourceLabels), Ports: policyPorts(corev1.ProtocolTCP, 2888, 3888)}
	for name, tt := range map[string]struct {
		rules []rule
		want  []networkingv1.NetworkPolicyPeer
	}{
		"everyone":   {[]rule{quorum, {From: kafka}, {Ports: policyPorts(corev1.ProtocolTCP, 2181)}}, nil},
		"by number":  {[]rule{quorum, {From: kafka, Ports: policyPorts(corev1.ProtocolTCP, 2181)}}, kafka},
		"by name":    {[]rule{{From: kafka, Ports: []port{{Port: new(intstr.FromString("client"))}}}}, kafka},
		"by range":   {[]rule{{From: kafka, Ports: []port{{Port: new(intstr.FromInt32(2000)), EndPort: new(int32(3000))}}}}, kafka},
		"twice":      {[]rule{{From: kafka}, {From: kafka}}, kafka},
		"only UDP":   {[]rule{{Ports: policyPorts(corev1.ProtocolUDP, 2181)}}, members},
		"no clients": {[]rule{quorum}, members},
	} {
		f := apply(bitnami(3), policy(sourceLabels, networkingv1.NetworkPolicySpec{Ingress: tt.rules}, networkingv1.PolicyTypeIngress))
		if diff := cmp.Diff(tt.want, f.admittedClients()); diff != "" {
			t.Errorf("%s: %s", name, diff)
		}
	}
}

func TestClientEgressNotes(t *testing.T) {
	t.Parallel()
	for want, to := range map[string]map[string]string{"networkpolicy/users": sourceLabels, "": {"app.kubernetes.io/name": "zookeeper"}} {
		spec := networkingv1.NetworkPolicySpec{Egress: []networkingv1.NetworkPolicyEgressRule{{To: peers(to)}}}
		expectOne(t, "notes", apply(bitnami(3), policy(map[string]string{"app": "kafka"}, spec, networkingv1.PolicyTypeEgress)).clientEgressNotes(), want)
	}
}

func TestStepsThatMoveClients_CheckTheirEgress(t *testing.T) {
	t.Parallel()
	type rule = networkingv1.NetworkPolicyEgressRule
	kafka := map[string]string{"app": "kafka"}
	allow := func(r rule) change {
		return policy(kafka, networkingv1.NetworkPolicySpec{Egress: []rule{r}}, networkingv1.PolicyTypeEgress)
	}
	for name, c := range map[string]change{
		"blocked":       allow(rule{Ports: policyPorts(corev1.ProtocolTCP, 53)}),
		"second policy": allow(rule{To: bitnami(3).members()}),
		"open port":     allow(rule{Ports: policyPorts(corev1.ProtocolTCP, 2181)}),
		"override":      func(f *facts) { f.disconnectClients = true },
	} {
		f := apply(bitnami(3), offline, applied, prepared, awaiting, aliased, allow(rule{To: peers(sourceLabels)}), c)
		f.skipComparison, f.otherPods = true, []corev1.Pod{{ObjectMeta: metav1.ObjectMeta{Labels: kafka}}}
		for _, a := range []*action{f.progress().nextAction(), f.moveClients()[0].action, f.moveNames()[0].action} {
			if err := inOrder(a.check)(t.Context(), nil); (err != nil) != (name == "blocked") {
				t.Errorf("%s, %s: %v", name, a.name, err)
			}
		}
	}
}
