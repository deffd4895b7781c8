package plugin

import (
	"bytes"
	"fmt"
	"os"
	"regexp"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/testing/golden"
)

// fixture runs commands against a real API server, in a simulated terminal or pipe.
type fixture struct {
	*testing.T
	*cluster
	now      time.Time
	clock    func() time.Time // if nil, the time is fixed at now
	width    int              // of the terminal; 0 for a pipe
	noColour bool             // the terminal has no colours
}

// inPipeAndTerminal runs a test in a pipe and at a terminal of 80 columns, which must show the same.
func inPipeAndTerminal(t *testing.T, test func(*testing.T, *fixture)) {
	t.Helper()
	for name, width := range map[string]int{"pipe": 0, "terminal": defaultWidth} {
		t.Run(name, func(t *testing.T) {
			d := newFixture(t)
			d.width, d.noColour = width, true
			test(t, d)
		})
	}
}

func newFixture(t *testing.T) *fixture {
	t.Helper()
	return &fixture{T: t, cluster: &cluster{Client: useAPIServer(t), namespace: "default"}, now: time.Now()}
}

func (d *fixture) connect(*genericclioptions.ConfigFlags) (*cluster, error) { return d.cluster, nil }

// run runs a command line, with answer as the reply to any prompt.
func (d *fixture) run(answer, line string) result {
	d.Helper()
	var out, err bytes.Buffer
	clock := d.clock
	if clock == nil {
		clock = func() time.Time { return d.now }
	}
	code := run(strings.Fields(line), streams{
		in: strings.NewReader(answer), out: &out, err: &err, interactive: answer != "", width: d.width, colour: d.width > 0 && !d.noColour,
		errWidth: d.width, errColour: d.width > 0 && !d.noColour,
		now: clock,
	}, d.connect)
	return result{code, out.String(), err.String()}
}

// expectGolden compares the output of a command with a golden file, in a pipe and, ignoring colours, at a
// terminal of 80 columns.
func (d *fixture) expectGolden(t *testing.T, name, line string, code int) {
	t.Helper()
	got := d.run("", line)
	if got.code != code || got.err != "" {
		t.Errorf("%s: exit status %d, want %d: %s", line, got.code, code, got.err)
	}
	golden.Compare(t, "testdata/"+name+".txt", got.out)
	terminal := *d
	terminal.width = defaultWidth
	if screen := ansiEscape.ReplaceAllString(terminal.run("", line).out, ""); screen != got.out {
		t.Errorf("%s shows something else at a terminal:\n%s", line, screen)
	}
}

