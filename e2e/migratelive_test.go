//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
)

// liveMigration has two clients of the source: a numbered writer with one session, and a Kafka broker.
type liveMigration struct {
	*migration

	flags     string
	kafka     *Application
	state     ApplicationState
	clusterIP string
	// beforeCutover is called once the members follow.
	beforeCutover func(context.Context)
}

func startLiveMigration(ctx context.Context, layout, flags string, workload treemodel.Options) *liveMigration {
	GinkgoHelper()
	m := &liveMigration{migration: newMigration(ctx, layout, 3), flags: flags}
	m.startClients(ctx, workload, oldService)
	return m
}

func (m *liveMigration) startClients(ctx context.Context, workload treemodel.Options, kafkaServers ...string) {
	GinkgoHelper()
	m.workload = workload
	m.awaitSource(ctx)
	must(m.startVisitor(ctx, probePod, "one-session", oldService))
	following, stop := context.WithCancel(context.WithoutCancel(ctx))
	DeferCleanup(stop)
	go m.followProbe(following)
	m.kafka = m.StartApplication(ctx, "kafka", kafkaBroker, strings.Join(kafkaServers, ",")+"/kafka")
	m.kafka.AwaitStart(ctx)
	m.state, m.clusterIP = got(m.kafka.State(ctx)), m.serviceIP(ctx)
}

func (m *liveMigration) serviceIP(ctx context.Context) string {
	GinkgoHelper()
	return got(cluster.Kube.CoreV1().Services(m.Namespace).Get(ctx, "old-client", metav1.GetOptions{})).Spec.ClusterIP
}

// awaitWrites waits for a second of new writes.
func (m *liveMigration) awaitWrites(ctx context.Context) {
	GinkgoHelper()
	target := m.Log.Acknowledged() + 20
	Await(ctx, time.Minute, "the writer continues", func(ctx context.Context) error {
		must(cluster.podRuns(m.Namespace, probePod)(ctx)) // it exits if its session expires
		if acknowledged := m.Log.Acknowledged(); acknowledged < target {
			return fmt.Errorf("%d of %d records are acknowledged", acknowledged, target)
		}
		return nil
	})
}

// expectNoLoss checks the clients' sessions, and their writes on some servers.
func (m *liveMigration) expectNoLoss(ctx context.Context, servers ...string) {
	GinkgoHelper()
	m.awaitWrites(ctx)
	m.expectRecords(ctx, servers...)
	got(m.getZnodeAt(ctx, servers[0], "/e2e/ephemeral"))
	m.kafka.AwaitWrite(ctx)
	Eventually(ctx, m.kafka.State).WithTimeout(time.Minute).WithPolling(time.Second).Should(Equal(m.state), "Kafka's session and controller")
	must(m.kafka.Audit(ctx))
	got(askDriver[string](ctx, m.kafka, "create-topic"))
	Expect(m.serviceIP(ctx)).To(Equal(m.clusterIP))
}

// pause returns the longest time between two writes during an action.
func (m *liveMigration) pause(ctx context.Context, action func()) time.Duration {
	GinkgoHelper()
	m.awaitWrites(ctx)
	from := time.Now()
	action()
	m.awaitWrites(ctx)
	return m.Since(from).LongestGap.Round(10 * time.Millisecond)
}

// cutOver creates the ensemble and gives it the votes. It returns the longest pause between writes once the members follow.
func (m *liveMigration) cutOver(ctx context.Context) time.Duration {
	GinkgoHelper()
	output := got(m.migrate(ctx, m.flags+" > zk.yaml"))
	Expect(output).To(MatchRegexp(`(?i)\blive\b`))
	m.follow(ctx, output, "Next steps:")
	m.proceed(ctx, v1alpha1.ReasonFollowing)
	m.expectRecords(ctx, m.memberAddresses()...)
	if m.beforeCutover != nil {
		m.beforeCutover(ctx)
	}
	return m.pause(ctx, func() { m.proceed(ctx, v1alpha1.ReasonSourceRunning) })
}

// expectBlockedCutover lets the source's servers connect only to one another. The members keep following them.
func (m *liveMigration) expectBlockedCutover(ctx context.Context) {
	GinkgoHelper()
	egress := func(rules string) {
		m.kubectlWith(ctx, "", "", "patch", "networkpolicy/old", "--type=merge", "-p", `{"spec":{"egress":`+rules+`}}`)
	}
	generated := m.kubectlWith(ctx, "", "", "get", "networkpolicy/zk-migration-egress", "-o", "jsonpath={.spec.egress}")
	setGenerated := func(rules string) {
		m.kubectlWith(ctx, "", "", "patch", "networkpolicy/zk-migration-egress", "--type=merge", "-p", `{"spec":{"egress":`+rules+`}}`)
	}
	Expect(m.kubectlWith(ctx, "", "", "get", "networkpolicies", "-o", "yaml")).NotTo(ContainSubstring("statefulset.kubernetes.io"), "labels that Cilium ignores")
	egress(`[{"to":[{"podSelector":{"matchLabels":{"app.kubernetes.io/instance":"old"}}}]},{"ports":[{"port":53,"protocol":"UDP"}]}]`)
	setGenerated("null")
	Await(ctx, time.Minute, "the policy applies", func(ctx context.Context) error {
		if _, err := cluster.Exec(ctx, m.Namespace, "old-0", serverContainer, nil, "timeout", "2", "bash", "-c", ": </dev/tcp/"+m.Host(0)+"/3888"); err == nil {
			return errors.New("old-0 can still connect")
		}
		return nil
	})
	Expect(m.rejected(ctx, "--run --yes")).To(MatchRegexp(`old-\d cannot connect to zk-0`))
	m.kubectl(ctx, "kubectl get statefulset old")
	egress("[{}]")
	setGenerated(generated)
}

