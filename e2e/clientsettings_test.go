//go:build e2e

package e2e

import (
	"context"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

func serverLines(form v1alpha1.ServerLines) Change {
	return func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.ServerLines = form }
}

// clientPortsListed counts the server lines with a client port in a member's /zookeeper/config.
func (e *Ensemble) clientPortsListed(ctx context.Context, ordinal int) int {
	GinkgoHelper()
	return strings.Count(got(e.GetZnode(ctx, ordinal, "/zookeeper/config")).Data, ":2181")
}

var _ = Describe("Settings for clients", Ordered, ContinueOnFailure, Label("client-settings"), func() {
	zk := Running("settings")

	It("change the server lines without a restart or an election", func(ctx SpecContext) {
		Expect(zk.clientPortsListed(ctx, 0)).To(BeZero(), "client ports of a new ensemble")
		before, from := zk.pods(ctx), time.Now()
		for _, step := range []struct {
			form   v1alpha1.ServerLines
			listed int
		}{{v1alpha1.ServerLinesWithClientPorts, 3}, {v1alpha1.ServerLinesWithoutClientPorts, 0}} {
			must(zk.Change(ctx, serverLines(step.form)))
			zk.AwaitHealthy(ctx, healTimeout)
			for _, ordinal := range zk.Ordinals() {
				Expect(zk.clientPortsListed(ctx, ordinal)).To(Equal(step.listed), "client ports at %s", zk.Member(ordinal))
			}
		}
		must(zk.allUntouched(before)(ctx))
		Expect(zk.Since(from).LeaderChanges).To(BeZero(), "leader changes")
		zk.expectWritesWentOn(from)
	}, NodeTimeout(2*healTimeout))

	It("raise jute.maxbuffer beyond the record limit in two rolling updates", func(ctx SpecContext) {
		from := time.Now()
		must(zk.Change(ctx, Config(map[string]string{"jute.maxbuffer": "20971520"})))
		zk.AwaitHealthy(ctx, 2*rollTimeout)
		zk.expectRolls(from, 2)
		for _, ordinal := range zk.Ordinals() {
			Expect(zk.Run(ctx, ordinal, "echo $SERVER_JVMFLAGS")).To(ContainSubstring("-Djute.maxbuffer=20971520"))
		}
	}, NodeTimeout(2*rollTimeout))
})