// createEnsemble creates a healthy ensemble of three members.
func (d *fixture) createEnsemble(name string) *v1alpha1.ZooKeeperEnsemble {
	d.Helper()
	e := &v1alpha1.ZooKeeperEnsemble{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: name}}
	e.Spec.Version, e.Spec.Replicas = "3.9.5", 3
	e.Spec.Storage.Data.Size = resource.MustParse("10Gi")
	d.must(d.Create(d.Context(), e))
	d.now = e.CreationTimestamp.Add(6*24*time.Hour + time.Minute)
	created := e.DeepCopy()
	revision := name + "-5d8f9c7b6"
	e.Status = v1alpha1.ZooKeeperEnsembleStatus{
		ObservedGeneration: e.Generation, Activity: "As specified: 3 of 3 voters serve, 2 needed", Replicas: 3, ReadyReplicas: 3, UpdatedReplicas: 3,
		ReadyVoters: "3/3", UpdateRevision: revision, Version: "3.9.5", Leader: name + "-2",
	}
	for _, kind := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionReady, v1alpha1.ConditionFaultTolerant} {
		e.Status.Conditions = append(e.Status.Conditions, metav1.Condition{
			Type: kind, Status: metav1.ConditionTrue, LastTransitionTime: e.CreationTimestamp, Message: e.Status.Activity,
			Reason: map[string]string{
				v1alpha1.ConditionAvailable: v1alpha1.ReasonQuorumServes, v1alpha1.ConditionReady: v1alpha1.ReasonAsSpecified,
				v1alpha1.ConditionFaultTolerant: v1alpha1.ReasonQuorumSpread,
			}[kind],
		})
	}
	for ordinal := range int32(3) {
		pod := fmt.Sprintf("%s-%d", name, ordinal)
		e.Status.Members = append(e.Status.Members, v1alpha1.MemberStatus{
			ID: int64(ordinal) + 1, Ordinal: ordinal, Pod: pod, Role: v1alpha1.MemberRoleVoter, Health: v1alpha1.MemberHealthServing, Revision: revision,
		})
		running := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: pod, Labels: map[string]string{v1alpha1.LabelEnsemble: name}},
			Spec:       corev1.PodSpec{NodeName: fmt.Sprintf("worker-%d", ordinal+1), Containers: []corev1.Container{{Name: "zookeeper", Image: "zookeeper"}}},
		}
		d.must(d.Create(d.Context(), running))
		running.Status.Conditions = []corev1.PodCondition{{
			Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(running.CreationTimestamp.Add(24 * time.Second)),
		}}
		d.must(d.Status().Update(d.Context(), running))
	}
	d.must(d.Status().Patch(d.Context(), e, client.MergeFrom(created)))
	objects, err := workload.Build(workload.Input{Ensemble: e, Replicas: 3, AgentImage: "agent", Defaults: workload.AllDefaults()})
	d.must(err)
	d.must(d.Apply(d.Context(), objects.StatefulSet, client.FieldOwner(v1alpha1.FieldOwner)))
	set := &appsv1.StatefulSet{}
	d.must(d.Get(d.Context(), client.ObjectKeyFromObject(e), set))
	made := set.DeepCopy()
	set.Status.CurrentRevision, set.Status.UpdateRevision = revision, revision
	d.must(d.Status().Patch(d.Context(), set, client.MergeFrom(made)))
	return e
}

func (d *fixture) must(err error) {
	d.Helper()
	if err != nil {
		d.Fatal(err)
	}
}

// setNotReady sets the Ready condition to False, and marks some members as unreachable.
func (d *fixture) setNotReady(e *v1alpha1.ZooKeeperEnsemble, reason, message string, unreachable ...int) {
	d.Helper()
	before := e.DeepCopy()
	for _, ordinal := range unreachable {
		e.Status.Members[ordinal].Health = v1alpha1.MemberHealthUnknown
	}
	e.Status.ObservedGeneration = e.Generation
	e.Status.ReadyVoters = fmt.Sprintf("%d/3", 3-len(unreachable))
	for i := range e.Status.Conditions {
		if c := &e.Status.Conditions[i]; c.Type == v1alpha1.ConditionReady {
			c.Status, c.Reason, c.Message = metav1.ConditionFalse, reason, message
			c.LastTransitionTime = metav1.NewTime(d.now.Add(-41 * time.Minute))
		}
	}
	e.Status.Activity = message
	d.must(d.Status().Patch(d.Context(), e, client.MergeFrom(before)))
}

