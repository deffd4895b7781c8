//go:build e2e

package e2e

import (
	"archive/zip"
	"context"
	"encoding/json"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("The kubectl plugin", Ordered, func() {
	zk := Running("plugin", Version(between)).Knowing(5, 0)
	var folder string

	BeforeAll(func() { folder = pluginFolder() })

	for _, change := range []struct {
		name    string
		changes []Change
		ends    string
	}{
		{"a canary", []Change{canaries(1), CPU("60m")}, v1alpha1.ReasonApprovalNeeded},
		{"a version", []Change{Version(zookeeperVersion)}, v1alpha1.ReasonAsSpecified},
		{"a size and a property", []Change{Replicas(5), Config(map[string]string{"maxClientCnxns": "77"})}, v1alpha1.ReasonAsSpecified},
	} {
		It("predicts the steps for "+change.name, Label("plugin"), func(ctx SpecContext) {
			plan := zk.plan(ctx, folder, change.changes...)
			Expect(plan.Ends).To(Equal(change.ends))
			before, from := zk.Members(), time.Now()
			must(zk.Change(ctx, change.changes...))
			if change.ends == v1alpha1.ReasonApprovalNeeded {
				Await(ctx, 2*time.Minute, "the canary waits for approval", zk.awaitsApproval)
				Expect(zk.Replaced(from)).To(Equal(plan.members("RestartMember")), "members that were restarted before the approval")
				zk.plugin(ctx, folder, "", "approve", zk.Name)
				zk.AwaitRolled(ctx, from)
				must(zk.Change(ctx, canaries(0))) // applying a manifest does not remove fields that another client set
				return
			}
			zk.AwaitHealthy(ctx, 2*rollTimeout)
			Expect(zk.Replaced(from)).To(Equal(plan.members("RestartMember")), "members that were restarted, in this order")
			Expect(append(before, plan.members("AddMembers")...)).To(ConsistOf(zk.Members()), "members that joined")
		}, NodeTimeout(10*time.Minute))
	}

	It("checks the installation, as helm test does", Label("plugin"), func(ctx SpecContext) {
		found := zk.plugin(ctx, folder, "", "check", "install")
		Expect(found).To(And(MatchRegexp(`(?m)^operator +ok .* is running$`), MatchRegexp(`(?m)^nodes +ok +3 schedulable nodes`)))
		Expect(zk.plugin(ctx, folder, "", "check", "install", "-o", "json")).To(ContainSubstring(`"ok": true`))
		operator := got(zk.cluster.Operator(ctx))
		helm := tool(ctx, "helm")
		output, err := exec.CommandContext(ctx, helm, "test", operator.Labels["app.kubernetes.io/instance"], "--namespace", operator.Namespace, "--timeout", "2m").CombinedOutput()
		Expect(err).NotTo(HaveOccurred(), "%s", output)
		Expect(string(output)).To(ContainSubstring("Succeeded"))
	}, NodeTimeout(4*time.Minute))

	It("restarts an ensemble and shows its status", Label("plugin"), func(ctx SpecContext) {
		zk.expectRoll(ctx, func() error {
			zk.plugin(ctx, folder, "", "restart", zk.Name)
			return nil
		})
		output := zk.plugin(ctx, folder, "", "status", zk.Name)
		Expect(output).To(ContainSubstring("As specified: 5 of 5 voters serve, 3 needed"))
		Expect(output).To(And(MatchRegexp(`(?m)^Backups +not configured`), MatchRegexp(`(?m)^Quorum TLS +Required$`), MatchRegexp(`(?m)^Network policy +Enabled`)))
		for _, ordinal := range zk.Ordinals() {
			pod := got(zk.Pod(ctx, ordinal))
			line := slices.IndexFunc(strings.Split(output, "\n"), func(line string) bool {
				return strings.HasPrefix(line, pod.Name+" ") && strings.Contains(line, pod.Spec.NodeName)
			})
			Expect(line).To(BeNumerically(">=", 0), "no line shows where %s runs:\n%s", pod.Name, output)
		}
	}, NodeTimeout(10*time.Minute))

	It("queries members through the API server with viewer permissions", Label("plugin"), func(ctx SpecContext) {
		as := "--as=" + zk.viewer(ctx)
		top, srvr, logs := zk.plugin(ctx, folder, "", "top", zk.Name, as), zk.plugin(ctx, folder, "", "srvr", zk.Name, as), zk.plugin(ctx, folder, "", "logs", zk.Name, as)
		for _, member := range zk.Members() {
			Expect(top).To(MatchRegexp(`(?m)^%s +(leading|following) +\d`, member), "what it does")
			Expect(logs).To(MatchRegexp(`(?m)^%s  .*agent:`, member), "what it logs")
		}
		Expect(srvr).To(MatchRegexp(`(?m)^Mode .*leader`))
		// status gives the leader only three seconds, which a loaded machine can exceed.
		Eventually(ctx, func(ctx context.Context) string { return zk.plugin(ctx, folder, "", "status", zk.Name, as) }).
			WithTimeout(time.Minute).Should(MatchRegexp(`(?m)^Data +[1-9]\d* znodes, `))
		var load struct {
			Totals  struct{ Znodes int }
			Members []struct{ Pod string }
		}
		must(json.Unmarshal([]byte(zk.plugin(ctx, folder, "", "top", zk.Name, "-o", "json", as)), &load))
		Expect(load.Totals.Znodes).To(BeNumerically(">", 0))
		Expect(load.Members).To(HaveLen(len(zk.Members())))
		Expect(zk.plugin(ctx, folder, "", "why", zk.Name, "-o", "json", as)).To(ContainSubstring(`"reason": "AsSpecified"`))

		file := filepath.Join(folder, "bundle.zip")
		output := zk.plugin(ctx, folder, "", "bundle", zk.Name, "--output", file, as)
		Expect(output).To(And(ContainSubstring("omitted: nodes: "), ContainSubstring("omitted: operators: ")), "what a viewer may not read")
		bundle := got(zip.OpenReader(file))
		defer bundle.Close()
		var names []string
		for _, f := range bundle.File {
			names = append(names, f.Name)
		}
		for _, member := range zk.Members() {
			Expect(names).To(ContainElements("members/"+member+".log", "members/"+member+"-metrics.txt", "members/"+member+"-mntr.txt"))
		}
		Expect(names).To(ContainElements("README.txt", "status.txt", "objects/pods.yaml", "objects/events.yaml"))
	}, NodeTimeout(5*time.Minute))
})

// planOutput is the output of kubectl zk plan.
type planOutput struct {
	Ends  string
	Steps []struct {
		Step    string
		Members []string
	}
}

// members returns the targets of the steps of a kind, in order.
func (f *planOutput) members(kind string) []string {
	var all []string
	for _, step := range f.Steps {
		if step.Step == kind {
			all = append(all, step.Members...)
		}
	}
	return all
}

// plan runs kubectl zk plan for the changes.
func (e *Ensemble) plan(ctx context.Context, folder string, changes ...Change) *planOutput {
	GinkgoHelper()
	next := e.object()
	next.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
	for _, change := range changes {
		change(&next.Spec)
	}
	plan := &planOutput{}
	must(json.Unmarshal([]byte(e.plugin(ctx, folder, string(got(yaml.Marshal(next))), "plan", "-f", "-", "-o", "json")), plan))
	return plan
}

// viewer binds the documented viewer Role to a user, and returns the user's name.
func (e *Ensemble) viewer(ctx context.Context) string {
	GinkgoHelper()
	role := &rbacv1.Role{}
	must(yaml.UnmarshalStrict(got(os.ReadFile(filepath.Join(got(moduleRoot()), "docs", "examples", "viewer-role.yaml"))), role))
	role.Namespace = e.Namespace
	must(e.cluster.Client.Create(ctx, role))
	must(e.cluster.Client.Create(ctx, &rbacv1.RoleBinding{
		ObjectMeta: metav1.ObjectMeta{Namespace: e.Namespace, Name: role.Name},
		RoleRef:    rbacv1.RoleRef{APIGroup: rbacv1.GroupName, Kind: "Role", Name: role.Name},
		Subjects:   []rbacv1.Subject{{APIGroup: rbacv1.GroupName, Kind: rbacv1.UserKind, Name: "viewer"}},
	}))
	return "viewer"
}

// pluginBinary is the kubectl plugin, which is built once for all specs.
var pluginBinary string

// buildPlugin builds the kubectl plugin.
func buildPlugin(ctx context.Context, file string) {
	GinkgoHelper()
	build := exec.CommandContext(ctx, "go", "build", "-ldflags=-s -w", "-o", file, "./cmd/kubectl-zk")
	build.Dir = got(moduleRoot())
	out, err := build.CombinedOutput()
	Expect(err).NotTo(HaveOccurred(), "%s", out)
}

// pluginFolder returns a new folder with the kubectl plugin. The spec may write other files to it.
func pluginFolder() string {
	GinkgoHelper()
	folder := GinkgoT().TempDir()
	must(os.Link(pluginBinary, filepath.Join(folder, filepath.Base(pluginBinary))))
	return folder
}

// plugin runs "kubectl zk" and returns its output.
func (e *Ensemble) plugin(ctx context.Context, folder, input string, arguments ...string) string {
	GinkgoHelper()
	return e.kubectlWith(ctx, folder, input, append([]string{"zk"}, arguments...)...)
}

// kubectlWith runs kubectl in the ensemble's namespace, with the plugins of a folder.
func (e *Ensemble) kubectlWith(ctx context.Context, folder, input string, arguments ...string) string {
	GinkgoHelper()
	flagsEnd := slices.Index(slices.Concat(arguments, []string{"--"}), "--")
	command := exec.CommandContext(ctx, "kubectl", slices.Insert(slices.Clone(arguments), flagsEnd, "--namespace", e.Namespace)...)
	command.Env = append(os.Environ(), "PATH="+filepath.Clean(folder)+string(os.PathListSeparator)+os.Getenv("PATH"))
	command.Stdin = strings.NewReader(input)
	command.Stderr = GinkgoWriter
	out, err := command.Output()
	Expect(err).NotTo(HaveOccurred(), "kubectl %s: %s", strings.Join(arguments, " "), out)
	logf("kubectl %s:\n%s", strings.Join(arguments, " "), out)
	return string(out)
}
