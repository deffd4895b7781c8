//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

const (
	smallClass  = "e2e-tmpfs"
	smallVolume = 200 * mebibyte
)

// The spec is Serial because its writes use all processors.
var _ = Describe("Volumes of 200 MiB", Ordered, Serial, Label("failures", "small-volumes"), func() {
	// The pages of a tmpfs count toward the memory limit of the container that writes them.
	// Flags restores the optimizing compiler, without which quorum TLS does not use the processor's AES instructions.
	zk := Watched("small", StorageClass(smallClass), Memory(256, "896Mi"), Flags())

	It("take 20 times their size in writes to one znode without an outage", func(ctx SpecContext) {
		workers := got(cluster.Workers(ctx))
		for _, ordinal := range zk.Ordinals() {
			zk.provideSmallVolume(ctx, ordinal, workers[ordinal%len(workers)])
		}
		must(zk.Create(ctx))
		zk.AwaitHealthy(ctx, beginTimeout)
		for _, ordinal := range zk.Ordinals() {
			Expect(zk.Run(ctx, ordinal, "echo $(($(stat -f -c '%b * %S' /data)))")).To(Equal(strconv.Itoa(smallVolume)), "the size of the volume")
		}

		// No member is disturbed, but the status may change.
		before, from, over := zk.pods(ctx), time.Now(), zk.Disturb("write 4 GiB")
		for written := 0; written < 20*smallVolume; {
			count, size := 2000, 50_000
			if written < 25_000*10_000 {
				count, size = 5000, 10_000
			}
			got(zk.askProbe(ctx, "overwrite", zk.clientOf(zk.Member(zk.Leader())), "/overwritten", strconv.Itoa(count), strconv.Itoa(size)))
			written += count * size
			must(zk.allUntouched(before)(ctx))
		}
		zk.expectAlwaysReady(from)
		zk.expectWritesWentOn(from)
		Expect(zk.hasWarningEvent(ctx, v1alpha1.ReasonDiskPressure, "")).NotTo(Succeed(), "a small tree needs no warning")
		over()
	}, NodeTimeout(15*time.Minute))
})

// provideSmallVolume mounts a tmpfs in a node, and reserves it for a member until the spec ends. It returns the path in the node.
func (e *Ensemble) provideSmallVolume(ctx context.Context, ordinal int, node string) string {
	GinkgoHelper()
	name := fmt.Sprintf("%s-%d", e.Namespace, ordinal)
	path := "/mnt/" + name
	cluster.node(ctx, "exec", node, "sh", "-ec", `mkdir -p "$0"; mount -t tmpfs -o "size=$1,mode=0777" e2e-volume "$0"`, path, strconv.Itoa(smallVolume))
	DeferCleanup(func(ctx SpecContext) {
		cluster.node(ctx, "exec", node, "sh", "-ec", `umount --lazy "$0"; rmdir "$0"`, path)
	})
	volume := &corev1.PersistentVolume{
		ObjectMeta: metav1.ObjectMeta{Name: name},
		Spec: corev1.PersistentVolumeSpec{
			StorageClassName:       smallClass,
			Capacity:               corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("256Mi")},
			AccessModes:            []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			ClaimRef:               &corev1.ObjectReference{Namespace: e.Namespace, Name: e.claim(ordinal, DataVolume)},
			PersistentVolumeSource: corev1.PersistentVolumeSource{HostPath: &corev1.HostPathVolumeSource{Path: path}},
			NodeAffinity: &corev1.VolumeNodeAffinity{Required: &corev1.NodeSelector{NodeSelectorTerms: []corev1.NodeSelectorTerm{{
				MatchExpressions: []corev1.NodeSelectorRequirement{{Key: corev1.LabelHostname, Operator: corev1.NodeSelectorOpIn, Values: []string{node}}},
			}}}},
		},
	}
	must(cluster.Client.Create(ctx, volume))
	DeferCleanup(func(ctx SpecContext) { must(cluster.Client.Delete(ctx, volume)) })
	return path
}