// Output for healthy ensembles and for an unhealthy one.
func TestCommands_GoldenOutput(t *testing.T) {
	d := newFixture(t)
	if got := d.run("", "status"); got.code != exitOK || !strings.Contains(got.err, "There is no ZooKeeperEnsemble in the namespace default.") {
		t.Errorf("without any ensemble: %+v", got)
	}
	d.createEnsemble("zk")
	old := d.createEnsemble("old")
	d.setNotReady(old, v1alpha1.ReasonMembersNotServing, "Waiting for members to serve in sync: old-1 (its node worker-2 does not answer; if that is permanently off: kubectl taint nodes worker-2 node.kubernetes.io/out-of-service=nodeshutdown:NoExecute)", 1)
	for name, c := range map[string]struct {
		line string
		code int
	}{
		"status-all":      {"status", exitOK},
		"status":          {"status zk", exitOK},
		"status-waits":    {"status zke/old", exitFindings},
		"status-name":     {"status -o name", exitOK},
		"status-typed":    {"status zookeeperensemble.zkensemble.dev/zk -o name", exitOK},
		"status-wide":     {"status zk -o wide", exitOK},
		"status-all-wide": {"status -o wide", exitOK},
		"explain-field":   {"explain spec.replicas", exitOK},
		"explain-list":    {"explain status.members", exitOK},
		"why":             {"why old", exitOK},
		"why-well":        {"why zk", exitOK},
		"connection":      {"connection zk", exitOK},
		"plan-nothing":    {"plan -f testdata/plan-nothing.yaml --exit-code", exitOK},
		"plan-changes":    {"plan -f testdata/plan-changes.yaml --exit-code", exitFindings},
		"plan-tls":        {"plan -f testdata/plan-tls.yaml", exitOK},
		"plan-profile":    {"plan -f testdata/plan-profile.yaml", exitOK},
		"plan-new":        {"plan -f testdata/plan-new.yaml", exitOK},
		"plan-refused":    {"plan -f testdata/plan-refused.yaml", exitFindings},
		"plan-canary":     {"plan -f testdata/plan-canary.yaml", exitOK},
		"plan-json":       {"plan -f testdata/plan-canary.yaml -o json", exitOK},
		"plan-stop":       {"plan -f testdata/plan-stop.yaml", exitOK},
		"plan-secret":     {"plan -f testdata/plan-secret.yaml", exitFindings},
		"explain-reason":  {"explain VolumesTerminating", exitOK},
	} {
		t.Run(name, func(t *testing.T) {
			d.expectGolden(t, name, c.line, c.code)
		})
	}
	for line, want := range map[string]string{
		"status nobody":                      `"nobody" not found`,
		"status pod/zk":                      "pod is no ZooKeeperEnsemble",
		"status zk -A":                       "not both",
		"status zk -o tall":                  "write json, yaml, name or wide",
		"status -v":                          "name it",
		"plan -f testdata/plan-typo.yaml":    `unknown field "spec.replica"`,
		"plan -f testdata/plan-invalid.yaml": "spec.version",
		"plan":                               `required flag(s) "filename" not set`,
	} {
		if got := d.run("", line); got.code != exitFailed || !strings.Contains(got.err, want) {
			t.Errorf("%s: exit status %d, and it says %q, not %q", line, got.code, got.err, want)
		}
	}
}

func TestStatus_AllNamespacesAndStructuredOutput(t *testing.T) {
	d := newFixture(t)
	zk := d.createEnsemble("zk")
	d.must(client.IgnoreAlreadyExists(d.Create(t.Context(), &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: "other"}})))
	d.must(d.Create(t.Context(), &v1alpha1.ZooKeeperEnsemble{ObjectMeta: metav1.ObjectMeta{Namespace: "other", Name: "theirs"}, Spec: zk.Spec}))
	if here, all := d.run("", "status"), d.run("", "status -A"); strings.Contains(here.out, "theirs") || !regexp.MustCompile(`(?s)default +zk.*other +theirs`).MatchString(all.out) {
		t.Errorf("here: %+v\nin all namespaces: %+v", here, all)
	}
	for format, begin := range map[string]string{"json": "{", "yaml": "apiVersion: "} {
		got, read := d.run("", "status zk -o "+format), &v1alpha1.ZooKeeperEnsemble{}
		if err := yaml.UnmarshalStrict([]byte(got.out), read); err != nil || !strings.HasPrefix(got.out, begin) || read.Status.Leader != "zk-2" {
			t.Errorf("as %s: %+v, %v", format, got, err)
		}
	}
}

// If the operator builds other Pod templates than the plugin, a change that does not affect Pods is not
// reported as a rolling restart.
func TestPlan_OtherOperatorVersion(t *testing.T) {
	d := newFixture(t)
	set := &appsv1.StatefulSet{}
	d.must(d.Get(t.Context(), client.ObjectKeyFromObject(d.createEnsemble("zk")), set))
	metav1.SetMetaDataAnnotation(&set.ObjectMeta, "zkensemble.dev/template-hash", "of another version")
	d.must(d.Update(t.Context(), set))
	got := d.run("", "plan -f testdata/plan-nothing.yaml --exit-code")
	if got.code != exitOK || !strings.Contains(got.out, "The operator is of another version") || !strings.Contains(got.out, "No member is restarted") {
		t.Errorf("%+v", got)
	}
}

