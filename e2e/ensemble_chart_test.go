//go:build e2e

package e2e

import (
	"os"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("The chart zookeeper", Label("ensemble-chart"), func() {
	It("installs as a dependency, is ready when Helm has waited, and passes helm test", func(ctx SpecContext) {
		charts, parent := filepath.Join(got(moduleRoot()), "charts"), GinkgoT().TempDir()
		must(os.CopyFS(parent, os.DirFS(filepath.Join(charts, "testdata", "application"))))
		must(os.CopyFS(filepath.Join(parent, "charts", "zookeeper"), os.DirFS(filepath.Join(charts, "zookeeper"))))
		zk := &Ensemble{Name: "app-zookeeper", Namespace: NewNamespace(ctx, "ensemble-chart"), cluster: cluster}

		// The test Pod is not among the clients, so it needs the chart's NetworkPolicy where policies are enforced.
		helm(ctx, "install", "app", parent, "--namespace", zk.Namespace, "--wait", "--timeout", beginTimeout.String(),
			"--set", "zookeeper.spec.replicas=1,zookeeper.spec.network.clients[0].podSelector.matchLabels.app=application")
		must(zk.saysWhy(ctx, v1alpha1.ConditionReady, "True", v1alpha1.ReasonAsSpecified))
		helm(ctx, "test", "app", "--namespace", zk.Namespace, "--timeout", beginTimeout.String())

		Expect(got(zk.Get(ctx)).Status.Members).To(HaveLen(1))
		helm(ctx, "uninstall", "app", "--namespace", zk.Namespace)
	}, NodeTimeout(beginTimeout+3*time.Minute))
})
