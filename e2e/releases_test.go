//go:build e2e

package e2e

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("Namespace-scoped chart releases", Serial, func() {
	It("run side by side, and can be reinstalled under another name and upgraded", Label("namespaced-install", "operators"), func(ctx SpecContext) {
		values := cluster.secondReleaseFlags(ctx)
		// The first operator watches all namespaces, and would do the work of these.
		DeferCleanup(func(ctx SpecContext) {
			cluster.scaleOperator(ctx, 1)
			cluster.AwaitOperator(ctx)
		})
		cluster.scaleOperator(ctx, 0)
		home, left, right := NewNamespace(ctx, "releases"), NewNamespace(ctx, "left"), NewNamespace(ctx, "right")
		install := func(release, chart, set string) {
			DeferCleanup(func(ctx SpecContext) { helm(ctx, "uninstall", release, "--namespace", home, "--ignore-not-found") })
			helm(ctx, append([]string{"install", release, chart, "--namespace", home, "--wait", "--set", set}, values...)...)
		}
		install("left", chartFolder(), "watchNamespaces={"+left+"}")
		install("right", chartFolder(), "watchNamespaces={"+right+"},test.ensemble.enabled=true,test.ensemble.spec.version="+zookeeperVersion)

		zk := Unwatched(left, "zk", Replicas(1))
		must(zk.Create(ctx))
		helm(ctx, "test", "right", "--namespace", home)
		zk.AwaitReady(ctx)
		must(zk.managedBy(home, "left")(ctx))
		before := zk.pods(ctx)

		helm(ctx, "uninstall", "left", "--namespace", home, "--wait")
		install("renamed", chartWith("revisionHistoryLimit: 10", "revisionHistoryLimit: 3"), "watchNamespaces={"+left+"},takeOver=true,fullnameOverride=renamed")
		Await(ctx, time.Minute, "the renamed release manages the ensemble", zk.managedBy(home, "renamed"))

		helm(ctx, "upgrade", "renamed", chartFolder(), "--namespace", home, "--wait", "--reset-then-reuse-values", "--set", "takeOver=false")
		operator := &appsv1.Deployment{}
		must(cluster.Client.Get(ctx, client.ObjectKey{Namespace: home, Name: "renamed"}, operator))
		Expect(operator.Spec.Template.Spec.Containers[0].Args).To(ContainElements("--watch-namespaces="+left, takeOverFlag+"false"), "values that were set")
		Expect(operator.Spec.RevisionHistoryLimit).To(HaveValue(BeEquivalentTo(10)), "a default of the new chart")
		must(zk.Change(ctx, Retention(v1alpha1.RetentionDelete)))
		Await(ctx, operatorTimeout, "the upgraded operator has reconciled a change", func(ctx context.Context) error {
			return zk.says(ctx, v1alpha1.ConditionReady, "True")
		})
		must(zk.allUntouched(before)(ctx))

		Await(ctx, time.Minute, "helm test has left nothing", func(ctx context.Context) error {
			ensembles, pods, claims := &v1alpha1.ZooKeeperEnsembleList{}, &corev1.PodList{}, &corev1.PersistentVolumeClaimList{}
			in := client.InNamespace(right)
			err := errors.Join(cluster.Client.List(ctx, ensembles, in), cluster.Client.List(ctx, pods, in), cluster.Client.List(ctx, claims, in))
			if len(ensembles.Items)+len(pods.Items)+len(claims.Items) > 0 {
				return fmt.Errorf("%d ensembles, %d Pods, %d claims", len(ensembles.Items), len(pods.Items), len(claims.Items))
			}
			return err
		})
	}, NodeTimeout(8*time.Minute))
})

// chartWith is a copy of the chart with another default, as an earlier version may have it.
func chartWith(now, earlier string) string {
	GinkgoHelper()
	folder := GinkgoT().TempDir()
	must(os.CopyFS(folder, os.DirFS(chartFolder())))
	file := filepath.Join(folder, "values.yaml")
	values := got(os.ReadFile(file))
	Expect(string(values)).To(ContainSubstring(now))
	must(os.WriteFile(file, bytes.Replace(values, []byte(now), []byte(earlier), 1), 0o600))
	return folder
}
