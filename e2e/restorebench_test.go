//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"io"
	"path/filepath"
	"regexp"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"github.com/onsi/gomega/gmeasure"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/e2e/fourletter"
)

// This benchmark runs only if ZK_ARCHIVE_MB sets the tree size. It fails if a Job exceeds its requests.
var _ = Describe("The time of a restore", Serial, Label("bench", "s3"), func() {
	megabytes := setting("ZK_ARCHIVE_MB", "0", strconv.Atoi)
	if megabytes == 0 {
		return
	}
	It("is measured in place and for a new ensemble", func(ctx SpecContext) {
		rounds := setting("E2E_BENCH_ROUNDS", "3", strconv.Atoi)
		// Each round can add a base backup, its logs, and the parts of an upload.
		s3 := startS3OfSize(ctx, fmt.Sprint(256+4*megabytes*rounds, "Mi"))
		folder, roomy := pluginFolder(), sizedFor(megabytes)
		zk := Unwatched(NewNamespace(ctx, "measured"), "zk", roomy, ArchivedTo(s3.bucket))
		zk.spec.Backup.Verify.Schedule = v1alpha1.ScheduleNever
		must(errors.Join(zk.Create(ctx), zk.startIdleProbe(ctx)))
		zk.AwaitReady(ctx)
		must(cluster.ExecTo(ctx, zk.Namespace, probePod, probePod, nil, io.Discard, probePath, "fill", zk.clientOf("zk-0"), strconv.Itoa(megabytes)))
		s3.createSecrets(ctx, zk) // only now, so that the archiver does not slow down the writes above
		zk.kubectl(ctx, "kubectl delete pod -l "+v1alpha1.LabelComponent+"="+v1alpha1.ComponentArchiver)

		times := gmeasure.NewExperiment(fmt.Sprintf("a tree of %d MB", megabytes))
		AddReportEntry(times.Name, times, ReportEntryVisibilityAlways)
		measure := func(what string, do func()) {
			logf("%s: %s", what, times.MeasureDuration(what, do, gmeasure.Precision(time.Second/10)))
		}
		awaitBackedUp := func(path string) {
			Await(ctx, 10*time.Minute, "the store has "+path, zk.storeHas(fmt.Sprintf("%#x", got(zk.CreateZnode(ctx, 0, path, "")).Czxid)))
		}
		// A write that precedes the first base backup is no recovery point.
		Await(ctx, 15*time.Minute, "the first base backup is stored", func(ctx context.Context) error {
			return zk.says(ctx, v1alpha1.ConditionBackedUp, "True")
		})
		awaitBackedUp("/first")
		for left := rounds; left > 0; left-- {
			outage := make(chan string, 1)
			go func() {
				var out strings.Builder
				_ = cluster.ExecTo(ctx, zk.Namespace, probePod, probePod, nil, &out, probePath, "outage", "zk:2181") // an empty output does not parse
				outage <- out.String()
			}()
			measure("in place, with the download", func() {
				zk.plugin(ctx, folder, "", "restore", zk.Name, "--from-archive", "--in-place", "--yes")
				zk.AwaitReady(ctx)
			})
			times.RecordDuration("in place, the outage", got(time.ParseDuration(<-outage)), gmeasure.Precision(time.Second/10))
			must(zk.allHold(ctx, megabytes, zk.hosts()))
			zk.recordJob(ctx, times, "check")
			zk.dump(ctx, filepath.Join(artifacts, fmt.Sprintf("restore-%d-MB-%d", megabytes, left))) // the logs show where the time went
			zk.kubectl(ctx, "kubectl delete zkr --all --cascade=foreground")
			if left > 1 {
				zk.awaitRestoredBase(ctx)
				awaitBackedUp(fmt.Sprint("/round-", left))
			} else { // two large ensembles may not fit in memory
				zk.kubectl(ctx, "kubectl delete zke zk --cascade=foreground")
				zk.kubectl(ctx, "kubectl delete pvc --all")
			}

			next := Unwatched(NewNamespace(ctx, "restored"), "next", roomy, FromArchive(s3.bucket, zk, 0))
			s3.createSecrets(ctx, next)
			measure("a new ensemble from the bucket", func() {
				must(next.Create(ctx))
				next.kubectl(ctx, "kubectl wait --for=condition=Ready --timeout=15m zke/next")
			})
			must(zk.allHold(ctx, megabytes, next.hosts()))
			next.recordJob(ctx, times, "restore")
			next.awaitNoNamespace(ctx)
		}
	}, NodeTimeout(time.Hour))
})

// sizedFor gives the members the default JVM flags, and the memory and volumes for a tree.
func sizedFor(megabytes int) Change {
	return func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		memory := resource.MustParse(fmt.Sprint(max(1024, 3*megabytes), "Mi"))
		s.JVM.Flags, s.Storage.Data.Size = nil, resource.MustParse(fmt.Sprint(10*megabytes, "Mi"))
		s.Pod.Resources.Requests[corev1.ResourceMemory], s.Pod.Resources.Limits[corev1.ResourceMemory] = memory, memory
		s.Config = map[string]string{"snapCount": strconv.Itoa(10 * megabytes)} // one snapshot while the tree is written
	}
}

// recordJob records the memory and scratch space of a finished Job, and fails if they exceed its requests.
func (e *Ensemble) recordJob(ctx context.Context, to *gmeasure.Experiment, component string) {
	GinkgoHelper()
	pods := got(cluster.Kube.CoreV1().Pods(e.Namespace).List(ctx, metav1.ListOptions{
		LabelSelector: v1alpha1.LabelComponent + "=" + component, FieldSelector: "status.phase=Succeeded",
	})).Items
	Expect(pods).To(HaveLen(1))
	log, requests := e.kubectlWith(ctx, "", "", "logs", pods[0].Name, "--all-containers"), pods[0].Spec.Containers[0].Resources.Requests
	largest := func(pattern string) (n int64) {
		for _, match := range regexp.MustCompile(pattern).FindAllStringSubmatch(log, -1) {
			n = max(n, got(strconv.ParseInt(match[1], 10, 64)))
		}
		return n
	}
	for name, used := range map[corev1.ResourceName]int64{
		corev1.ResourceMemory: largest(`peakMemoryKiB=(\d+)`) << 10, corev1.ResourceEphemeralStorage: largest(`"bytes":(\d+)`),
	} {
		request := requests[name]
		Expect(used).To(And(BeNumerically(">", 0), BeNumerically("<=", request.Value())), "%s", name)
		to.RecordValue(fmt.Sprintf("Job %s, used MiB", name), float64(used>>20), gmeasure.Precision(0))
		to.RecordValue(fmt.Sprintf("Job %s, requested MiB", name), float64(request.Value()>>20), gmeasure.Precision(0))
	}
}

// allHold checks from the probe's Pod that all hosts serve a tree of the given size.
func (e *Ensemble) allHold(ctx context.Context, megabytes int, hosts []string) error {
	for _, host := range hosts {
		answer, err := cluster.Exec(ctx, e.Namespace, probePod, probePod, nil, "bash", "-c", "exec 3<>/dev/tcp/"+host+"./2181 && echo mntr >&3 && cat <&3")
		if size := fourletter.ParseMonitor(string(answer)).DataSize; err != nil || size < int64(megabytes)*1e6 {
			return errors.Join(fmt.Errorf("%s serves %d bytes", host, size), err)
		}
	}
	return nil
}
