//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gmeasure"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/e2e/fourletter"
)

// A benchmark, and no promise: it is declared only where ZK_ARCHIVE_MB is the size of a tree.
// docs/benchmarks.md has what it measured.
var _ = Describe("The time of a restore", Serial, Label("bench", "s3"), func() {
	megabytes := setting("ZK_ARCHIVE_MB", "0", strconv.Atoi)
	if megabytes == 0 {
		return
	}
	It("is measured in three ways, which take turns", func(ctx SpecContext) {
		folder, s3 := buildPlugin(ctx), startS3(ctx)
		zk := Unwatched(NewNamespace(ctx, "measured"), "zk", roomy, ArchivedTo(s3.bucket))
		zk.spec.Backup.Verify.Schedule = v1alpha1.ScheduleNever
		s3.admit(ctx, zk)
		must(errors.Join(zk.Create(ctx), zk.startIdleProbe(ctx)))
		zk.AwaitReady(ctx)
		must(cluster.ExecTo(ctx, zk.Namespace, probePod, probePod, nil, io.Discard, probePath, "fill", zk.clientOf("zk-0"), strconv.Itoa(megabytes)))
		zk.awaitStored(ctx, got(zk.CreateZnode(ctx, 0, "/last", "")).Czxid)
		file := filepath.Join(folder, "zk.tar.gz")
		zk.plugin(ctx, folder, "", "backup", zk.Name, "--output", file)

		times := gmeasure.NewExperiment(fmt.Sprintf("a tree of %d MB", megabytes))
		AddReportEntry(times.Name, times, ReportEntryVisibilityAlways)
		for round := range setting("E2E_BENCH_ROUNDS", "3", strconv.Atoi) {
			measure := func(what string, do func()) {
				logf("%s: %s", what, times.MeasureDuration(what, do, gmeasure.Precision(time.Second/10)))
			}
			measure("a base", func() {
				name := fmt.Sprint("base-", round)
				zk.kubectlWith(ctx, "", "{apiVersion: zkensemble.dev/v1alpha1, kind: ZooKeeperBackup, metadata: {name: "+name+"}, spec: {ensemble: zk}}", "create", "-f", "-")
				zk.kubectl(ctx, "kubectl wait --for=condition=Complete --timeout=10m zkb/"+name)
			})

			next := Unwatched(NewNamespace(ctx, "restored"), "next", roomy, FromArchive(s3.bucket, zk, 0))
			s3.admit(ctx, next)
			measure("a new ensemble from the bucket", func() {
				must(next.Create(ctx))
				next.AwaitReady(ctx)
			})
			must(zk.allHold(ctx, megabytes, next.hosts()))
			next.awaitNoNamespace(ctx)

			plain := Unwatched(NewNamespace(ctx, "by-hand"), "plain")
			measure("a plain StatefulSet by hand", func() {
				hosts := plain.restoreByHand(ctx, file)
				Await(ctx, 10*time.Minute, "all serve the tree", func(ctx context.Context) error { return zk.allHold(ctx, megabytes, hosts) })
			})
			plain.awaitNoNamespace(ctx)

			measure("in place from the bucket", func() {
				zk.plugin(ctx, folder, "", "restore", zk.Name, "--from-archive", "--in-place", "--yes")
				zk.AwaitReady(ctx)
			})
			must(zk.allHold(ctx, megabytes, zk.hosts()))
			zk.awaitStored(ctx, got(zk.CreateZnode(ctx, 0, fmt.Sprint("/round-", round), "")).Czxid)
		}
	}, NodeTimeout(time.Hour))
})

// roomy gives the members the memory, the volumes and the JVM of the plain StatefulSet.
func roomy(s *v1alpha1.ZooKeeperEnsembleSpec) {
	s.JVM.Flags, s.Storage.Data.Size = nil, resource.MustParse("2Gi")
	s.Pod.Resources.Requests[corev1.ResourceMemory] = resource.MustParse("1Gi")
	s.Pod.Resources.Limits[corev1.ResourceMemory] = resource.MustParse("1Gi")
}

// allHold asks the servers of any ensemble, through the probe's Pod, whether they serve a tree of some size.
func (e *Ensemble) allHold(ctx context.Context, megabytes int, hosts []string) error {
	for _, host := range hosts {
		answer, err := cluster.Exec(ctx, e.Namespace, probePod, probePod, nil, "bash", "-c", "exec 3<>/dev/tcp/"+host+"./2181 && echo mntr >&3 && cat <&3")
		if size := fourletter.ParseMonitor(string(answer)).DataSize; err != nil || size < int64(megabytes)*1e6 {
			return errors.Join(fmt.Errorf("%s serves %d bytes", host, size), err)
		}
	}
	return nil
}

// restoreByHand does what ZooKeeper's manual says: each server gets the files, and then all start. The
// StatefulSet is that of the rolling benchmark, but starts its Pods at once. It returns their hosts.
func (e *Ensemble) restoreByHand(ctx context.Context, file string) (hosts []string) {
	GinkgoHelper()
	e.kubectl(ctx, "kubectl label namespace "+e.Namespace+" pod-security.kubernetes.io/enforce- pod-security.kubernetes.io/warn-")
	var loaders []*corev1.Pod
	for ordinal, node := range got(cluster.Workers(ctx))[:3] {
		claim := "datadir-" + e.Member(ordinal)
		e.kubectlWith(ctx, "", strings.NewReplacer("name: store", "name: "+claim, "256Mi", "2Gi").Replace(claimManifest), "create", "-f", "-")
		pod := harmlessPod(e.Namespace, fmt.Sprint("loader-", ordinal), "sleep", "infinity")
		pod.Spec.NodeSelector = map[string]string{corev1.LabelHostname: node}
		pod.Spec.Containers[0].VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: DataVolume.path()}}
		pod.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim},
		}}}
		must(cluster.Client.Create(ctx, pod))
		loaders, hosts = append(loaders, pod), append(hosts, fmt.Sprintf("%s.plain-hs.%s.svc.%s", e.Member(ordinal), e.Namespace, clusterDomain))
	}
	for _, pod := range loaders {
		Await(ctx, 2*time.Minute, pod.Name+" runs", cluster.podRuns(e.Namespace, pod.Name))
		backup := got(os.Open(file))
		_, err := cluster.Exec(ctx, e.Namespace, pod.Name, pod.Name, backup, "tar", "-C", DataVolume.path(), "-xzf", "-")
		must(errors.Join(err, backup.Close(), cluster.Client.Delete(ctx, pod)))
	}
	manifest := string(got(os.ReadFile(filepath.Join(got(moduleRoot()), "e2e", "bench", "rollbench", "manifests", "plain.yaml"))))
	Expect(manifest).To(ContainSubstring("OrderedReady"))
	e.kubectlWith(ctx, "", strings.NewReplacer(".rollbench.", "."+e.Namespace+".", "OrderedReady", "Parallel").Replace(manifest), "create", "-f", "-")
	return hosts
}
