//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

const recipesPage = "applications.md"

var (
	patroniCluster    = Program{"patroni", "4.1.5"}
	hbaseCluster      = Program{"hbase", "2.6.4-hadoop3"}
	bookKeeperCluster = Program{"bookkeeper", "4.18.2"}
	hdfsCluster       = Program{"hdfs", "3.5.0"}
	clickHouseCluster = Program{"clickhouse", "18.16.1"}
)

var _ = Describe("Patroni with its recipe", Ordered, Serial, Label("apps", "patroni"), func() {
	zk := Running("zk", StorageClass("shared"))
	settings := got(codeBlock(recipesPage, "Patroni", "yaml"))

	itFailsOverOnlyOnRequest(zk, func(ctx context.Context) *Application {
		return zk.startRecipe(ctx, patroniCluster, map[string]string{"patroni.yml": settings})
	})
})

var _ = Describe("HBase with its recipe and profile", Ordered, Serial, Label("apps", "hbase"), func() {
	zk := Running("zk", StorageClass("shared"), func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Profile = v1alpha1.ProfileHBase })
	site := "<configuration>" + got(codeBlock(recipesPage, "HBase", "xml")) + "</configuration>"

	itFailsOverOnlyOnRequest(zk, func(ctx context.Context) *Application {
		hbase := zk.startRecipe(ctx, hbaseCluster, map[string]string{"hbase-site.xml": site})
		Expect(askDriver[int](ctx, hbase, "session-timeout")).To(Equal(90000), "the negotiated session timeout")
		Expect(askDriver[string](ctx, hbase, "zookeeper-dump")).To(ContainSubstring("Mode: "), "the response to stat")
		return hbase
	})
})

var _ = Describe("BookKeeper with its recipe, TLS and SASL", Ordered, Serial, Label("apps", "bookkeeper"), func() {
	const user, password = "bookkeeper", "secret"
	zk := Watched("zk", StorageClass("shared"), offerTLS, func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.TLS.Client.Mode = v1alpha1.ClientTLSRequired
		// X509 is for the probe, whose library lacks SASL. BookKeeper has no certificate.
		s.Authentication = v1alpha1.Authentication{
			RequireAnyOf: []v1alpha1.Scheme{v1alpha1.SchemeX509, v1alpha1.SchemeSASL}, SASL: &v1alpha1.SASL{UsersSecretName: "users"},
		}
	})
	znode := got(codeBlock(recipesPage, "BookKeeper", "yaml"))
	login := got(codeBlock("operations/authentication.md", "Users and passwords", "text"))
	files := map[string]string{
		"bk_server.conf": got(codeBlock(recipesPage, "BookKeeper", "properties")),
		"jvm.options":    got(codeBlock(recipesPage, "BookKeeper", "text")),
		"jaas.conf":      strings.NewReplacer("kafka", user, "…", password).Replace(login),
	}

	itFailsOverOnlyOnRequest(zk, func(ctx context.Context) *Application {
		company := zk.createCA(ctx)
		files["ca.pem"] = string(company.PEM)
		must(zk.storeCertificate(ctx, got(company.Issue(zk.Name, time.Hour, zk.hostOf("*"), "*.zk-servers."+zk.Namespace+".svc", zk.Name+"."+zk.Namespace+".svc")), company.PEM))
		zk.kubectl(ctx, "kubectl create secret generic users --from-literal="+user+"="+password)
		must(zk.Create(ctx))
		zk.AwaitHealthy(ctx, beginTimeout)
		zk.kubectlWith(ctx, "", znode, "apply", "-f", "-")
		zk.awaitZnode(ctx, "bookkeeper", v1alpha1.ReasonAsSpecified)

		bookKeeper := zk.startRecipe(ctx, bookKeeperCluster, files)
		for _, path := range []string{"/bookkeeper", "/bookkeeper/ledgers"} {
			Expect(zk.GetZnode(ctx, zk.Leader(), path)).Error().To(MatchError(ContainSubstring("not authenticated")), "another identity reads %s", path)
		}
		return bookKeeper
	})
})

var _ = Describe("HDFS with its recipe", Ordered, Serial, Label("apps", "hdfs"), func() {
	zk := Running("zk", StorageClass("shared"))
	site := "<configuration>" + got(codeBlock(recipesPage, "HDFS", "xml")) + "</configuration>"

	itFailsOverOnlyOnRequest(zk, func(ctx context.Context) *Application {
		hdfs := zk.startRecipe(ctx, hdfsCluster, map[string]string{"hdfs-site.xml": site})
		Expect(askDriver[int](ctx, hdfs, "session-timeout")).To(Equal(30000), "the negotiated session timeout")
		Expect(hdfs.State(ctx)).To(HaveField("Sessions", HaveLen(2)), "one session for each failover controller")
		return hdfs
	})
})

