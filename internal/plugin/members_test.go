package plugin

import (
	"archive/zip"
	"context"
	"errors"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"sync/atomic"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	coordinationv1 "k8s.io/api/coordination/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/golden"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

// fakePods forwards to three local test servers, because envtest runs no Pods.
type fakePods struct {
	*zkclienttest.Ensemble
	metrics     [3]string // addresses; "" if unreachable
	backups     [3]string // likewise
	currentLogs map[string]string
	nextLogs    map[string]string // the logs of the containers after a restart
}

func (p *fakePods) portForward(_ context.Context, pod client.ObjectKey, port int32) (string, error) {
	ordinal := pod.Name[len(pod.Name)-1] - '0'
	switch {
	case port == v1alpha1.ClientPort:
		return p.ClientAddr(int64(ordinal) + 1), nil
	case port == agentapi.AgentPort:
		return p.AgentAddr(int64(ordinal) + 1), nil
	case port == v1alpha1.MetricsPort && p.metrics[ordinal] != "":
		return p.metrics[ordinal], nil
	case port == agentapi.BackupPort && p.backups[ordinal] != "":
		return p.backups[ordinal], nil
	}
	return "", errors.New("the Pod is not running")
}

func (p *fakePods) logs(_ context.Context, pod client.ObjectKey, options *corev1.PodLogOptions) (io.ReadCloser, error) {
	text, exists := p.currentLogs[pod.Name]
	if options.SinceTime != nil {
		text, exists = text+"unable to retrieve container logs\n"+p.nextLogs[pod.Name], true
	}
	if !exists || options.Previous {
		return nil, errors.New("it has no log")
	}
	return io.NopCloser(strings.NewReader(text)), nil
}

// startMembers creates an ensemble whose members respond.
func (d *fixture) startMembers() *fakePods {
	d.Helper()
	d.createEnsemble("zk")
	pods := &fakePods{Ensemble: zkclienttest.New(d.T, 3)}
	d.pods = pods
	for i := range pods.metrics {
		var scrapes atomic.Int64
		server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
			if r.URL.Path != "/metrics" {
				http.NotFound(w, r)
				return
			}
			fmt.Fprint(w, fakeMetrics(i, scrapes.Add(1)))
		}))
		d.Cleanup(server.Close)
		pods.metrics[i] = strings.TrimPrefix(server.URL, "http://")
	}
	return pods
}

// fakeMetrics returns a member's metrics at the nth scrape. The third member is the leader.
func fakeMetrics(ordinal int, n int64) string {
	var text strings.Builder
	write := func(kind, name string, samples ...string) {
		fmt.Fprintf(&text, "# TYPE %s %s\n", name, kind)
		for _, sample := range samples {
			fmt.Fprintf(&text, "%s%s\n", name, sample)
		}
	}
	state := "following"
	if ordinal == 2 {
		state = "leading"
		write("gauge", "zookeeper_server_znodes", " 18204")
		write("gauge", "zookeeper_server_data_bytes", " 4.3e+07")
		write("gauge", "zookeeper_server_sessions", " 640")
		write("gauge", "zookeeper_server_synced_followers", " 2")
	}
	write("gauge", "zookeeper_member_state", `{state="`+state+`"} 1`, `{state="waiting"} 0`)
	write("gauge", "zookeeper_member_volume_capacity_bytes", `{volume="data"} 100`, `{volume="log"} 100`)
	write("gauge", "zookeeper_member_volume_available_bytes", `{volume="data"} 88`, `{volume="log"} 95`)
	write("gauge", "zookeeper_server_outstanding_requests", fmt.Sprintf(" %d", ordinal))
	write("gauge", "zookeeper_server_connections", fmt.Sprintf(" %d", 200+ordinal))
	for kind, second := range map[string]struct{ times, takes float64 }{"read": {1204, 0.0003}, "write": {100, 0.009}, "fsync": {90, 0.0041}} {
		count := 2 * second.times * float64(n)
		write("summary", "zookeeper_server_"+kind+"_duration_seconds", fmt.Sprintf("_sum %g", count*second.takes), fmt.Sprintf("_count %g", count))
	}
	return text.String()
}

