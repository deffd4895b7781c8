//go:build e2e

package e2e

import (
	"fmt"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
)

// This spec restarts the source and returns to it, and its servers have no replay protection.
var _ = Describe("A live migration", Serial, Label("migrate", "migrate-live"), func() {
	It("from Pravega's layout keeps writes and sessions through a rollback and a second attempt", Label("pravega"), func(ctx SpecContext) {
		m := startLiveMigration(ctx, "pravega", "--enforce-acls", treemodel.Options{Unprotected: true})

		By("rejecting a source that skips ACLs")
		Expect(m.rejected(ctx, "> zk.yaml")).To(And(ContainSubstring("skipACL"), ContainSubstring("--enforce-acls")))
		Expect(strings.TrimSpace(got(m.shell(ctx, "cat zk.yaml")))).To(BeEmpty())

		By("restarting the source's leader, for comparison")
		var restarts []time.Duration
		for range 3 {
			restarts = append(restarts, m.pause(ctx, func() {
				m.kubectl(ctx, "kubectl delete pod "+m.awaitSource(ctx))
				m.awaitSource(ctx)
			}))
		}
		slices.Sort(restarts)

		first := m.cutOver(ctx)
		rollback := m.rollBack(ctx)
		second := m.cutOver(ctx)
		retirement := m.pause(ctx, func() { m.proceed(ctx, "is complete") })
		m.complete(ctx)
		AddReportEntry("longest pause between writes", fmt.Sprintf("leader restarts %v; cutovers %v and %v; rollback %v; deletion of the source %v; "+
			"worst cutover / median restart = %.2f; rollback / median restart = %.2f",
			restarts, first, second, rollback, retirement, max(first, second).Seconds()/restarts[1].Seconds(), rollback.Seconds()/restarts[1].Seconds()), ReportEntryVisibilityAlways)
	}, NodeTimeout(28*time.Minute))
})
