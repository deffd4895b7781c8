//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	. "github.com/onsi/ginkgo/v2"
	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/e2e/history"
	"github.com/zkensemble/zookeeper-operator/internal/compatibility/releases"
)

var _ = Describe("An operator upgrade from the last release", Ordered, Serial, Label("operator-upgrade", "upgrade", "from-release", "from-"+releases.Baseline().Name), func() {
	released := releases.Baseline().Commit
	zk := Watched("earlier")

	It("updates every ensemble that is not deferred, loses no session, and can be rolled back", func(ctx SpecContext) {
		// The write counter covers the whole operator, so the watched ensemble must expect the writes for the others.
		over := zk.DisturbOperator("install the released operator, create five ensembles, and upgrade")
		DeferCleanup(func(ctx SpecContext) { cluster.InstallCommit(ctx, "") })
		cluster.InstallCommit(ctx, released)
		canary := Unwatched(zk.Namespace, "canary", Updating(v1alpha1.Update{Canary: 1}))
		observed := Unwatched(zk.Namespace, "observed", Replicas(1), Observing(1), LogVolume())
		paused := Unwatched(zk.Namespace, "paused", Replicas(1), UpdatesPaused(true))
		stopped := Unwatched(zk.Namespace, "stopped", Replicas(1))
		for _, e := range []*Ensemble{canary, observed, paused, stopped, zk} {
			must(e.Create(ctx))
		}
		zk.AwaitHealthy(ctx, beginTimeout)
		kept := map[*Ensemble]map[string]string{}
		for _, e := range []*Ensemble{canary, observed, paused, stopped} {
			e.AwaitReady(ctx)
			kept[e] = map[string]string{"/kept": got(e.CreateZnode(ctx, 0, "/kept", e.Name)).Data}
		}
		must(stopped.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Mode = v1alpha1.ModeStop }))
		isStopped := func(ctx context.Context) error {
			return stopped.saysWhy(ctx, v1alpha1.ConditionReady, "True", v1alpha1.ReasonStopped)
		}
		Await(ctx, time.Minute, "an ensemble is stopped", isStopped)
		oldAgent, pausedPods := agentImage(got(zk.Pod(ctx, 0))), paused.pods(ctx)
		checkSessions := zk.holdSessions(ctx, 20)

		from := time.Now()
		cluster.InstallCommit(ctx, "")
		for _, e := range []*Ensemble{observed, zk} {
			Await(ctx, threeRolls, e.Name+" has the new agent and quorum TLS", e.runsOtherAgentWithTLS(oldAgent))
		}
		zk.AwaitHealthy(ctx, healTimeout)
		zk.expectRolls(from, 3)
		Await(ctx, 2*time.Minute, "the canary waits for approval", canary.awaitsApproval)
		must(errors.Join(paused.allUntouched(pausedPods)(ctx), isStopped(ctx), observed.holds(kept[observed])(ctx),
			paused.saysWhy(ctx, v1alpha1.ConditionReady, "False", v1alpha1.ReasonUpdatePaused)))

		By("starting the stopped ensemble, and resuming the paused one")
		must(stopped.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Mode = v1alpha1.ModeRun }))
		Await(ctx, 4*time.Minute, "the stopped ensemble has the new agent and quorum TLS", stopped.runsOtherAgentWithTLS(oldAgent))
		must(stopped.holds(kept[stopped])(ctx))
		must(paused.Change(ctx, UpdatesPaused(false)))
		Await(ctx, 4*time.Minute, "the resumed ensemble has the new agent and quorum TLS", paused.runsOtherAgentWithTLS(oldAgent))
		must(paused.holds(kept[paused])(ctx))

		By("rolling back with quorum TLS pinned")
		newAgent := agentImage(got(zk.Pod(ctx, 0)))
		for _, e := range []*Ensemble{observed, paused, stopped, zk} {
			must(e.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) {
				s.TLS.Quorum = &v1alpha1.QuorumTLS{Mode: v1alpha1.QuorumTLSRequired}
			}))
		}
		Hold(ctx, history.SettleTime, "pinning the default restarts no member", zk.allUntouched(zk.pods(ctx)))
		from = time.Now()
		cluster.InstallCommit(ctx, released)
		for _, e := range []*Ensemble{observed, paused, stopped, zk} {
			Await(ctx, 5*time.Minute, e.Name+" has the released agent and quorum TLS", e.runsOtherAgentWithTLS(newAgent))
		}
		zk.AwaitHealthy(ctx, healTimeout)
		zk.expectRolls(from, 1)
		Await(ctx, 2*time.Minute, "the canary is reverted", canary.isReady)
		for e, znodes := range kept {
			must(e.holds(znodes)(ctx))
		}
		checkSessions()
		over()
	}, NodeTimeout(25*time.Minute+threeRolls))
})

// runsOtherAgentWithTLS returns a check that the ensemble is Ready with quorum TLS, and that no member has an agent image.
func (e *Ensemble) runsOtherAgentWithTLS(image string) func(context.Context) error {
	return func(ctx context.Context) error {
		var pods corev1.PodList
		live, err := e.Get(ctx)
		if err = errors.Join(err, e.list(ctx, &pods), e.isReady(ctx)); err != nil {
			return err
		}
		if slices.ContainsFunc(pods.Items, func(pod corev1.Pod) bool { return agentImage(&pod) == image }) || live.Status.TLS.Quorum != "Only" {
			return fmt.Errorf("a member has the agent %s, or quorum TLS is %q: %q", image, live.Status.TLS.Quorum, live.Status.Warnings)
		}
		return nil
	}
}