// Output of the commands that query the members.
func TestMemberQueries(t *testing.T) {
	d := newFixture(t)
	pods := d.startMembers()
	pods.currentLogs = map[string]string{
		"zk-0": "2026-12-20T10:00:00.1Z starts\n2026-12-20T10:00:00.4Z 10:00:00 ERROR it fails\n2026-12-20T10:00:00.5Z java.io.IOException: disk\n" +
			"2026-12-20T10:00:00.6Z \tat org.apache.zookeeper.Server.run\n2026-12-20T10:00:02Z goes on\n",
		"zk-1": "2026-12-20T12:00:00.45+02:00 in another zone\n2026-12-20T10:00:01Z last words, without an end of line",
		"zk-2": "",
	}
	for name, line := range map[string]string{
		"mntr": "mntr zk ver", "srvr": "srvr zk", "ruok": "ruok zk", "isro-json": "isro zk -o json", "logs": "logs zk",
	} {
		t.Run(name, func(t *testing.T) {
			d.expectGolden(t, name, line, exitOK)
		})
	}
	for line, want := range map[string]string{
		"mntr nobody": `"nobody" not found`, "mntr zk -o wide": "write json or yaml", "top zk --interval=0s": "write a time above zero",
	} {
		if got := d.run("", line); got.code != exitFailed || !strings.Contains(got.err, want) {
			t.Errorf("%s: exit status %d, and it says %q, not %q", line, got.code, got.err, want)
		}
	}
}

// Rates cover the time between two samples, and an unreachable member does not hide the others.
func TestTop(t *testing.T) {
	d := newFixture(t)
	pods := d.startMembers()
	samples := 0
	d.clock = func() time.Time { // two seconds between samples, however long the test takes
		samples++
		return d.now.Add(time.Duration(samples) * 2 * time.Second)
	}
	d.expectGolden(t, "top", "top zk --interval=1ms", exitOK)

	pods.metrics[1] = ""
	got := d.run("", "top zk --interval=1ms")
	if got.code != exitFindings || !strings.Contains(got.err, "zk-1: the Pod is not running") || !strings.Contains(got.out, "zk-2    leading") {
		t.Errorf("with a member away: %+v", got)
	}
	pods.Set(2, zkclienttest.Closed)
	if got := d.run("", "srvr zk"); got.code != exitFindings || !strings.Contains(got.err, "zk-1: its server gives no answer") || !strings.Contains(got.out, "leader") {
		t.Errorf("with a server away: %+v", got)
	}
}

func TestSummary_SmallDataSizeInKiB(t *testing.T) {
	t.Parallel()
	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, _ *http.Request) {
		fmt.Fprint(w, "# TYPE zookeeper_server_synced_followers gauge\nzookeeper_server_synced_followers 2\n"+
			"# TYPE zookeeper_server_data_bytes gauge\nzookeeper_server_data_bytes 1536\n")
	}))
	defer server.Close()
	leader, err := scrape(t.Context(), server.Listener.Addr().String())
	if err != nil {
		t.Fatal(err)
	}
	now := loadSample{members: []reply[memberMetrics]{{value: leader}}}
	if got := now.summary(); !strings.Contains(got, " of 1.5 KiB,") {
		t.Errorf("1536 bytes are told as: %s", got)
	}
}

// A bundle has everything that a bug report needs, and nothing that is secret.
func TestBundle(t *testing.T) {
	inPipeAndTerminal(t, testBundle)
}

