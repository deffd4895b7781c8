//go:build e2e

package e2e

import (
	"context"
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// Without the launcher nothing refuses the growth. With G1 and small znodes, servers collect for long before they throw OutOfMemoryError.
var _ = Describe("Servers that only collect garbage", Ordered, Label("failures", "more-memory"), func() {
	zk := Running("collecting", Memory(96, "400Mi"), DataSize("1Gi"), func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.ReplayProtection = v1alpha1.ReplayProtectionDisabled
	})
	grow := func(ctx context.Context, znodes int, within time.Duration) error {
		ctx, cancel := context.WithTimeout(ctx, within)
		defer cancel()
		_, err := zk.askProbe(ctx, "grow", zk.clientOf(zk.Member(0)), "/grown", strconv.Itoa(znodes), "2000")
		return err
	}

	It("report HeapExhausted, and get more memory without losing a write", func(ctx SpecContext) {
		over := zk.Disturb("fill the heap", zk.Ordinals()...)
		for range 7 { // the probe limits the time of each call
			must(grow(ctx, 4000, 90*time.Second))
		}
		var member v1alpha1.MemberStatus
		Await(ctx, 4*time.Minute, "the heap fills, and a member reports HeapExhausted", func(ctx context.Context) (err error) {
			_ = grow(ctx, 400, 5*time.Second) // it fails once the heap is full
			member, err = zk.memberStatus(ctx, func(m v1alpha1.MemberStatus) bool { return m.Reason == "HeapExhausted" })
			return err
		})
		AddReportEntry("the cause", member.Message)
		Expect(member.Message).To(ContainSubstring("spec.pod.resources"))

		must(zk.Change(ctx, Memory(256, "600Mi")))
		Await(ctx, 3*time.Minute, "every Pod has more memory", zk.isReady)
		zk.AwaitHealthy(ctx, time.Minute)
		over()
	}, NodeTimeout(12*time.Minute))
})
