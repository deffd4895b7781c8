//go:build e2e

package e2e

import (
	"context"
	"errors"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

// electionPause bounds the time without writes for one election and the client's reconnect.
// A stale address among the voters costs up to 30 s.
const electionPause = 10 * time.Second

var _ = Describe("With a DNS cache of 30 s", Ordered, Serial, Label("dns-cache"), func() {
	BeforeAll(func(ctx SpecContext) {
		DeferCleanup(func(ctx SpecContext) { got(script(ctx, "lib/dns-cache.sh", nil, "off")) }, NodeTimeout(4*time.Minute))
		got(script(ctx, "lib/dns-cache.sh", nil, "on"))
	}, NodeTimeout(4*time.Minute))
	zk := Running("cached")

	It("a rolling update has one leader change and a short pause of writes", func(ctx SpecContext) {
		from := time.Now()
		zk.expectRoll(ctx, func() error { return zk.Change(ctx, CPU("60m")) })
		Expect(zk.Since(from).LongestGap).To(BeNumerically("<", electionPause), "longest time without a write")
	}, NodeTimeout(2*rollTimeout))

	It("evicting a follower and then the leader, as drains do, pauses writes briefly", func(ctx SpecContext) {
		from := time.Now()
		for _, ordinal := range []int{zk.Follower(), zk.Leader()} {
			pod := got(zk.Pod(ctx, ordinal))
			Await(ctx, 2*time.Minute, "the budget allows the eviction of "+pod.Name, func(ctx context.Context) error { return zk.evict(ctx, pod) })
			Await(ctx, time.Minute, pod.Name+" has a new Pod", func(context.Context) error {
				if !slices.Contains(zk.Replaced(from), pod.Name) {
					return errors.New("not yet")
				}
				return nil
			})
		}
		zk.AwaitHealthy(ctx, healTimeout)
		summary := zk.Since(from)
		Expect(summary.LeaderChanges).To(Equal(1), "leader changes")
		Expect(summary.LongestGap).To(BeNumerically("<", electionPause), "longest time without a write")
		AddReportEntry("drains", summary.String(), ReportEntryVisibilityAlways)
	}, NodeTimeout(2*rollTimeout))
})
