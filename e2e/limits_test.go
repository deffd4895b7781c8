//go:build e2e

package e2e

import (
	"context"
	"errors"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("A transaction above jute.maxbuffer", Ordered, Label("failures", "record-too-large"), func() {
	const extraSize = "jute.maxbuffer.extrasize"
	var folder string
	BeforeAll(func() { folder = pluginFolder() })
	// The size is ZooKeeper's default. The launcher would refuse the znodes.
	zk := Running("oversized", Config(map[string]string{extraSize: "1048576"}), func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.ReplayProtection = v1alpha1.ReplayProtectionDisabled
	})

	It("is named, and the corrected spec restores the quorum", func(ctx SpecContext) {
		over, from := zk.Disturb("close a session with 2.5 MB of ephemeral paths", zk.Ordinals()...), time.Now()
		got(zk.askProbe(ctx, "ephemerals", zk.clientOf(zk.Member(zk.Follower())), "/large", "25", "100000"))
		Await(ctx, time.Minute, "the quorum is lost", func(context.Context) error { return zk.noLeader() })
		zk.expectCause(ctx, folder, from, -1, "RecordTooLarge", extraSize)

		must(zk.Change(ctx, Config(map[string]string{extraSize: "16777216"})))
		zk.AwaitHealthy(ctx, 2*rollTimeout)
		over()
		must(zk.upToDate(ctx))
		for _, ordinal := range zk.Ordinals() {
			Expect(got(zk.hosted(ctx, ordinal)).run(ctx, "moved-files")).To(BeEmpty(), "files that %s moved aside", zk.Member(ordinal))
		}
	}, NodeTimeout(12*time.Minute))
})

var _ = Describe("Data that outgrows the heap", Label("failures"), func() {
	for _, load := range []struct {
		name, label string
		bytes       int
		// first and step are numbers of znodes: at the start, and in each later batch.
		first, step int
	}{
		{"in znodes of 10 kB", "heap-exhausted", 10_000, 1500, 600},
		{"in znodes of 500 kB", "large-znodes", 500_000, 10, 5},
	} {
		Describe(load.name, Ordered, Label(load.label), func() {
			var folder string
			BeforeAll(func() { folder = pluginFolder() })
			zk := Running(load.label, Memory(96, "384Mi"), DataSize("2Gi"))
			grow := func(ctx context.Context, znodes int) error {
				_, err := zk.askProbe(ctx, "grow", zk.clientOf(zk.Member(0)), "/grown", strconv.Itoa(znodes), strconv.Itoa(load.bytes))
				return err
			}

			It("gives a warning first, is refused, and fits with more memory", func(ctx SpecContext) {
				before, over := zk.pods(ctx), zk.Disturb("fill the heap", zk.Ordinals()...)
				must(zk.says(ctx, v1alpha1.ConditionResourcePressure, "False"))
				warned := func(ctx context.Context) error {
					return zk.saysWhy(ctx, v1alpha1.ConditionResourcePressure, "True", v1alpha1.ReasonHeapPressure)
				}
				// The operator reads the agents every 10 s.
				for batch := load.first; warned(ctx) != nil; batch = load.step {
					Expect(errors.Join(grow(ctx, batch), zk.allUntouched(before)(ctx))).To(Succeed(), "no server may fail before the warning")
					_ = poll(ctx, 11*time.Second, "", warned)
				}
				must(zk.allUntouched(before)(ctx))
				member := got(zk.memberStatus(ctx, func(m v1alpha1.MemberStatus) bool { return strings.Contains(m.Pressure, v1alpha1.ReasonHeapPressure) }))
				Await(ctx, reportTimeout, "the warning is an event and a metric", func(ctx context.Context) error {
					return errors.Join(zk.hasWarningEvent(ctx, v1alpha1.ReasonHeapPressure, member.Pod), zk.hasSeries(ctx, "member_pressure", member.Pod, v1alpha1.ReasonHeapPressure))
				})
				Expect(zk.plugin(ctx, folder, "", "why", zk.Name)).To(ContainSubstring(v1alpha1.ReasonHeapPressure))

				Expect(grow(ctx, 100_000_000/load.bytes)).To(MatchError(ContainSubstring("api error")), "100 MB more do not fit")
				Await(ctx, reportTimeout, "the status names the subtree and both ways out", func(ctx context.Context) error {
					return errors.Join(
						zk.saysWhy(ctx, v1alpha1.ConditionResourcePressure, "True", v1alpha1.ReasonHeapFull),
						zk.mentions(ctx, `"/grown"`, "Delete znodes", "spec.jvm.heapMiB"),
						zk.hasSeries(ctx, "member_pressure", zk.Member(zk.Leader()), v1alpha1.ReasonHeapFull),
					)
				})
				must(zk.says(ctx, v1alpha1.ConditionAvailable, "True"))
				must(zk.allUntouched(before)(ctx))

				must(zk.Change(ctx, Memory(384, "640Mi")))
				zk.AwaitHealthy(ctx, 2*rollTimeout)
				Await(ctx, time.Minute, "the warning ends", func(ctx context.Context) error { return zk.says(ctx, v1alpha1.ConditionResourcePressure, "False") })
				must(grow(ctx, load.first))
				over()
			}, NodeTimeout(15*time.Minute))
		})
	}
})

var _ = Describe("A heap of 511 MiB in a limit of 512Mi", Label("failures", "heap-near-limit"), func() {
	It("gives a warning", func(ctx SpecContext) {
		zk := Unwatched(NewNamespace(ctx, "tight"), "tight", Replicas(1), Memory(511, "512Mi"))
		must(zk.Create(ctx))
		Await(ctx, reportTimeout, "the status and an event name the field", func(ctx context.Context) error {
			return errors.Join(
				zk.saysWhy(ctx, v1alpha1.ConditionResourcePressure, "True", v1alpha1.ReasonHeapNearLimit),
				zk.mentions(ctx, "spec.jvm.heapMiB", "511"),
				zk.hasWarningEvent(ctx, v1alpha1.ReasonHeapNearLimit, "spec.jvm.heapMiB"),
			)
		})
	}, NodeTimeout(2*time.Minute))
})
