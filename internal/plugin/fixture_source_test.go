package plugin

import (
	"bytes"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient/zkclienttest"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// fakeSource is the StatefulSet old in Pravega's layout. Its volumes and the /proc of its Pods are directories,
// in which the plugin's scripts run with the real shell.
type fakeSource struct {
	*fixture
	pods *fakePods
	root string
	// onExec may replace the output of a script.
	onExec func(script string, output []byte) []byte
	// dial may return the result of a connection from a Pod, instead of that in a working network.
	dial func(pod, target string) string
}

func (s *fakeSource) write(name, text string) {
	s.Helper()
	name = filepath.Join(s.root, name)
	s.must(os.MkdirAll(filepath.Dir(name), 0o700))
	s.must(os.WriteFile(name, []byte(text), 0o600))
}

func (d *fixture) startSource() *fakeSource {
	d.Helper()
	root, err := filepath.EvalSymlinks(d.TempDir())
	d.must(err)
	s := &fakeSource{fixture: d, pods: &fakePods{Ensemble: zkclienttest.New(d.T, 3)}, root: root}
	d.Pods, d.Commands, d.Client = s.pods, s, startsPods{d.Client}
	var lines strings.Builder
	for i := range 3 {
		fmt.Fprintf(&lines, "server.%d=old-%d.old-headless.default.svc.cluster.local:2888:3888;2181\n", i+1, i)
	}
	membership, err := zkconfig.ParseMembership(lines.String())
	d.must(err)
	s.pods.SetMembership(membership)

	labels := map[string]string{"app": "old"}
	meta := func(name string) metav1.ObjectMeta {
		return metav1.ObjectMeta{Namespace: "default", Name: name, Labels: labels}
	}
	ports := []corev1.ServicePort{{Name: "tcp-client", Port: 12181, TargetPort: intstr.FromInt32(2181)}, {Name: "tcp-quorum", Port: 2888}}
	template := corev1.PodSpec{Subdomain: "old-headless", Containers: []corev1.Container{{Name: "sidecar", Image: "proxy"}, {Name: "zookeeper", Image: "old"}}}
	volume := corev1.PersistentVolumeClaimSpec{
		AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
		Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("20Gi")}},
	}
	objects := []client.Object{
		&corev1.Service{ObjectMeta: meta("old-client"), Spec: corev1.ServiceSpec{Selector: labels, Ports: ports, Type: corev1.ServiceTypeNodePort}},
		&corev1.Service{ObjectMeta: meta("old-headless"), Spec: corev1.ServiceSpec{Selector: labels, Ports: ports, ClusterIP: corev1.ClusterIPNone}},
		&networkingv1.NetworkPolicy{ObjectMeta: meta("old"), Spec: networkingv1.NetworkPolicySpec{PodSelector: metav1.LabelSelector{MatchLabels: labels}}},
		&appsv1.StatefulSet{ObjectMeta: meta("old"), Spec: appsv1.StatefulSetSpec{
			Replicas: new(int32(3)), Selector: &metav1.LabelSelector{MatchLabels: labels}, Template: corev1.PodTemplateSpec{ObjectMeta: meta(""), Spec: template},
			ServiceName: "old-headless", VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{ObjectMeta: metav1.ObjectMeta{Name: "data"}, Spec: volume}},
		}},
	}
	for i := range 3 {
		pod, claim := &corev1.Pod{ObjectMeta: meta(fmt.Sprint("old-", i)), Spec: *template.DeepCopy()}, fmt.Sprint("data-old-", i)
		pod.Spec.Containers[1].VolumeMounts = []corev1.VolumeMount{{Name: "data", MountPath: filepath.Join(root, claim)}}
		pod.Spec.Volumes = []corev1.Volume{{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim}}}}
		objects = append(objects, pod, &corev1.PersistentVolumeClaim{ObjectMeta: meta(claim), Spec: *volume.DeepCopy()})
		s.write(claim+"/myid", fmt.Sprintln(i+1))
		s.write(claim+"/conf/zoo.cfg", "dataDir=.\ntickTime=2500\ninitLimit=10\nsyncLimit=2\nreconfigEnabled=true\nskipACL=yes\ndynamicConfigFile=conf/zoo.cfg.dynamic.100000001\n")
		s.write(claim+"/conf/zoo.cfg.dynamic.100000001", lines.String())
		s.write(claim+"/jaas conf", `Server { Digest required user_kafka="hunter2"; };`)
		d.must(os.CopyFS(filepath.Join(root, claim, "version-2"), os.DirFS("../../zkfiles/testdata/3.9.5")))
		s.write(claim+"/version-2/currentEpoch", "2")
		process := pod.Name + "/proc/7/"
		s.write(pod.Name+"/proc/1/cmdline", "bash\x00-c\x00line one\nline two\x00")
		s.write(process+"cmdline", "/jre/bin/java\x00-Xmx512m\x00-Djava.security.auth.login.config=jaas conf\x00"+
			"org.apache.zookeeper.server.quorum.QuorumPeerMain\x00version-2/../conf/zoo.cfg\x00")
		s.write(process+"environ", "PASSWORD=hunter2\x00JAVA_TOOL_OPTIONS=-Djute.maxbuffer=2097152 -Dzookeeper.extendedTypesEnabled=true -Xmx1g\x00")
		s.write(process+"status", "Name:\tjava\nUid:\t1001\t1001\t1001\t1001\nGid:\t0\t0\t0\t0\nGroups:\t1001 \n")
		d.must(os.Symlink(filepath.Join(root, claim), filepath.Join(root, process, "cwd")))
	}
	for _, object := range objects {
		d.must(d.Create(d.Context(), object))
	}
	d.Cleanup(func() {
		ctx := context.WithoutCancel(d.Context())
		d.must(errors.Join(d.Delete(ctx, objects[0]), d.Delete(ctx, objects[1]), d.DeleteAllOf(ctx, &networkingv1.NetworkPolicy{}, client.InNamespace("default"))))
	})
	s.write("kubeconfig", string(sharedServer.env.KubeConfig))
	return s
}

