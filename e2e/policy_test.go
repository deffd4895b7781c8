//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("A network that enforces policies", Ordered, Serial, func() {
	BeforeAll(func(ctx SpecContext) {
		DeferCleanup(func(ctx SpecContext) { got(script(ctx, "lib/policies.sh", nil, "off")) })
		got(script(ctx, "lib/policies.sh", nil, "on"))
	})
	const clientLabel = `"app.kubernetes.io/name": "e2e-probe"`
	zk := Running("fenced", func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.Network.Clients = []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{
			MatchLabels: map[string]string{"app.kubernetes.io/name": "e2e-probe"},
		}}}
	})

	It("runs members and a shell where egress is denied by default", Label("network-policy", "egress"), func(ctx SpecContext) {
		plugin, policies := pluginFolder(), zk.cluster.Kube.NetworkingV1().NetworkPolicies(zk.Namespace)
		setPolicy := func(policy v1alpha1.NetworkPolicy) {
			must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Network.Policy = policy }))
			zk.AwaitHealthy(ctx, healTimeout)
		}
		before := zk.pods(ctx)
		setPolicy(v1alpha1.NetworkPolicyIngressAndEgress)
		got(policies.Create(ctx, &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: "deny"}, Spec: networkingv1.NetworkPolicySpec{
			PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeEgress},
			PodSelector: metav1.LabelSelector{MatchExpressions: []metav1.LabelSelectorRequirement{
				{Key: "app.kubernetes.io/name", Operator: metav1.LabelSelectorOpNotIn, Values: []string{"e2e-probe"}},
			}},
		}}, metav1.CreateOptions{}))
		Expect(zk.plugin(ctx, plugin, "", "shell", zk.Name, "--superuser", "--", "whoami")).To(ContainSubstring("\nsuper: "))
		must(zk.allUntouched(before)(ctx))

		By("restarting the members, because established connections survive a new policy")
		must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Pod.Annotations = map[string]string{"egress": "denied"} }))
		zk.AwaitHealthy(ctx, rollTimeout)
		must(policies.Delete(ctx, "deny", metav1.DeleteOptions{}))
		setPolicy(v1alpha1.NetworkPolicyEnabled)
	}, NodeTimeout(threeRolls))

	It("admits only its own namespace by default", Label("network-policy"), func(ctx SpecContext) {
		other, listed := NewNamespace(ctx, "outsider"), zk.spec.Network.Clients
		admit := func(clients []networkingv1.NetworkPolicyPeer) {
			must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Network.Clients = clients }))
			zk.AwaitHealthy(ctx, healTimeout)
		}
		reaches := func(namespace, want string) {
			GinkgoHelper()
			Await(ctx, time.Minute, fmt.Sprintf("a Pod in %s finds the client port %s", namespace, want), func(ctx context.Context) error {
				const dial = `timeout 2 bash -c ": </dev/tcp/$0/2181" 2>/dev/null && echo open || echo closed`
				out, err := zk.cluster.Exec(ctx, namespace, "visitor", "visitor", nil, "bash", "-c", dial, zk.Name+"."+zk.Namespace+".svc")
				if found := strings.TrimSpace(string(out)); err == nil && found != want {
					err = fmt.Errorf("it is %s", found)
				}
				return err
			})
		}
		for _, namespace := range []string{zk.Namespace, other} {
			got(zk.cluster.Kube.CoreV1().Pods(namespace).Create(ctx, harmlessPod(namespace, "visitor", "sleep", "infinity"), metav1.CreateOptions{}))
			Await(ctx, time.Minute, "the visitor runs", zk.cluster.podRuns(namespace, "visitor"))
		}
		admit(nil)
		reaches(zk.Namespace, "open")
		reaches(other, "closed")
		admit(v1alpha1.AllClients())
		reaches(other, "open")
		admit(listed)
		must(zk.cluster.Kube.CoreV1().Pods(zk.Namespace).Delete(ctx, "visitor", metav1.DeleteOptions{}))
	}, NodeTimeout(threeRolls))

	It("is reported in the Secure condition when it admits a port that the policy closes", Label("network-policy"), func(ctx SpecContext) {
		reason := func(ctx context.Context) string {
			return meta.FindStatusCondition(got(zk.Get(ctx)).Status.Conditions, v1alpha1.ConditionSecure).Reason
		}
		Expect(reason(ctx)).NotTo(Equal(v1alpha1.ReasonNetworkPolicyNotEnforced))
		// The operator tests enforcement by connecting to port 8075. A second policy opens that port, because
		// kind's own network plugin cannot stop enforcing policies.
		policies := zk.cluster.Kube.NetworkingV1().NetworkPolicies(zk.Namespace)
		got(policies.Create(ctx, &networkingv1.NetworkPolicy{ObjectMeta: metav1.ObjectMeta{Name: "open"}, Spec: networkingv1.NetworkPolicySpec{
			Ingress: []networkingv1.NetworkPolicyIngressRule{{Ports: []networkingv1.NetworkPolicyPort{{Port: new(intstr.FromInt32(8075))}}}},
		}}, metav1.CreateOptions{}))
		DeferCleanup(func(ctx SpecContext) { must(policies.Delete(ctx, "open", metav1.DeleteOptions{})) })
		Eventually(reason).WithContext(ctx).WithTimeout(3 * time.Minute).WithPolling(time.Second).Should(Equal(v1alpha1.ReasonNetworkPolicyNotEnforced))
	}, NodeTimeout(threeRolls))

	It("lets each Pod reach the ports that are for it", Label("network-policy"), func(ctx SpecContext) {
		pods := zk.cluster.Kube.CoreV1().Pods(zk.Namespace)
		got(pods.Create(ctx, harmlessPod(zk.Namespace, "caller", "sleep", "infinity"), metav1.CreateOptions{}))
		Await(ctx, time.Minute, "the caller runs", zk.cluster.podRuns(zk.Namespace, "caller"))
		reaches := func(labels, want string) {
			GinkgoHelper()
			patch := `[{"op": "add", "path": "/metadata/labels", "value": {` + labels + `}}]`
			got(pods.Patch(ctx, "caller", types.JSONPatchType, []byte(patch), metav1.PatchOptions{}))
			Await(ctx, time.Minute, fmt.Sprintf("a Pod with the labels {%s} reaches %s at the leader", labels, want), func(ctx context.Context) error {
				const dial = `for port in 2181 2281 2888 3888 7000 8075 8077 8078 8079; do ! timeout 2 bash -c ": </dev/tcp/$0/$port" || echo $port; done`
				out, err := zk.cluster.Exec(ctx, zk.Namespace, "caller", "caller", nil, "bash", "-c", dial, zk.Host(zk.Leader()))
				if open := strings.Join(strings.Fields(string(out)), " "); err == nil && open != want {
					err = fmt.Errorf("it reaches %s", open)
				}
				return err
			})
		}
		memberLabel := fmt.Sprintf("%q: %q", v1alpha1.LabelEnsemble, zk.Name)
		reaches(clientLabel, "2181 7000")
		reaches(memberLabel, "2181 2888 3888 7000 8079")
		reaches(fmt.Sprintf("%q: %q", v1alpha1.LabelShellOf, zk.Name), "2181 7000 8077")
		reaches(`"app.kubernetes.io/name": "zookeeper-operator"`, "7000") // in another namespace than the operator's

		company := zk.createCA(ctx)
		must(zk.storeCertificate(ctx, got(company.Issue("zookeeper", time.Hour, zk.hosts()...)), company.PEM))
		must(zk.Change(ctx, requireAll))
		zk.AwaitHealthy(ctx, 2*rollTimeout)
		reaches(clientLabel, "2281 7000")
		reaches(memberLabel, "2281 2888 3888 7000 8079")
		reaches("", "7000")
	}, NodeTimeout(threeRolls))
})