// status.life is in the Pod template but not in the spec. It must not look like another operator version.
func TestPlan_LaterIncarnation(t *testing.T) {
	d := newFixture(t)
	objects, err := workload.Build(workload.Input{Ensemble: d.createEnsemble("zk"), Replicas: 3, AgentImage: "agent", Life: 7, Defaults: workload.AllDefaults()})
	d.must(err)
	d.must(d.Apply(t.Context(), objects.StatefulSet, client.FieldOwner(v1alpha1.FieldOwner)))
	got := d.run("", "plan -f testdata/plan-nothing.yaml --exit-code")
	if got.code != exitOK || strings.Contains(got.out, "another version") || !strings.Contains(got.out, "No member is restarted") {
		t.Errorf("%+v", got)
	}
}

// The estimate uses the fastest start, because a Pod can also become ready again long after it started.
func TestEstimateRestartTime(t *testing.T) {
	t.Parallel()
	pod := func(ready time.Duration) *corev1.Pod {
		at := metav1.Now()
		return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{CreationTimestamp: at}, Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{
			Type: corev1.PodReady, Status: corev1.ConditionTrue, LastTransitionTime: metav1.NewTime(at.Add(ready)),
		}}}}
	}
	steps := []step{{Step: plan.RestartMember.String()}, {Step: plan.AddMembers.String()}, {Step: plan.ReplacePod.String()}}
	for _, c := range []struct {
		steps []step
		ready []time.Duration
		want  string
	}{
		{steps, []time.Duration{30 * time.Second, 5 * 24 * time.Hour}, "60s"},
		{steps, []time.Duration{5 * 24 * time.Hour}, ""},
		{steps, nil, ""},
		{nil, []time.Duration{30 * time.Second}, ""},
	} {
		pods := map[string]*corev1.Pod{}
		for i, ready := range c.ready {
			pods[fmt.Sprint(i)] = pod(ready)
		}
		if got := estimateRestartTime(c.steps, pods); got != c.want {
			t.Errorf("%d steps with starts of %v take %q, want %q", len(c.steps), c.ready, got, c.want)
		}
	}
}

// The output shown in the documentation is what the commands print.
func TestDocs_MatchGoldenOutput(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/reference/kubectl-zk.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"status-all", "status-waits", "plan-changes", "top", "srvr", "check"} {
		screen, err := os.ReadFile("testdata/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(page), strings.TrimSpace(string(screen))) {
			t.Errorf("the page does not show testdata/%s.txt as it is", name)
		}
	}
}

// Each lifecycle command changes one field, prints the change, and prompts first if clients are affected.
func TestLifecycleCommands(t *testing.T) {
	inPipeAndTerminal(t, testLifecycleCommands)
}

