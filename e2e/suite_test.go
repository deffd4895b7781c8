//go:build e2e

package e2e

import (
	"path/filepath"
	"testing"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/controller-runtime/pkg/log"
)

func TestPromises(t *testing.T) {
	RegisterFailHandler(Fail)
	log.SetLogger(GinkgoLogr)
	suite, reporter := GinkgoConfiguration()
	suite.Timeout = max(suite.Timeout, time.Hour)
	RunSpecs(t, "Promises", suite, reporter)
}

var _ = SynchronizedBeforeSuite(func(ctx SpecContext) []byte {
	c := got(Connect())
	operators := got(c.operatorPods(ctx))
	Expect(operators).NotTo(BeEmpty(), "the operator runs in namespace "+operatorNamespace)
	must(c.RemoveLeftovers(ctx))
	probe := got(BuildProbe(ctx, GinkgoT().TempDir()))
	buildPlugin(ctx, pluginBeside(probe))
	return []byte(probe)
}, func(binary []byte) {
	cluster = got(Connect())
	probeBinary = string(binary)
	pluginBinary = pluginBeside(probeBinary)
}, NodeTimeout(20*time.Minute))

func pluginBeside(probe string) string { return filepath.Join(filepath.Dir(probe), "kubectl-zk") }

// gate marks the specs that make test runs for every change, with NetworkPolicies enforced.
var gate = Label("gate")

// calm bounds the time without an acknowledged write in a change that must not
// cost the quorum, on a machine that others use as well.
const calm = 20 * time.Second
