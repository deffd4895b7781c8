//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// criticalAlerts returns the names of the chart's critical alerts.
func criticalAlerts() (names []string) {
	rules := got(os.ReadFile(chartFile("alerts.yaml")))
	for _, rule := range regexp.MustCompile(`(?s)- alert: (\w+).*?severity: (\w+)`).FindAllStringSubmatch(string(rules), -1) {
		if rule[2] == "critical" {
			names = append(names, rule[1])
		}
	}
	return names
}

// Each fault has its own ensemble, so that the alerts' pending periods overlap. The specs are Serial because one stops the operator.
var _ = Describe("A critical alert", Ordered, Serial, Label("critical-alerts", "metrics"), func() {
	It("fires in a real Prometheus for each kind of fault", func(ctx SpecContext) {
		namespace, small := NewNamespace(ctx, "alerts"), Memory(96, "640Mi")
		store := v1alpha1.Store{S3: &v1alpha1.S3Store{Bucket: "backups", Endpoint: "https://missing." + namespace + ".svc", CredentialsSecret: "missing"}}
		var (
			diverged   = Unwatched(namespace, "diverged", RepairPolicy(v1alpha1.RepairManual))
			heap       = Unwatched(namespace, "heap", Replicas(1), small)
			disk       = Unwatched(namespace, "disk", Replicas(1), small, StorageClass(smallClass))
			unwritable = Unwatched(namespace, "unwritable", Replicas(1), func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Config = v1alpha1.Properties{"snapCount": "100"} })
			blocked    = Unwatched(namespace, "blocked", Replicas(1), ArchivedTo(store))
		)
		prometheus, node := diverged.StartPrometheus(ctx), got(cluster.Workers(ctx))[0]
		volume := disk.provideSmallVolume(ctx, 0, node)
		must(errors.Join(blocked.Create(ctx), diverged.startIdleProbe(ctx)))
		running := []*Ensemble{diverged, heap, disk, unwritable}
		for _, e := range running {
			must(e.Create(ctx))
		}
		for _, e := range running {
			e.AwaitReady(ctx)
		}
		prometheus.Await(ctx, "every member is scraped", `count(zookeeper_server_unrecoverable_errors_total{namespace="$namespace"}) == 6`)

		var fired []string
		fires := func(alert string, e *Ensemble) {
			GinkgoHelper()
			prometheus.AwaitWithin(ctx, 7*time.Minute, alert+" fires", fmt.Sprintf(`ALERTS{alertname=%q, ensemble=%q, alertstate="firing"}`, alert, e.Name))
			fired = append(fired, alert)
		}

		By("changing the data of a follower")
		victim := 0
		if got(diverged.Get(ctx)).Status.Leader == diverged.Member(victim) {
			victim++
		}
		got(diverged.CreateZnode(ctx, victim, "/diverge", "DIVERGE"+rightEnding))
		diverged.restartWithWrongText(ctx, victim, "DIVERGE")

		By("filling a heap")
		_, err := heap.askProbe(ctx, "grow", heap.clientOf(heap.Member(0)), "/grown", "200", "500000")
		Expect(err).To(MatchError(ContainSubstring("api error")))

		By("filling the volume of a member, which then cannot start")
		cluster.node(ctx, "exec", node, "sh", "-c", `cat /dev/zero >"$0/other-data" || true`, volume)
		must(disk.DeletePod(ctx, 0))
		Await(ctx, 2*time.Minute, "the member has failed", func(ctx context.Context) error { return disk.hasReason(ctx, 0, "DiskFull") })

		By("making a server's next transaction log fail")
		got(unwritable.Run(ctx, 0, "chmod a-w /data/version-2"))
		_, err = unwritable.askProbe(ctx, "overwrite", unwritable.clientOf(unwritable.Member(0)), "/overwritten", "300", "10")
		Expect(err).To(HaveOccurred())

		fires("ZooKeeperHeapFull", heap)
		fires("ZooKeeperStartBlocked", blocked)
		fires("ZooKeeperVolumeFull", disk)
		fires("ZooKeeperQuorumLost", disk)
		fires("ZooKeeperUnrecoverableError", unwritable)
		fires("ZooKeeperDigestMismatch", diverged)
		fires("ZooKeeperMemberDiverged", diverged)

		By("stopping the operator")
		DeferCleanup(func(ctx SpecContext) {
			cluster.scaleOperator(ctx, 1)
			cluster.AwaitOperator(ctx)
		})
		cluster.scaleOperator(ctx, 0)
		fires("ZooKeeperNoMemberServes", disk)
		prometheus.Await(ctx, "it spares the ensembles that serve", `absent(ALERTS{alertname="ZooKeeperNoMemberServes", ensemble=~"heap|diverged"})`)
		Expect(fired).To(ConsistOf(criticalAlerts()))
	}, NodeTimeout(25*time.Minute))
})
