//go:build e2e

package e2e

import (
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

var _ = DescribeTable("An offline migration gives the members an identical tree", Label("migrate", "migrate-offline"),
	func(ctx SpecContext, version string, replicas int) {
		m := newMigration(ctx, "tutorial", replicas)
		must(m.startIdleProbe(ctx))
		m.provideLibraries(ctx, version)
		m.awaitSource(ctx)
		Eventually(ctx, m.askProbe).WithArguments("get", oldService, "/").WithTimeout(time.Minute).Should(Not(BeEmpty()), "the Service has endpoints")
		got(m.askProbe(ctx, "sample", oldService))
		before := m.tree(ctx, oldService)
		Expect(before).To(ContainSubstring("digest owner:"))

		By("rejecting a source whose PVCs would be deleted when it stops")
		const retention = `{"spec": {"persistentVolumeClaimRetentionPolicy": {"whenScaled": "`
		m.kubectlWith(ctx, "", "", "patch", "statefulset/old", "-p", retention+`Delete"}}}`)
		Expect(m.rejected(ctx, "> zk.yaml")).To(And(ContainSubstring("whenScaled"), ContainSubstring("Nothing was changed")))
		m.kubectlWith(ctx, "", "", "patch", "statefulset/old", "-p", retention+`Retain"}}}`)

		By("rejecting a copy of a running source")
		m.follow(ctx, got(m.migrate(ctx, "> zk.yaml")), "Next steps:")
		Expect(m.rejected(ctx, "--copy")).To(ContainSubstring("--step stop-source"))

		By("following the printed steps")
		_, rollback, _ := strings.Cut(got(m.migrate(ctx, "")), "To roll back instead:")
		m.proceed(ctx, "is complete")

		By("running the rollback that was printed before the copy")
		_, command, _ := strings.Cut(rollback, "\n  ")
		Expect(command).To(ContainSubstring("--rollback"))
		_, err := m.shell(ctx, strings.TrimSpace(command)+" --yes")
		Expect(err).To(MatchError(ContainSubstring("has received the data")))
		m.AwaitReady(ctx)
		m.spec = got(m.Get(ctx)).Spec // a standalone server becomes one member
		for _, server := range append(m.memberAddresses(), oldService) {
			Expect(m.tree(ctx, server)).To(Equal(before), server)
		}
		if replicas > 1 {
			return
		}

		By("rolling back, and migrating again with a --run that is killed after each step")
		got(m.migrate(ctx, "--rollback --yes --discard-writes"))
		m.awaitSource(ctx)
		Expect(m.tree(ctx, oldService)).To(Equal(before), "the source")
		m.killAfterEachStep(ctx, "--run")
		m.AwaitReady(ctx)
		Expect(m.tree(ctx, oldService)).To(Equal(before), "the member")
	},
	Entry("from the Kubernetes tutorial on 3.4", "3.4.10", 3, NodeTimeout(10*time.Minute)),
	Entry("from a standalone server", "3.6.4", 1, NodeTimeout(10*time.Minute)),
)