// rollBack returns the votes to the source, and deletes the ensemble.
func (m *liveMigration) rollBack(ctx context.Context) time.Duration {
	GinkgoHelper()
	pause := m.pause(ctx, func() {
		Expect(m.rejected(ctx, "--rollback")).To(ContainSubstring("Stopped before the step delete-ensemble"))
	})
	if m.afterCommand != nil {
		m.afterCommand(ctx, "--rollback")
	}
	got(m.migrate(ctx, "--rollback --yes"))
	Eventually(ctx, m.pods).WithTimeout(time.Minute).WithPolling(time.Second).Should(BeEmpty(), "the members")
	m.awaitSource(ctx)
	m.expectNoLoss(ctx, oldService)
	service := got(cluster.Kube.CoreV1().Services(m.Namespace).Get(ctx, "old-client", metav1.GetOptions{}))
	Expect(service.Spec.PublishNotReadyAddresses).To(BeFalse(), "the old Service is restored")
	return pause
}

func (m *liveMigration) complete(ctx context.Context) {
	GinkgoHelper()
	output := m.proceed(ctx, "is complete")
	m.awaitQuorumTLS(ctx)
	m.follow(ctx, output, "Next steps:")
	m.expectNoLoss(ctx, m.memberAddresses()...)
}

// awaitQuorumTLS waits for the rolling updates that follow a live migration.
func (e *Ensemble) awaitQuorumTLS(ctx context.Context) {
	GinkgoHelper()
	Await(ctx, threeRolls, "the members require quorum TLS", func(ctx context.Context) error { return e.hasTLSStage(ctx, "Only") })
	e.AwaitReady(ctx)
}

// This spec returns to the source, whose servers have no replay protection.
var _ = Describe("A live migration", Serial, Label("migrate", "migrate-live"), func() {
	It("from Bitnami's layout survives a killed operator, a rollback and a reinstalled source", Label("bitnami", "network-policy"), func(ctx SpecContext) {
		DeferCleanup(func(ctx SpecContext) { got(script(ctx, "lib/policies.sh", nil, "off")) })
		got(script(ctx, "lib/policies.sh", nil, "on"))
		m := startLiveMigration(ctx, "bitnami", "", treemodel.Options{Unprotected: true})
		beginsStage := regexp.MustCompile(`apply -f zk.yaml|--step (cutover|delete-source)|--rollback`)
		kills := 0
		m.afterCommand = func(ctx context.Context, command string) {
			if beginsStage.MatchString(command) {
				cluster.KillOperator(ctx)
				kills++
			}
		}

		By("cutting over and rolling back")
		m.beforeCutover = m.expectBlockedCutover
		m.cutOver(ctx)
		m.beforeCutover = nil
		m.expectNoLoss(ctx, m.memberAddresses()...)
		m.rollBack(ctx)

		By("migrating again")
		m.cutOver(ctx)
		m.complete(ctx)
		Expect(kills).To(Equal(6), "two starts, two cutovers, the rollback and the completion")
		m.afterCommand = nil

		By("reinstalling the source, which forms a second ensemble")
		before, config := m.pods(ctx), got(m.GetZnode(ctx, 0, "/zookeeper/config"))
		Expect(config.Data).NotTo(ContainSubstring("old-"))
		m.kubectl(ctx, "kubectl delete service old-headless") // kubectl apply would keep the selector of the host aliases
		m.installSource(ctx)
		m.awaitSource(ctx)
		got(m.znode(ctx, "create", "old-0.old-headless:2181", "/second", ""))
		Eventually(ctx, func(ctx context.Context) string { return m.plugin(ctx, m.folder, "", "status", "zk") }).
			WithTimeout(2*time.Minute).WithPolling(5*time.Second).Should(MatchRegexp(`StatefulSet\s+old\b`), "the operator's warning")
		output := m.rejected(ctx, "--check")
		Expect(output).To(ContainSubstring("the source runs again"))
		for _, ordinal := range m.Ordinals() {
			Expect(m.GetZnode(ctx, ordinal, "/zookeeper/config")).To(Equal(config))
			Expect(m.GetZnode(ctx, ordinal, "/second")).Error().To(MatchError(ContainSubstring("node does not exist")))
		}
		must(m.allUntouched(before)(ctx))
		m.follow(ctx, output, "Next steps:")
		m.expectNoLoss(ctx, m.memberAddresses()...)
	}, NodeTimeout(28*time.Minute))
})

var _ = Describe("kubectl zk migrate --run", Serial, Label("migrate", "migrate-run"), func() {
	It("is killed after each step, and resumes", Label("migrate-resume"), func(ctx SpecContext) {
		m := startMigrationWithHostNames(ctx, staticBitnami)
		kills := m.killAfterEachStep(ctx, "--run")
		Expect(m.printed).To(And(ContainSubstring("DNS resolves host aliases"), Not(ContainSubstring("were not tried"))))
		m.awaitQuorumTLS(ctx)
		Expect(got(m.migrate(ctx, "--check"))).To(ContainSubstring("is complete"))
		m.expectNoLoss(ctx, append(m.memberAddresses(), m.sourceHosts()...)...)
		AddReportEntry("kills", kills, ReportEntryVisibilityAlways)
	}, NodeTimeout(15*time.Minute))
})