func testBundle(t *testing.T, d *fixture) {
	t.Helper()
	pods := d.startMembers()
	const secret = "correct-horse"
	pods.currentLogs = map[string]string{"zk-0": "2026-12-20T10:00:00Z started with -Dzookeeper.ssl.keyStore.password=" + secret + " -Xmx1g\n", "zk-2": "2026-12-20T10:00:00Z well\n"}
	pods.metrics[1] = ""
	e := &v1alpha1.ZooKeeperEnsemble{}
	d.must(d.Get(t.Context(), client.ObjectKey{Namespace: "default", Name: "zk"}, e))
	e.Spec.Config = map[string]string{"ssl.keystore.password": secret, "maxClientCnxns": "77"}
	e.Spec.Pod.Env = []corev1.EnvVar{{Name: "ANYTHING", Value: secret}}
	e.Spec.JVM.Flags = []string{"-Dmy.token=" + secret, "-XX:+UseZGC"}
	d.must(d.Update(t.Context(), e))
	ours := map[string]string{v1alpha1.LabelEnsemble: "zk"}
	d.must(d.Create(t.Context(), &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: "default", Name: "zk-config", Labels: ours,
			OwnerReferences: []metav1.OwnerReference{*metav1.NewControllerRef(e, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))},
		},
		Data: map[string]string{"zoo.cfg": "tickTime=2000\nssl.trustStore.password=" + secret + " with blanks\n"},
	}))
	d.must(d.Create(t.Context(), &corev1.ConfigMap{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "foreign", Labels: ours},
		Data:       map[string]string{"notes": secret}, BinaryData: map[string][]byte{"store.jks": []byte(secret)},
	}))
	for _, about := range []string{"zk-1", "other-0"} {
		d.must(d.Create(t.Context(), &corev1.Event{
			ObjectMeta:     metav1.ObjectMeta{Namespace: "default", GenerateName: "event-"},
			InvolvedObject: corev1.ObjectReference{Namespace: "default", Name: about}, Message: "about " + about,
		}))
	}

	file := filepath.Join(t.TempDir(), "zk.zip")
	got := d.run("", "bundle zk -o "+file)
	if got.code != exitOK || got.err != "" || !strings.Contains(got.out, "left out: metrics of zk-1: the Pod is not running") {
		t.Errorf("exit status %d: %s\n%s", got.code, got.err, got.out)
	}
	golden.Compare(t, "testdata/bundle.txt", strings.ReplaceAll(got.out, file, "zk.zip"))
	files := unzip(t, file)
	for name, want := range map[string]string{
		"README.txt": "- log of zk-1: it has no log", "status.txt": "default/zk   ZooKeeper 3.9.5", "objects/ensemble.yaml": `maxClientCnxns: "77"`,
		"objects/events.yaml": "about zk-1", "objects/statefulsets.yaml": "name: zk", "objects/pods.yaml": "nodeName: worker-1", "objects/configmaps.yaml": "tickTime=2000",
		"members/zk-0.log": "-Xmx1g", "members/zk-2-metrics.txt": "zookeeper_server_znodes 18204", "members/zk-1-mntr.txt": "zk_quorum_size\t3",
	} {
		if !strings.Contains(files[name], want) {
			t.Errorf("%s does not say %q:\n%s", name, want, files[name])
		}
	}
	for name, text := range files {
		if strings.Contains(text, secret) || strings.Contains(text, "about other-0") {
			t.Errorf("%s tells a secret, or of somebody else:\n%s", name, text)
		}
	}
	if got := d.run("", "bundle zk -o "+file); got.code != exitFailed || !strings.Contains(got.err, "exists") {
		t.Errorf("a file that exists is left alone: %+v", got)
	}
}

