//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
)

// isolateOthers blocks all traffic of the Pods that are not members.
const isolateOthers = `
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata: {name: isolate-others}
spec:
  podSelector: {matchExpressions: [{key: ` + v1alpha1.LabelEnsemble + `, operator: DoesNotExist}]}
  policyTypes: [Ingress, Egress]
`

var _ = Describe("Servers without checksums", Serial, func() {
	It("are read by a temporary Pod despite NetworkPolicies, or else through the API server", Label("compare-pod", "network-policy"), func(ctx SpecContext) {
		DeferCleanup(func(ctx SpecContext) { got(script(ctx, "lib/policies.sh", nil, "off")) })
		got(script(ctx, "lib/policies.sh", nil, "on"))
		zk := Unwatched(NewNamespace(ctx, "compare"), "zk", func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.ReplayProtection = v1alpha1.ReplayProtectionDisabled })
		must(zk.Create(ctx))
		must(zk.startIdleProbe(ctx))
		zk.AwaitReady(ctx)
		got(zk.askProbe(ctx, "fill", zk.clientOf("zk-0"), "6"))
		zk.kubectl(ctx, `kubectl patch zke zk --type=merge -p {"spec":{"network":{"clients":[{"podSelector":{"matchLabels":{"app":"client"}}}]}}}`)
		zk.kubectlWith(ctx, "", isolateOthers, "create", "-f", "-")
		Await(ctx, time.Minute, "the client port is restricted", zk.isReady)
		verify := func() string {
			out, err := exec.CommandContext(ctx, pluginBinary, "verify", "zk", "-n", zk.Namespace).CombinedOutput()
			logf("%s", out)
			must(err)
			Expect(string(out)).To(MatchRegexp(`0 differences in 30\d\d znodes`))
			return string(out)
		}
		Expect(verify()).NotTo(ContainSubstring("through the API server"))
		zk.expectComparisonPodsGone(ctx)

		zk.kubectl(ctx, "kubectl create quota full --hard=pods=4")
		zk.kubectl(ctx, "kubectl wait quota/full --for=jsonpath={.status.used.pods}=4")
		Expect(verify()).To(MatchRegexp("through the API server.*exceeded quota"))
	}, NodeTimeout(6*time.Minute))

	// This benchmark runs only if E2E_BASELINE names a commit. Its result is in docs/benchmarks.md.
	if baseline := os.Getenv("E2E_BASELINE"); baseline != "" {
		It("are compared in a migration, by this plugin and by an earlier one", Label("compare-bench"), func(ctx SpecContext) {
			m := newMigration(ctx, "bitnami", 3)
			build := exec.CommandContext(ctx, "go", "build", "-buildvcs=false", "-ldflags=-s -w", "-o", filepath.Join(m.folder, "earlier"), "./cmd/kubectl-zk")
			build.Dir, build.Stderr = strings.TrimSpace(got(script(ctx, "lib/tree.sh", nil, baseline))), GinkgoWriter
			must(build.Run())
			m.awaitSource(ctx)
			m.workload = treemodel.Options{Fill: 100_000, FillBytes: 100, Unprotected: true}
			must(m.startVisitor(ctx, probePod, "one-session", oldService))
			m.follow(ctx, got(m.migrate(ctx, "> zk.yaml")), "Next steps:")
			m.awaitFilled(ctx)
			m.follow(ctx, m.proceed(ctx, v1alpha1.ReasonFollowing), "Next steps:")

			// Each of these steps compares the six servers once. The earlier plugin gets ten times as long.
			began := time.Now()
			got(m.migrate(ctx, "--step orphan-source --skip-network-check"))
			took := time.Since(began)
			logf("this plugin took %s", took)
			m.expectComparedInCluster(ctx)
			began = time.Now()
			output, err := m.shell(ctx, fmt.Sprintf("timeout %.0f ./earlier migrate zk --from statefulset/old -n %s --step cutover", 10*took.Seconds(), m.Namespace))
			lines := strings.Split(strings.TrimSpace(output), "\n")
			AddReportEntry("comparison", fmt.Sprintf("this plugin: %s; %s: %s, finished: %t, last line: %s",
				took, baseline, time.Since(began), err == nil, lines[len(lines)-1]), ReportEntryVisibilityAlways)
			if err != nil {
				Expect(err).To(MatchError(ContainSubstring("exit status 124")), "only the timeout may end the earlier plugin")
			}
		}, NodeTimeout(time.Hour))
	}
})

func (e *Ensemble) expectComparisonPodsGone(ctx context.Context) {
	GinkgoHelper()
	Expect(e.kubectlWith(ctx, "", "", "get", "events", "--field-selector=reason=Started")).To(ContainSubstring("pod/zookeeper-compare-"))
	Eventually(ctx, func(ctx context.Context) string {
		return e.kubectlWith(ctx, "", "", "get", "pods,networkpolicies", "-l", "zkensemble.dev/comparison", "-o", "name")
	}).WithTimeout(time.Minute).WithPolling(time.Second).Should(BeEmpty())
}
