//go:build e2e

package e2e

import (
	"context"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

var _ = Describe("Clients that load a source ensemble", Serial, Label("replay", "replay-migrate"), func() {
	It("lose nothing in a live migration, although they recreate parents", Label("loaded-migration"), func(ctx SpecContext) {
		m := startLiveMigration(ctx, "bitnami", "", replayWorkload)
		m.awaitFilled(ctx)
		m.cutOver(ctx)
		Expect(m.receivedSnapshot(ctx)).To(Equal(m.Ordinals()), "members that received a snapshot")
		m.complete(ctx)
		m.expectComparedInCluster(ctx)
	}, NodeTimeout(20*time.Minute+threeRolls))

	It("lose nothing in a rollback", Label("loaded-rollback"), func(ctx SpecContext) {
		workload := replayWorkload
		workload.Unprotected = true // the source's servers keep the data, and have no replay protection
		m := startLiveMigration(ctx, "bitnami", "", workload)
		m.awaitFilled(ctx)
		m.cutOver(ctx)
		m.rollBack(ctx)
		m.expectComparedInCluster(ctx)
	}, NodeTimeout(20*time.Minute))
})

// expectComparedInCluster checks that temporary Pods have read the trees, and have left nothing behind.
func (m *migration) expectComparedInCluster(ctx context.Context) {
	GinkgoHelper()
	Expect(m.printed).To(And(ContainSubstring("No difference in"), Not(ContainSubstring("through the API server"))))
	m.expectComparisonPodsGone(ctx)
}