// Each line contains a secret in a format that programs commonly use.
func TestRedactor(t *testing.T) {
	t.Parallel()
	const secret = "correct-horse"
	for _, line := range []string{
		"Picked up JAVA_TOOL_OPTIONS: -Djavax.net.ssl.keyStorePassword=" + secret, `{"error":"cannot log in: password=` + secret + `"}`,
		"GET https://vault/v1/login?user=zk&token=" + secret, "SERVER_JVMFLAGS=-Dzookeeper.ssl.keyStore.password=" + secret,
		`{"spec":"{\"password\":\"` + secret + `\"}"}`, "-Dserver.ssl.key-store-password=" + secret,
		`{"password":"` + secret, `{\"password\":\"` + secret,
		`{"message":"password={}","arguments": ["]` + secret + `"]}`, `{"message":"{}={}","arguments":["x.password","` + secret + `"]}`,
		"ssl.keyStore.password=" + secret, "-Dmy.token=" + secret + " -Xmx1g", `{"password":"` + secret + `"}`, `{"apiKey": "a \"` + secret + `\" b"}`,
		"password: '" + secret + " x'", "PWD: " + secret, "credentials=" + secret, "Authorization: Bearer " + secret, "got basic " + secret + " from a client",
		"connect to https://admin:" + secret + "@store/x", "-----BEGIN EC PRIVATE KEY-----\n" + secret,
	} {
		r := redactor{}
		if clean := r.text(line); strings.Contains(clean, "horse") || r.removed == 0 {
			t.Errorf("%q becomes %q", line, clean)
		}
	}
	r := redactor{}
	arguments := []any{"--password", secret, "--port", "2181"}
	if diff := cmp.Diff([]any{"--password", redacted, "--port", "2181"}, r.object(arguments)); diff != "" {
		t.Errorf("the arguments of a program (-want +got):\n%s", diff)
	}
}

// A followed log continues after a container restart, and prints no line twice.
func TestLogs_FollowAcrossRestart(t *testing.T) {
	d := newFixture(t)
	pods := d.startMembers()
	pods.currentLogs = map[string]string{"zk-0": "2026-12-20T10:00:00.1Z first\n2026-12-20T10:00:00.2Z ends\n", "zk-1": "", "zk-2": ""}
	pods.nextLogs = map[string]string{"zk-0": "2026-12-20T10:00:09Z starts again\n"}
	ctx, cancel := context.WithTimeout(t.Context(), time.Minute)
	defer cancel()
	var printed strings.Builder
	out := writerFunc(func(p []byte) (int, error) {
		printed.Write(p)
		if strings.Contains(printed.String(), "starts again") {
			return 0, io.ErrClosedPipe // the reader closes the pipe
		}
		return len(p), nil
	})
	root := newRootCommand(streams{out: out, err: io.Discard, now: time.Now}, d.connect)
	root.SetArgs([]string{"logs", "zk", "--follow"})
	_ = root.ExecuteContext(ctx)
	if diff := cmp.Diff("zk-0  first\nzk-0  ends\nzk-0  starts again\n", printed.String()); diff != "" {
		t.Errorf("the log (-want +got):\n%s", diff)
	}
}

type writerFunc func([]byte) (int, error)

func (w writerFunc) Write(p []byte) (int, error) { return w(p) }

