//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
)

var _ = Describe("Solr on the host names of a ZookeeperCluster", Serial, Label("migrate", "migrate-solr"), func() {
	It("keeps its session and documents through a migration, a rolling update and an operator outage", func(ctx SpecContext) {
		const resource = pravegaResource + "/old"
		m := newMigration(ctx, "pravega", 3)
		servePravega(ctx, m.Namespace)
		m.createSourceOwner(ctx)
		m.awaitSource(ctx)
		solr := m.StartApplication(ctx, "solr", solrNode, strings.Join(m.sourceHosts(), ",")+"/solr")
		solr.AwaitStart(ctx)
		baseline := got(solr.State(ctx))
		Expect(baseline.Sessions).To(HaveEach(Not(BeZero())))
		Expect(m.kubectlWith(ctx, "", "", "get", "zke", "-o", "name")).To(BeEmpty(), "the adapter must not start an ensemble beside the source")

		By("migrating with one command, which asks twice")
		got(m.shell(ctx, `printf 'yes\nyes\n' | `+m.command()+" --run --enforce-acls"))
		m.awaitQuorumTLS(ctx)
		pods := m.pods(ctx)
		m.kubectlWith(ctx, "", "", "wait", resource, "--for=condition=PodsReady", "--timeout=3m")
		Expect(m.kubectlWith(ctx, "", "", "get", "pods", "-l", "kind=ZookeeperMember", "-o", "name")).NotTo(ContainSubstring("old-"))
		solr.expectState(ctx, baseline)
		must(m.allUntouched(pods)(ctx))

		By("starting a rolling update through the ZookeeperCluster")
		m.kubectlWith(ctx, "", "", "patch", resource, "--type=merge", "-p", `{"spec":{"config":{"maxClientCnxns":200}}}`)
		m.awaitReplaced(ctx, pods...)
		m.AwaitReady(ctx)
		solr.expectState(ctx, baseline)

		By("replacing each member while the operator is down")
		DeferCleanup(func(ctx SpecContext) { cluster.scaleOperator(ctx, 1) })
		cluster.scaleOperator(ctx, 0)
		Eventually(ctx, cluster.operatorPods).WithTimeout(time.Minute).WithPolling(time.Second).Should(BeEmpty())
		for _, pod := range m.pods(ctx) {
			must(cluster.Client.Delete(ctx, &pod))
			m.awaitReplaced(ctx, pod)
			solr.expectState(ctx, baseline)
		}
		for _, host := range m.sourcePods() {
			solr.awaitServer(ctx, host+".old-headless")
		}
		Eventually(ctx, askDriver[solrStatus]).WithArguments(solr, "zookeeper-status").WithTimeout(time.Minute).WithPolling(time.Second).
			Should(HaveField("Errors", ConsistOf(ContainSubstring("is different from the dynamic ensemble config"))))
		AddReportEntry("Solr's writes", fmt.Sprintf("%+v", solr.AwaitWrite(ctx)), ReportEntryVisibilityAlways)
	}, NodeTimeout(15*time.Minute+threeRolls))
})

// createSourceOwner creates the source's ZookeeperCluster, as Pravega's operator leaves it when it is stopped.
func (m *migration) createSourceOwner(ctx context.Context) {
	GinkgoHelper()
	manifest := strings.Replace(pravegaCluster("old", m.replicas), "metadata:\n", "metadata:\n  finalizers: [cleanUpZookeeperPVC]\n", 1)
	m.kubectlWith(ctx, "", manifest, "create", "-f", "-")
	uid := m.kubectlWith(ctx, "", "", "get", pravegaResource, "old", "-o", "jsonpath={.metadata.uid}")
	m.kubectlWith(ctx, "", "", "patch", "statefulset/old", "service/old-client", "service/old-headless", "--type=merge", "-p", fmt.Sprintf(
		`{"metadata":{"ownerReferences":[{"apiVersion":"zookeeper.pravega.io/v1beta1","kind":"ZookeeperCluster","name":"old","uid":%q,"controller":true}]}}`, uid))
}

// awaitReplaced waits until each Pod has a ready successor.
func (m *migration) awaitReplaced(ctx context.Context, pods ...corev1.Pod) {
	GinkgoHelper()
	Await(ctx, rollTimeout, "the Pods are replaced", func(ctx context.Context) error {
		for i := range pods {
			if pod, err := m.podNamed(ctx, pods[i].Name); err != nil || pod.UID == pods[i].UID || !podReady(pod) {
				return errors.Join(err, errors.New(pods[i].Name+" has no ready successor"))
			}
		}
		return nil
	})
}
