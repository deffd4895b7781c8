//go:build e2e

package e2e

import (
	"context"
	"errors"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("The update that adds replay protection", Serial, Label("replay", "replay-upgrade"), func() {
	label := takingTurns("replay-all-complete", "replay-one-complete", "replay-none-complete")

	Context("with complete members", Ordered, label("replay-all-complete"), func() {
		zk := unprotectedEnsemble("complete")

		It("loses nothing", func(ctx SpecContext) {
			startOperator := zk.createUnprotected(ctx)
			startOperator()
			zk.rollUnderLoad(ctx, requestProtection)
		}, NodeTimeout(15*time.Minute))
	})

	Context("with one complete member, which follows", Ordered, label("replay-one-complete"), func() {
		zk := unprotectedEnsemble("incomplete")
		zk.workload.NoNewACLs = true

		It("repairs the others from it", func(ctx SpecContext) {
			startOperator := zk.createUnprotected(ctx)
			complete, incomplete := zk.Leader(), zk.Followers()
			for _, follower := range incomplete {
				zk.loseZnodes(ctx, follower)
			}
			got(zk.commandWorkload(ctx, "pause"))
			zk.restartMember(ctx, complete)
			Expect(zk.Leader()).NotTo(Equal(complete), "the leader")
			Expect(zk.differences(ctx, zk.Member(complete))).To(BeEmpty(), "differences of the former leader")
			got(zk.commandWorkload(ctx, "resume"))

			startOperator()
			// The incomplete members keep running while their votes are suspended, so the rule of one voter at a time applies throughout.
			zk.rollUnderLoad(ctx, requestProtection)
		}, NodeTimeout(25*time.Minute))
	})

	Context("without a complete member", Ordered, label("replay-none-complete"), func() {
		zk := unprotectedEnsemble("different")
		zk.workload.NoNewACLs = true

		It("restarts no member, and kubectl zk verify names the paths", func(ctx SpecContext) {
			folder, startOperator := pluginFolder(), zk.createUnprotected(ctx)
			for _, ordinal := range append(zk.Followers(), zk.Leader()) {
				zk.loseZnodes(ctx, ordinal)
			}
			before := zk.pods(ctx)
			startOperator()
			must(zk.Change(ctx, requestProtection))
			stalled := func(ctx context.Context) error {
				return errors.Join(zk.saysWhy(ctx, v1alpha1.ConditionStalled, "True", "MembersDiffer"),
					zk.says(ctx, v1alpha1.ConditionReady, "False"), zk.allUntouched(before)(ctx))
			}
			Await(ctx, rollTimeout, "the update is stalled", stalled)
			verify := exec.CommandContext(ctx, filepath.Join(folder, "kubectl-zk"), "verify", zk.Name, "--namespace", zk.Namespace)
			output, err := verify.CombinedOutput()
			logf("%s", output)
			Expect(err).To(HaveOccurred())
			Expect(string(output)).To(MatchRegexp(`/model/\d/jobs/\d+/c`))
			Hold(ctx, 10*time.Second, "the update stays stalled", stalled)
			zk.unwatch() // The members are expected to differ from the model.
		}, NodeTimeout(20*time.Minute))
	})
})

// unprotectedEnsemble declares an ensemble without replay protection, which the operator does not repair.
func unprotectedEnsemble(name string) *Ensemble {
	zk := Watched(name, sizedForReplay, RepairPolicy(v1alpha1.RepairManual))
	zk.spec.ReplayProtection, zk.workload = v1alpha1.ReplayProtectionDisabled, replayWorkload
	return zk
}

// createUnprotected creates the ensemble and stops the operator, so that members can diverge unnoticed. The returned function starts it again.
func (e *Ensemble) createUnprotected(ctx context.Context) (startOperator func()) {
	GinkgoHelper()
	over := e.DisturbOperator("stop the operator")
	must(e.Create(ctx))
	e.AwaitHealthy(ctx, beginTimeout)
	e.awaitFilled(ctx)
	start := func(ctx context.Context) {
		cluster.scaleOperator(ctx, 1)
		cluster.AwaitOperator(ctx)
	}
	DeferCleanup(start)
	cluster.scaleOperator(ctx, 0)
	return func() {
		start(ctx)
		over()
	}
}

// requestProtection starts the rolling update that adds replay protection.
func requestProtection(s *v1alpha1.ZooKeeperEnsembleSpec) {
	s.ReplayProtection = v1alpha1.ReplayProtectionEnabled
	RepairPolicy(v1alpha1.RepairAutomatic)(s)
}

// loseZnodes restarts an unprotected member until a snapshot has left it without some znodes.
func (e *Ensemble) loseZnodes(ctx context.Context, ordinal int) {
	GinkgoHelper()
	for range 5 {
		e.restartMember(ctx, ordinal)
		if lost := got(e.differences(ctx, e.Member(ordinal))); len(lost) > 0 && strings.Contains(lost[0].Text, "is not listed") {
			logf("%s: %s", lost[0].Member, lost[0].Text)
			Expect(e.receivedSnapshot(ctx)).To(ContainElement(ordinal), "members that received a snapshot")
			return
		}
	}
	Fail(e.Member(ordinal) + " lost no znode in five restarts, so the workload does not reach the defect")
}

// restartMember deletes a Pod and waits until all members serve, whatever the status says.
func (e *Ensemble) restartMember(ctx context.Context, ordinal int) {
	GinkgoHelper()
	old, over := got(e.Pod(ctx, ordinal)), e.Disturb("delete its Pod", ordinal)
	must(e.DeletePod(ctx, ordinal))
	e.AwaitNewPod(ctx, old, 2*time.Minute)
	from := time.Now()
	Await(ctx, rollTimeout, "all members serve", func(ctx context.Context) error { return errors.Join(e.wholeSince(from), e.podsReady(ctx)) })
	over()
}
