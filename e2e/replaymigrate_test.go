//go:build e2e

package e2e

import (
	"context"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

var _ = Describe("Clients that recreate parents in a source ensemble", Serial, Label("replay", "replay-migrate"), func() {
	It("lose nothing in a live migration", func(ctx SpecContext) {
		m := startLiveMigration(ctx, "bitnami", "", replayWorkload)
		m.awaitFilled(ctx)
		// This workload on six servers saturates two cores, so the plugin compares them once, during a pause.
		// The members join, the clients move and the votes move under full load.
		m.cutoverFlags = "--skip-comparison"
		m.afterCommand = func(ctx context.Context, command string) {
			if strings.Contains(command, "--step move-clients") {
				got(m.commandWorkload(ctx, "pause"))
			} else if strings.Contains(command, "--step orphan-source") {
				got(m.commandWorkload(ctx, "resume"))
			}
		}
		m.cutOver(ctx)
		Expect(m.receivedSnapshot(ctx)).To(Equal(m.Ordinals()), "members that received a snapshot")
		// A lost ACL can keep a source server from serving again, so its clients cannot be counted. Ours use the Service.
		got(m.migrate(ctx, "--step delete-source --disconnect-clients"))
		m.complete(ctx)
	}, NodeTimeout(20*time.Minute))
})
