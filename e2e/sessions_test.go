//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"io"
	"strconv"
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

		checkSessions := zk.holdSessions(ctx, 5000)
		zk.updateAll(ctx, CPU("60m"))
		Hold(ctx, 20*time.Second, "the ensemble stays ready for longer than a session's timeout", zk.isReady)
		checkSessions()
	}, NodeTimeout(10*time.Minute))
})

// holdSessions opens sessions in the probe Pod. The returned function fails unless each still has its ephemeral znode and its watch.
func (e *Ensemble) holdSessions(ctx context.Context, count int) (check func()) {
	GinkgoHelper()
	input, hold := io.Pipe()
	printed, output := io.Pipe()
	go func() {
		output.CloseWithError(cluster.ExecTo(ctx, e.Namespace, probePod, probePod, input, output, probePath, "sessions", e.Name+":2181", strconv.Itoa(count)))
	}()
	Expect(bufio.NewReader(printed).ReadString('\n')).To(Equal("open\n"))
	return func() {
		GinkgoHelper()
		must(hold.Close())
		Expect(io.ReadAll(printed)).To(BeEmpty())
	}
}
