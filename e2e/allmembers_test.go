//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("An ensemble with a fault on every member", Ordered, ContinueOnFailure, Label("overlap"), func() {
	zk := Running("overlap")
	awaitStatus := func(ctx context.Context, text string) {
		GinkgoHelper()
		Await(ctx, time.Minute, "the status says: "+text, func(ctx context.Context) error {
			e, err := zk.Get(ctx)
			if err != nil {
				return err
			}
			if status := fmt.Sprint(e.Status.Activity, e.Status.Warnings); !strings.Contains(status, text) {
				return fmt.Errorf("it says: %s", status)
			}
			return nil
		})
	}

	It("elects a leader while DNS times out, and names DNS", func(ctx SpecContext) {
		leader, survivor := zk.Leader(), zk.Follower()
		for _, ordinal := range zk.Ordinals() {
			pod := got(zk.Pod(ctx, ordinal))
			dropPackets(ctx, pod, "--protocol udp --sport 53 --destination "+pod.Status.PodIP)
		}
		Expect(zk.Run(ctx, survivor, "timeout 2 getent hosts "+zk.Host(leader)+"; echo $?")).To(HavePrefix("124"), "a lookup times out")

		over := zk.Disturb("kill the leader without DNS", leader)
		must(zk.Signal(ctx, leader, "KILL"))
		Await(ctx, 20*time.Second, "the survivors commit", func(ctx context.Context) error {
			_, err := zk.CreateZnode(ctx, survivor, fmt.Sprint("/without-dns-", time.Now().UnixNano()), "kept")
			return err
		})
		awaitStatus(ctx, "the cluster's DNS fails")

		for _, ordinal := range zk.Ordinals() {
			pod := got(zk.Pod(ctx, ordinal))
			cluster.node(ctx, "unblock", pod.Spec.NodeName, pod.Name)
		}
		zk.AwaitHealthy(ctx, healTimeout)
		over()
	}, NodeTimeout(5*time.Minute))

	It("reports truncated transaction logs, and keeps its data through a crash", func(ctx SpecContext) {
		over := zk.Disturb("truncate the logs and kill the servers", zk.Ordinals()...)
		for _, ordinal := range zk.Ordinals() {
			got(zk.Run(ctx, ordinal, `for log in /data*/version-2/log.*; do : >"$log"; done`))
		}
		after := got(zk.CreateZnode(ctx, 0, "/after-truncation", "kept"))
		awaitStatus(ctx, "were truncated or overwritten while in use")
		zk.AwaitReady(ctx)

		for _, ordinal := range zk.Ordinals() {
			must(zk.Signal(ctx, ordinal, "KILL"))
		}
		zk.AwaitHealthy(ctx, healTimeout)
		over()
		for _, ordinal := range zk.Ordinals() {
			Expect(zk.GetZnode(ctx, ordinal, "/after-truncation")).To(Equal(after), "through %s", zk.Member(ordinal))
		}
	}, NodeTimeout(5*time.Minute))

	It("reports deleted transaction logs, and keeps its data through a stop", func(ctx SpecContext) {
		before := got(zk.CreateZnode(ctx, 0, "/before-deletion", "kept"))
		over := zk.Disturb("delete the logs and stop the ensemble", zk.Ordinals()...)
		for _, ordinal := range zk.Ordinals() {
			got(zk.Run(ctx, ordinal, "rm /data*/version-2/log.*"))
		}
		after := got(zk.CreateZnode(ctx, 0, "/after-deletion", "kept"))
		awaitStatus(ctx, "were deleted while in use")

		must(zk.Change(ctx, InMode(v1alpha1.ModeStop)))
		Await(ctx, time.Minute, "it is stopped", func(ctx context.Context) error {
			return zk.saysWhy(ctx, v1alpha1.ConditionReady, "True", v1alpha1.ReasonStopped)
		})
		must(zk.Change(ctx, InMode(v1alpha1.ModeRun)))
		zk.AwaitHealthy(ctx, beginTimeout)
		over()
		for _, ordinal := range zk.Ordinals() {
			Expect(zk.GetZnode(ctx, ordinal, "/before-deletion")).To(Equal(before), "through %s", zk.Member(ordinal))
			Expect(zk.GetZnode(ctx, ordinal, "/after-deletion")).To(Equal(after), "through %s", zk.Member(ordinal))
		}
	}, NodeTimeout(6*time.Minute))
})