// Exec implements kube.Executor.
func (s *fakeSource) Exec(ctx context.Context, key client.ObjectKey, container string, command []string, out io.Writer) error {
	if strings.Contains(command[2], "/dev/tcp/") {
		s.printConnections(key.Name, command[4:], out)
		return nil
	}
	pod := &corev1.Pod{}
	if err := s.Get(ctx, key, pod); err != nil || container == "sidecar" {
		return errors.Join(err, errors.New("sh: executable file not found"))
	}
	replacements := []string{"/proc/[", filepath.Join(s.root, pod.Name) + "/proc/[", "exec sleep 60", "true"}
	for _, mount := range pod.Spec.Containers[0].VolumeMounts {
		replacements = append(replacements, mount.MountPath, filepath.Join(s.root, pod.Spec.Volumes[0].PersistentVolumeClaim.ClaimName))
	}
	command = slices.Clone(command)
	for i := range command {
		command[i] = strings.NewReplacer(replacements...).Replace(command[i])
	}
	output, err := exec.CommandContext(ctx, command[0], command[1:]...).Output()
	if s.onExec != nil {
		output = s.onExec(command[2], output)
	}
	_, copyErr := io.Copy(out, bytes.NewReader(output))
	return errors.Join(err, copyErr)
}

// printConnections prints what the script for connections would. Only a leader would listen on its quorum port.
func (s *fakeSource) printConnections(pod string, targets []string, out io.Writer) {
	for _, target := range targets {
		result := map[bool]string{true: "open", false: "refused"}[strings.HasSuffix(target, ":3888")]
		if s.dial != nil {
			result = cmp.Or(s.dial(pod, target), result)
		}
		fmt.Fprintln(out, target, result)
	}
}

const podAddress = "192.0.2.1"

// startsPods makes new Pods running and ready, because envtest has no kubelet.
type startsPods struct{ client.Client }

func (c startsPods) Create(ctx context.Context, o client.Object, options ...client.CreateOption) error {
	err := c.Client.Create(ctx, o, options...)
	if pod, ok := o.(*corev1.Pod); ok && err == nil {
		pod.Status.Phase, pod.Status.Conditions = corev1.PodRunning, []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}}
		pod.Status.PodIP, pod.Status.PodIPs = podAddress, []corev1.PodIP{{IP: podAddress}}
		pod.Status.ContainerStatuses = []corev1.ContainerStatus{{Name: "zookeeper", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}}
		return c.Status().Update(ctx, pod)
	}
	return err
}

// onForward calls a function when a port is forwarded.
type onForward struct {
	*fakePods
	do func()
}

func (p onForward) PortForward(ctx context.Context, pod client.ObjectKey, port int32) (string, error) {
	p.do()
	return p.fakePods.PortForward(ctx, pod, port)
}

// execute runs the one printed command that contains a text, with bash and the real kubectl.
func (s *fakeSource) execute(printed result, containing string) {
	s.Helper()
	lines := slices.DeleteFunc(strings.Split(printed.err, "\n"), func(line string) bool {
		return !strings.HasPrefix(line, "  kubectl ") || !strings.Contains(line, containing)
	})
	if len(lines) != 1 {
		s.Fatalf("%d commands contain %s:\n%s", len(lines), containing, printed.err)
	}
	if flags, isPlugin := strings.CutPrefix(lines[0], "  kubectl zk migrate zk --from statefulset/old "); isPlugin {
		s.migrate(flags+" --skip-comparison --skip-network-check", exitOK, "Done: ") // the plugin is not on kubectl's PATH, and the fake servers have no tree
		return
	}
	bash := exec.CommandContext(s.Context(), "bash", "-c", strings.Replace(lines[0], "--timeout=15m", "--timeout=1m", 1))
	bash.Dir = s.root
	bash.Env = []string{"HOME=" + s.root, "KUBECONFIG=" + filepath.Join(s.root, "kubeconfig"), "PATH=" + os.Getenv("KUBEBUILDER_ASSETS")}
	if out, err := bash.CombinedOutput(); err != nil {
		s.Fatalf("%s: %v\n%s", lines[0], err, out)
	}
}

// migrate runs the command, and checks its exit status and that standard error has a text.
func (s *fakeSource) migrate(flags string, code int, want string) result {
	s.Helper()
	got := s.run("", "migrate zk --from statefulset/old "+flags)
	if got.code != code || !strings.Contains(got.err, want) || strings.Contains(got.out+got.err, "hunter2") {
		s.Fatalf("%s: exit status %d, want %d and %q without the password:\n%s%s", flags, got.code, code, want, got.out, got.err)
	}
	return got
}