// A missing requirement is a finding, and an unmet recommendation is a warning.
func TestCheckInstall(t *testing.T) {
	d := newFixture(t)
	if got := d.run("", "check install"); got.code != exitFindings || !strings.Contains(got.out, "FAILED   there is none: install the chart") ||
		!strings.Contains(got.out, "no default StorageClass") || !strings.Contains(got.out, "0 nodes take Pods") {
		t.Errorf("an empty cluster: %+v", got)
	}
	d.createEnsemble("zk")
	operator := d.createOperator()
	d.must(d.Create(t.Context(), &storagev1.StorageClass{
		ObjectMeta: metav1.ObjectMeta{Name: "standard", Annotations: map[string]string{"storageclass.kubernetes.io/is-default-class": "true"}}, Provisioner: "example.com/disks",
	}))
	for i := range 4 {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("worker-%d", i)}, Spec: corev1.NodeSpec{Unschedulable: i == 3}}
		d.must(d.Create(t.Context(), node))
		node.Spec.Taints = nil // remove the not-ready taint, as the node controller would
		d.must(d.Update(t.Context(), node))
		node.Status.Conditions = []corev1.NodeCondition{{Type: corev1.NodeReady, Status: corev1.ConditionTrue}}
		d.must(d.Status().Update(t.Context(), node))
	}
	lease := &coordinationv1.Lease{
		ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "zookeeper-operator.zkensemble.dev"},
		Spec:       coordinationv1.LeaseSpec{HolderIdentity: new("pod_1"), RenewTime: &metav1.MicroTime{Time: d.now}},
	}
	d.must(d.Create(t.Context(), lease))
	d.expectGolden(t, "check", "check install", exitOK)

	d.now = d.now.Add(5 * time.Minute)
	if got := d.run("", "check install"); got.code != exitFindings || !strings.Contains(got.out, "has not said for 5m that it works") {
		t.Errorf("an operator that hangs: %+v", got)
	}
	operator.Status.AvailableReplicas, operator.Status.ReadyReplicas = 0, 0
	d.must(d.Status().Update(t.Context(), operator))
	alone := &v1alpha1.ZooKeeperEnsemble{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "alone"}}
	alone.Spec.Version = "3.9.5"
	d.must(d.Create(t.Context(), alone))
	if got := d.run("", "check install"); got.code != exitFindings || !strings.Contains(got.out, "has no available Pod") ||
		!strings.Contains(got.out, "no operator looks after default/alone") {
		t.Errorf("an operator without Pods: %+v", got)
	}
	operator.Spec.Template.Spec.Containers[0].Name = "zookeeper-operator" // as in the chart of another project
	d.must(d.Update(t.Context(), operator))
	if got := d.run("", "check install"); got.code != exitFindings || !strings.Contains(got.out, "there is none: install the chart") {
		t.Errorf("the operator of others: %+v", got)
	}
}

// createOperator makes the Deployment of an operator that is available.
func (d *fixture) createOperator() *appsv1.Deployment {
	d.Helper()
	labels := map[string]string{"app.kubernetes.io/name": "zookeeper-operator", "app.kubernetes.io/instance": "zookeeper-operator", "app.kubernetes.io/version": "0.1.0"}
	o := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: "default", Name: "zookeeper-operator", Labels: labels}}
	o.Spec.Selector = &metav1.LabelSelector{MatchLabels: labels}
	o.Spec.Template.Labels = labels
	o.Spec.Template.Spec.Containers = []corev1.Container{{Name: "operator", Image: "operator"}}
	d.must(d.Create(d.Context(), o))
	o.Status.Replicas, o.Status.ReadyReplicas, o.Status.AvailableReplicas = 1, 1, 1
	d.must(d.Status().Update(d.Context(), o))
	return o
}

// The shell Pod uses the ensemble's image and security context.
func TestKubectlRunArguments(t *testing.T) {
	t.Parallel()
	set := &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: "zk"}}
	set.Spec.Template.Spec.SecurityContext = &corev1.PodSecurityContext{
		RunAsNonRoot: new(true), RunAsUser: new(int64(1000)), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault},
	}
	set.Spec.Template.Labels = map[string]string{v1alpha1.LabelEnsemble: "zk", "sidecar.istio.io/inject": "false"}
	set.Spec.Template.Annotations = map[string]string{"team": "storage", "linkerd.io/inject": "disabled"}
	set.Spec.Template.Spec.ImagePullSecrets = []corev1.LocalObjectReference{{Name: "mirror"}}
	set.Spec.Template.Spec.Containers = []corev1.Container{{Name: "other", Image: "other"}, {Name: "zookeeper", Image: "mirror/zookeeper:3.9.5"}}
	var all []string
	for _, command := range [][]string{nil, {"ls", "/"}} {
		run, err := kubectlRunArguments(&v1alpha1.ZooKeeperEnsemble{ObjectMeta: set.ObjectMeta}, set, "zk-shell-1", identity{}, command)
		if err != nil {
			t.Fatal(err)
		}
		all = append(all, strings.Join(run, "\n"))
	}
	golden.Compare(t, "testdata/shell.txt", strings.Join(all, "\n\n")+"\n")
}

