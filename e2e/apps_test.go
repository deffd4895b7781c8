//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
)

var (
	// oldCurator replaces its connect string with Pod IPs, without the chroot, if server lines have client ports.
	oldCurator   = Program{"curator", "5.2.0"}
	newCurator   = Program{"curator", "5.9.0"}
	kafkaBroker  = Program{"kafka", "3.9.2"}
	solrNode     = Program{"solr", "9.8.1"}
	kazooLibrary = Program{"kazoo", "2.11.0"}
)

// The ensemble has no profile and no config. Its volumes can move to another node, for the drain.
var _ = Describe("Applications", Ordered, ContinueOnFailure, Serial, Label("apps"), func() {
	zk := Running("zk", StorageClass("shared")).Knowing(5, 0)

	startCurator := func(ctx context.Context, name string, program Program) *Application {
		GinkgoHelper()
		got(zk.CreateZnode(ctx, zk.Leader(), "/"+name, "")) // Curator does not create its chroot
		return zk.StartApplication(ctx, name, program, "$(ZOOKEEPER_CONNECTION)/"+name)
	}

	It("Curator 5.2.0 keeps its connect string and its chroot when its session expires", Label("curator"), func(ctx SpecContext) {
		curator := startCurator(ctx, "app", oldCurator)
		curator.AwaitStart(ctx)
		before := got(curator.State(ctx))
		got(askDriver[bool](ctx, curator, "expire"))
		last := curator.AwaitWrite(ctx).Last

		after := got(curator.State(ctx))
		Expect(after.Sessions[0]).NotTo(Equal(before.Sessions[0]), "the writer's session")
		service := "zk." + zk.Namespace + ".svc:2181"
		Expect(after.ConnectString).To(Equal(service + "," + service + "," + service + "/app"))
		got(zk.GetZnode(ctx, zk.Leader(), fmt.Sprint("/app/records/", last)))
		Expect(zk.GetZnode(ctx, zk.Leader(), "/records")).Error().To(MatchError(ContainSubstring("node does not exist")), "records outside the chroot")
		must(curator.Audit(ctx))
	}, NodeTimeout(8*time.Minute))

	Describe("that run at the same time", func() {
		var (
			kafka, solr *Application
			elections   []*Application // those with a holder and a contender
			all         []*Application
			baseline    = map[string]ApplicationState{}
		)

		BeforeAll(func(ctx SpecContext) {
			solr = zk.StartApplication(ctx, "solr", solrNode, "$(ZOOKEEPER_MEMBERS_FQDN)/solr")
			kafka = zk.StartApplication(ctx, "kafka", kafkaBroker, "$(ZOOKEEPER_CONNECTION)/kafka")
			elections = []*Application{
				startCurator(ctx, "old-curator", oldCurator),
				startCurator(ctx, "new-curator", newCurator),
				zk.StartApplication(ctx, "kazoo", kazooLibrary, "$(ZOOKEEPER_CONNECTION)/kazoo"),
			}
			all = append([]*Application{solr, kafka}, elections...)
			for _, app := range all {
				app.AwaitStart(ctx)
			}
			for _, app := range all {
				baseline[app.Name()] = got(app.State(ctx))
				logf("%s: %+v", app.Name(), baseline[app.Name()])
				Expect(baseline[app.Name()].Sessions).To(HaveEach(Not(BeZero())), "the sessions of %s", app.Name())
			}
			for _, app := range elections {
				Expect(baseline[app.Name()].Leader).To(Equal("holder after holder acquired"), app.Name())
			}
		}, NodeTimeout(15*time.Minute))

		// expectUnaffected fails on an expired session, a failover or a lost record since its last call.
		expectUnaffected := func(ctx context.Context) {
			GinkgoHelper()
			states := map[string]ApplicationState{}
			for _, app := range all {
				states[app.Name()] = app.awaitState(ctx)
			}
			before := baseline
			baseline = states // so that one expiry fails one spec, not all that follow
			Expect(states).To(Equal(before), "connect strings, sessions and leaders")
			for _, app := range all {
				must(app.Audit(ctx))
			}
			got(askDriver[string](ctx, kafka, "create-topic"))
		}

		It("Solr's ZooKeeper status is green", Label("solr"), func(ctx SpecContext) {
			must(solrIsGreen(ctx, solr))
		}, NodeTimeout(2*time.Minute))

		It("keep their sessions, leaders and records through a rolling update", func(ctx SpecContext) {
			zk.expectRoll(ctx, func() error { return zk.Change(ctx, CPU("60m")) })
			expectUnaffected(ctx)
		}, NodeTimeout(2*rollTimeout))

		It("keep their sessions, leaders and records from 3 members to 5 and back", func(ctx SpecContext) {
			for _, replicas := range []int32{5, 3} {
				must(zk.Scale(ctx, replicas))
				zk.AwaitHealthy(ctx, scaleTimeout)
				zk.expectCommitted(ctx)
				expectUnaffected(ctx)
			}
		}, NodeTimeout(3*scaleTimeout))

		It("keep their sessions, leaders and records through a drain of the leader's node", func(ctx SpecContext) {
			zk.drainLeaderNode(ctx)
			expectUnaffected(ctx)
		}, NodeTimeout(8*time.Minute))

		It("Solr's ZooKeeper status is green after these changes", func(ctx SpecContext) {
			// The JVM and the cluster's DNS each cache the old address of a member for up to 30 seconds.
			Await(ctx, 2*time.Minute, "the status is green", func(ctx context.Context) error { return solrIsGreen(ctx, solr) })
		}, NodeTimeout(4*time.Minute))

		It("fail over when the holder of a latch or lock releases it", func(ctx SpecContext) {
			for _, app := range elections {
				app.expectTakeover(ctx)
			}
		}, NodeTimeout(4*time.Minute))
	})
})

