//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("The disaster recovery page", Label("documents", "disaster", "older-logs"), func() {
	const olderLogs = "The logs are older than the data"
	testedSections = append(testedSections, olderLogs)

	It(olderLogs, func(ctx SpecContext) {
		zk := Unwatched(NewNamespace(ctx, "older-logs"), "zk")
		must(errors.Join(zk.Create(ctx), zk.startIdleProbe(ctx)))
		zk.AwaitReady(ctx)
		onEach := func(script string) {
			for _, ordinal := range zk.Ordinals() {
				got(zk.Run(ctx, ordinal, script))
			}
		}
		kept := got(zk.CreateZnode(ctx, 0, "/kept", "in the copy of the logs"))
		zk.advanceWatermarks(ctx, "/before")
		onEach("mkdir /data/earlier && cp /data/version-2/log.* /data/earlier")
		zk.advanceWatermarks(ctx, "/later")
		zk.advanceWatermarks(ctx, "/latest")

		signalAll := func(signal string) {
			for _, ordinal := range zk.Ordinals() {
				must(zk.Signal(ctx, ordinal, signal))
			}
		}
		signalAll("STOP")
		onEach("cp /data/earlier/log.* /data/version-2")
		signalAll("KILL")
		Await(ctx, 2*time.Minute, "all logs are incomplete", func(ctx context.Context) error {
			return errors.Join(zk.hasReason(ctx, 0, "IncompleteLog"), zk.hasReason(ctx, 1, "IncompleteLog"), zk.hasReason(ctx, 2, "IncompleteLog"),
				zk.saysWhy(ctx, v1alpha1.ConditionStalled, "True", v1alpha1.ReasonMajorityLost))
		})

		var advice []byte
		Eventually(ctx, func(ctx context.Context) string {
			var err error
			advice, err = exec.CommandContext(ctx, pluginBinary, "recover", "zk", "-n", zk.Namespace).CombinedOutput()
			Expect(err).To(HaveOccurred(), "the exit status, because nothing was recovered")
			return string(advice)
		}).WithTimeout(time.Minute).WithPolling(time.Second).ShouldNot(ContainSubstring("still reading the disk"))
		printed := regexp.MustCompile(`kubectl exec (zk-\d) .*accept-data-loss`).FindAllStringSubmatch(string(advice), -1)
		Expect(printed).To(HaveLen(2), "%s", advice)
		page := newPageRunner(sectionOnDisaster(olderLogs), zk.Namespace, pluginFolder())
		page.runCommand(ctx, "exec zk-1", "zk-1", printed[0][1])
		page.runCommand(ctx, "exec zk-2", "zk-2", printed[1][1])
		Await(ctx, 3*time.Minute, "the third member is repaired", zk.isReady)
		must(zk.holds(map[string]string{"/kept": kept.Data, "/later": ""})(ctx))
	}, NodeTimeout(10*time.Minute))
})

// advanceWatermarks creates a znode, and waits until each member's watermark has changed.
func (e *Ensemble) advanceWatermarks(ctx context.Context, path string) {
	GinkgoHelper()
	const read = "cat /data/version-2/watermark || true"
	before := map[int]string{}
	for _, ordinal := range e.Ordinals() {
		before[ordinal] = got(e.Run(ctx, ordinal, read))
	}
	got(e.CreateZnode(ctx, 0, path, "data"))
	for ordinal, watermark := range before {
		Await(ctx, time.Minute, "the watermark advances", func(ctx context.Context) error {
			if now, err := e.Run(ctx, ordinal, read); err != nil || now == watermark {
				return errors.Join(fmt.Errorf("that of %s is %s", e.Member(ordinal), watermark), err)
			}
			return nil
		})
	}
}