var _ = Describe("ClickHouse with its recipe and profile", Ordered, Serial, Label("apps", "clickhouse"), func() {
	zk := Running("zk", StorageClass("shared"), func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Profile = v1alpha1.ProfileClickHouse })
	settings := got(codeBlock(recipesPage, "ClickHouse", "xml"))
	var clickHouse *Application

	BeforeAll(func(ctx SpecContext) {
		clickHouse = zk.startRecipe(ctx, clickHouseCluster, map[string]string{"zookeeper.xml": settings})
	}, NodeTimeout(15*time.Minute))

	// ClickHouse replaces its session after every lost connection, and has a state only while both replicas are writable.
	expectRecovery := func(ctx context.Context, disrupt func()) {
		GinkgoHelper()
		before := clickHouse.awaitState(ctx).Sessions
		Expect(before).To(HaveExactElements(Not(BeZero()), Not(BeZero())), "one session for each replica")
		disrupt()
		Expect(clickHouse.awaitState(ctx).Sessions).To(HaveEach(Not(BeElementOf(before))), "the new sessions")
		clickHouse.AwaitWrite(ctx)
		must(clickHouse.Audit(ctx))
	}

	It("has all records on both replicas after a rolling update", func(ctx SpecContext) {
		expectRecovery(ctx, func() { zk.expectRoll(ctx, func() error { return zk.Change(ctx, CPU("60m")) }) })
	}, NodeTimeout(2*rollTimeout))

	It("has all records on both replicas after a drain of the leader's node", func(ctx SpecContext) {
		expectRecovery(ctx, func() { zk.drainLeaderNode(ctx) })
	}, NodeTimeout(8*time.Minute))
})

// itFailsOverOnlyOnRequest declares the specs for an application with a holder and a contender.
func itFailsOverOnlyOnRequest(zk *Ensemble, start func(context.Context) *Application) {
	var (
		app      *Application
		baseline ApplicationState
	)

	BeforeAll(func(ctx SpecContext) {
		app = start(ctx)
		baseline = app.awaitState(ctx)
		Expect(baseline.Sessions).To(HaveEach(Not(BeZero())))
		Expect(baseline.Leader).To(HavePrefix("holder acquired"))
	}, NodeTimeout(15*time.Minute))

	It("keeps its sessions, leader and records through a rolling update", func(ctx SpecContext) {
		zk.expectRoll(ctx, func() error { return zk.Change(ctx, CPU("60m")) })
		app.expectState(ctx, baseline)
	}, NodeTimeout(2*rollTimeout))

	It("keeps its sessions, leader and records through a drain of the leader's node", func(ctx SpecContext) {
		zk.drainLeaderNode(ctx)
		app.expectState(ctx, baseline)
	}, NodeTimeout(8*time.Minute))

	It("fails over with all records when its leader stops", func(ctx SpecContext) {
		app.expectTakeover(ctx)
		app.AwaitWrite(ctx)
		must(app.Audit(ctx))
	}, NodeTimeout(4*time.Minute))
}

// startRecipe starts a program with files that refer to the manual's namespace, and waits for its first record.
func (e *Ensemble) startRecipe(ctx context.Context, program Program, files map[string]string) *Application {
	GinkgoHelper()
	local := map[string]string{}
	for name, text := range files {
		local[name] = strings.ReplaceAll(text, ".data.svc", "."+e.Namespace+".svc")
	}
	app := e.startApplication(ctx, program.Name, program, local)
	app.AwaitStart(ctx)
	return app
}

// codeBlock returns the first code block of a language in a section of the manual. Without a heading, it searches the introduction.
func codeBlock(page, heading, language string) (string, error) {
	text, err := os.ReadFile(filepath.Join(got(moduleRoot()), "docs", page))
	if err != nil {
		return "", err
	}
	section := string(text)
	if heading != "" {
		_, section, _ = strings.Cut(section, "\n## "+heading+"\n")
	}
	section, _, _ = strings.Cut(section, "\n## ")
	_, block, _ := strings.Cut(section, "```"+language+"\n")
	block, _, found := strings.Cut(block, "```")
	if !found {
		return "", fmt.Errorf("docs/%s has no %s block under the heading %q", page, language, heading)
	}
	return block, nil
}