func testLifecycleCommands(t *testing.T, d *fixture) {
	t.Helper()
	e := d.createEnsemble("zk")
	current := func() *v1alpha1.ZooKeeperEnsemble {
		d.must(d.Get(t.Context(), client.ObjectKeyFromObject(e), e))
		return e
	}
	var screens strings.Builder
	for _, c := range []struct {
		answer, line string
		output       string
		check        func(*v1alpha1.ZooKeeperEnsemble) bool
	}{
		{"", "pause zk", "default/zk: spec.update.paused: false → true", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Update.Paused }},
		{"", "pause zk", "spec.update.paused is true already", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Update.Paused }},
		{"", "restart zk", "once that is allowed: kubectl zk resume zk", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Update.Paused }},
		{"", "resume zk", "spec.update.paused: true → false", func(e *v1alpha1.ZooKeeperEnsemble) bool { return !e.Spec.Update.Paused }},
		{"", "stop zk", "Add --yes", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Mode != v1alpha1.ModeStop }},
		{"n\n", "stop zk", "nothing was changed", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Mode != v1alpha1.ModeStop }},
		{"", "stop zk --dry-run=client", "Run → Stop (dry run)", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Mode != v1alpha1.ModeStop }},
		{"", "stop zk --dry-run=server", "Run → Stop (server dry run)", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Mode != v1alpha1.ModeStop }},
		{"y\n", "stop zk", "To take it back: kubectl zk start zk", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Mode == v1alpha1.ModeStop }},
		{"", "start zk", "Stop → Run", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Mode == v1alpha1.ModeRun }},
		{"", "start zk", "spec.mode is Run already", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Mode == v1alpha1.ModeRun }},
		{"", "scale zk --replicas=5", "spec.replicas: 3 → 5", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Replicas == 5 }},
		{"", "scale zk --replicas=3", "2 of 5 voters", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Replicas == 5 }},
		{"", "scale zk --replicas=3 --yes", "spec.replicas: 5 → 3", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Replicas == 3 }},
		{"", "scale zk --replicas=0", "kubectl zk stop", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Spec.Replicas == 3 }},
		{"", "restart zk", "one by one", func(e *v1alpha1.ZooKeeperEnsemble) bool {
			return e.Spec.Pod.Annotations["kubectl.kubernetes.io/restartedAt"] != ""
		}},
		{"", "approve zk", "does not wait for an approval", func(e *v1alpha1.ZooKeeperEnsemble) bool { return e.Annotations[v1alpha1.AnnotationApprove] == "" }},
		{"", "pause zk --dry-run=maybe", "write none, client or server", func(e *v1alpha1.ZooKeeperEnsemble) bool { return !e.Spec.Update.Paused }},
	} {
		got := d.run(c.answer, c.line)
		fmt.Fprintf(&screens, "$ kubectl zk %s\n%s\n", c.line, strings.TrimSpace(got.err+got.out))
		if !strings.Contains(got.out+got.err, c.output) || !c.check(current()) {
			t.Errorf("%s: it says %q and %q, want %q; the specification is %+v", c.line, got.out, got.err, c.output, e.Spec)
		}
	}
	d.setNotReady(current(), v1alpha1.ReasonApprovalNeeded, "The canaries run")
	approved := d.run("", "approve zk")
	if approved.code != exitOK || current().Annotations[v1alpha1.AnnotationApprove] != e.Status.UpdateRevision {
		t.Errorf("an approval names the revision: %+v, %v", approved, e.Annotations)
	}
	golden.Compare(t, "testdata/steering.txt", screens.String()+"$ kubectl zk approve zk\n"+approved.out)
	e.Spec.Mode = v1alpha1.ModePause
	d.must(d.Update(t.Context(), e))
	if got := d.run("", "start zk"); got.code != exitFailed || !strings.Contains(got.err, "not stopped but paused") || current().Spec.Mode != v1alpha1.ModePause {
		t.Errorf("a pause is not ended by start: %+v", got)
	}
	if got := d.run("", "status zk"); got.code != exitFindings || !strings.Contains(got.out, "No operator has looked at the newest specification yet") {
		t.Errorf("before the operator looks: %+v", got)
	}
}

// Every reason has an offline explanation without Markdown markup.
func TestExplain_EveryReason(t *testing.T) {
	t.Parallel()
	markup := regexp.MustCompile("`|\\*\\*|\\]\\(|^#")
	for _, reason := range plan.Reasons() {
		text, known := streams{}.reasonText(string(reason))
		if !known || len(text) < 40 {
			t.Errorf("%s is not explained: %q", reason, text)
		}
		if found := markup.FindString(text); found != "" {
			t.Errorf("%s is explained with the markup %q:\n%s", reason, found, text)
		}
		for line := range strings.SplitSeq(text, "\n") {
			if len([]rune(line)) > defaultWidth && !strings.HasPrefix(line, "  ") {
				t.Errorf("%s: a line of %d characters: %s", reason, len([]rune(line)), line)
			}
		}
	}
}

func TestWriteStatus_BackupFailure(t *testing.T) {
	t.Parallel()
	e := &v1alpha1.ZooKeeperEnsemble{}
	e.Status.Conditions = []metav1.Condition{{
		Type: v1alpha1.ConditionBackedUp, Status: metav1.ConditionFalse, Reason: v1alpha1.ReasonStoreFailing, Message: "The store fails: it is full",
	}}
	var out strings.Builder
	err := streams{out: &out}.writeStatus(e, nil, nil, statusOptions{})
	if !regexp.MustCompile(`(?s)\nBackedUp +False +- +StoreFailing\n.*\n! The store fails: it is full\n`).MatchString(out.String()) || err != nil {
		t.Errorf("%v\n%s", err, &out)
	}
}
