//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("A server that loads its data for a long time", Ordered, func() {
	zk := Running("loading")

	It("is not restarted, is reported as loading, and serves afterwards", Label("loading"), func(ctx SpecContext) {
		// The server blocks when it opens this FIFO, which it takes for its newest snapshot.
		const fifo = "/data/version-2/snapshot.ffff00000000"
		slow := zk.Follower()
		old := got(zk.Pod(ctx, slow))
		over := zk.Disturb("make a follower load slowly", slow)
		got(zk.Run(ctx, slow, "mkfifo "+fifo))
		must(zk.DeletePod(ctx, slow))
		zk.AwaitNewPod(ctx, old, 2*time.Minute)
		before := got(zk.Pod(ctx, slow))

		Await(ctx, time.Minute, "the status says that it loads", func(ctx context.Context) error { return zk.saysLoading(ctx, slow) })
		Hold(ctx, 90*time.Second, "the liveness probe does not restart it", func(ctx context.Context) error {
			return zk.compare(ctx, before, untouched)
		})
		Await(ctx, 15*time.Second, "the status still says so, and the others serve", func(ctx context.Context) error {
			return errors.Join(zk.saysLoading(ctx, slow), zk.says(ctx, v1alpha1.ConditionAvailable, "True"))
		})

		got(zk.Run(ctx, slow, "exec 3<>"+fifo+" && rm "+fifo))
		zk.AwaitHealthy(ctx, healTimeout)
		over()
		must(zk.compare(ctx, before, untouched))
	}, NodeTimeout(7*time.Minute))
})

// saysLoading returns nil if the member's status and the activity say that it loads.
func (e *Ensemble) saysLoading(ctx context.Context, ordinal int) error {
	live, err := e.Get(ctx)
	if err != nil {
		return err
	}
	for _, m := range live.Status.Members {
		if m.Pod == e.Member(ordinal) && m.Health == v1alpha1.MemberHealthNotServing && m.Reason == "Loading" &&
			strings.Contains(live.Status.Activity, m.Pod+" (loading its data") {
			return nil
		}
	}
	return fmt.Errorf("the members are %+v, the activity is %q", live.Status.Members, live.Status.Activity)
}