// drainLeaderNode evicts all members from the leader's node, and waits until they serve on other nodes.
func (e *Ensemble) drainLeaderNode(ctx context.Context) {
	GinkgoHelper()
	node := got(e.Pod(ctx, e.Leader())).Spec.NodeName
	e.cluster.CordonUntilEnd(ctx, node)
	for _, ordinal := range e.Ordinals() {
		if got(e.Pod(ctx, ordinal)).Spec.NodeName == node {
			e.drain(ctx, ordinal)
		}
	}
	e.AwaitHealthy(ctx, healTimeout)
	Expect(e.pods(ctx)).NotTo(ContainElement(HaveField("Spec.NodeName", node)), "members on the drained node")
}

// awaitState waits for a write, and returns the state after it.
func (a *Application) awaitState(ctx context.Context) (state ApplicationState) {
	GinkgoHelper()
	progress := a.AwaitWrite(ctx)
	AddReportEntry("records of "+a.Name(), fmt.Sprintf("%d acknowledged, %d failed", progress.Acknowledged, progress.Failed), ReportEntryVisibilityAlways)
	// A client may still be between two servers. That is no failure, and the state shows an expiry.
	Await(ctx, time.Minute, a.Name()+" is connected", func(ctx context.Context) (err error) {
		state, err = a.State(ctx)
		return err
	})
	return state
}

// expectState waits for a write, and fails on an expired session, a failover or a lost record.
func (a *Application) expectState(ctx context.Context, want ApplicationState) {
	GinkgoHelper()
	Expect(a.awaitState(ctx)).To(Equal(want), "the connect string, sessions and leader of %s", a.Name())
	must(a.Audit(ctx))
}

// expectTakeover makes the holder resign. Without this check, "no failover" could also mean that no contender was waiting.
func (a *Application) expectTakeover(ctx context.Context) {
	GinkgoHelper()
	got(askDriver[bool](ctx, a, "resign"))
	Await(ctx, time.Minute, "the contender of "+a.Name()+" takes over", func(ctx context.Context) error {
		state, err := a.State(ctx)
		if err == nil && !strings.Contains(state.Leader, "contender acquired") {
			err = errors.New("the leader is " + state.Leader)
		}
		return err
	})
}

// awaitServer waits until a host name in the application's namespace leads it to a server that serves.
func (a *Application) awaitServer(ctx context.Context, host string) {
	GinkgoHelper()
	Await(ctx, time.Minute, host+" leads to a member", func(ctx context.Context) error {
		address := fmt.Sprintf("/dev/tcp/%s.%s.svc.%s./2181", host, a.pod.Namespace, clusterDomain)
		_, err := cluster.Exec(ctx, a.pod.Namespace, a.Name(), a.Name(), nil,
			"timeout", "10", "bash", "-c", "exec 3<>"+address+" && printf srvr >&3 && grep -q Mode: <&3")
		return err
	})
}

// solrStatus is the content of Solr's page "ZK Status".
type solrStatus struct {
	Status       string   `json:"status"`
	Mode         string   `json:"mode"`
	EnsembleSize int      `json:"ensembleSize"`
	Errors       []string `json:"errors"`
}

// solrIsGreen asks Solr's ZookeeperStatusHandler about an ensemble of three.
func solrIsGreen(ctx context.Context, solr *Application) error {
	status, err := askDriver[solrStatus](ctx, solr, "zookeeper-status")
	if err == nil && (status.Status != "green" || status.Mode != "ensemble" || status.EnsembleSize != 3 || len(status.Errors) > 0) {
		err = fmt.Errorf("the status is %+v", status)
	}
	return err
}
