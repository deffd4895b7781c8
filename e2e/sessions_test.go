//go:build e2e

package e2e

import (
	"bufio"
	"io"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

var _ = Describe("5,000 sessions with watches and ephemeral znodes", Serial, Label("sessions"), func() {
	It("survive a rolling update", func(ctx SpecContext) {
		// All clients have the address of one Pod.
		zk := Unwatched(NewNamespace(ctx, "sessions"), "zk", sizedForZnodes(0), Config(map[string]string{"maxClientCnxns": "10000"}))
		must(zk.Create(ctx))
		pod := zk.visitor(probePod, nil)
		pod.Spec.Containers[0].Command = []string{"sleep", "infinity"}
		pod.Spec.Containers[0].Resources.Limits[corev1.ResourceMemory] = resource.MustParse("1Gi")
		must(zk.startWithProbe(ctx, pod))
		zk.AwaitReady(ctx)

		input, hold := io.Pipe()
		printed, output := io.Pipe()
		go func() {
			output.CloseWithError(cluster.ExecTo(ctx, zk.Namespace, probePod, probePod, input, output, probePath, "sessions", "zk:2181", "5000"))
		}()
		Expect(bufio.NewReader(printed).ReadString('\n')).To(Equal("open\n"))

		zk.updateAll(ctx, CPU("60m"))
		Hold(ctx, 20*time.Second, "the ensemble stays ready for longer than a session's timeout", zk.isReady)
		must(hold.Close())
		Expect(io.ReadAll(printed)).To(BeEmpty())
	}, NodeTimeout(10*time.Minute))
})
