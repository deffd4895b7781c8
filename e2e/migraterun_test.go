//go:build e2e

package e2e

import (
	"bufio"
	"context"
	"encoding/json"
	"fmt"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
)

// startMigrationWithHostNames starts a source. Kafka knows only the source's host names, and the other clients only its Service.
func startMigrationWithHostNames(ctx context.Context, layout string) *liveMigration {
	DeferCleanup(func(ctx SpecContext) { upgradeOperator(ctx, "hostAliases.enabled=false") })
	upgradeOperator(ctx, "hostAliases.enabled=true")
	m := &liveMigration{migration: newMigration(ctx, layout, 3)}
	m.startClients(ctx, treemodel.Options{Unprotected: true}, m.sourceHosts()...)
	return m
}

// reversibleChanges identifies some of the changes of --run by their number, so that an added or reordered change is noticed.
var reversibleChanges = map[int]string{6: "protected service/old-headless", 7: "pointed service/old-client", 8: "statefulset/old", 9: "to Cutover", 10: "host names"}

// rollbackRanges divides the reversible changes among specs. The tree grows and each comparison takes longer, so the
// later changes start with a new source.
func rollbackRanges() []TableEntry {
	timeout, cutover := NodeTimeout(15*time.Minute), Label("migrate-rollback-cutover")
	early := []TableEntry{Entry("before the clients move", 1, 6, timeout), Entry("between the move of the clients and the cutover", 7, 8, timeout)}
	if prereq.Exhaustive() {
		return append(early, Entry("after the cutover", cutover, 9, 9, timeout), Entry("after the last reversible step", Label("migrate-rollback-names"), 10, 10, timeout))
	}
	return append(early, Entry("after the cutover", cutover, 9, 10, timeout))
}

// sampleRange narrows a range to one point, unless ZK_TEST_EXHAUSTIVE is 1. The tests in internal/migration/search cover all points.
func sampleRange(first, last int) (from, to int) {
	GinkgoHelper()
	if prereq.Exhaustive() {
		return first, last
	}
	seed := prereq.Seed()
	point := first + int(seed%uint64(last-first+1))
	AddReportEntry("sample", fmt.Sprintf("ZK_TEST_SEED=%d rolls back after change %d", seed, point), ReportEntryVisibilityAlways)
	return point, point
}

var _ = Describe("kubectl zk migrate --run", Serial, Label("migrate", "migrate-run"), func() {
	DescribeTable("is killed, and rolls back", Label("migrate-rollback"), func(ctx SpecContext, first, last int) {
		first, last = sampleRange(first, last)
		m := startMigrationWithHostNames(ctx, "bitnami")
		before, kills := m.sourceState(ctx), 0
		for changes := first; changes <= last; changes++ {
			step := m.killAfter(ctx, "--run", changes)
			Expect(step).To(And(HavePrefix("Done: "), ContainSubstring(reversibleChanges[changes])))
			By("rolling back after " + step)
			kills += m.killAfterEachStep(ctx, "--rollback")
			m.awaitSource(ctx)
			Expect(m.pods(ctx)).To(BeEmpty(), "the members")
			Expect(m.sourceState(ctx)).To(BeComparableTo(before))
			m.expectNoLoss(ctx, append(m.sourceHosts(), oldService)...)
		}
		AddReportEntry("kills of the rollbacks", kills, ReportEntryVisibilityAlways)
	}, rollbackRanges())
})

// sourceHosts returns the addresses of the source's Pods, as Solr's operator computes them.
func (m *migration) sourceHosts() (hosts []string) {
	for _, pod := range m.sourcePods() {
		hosts = append(hosts, fmt.Sprintf("%s.old-headless.%s.svc.%s:2181", pod, m.Namespace, clusterDomain))
	}
	return hosts
}

// sourceState describes what a rollback must restore.
func (m *migration) sourceState(ctx context.Context) []string {
	GinkgoHelper()
	set := got(cluster.Kube.AppsV1().StatefulSets(m.Namespace).Get(ctx, "old", metav1.GetOptions{}))
	state := []string{string(got(json.Marshal(set.Spec)))}
	for _, name := range []string{"old-client", "old-headless"} {
		service := got(cluster.Kube.CoreV1().Services(m.Namespace).Get(ctx, name, metav1.GetOptions{}))
		state = append(state, string(got(json.Marshal(service.Spec))), fmt.Sprint(service.Labels, service.Annotations))
	}
	for _, name := range m.sourcePods() {
		state = append(state, string(got(m.podNamed(ctx, name)).UID))
	}
	return state
}

// killAfter sends SIGKILL to the plugin once it has reported a number of changes, and returns the last report.
// It returns "" if the plugin succeeds before that. Each call has a new working directory.
func (m *migration) killAfter(ctx context.Context, mode string, changes int) string {
	GinkgoHelper()
	command := exec.CommandContext(ctx, filepath.Join(m.folder, "kubectl-zk"), "migrate", m.Name, "--from", "statefulset/old", "-n", m.Namespace, mode, "--yes")
	command.Dir = GinkgoT().TempDir()
	lines := bufio.NewScanner(got(command.StderrPipe()))
	must(command.Start())
	for lines.Scan() {
		m.printed += lines.Text() + "\n"
		if strings.HasPrefix(lines.Text(), "Done: ") {
			changes--
		}
		if changes == 0 {
			must(command.Process.Kill())
			logf("%s: %s (%v)", mode, lines.Text(), command.Wait())
			return lines.Text()
		}
		logf("%s: %s", mode, lines.Text())
	}
	must(command.Wait())
	return ""
}

// killAfterEachStep repeats a command until it succeeds without a change, and returns how often it was killed.
func (m *migration) killAfterEachStep(ctx context.Context, mode string) (kills int) {
	GinkgoHelper()
	for m.killAfter(ctx, mode, 1) != "" {
		kills++
		Expect(kills).To(BeNumerically("<", 30), "%s repeats its steps", mode)
	}
	return kills
}