// kubectl's connection flags are passed on, so that the shell runs in the same cluster.
func TestKubectlFlags(t *testing.T) {
	t.Parallel()
	flags := newShellCommand(streams{}, nil).Flags()
	want := []string{"--as=ann", "--as-group=a,b", "--as-group=c", "--context=other", "--server=https://other", "--token=t"}
	if err := flags.Parse(append([]string{"--certificate-secret=ours", "--sasl-user=ours"}, want...)); err != nil {
		t.Fatal(err)
	}
	if diff := cmp.Diff(want, kubectlFlags(flags)); diff != "" {
		t.Errorf("what kubectl is told (-want +got):\n%s", diff)
	}
}

func unzip(t *testing.T, file string) map[string]string {
	t.Helper()
	archive, err := zip.OpenReader(file)
	if err != nil {
		t.Fatal(err)
	}
	defer func() { _ = archive.Close() }()
	files := map[string]string{}
	for _, f := range archive.File {
		content, err := f.Open()
		if err != nil {
			t.Fatal(err)
		}
		text, err := io.ReadAll(content)
		if err != nil {
			t.Fatal(err)
		}
		files[f.Name] = string(text)
	}
	return files
}

// What convert writes is accepted by lint, whatever the zoo.cfg holds.
func TestConvert(t *testing.T) {
	t.Parallel()
	const members = "server.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888:3888\nserver.4=d:2888:3888:observer\n"
	for name, text := range map[string]string{
		"convert": "tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/data\ndataLogDir=/datalog\nclientPort=2181\nmaxClientCnxns=200\n" +
			"secureClientPort=2281\nautopurge.purgeIntervall=1\n" + members,
		"convert-empty": "",
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			file := filepath.Join(t.TempDir(), "zoo.cfg")
			if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
				t.Fatal(err)
			}
			d := &fixture{T: t}
			d.expectGolden(t, name, "convert -f "+file, exitOK)
			if got := runWith(d.run("", "convert -f "+file).out, "lint", "-f", "-"); got.code != exitOK {
				t.Errorf("lint rejects the manifest: %+v", got)
			}
		})
	}
}

// An incomplete server list is rejected, because it would give a smaller ensemble.
func TestConvert_RejectsIncompleteMembership(t *testing.T) {
	t.Parallel()
	const static = "initLimit=10\nsyncLimit=5\ndataDir=/data\n"
	var many strings.Builder
	for i := range 16 {
		fmt.Fprintf(&many, "server.%d=zk-%d:2888:3888\n", i+1, i+1)
	}
	for text, want := range map[string]string{
		static + "dynamicConfigFile=/conf/members\n":                             "add --dynamic /conf/members",
		static + "server.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888\n": "server.3: ",
		static + many.String(): "16 voters",
	} {
		got := (&fixture{T: t}).run("", "convert -f "+writeFile(t, "zoo.cfg", text))
		if got.code == exitOK || got.out != "" || !strings.Contains(got.err, want) {
			t.Errorf("%s\ngives %+v, want a refusal with %q", text, got, want)
		}
	}
}

// The status can be stale. A member that it lists as serving but that does not respond is a finding.
func TestStatus_Verbose(t *testing.T) {
	inPipeAndTerminal(t, testVerboseStatus)
}

func testVerboseStatus(t *testing.T, d *fixture) {
	t.Helper()
	d.startMembers().metrics[1] = ""
	got := d.run("", "status zk -v")
	if got.code != exitFindings {
		t.Errorf("got %+v", got)
	}
	golden.Compare(t, "testdata/status-verbose.txt", got.out+got.err)
}
