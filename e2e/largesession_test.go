//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

// The transaction that closes a session lists the paths of its ephemeral znodes. With ZooKeeper's
// own limits no server can read one of more than 2 MiB, not even from its log (ZOOKEEPER-4306).
var _ = Describe("A client that exits with 2.5 MB of ephemeral paths", Ordered, Label("apps", "large-session"), func() {
	const parent = "/large-session"
	zk := Running("large-session")

	deletedEverywhere := func(ctx context.Context) error {
		for _, member := range zk.Members() {
			count, err := zk.askProbe(ctx, "children", zk.clientOf(member), parent)
			if err != nil {
				return err
			}
			if string(count) != "0" {
				return fmt.Errorf("%s has %s of them", member, count)
			}
		}
		return nil
	}

	It("leaves all servers serving, also after they restart", func(ctx SpecContext) {
		before, from := zk.pods(ctx), time.Now()
		held := got(zk.askProbe(ctx, "ephemerals", zk.clientOf(zk.Member(zk.Follower())), parent, "25", "100000"))
		Expect(string(held)).To(Equal("25"), "ephemeral znodes when the client exits")
		Await(ctx, time.Minute, "the ephemeral znodes are deleted", deletedEverywhere)
		Hold(ctx, 10*time.Second, "no server restarts, and writes go on", func(ctx context.Context) error {
			return errors.Join(zk.allUntouched(before)(ctx), zk.writesLately(ctx))
		})
		zk.expectAlwaysReady(from)

		// Each of them reads the transaction from its log.
		for _, ordinal := range []int{zk.Follower(), zk.Leader()} {
			old := got(zk.Pod(ctx, ordinal))
			over := zk.Disturb("delete its Pod", ordinal)
			must(zk.DeletePod(ctx, ordinal))
			zk.AwaitNewPod(ctx, old, 2*time.Minute)
			zk.AwaitHealthy(ctx, healTimeout)
			over()
		}
		must(deletedEverywhere(ctx))
		zk.expectWritesWentOn(from)
	}, NodeTimeout(8*time.Minute))
})
