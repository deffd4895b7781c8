package migrate

import (
	"context"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"github.com/google/go-cmp/cmp"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/data"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

func TestFindServer(t *testing.T) {
	t.Parallel()
	const main = "org.apache.zookeeper.server.quorum.QuorumPeerMain"
	for list, want := range map[string]string{
		"/proc/1|tini|--|java|" + main + "|zoo.cfg|\n/proc/7|/jre/bin/java|-Xmx1g|" + main + "|/c/zoo.cfg|\n": "/proc/7 [-Xmx1g] /c/zoo.cfg",
		"/proc/2|\n/proc/3|java|org.apache.zookeeper.server.ZooKeeperServerMain|z.cfg|\n":                     "/proc/3 [] z.cfg",
		"/proc/1|sh|-c|java " + main + " zoo.cfg|\n/proc/2|java|org.apache.zookeeper.ZooKeeperMain|ls|\n":     " [] ",
		"/proc/1|java|" + main + "|2181|/data|\n":                                                             " [] ",
	} {
		if p, _ := findServer(strings.ReplaceAll(list, "|", "\x00")); fmt.Sprint(p.dir, " ", p.flags, " ", p.configFile) != want {
			t.Errorf("%q: %+v", list, p)
		}
	}
}

func TestQuery_VersionWithoutPlaintextPort(t *testing.T) {
	t.Parallel()
	f := apply(bitnami(1), flags("-cp", "/zookeeper-3.6.0/lib/zookeeper-jute-3.9.0.jar:/lib/zookeeper-3.10.0.jar"))
	s := &f.servers[0]
	s.mode, s.settings.ClientPort = "", 0
	s.err = s.query(t.Context(), nil)
	expectOne(t, "problems", f.plan().problems, "3.10.0, which is newer")
}

func TestParseLogin(t *testing.T) {
	t.Parallel()
	for jaas, want := range map[string]login{
		"": {},
		`QuorumServer { M required user_peer="x"; };`: {},
		`Client { M required username="a" password="user_b=c"; };
		 Server {
		   M required // user_gone="x"
		   /* user_old="y" */ user_kafka = "}; user_x=\"1\" //"
		   user_solr="z";
		 };`: {users: []string{"kafka", "solr"}},
		`Server{K required keyTab="/k" principal="zookeeper/a@B";};`: {principal: "zookeeper/a@B"},
	} {
		if diff := cmp.Diff(want, parseLogin(jaas, "Server"), cmp.AllowUnexported(login{})); diff != "" {
			t.Errorf("%s: %s", jaas, diff)
		}
	}
}

// localPods runs commands on this machine. Each Pod's /proc is a directory that shows only its server.
type localPods struct {
	kube.PodAccess
	root string
}

func (p localPods) PortForward(_ context.Context, _ client.ObjectKey, port int32) (string, error) {
	return fmt.Sprintf("127.0.0.1:%d", port), nil
}

func (p localPods) Exec(ctx context.Context, pod client.ObjectKey, _ string, command []string, out io.Writer) error {
	command = slices.Clone(command)
	command[2] = strings.ReplaceAll(command[2], "/proc/", filepath.Join(p.root, pod.Name, "proc")+"/")
	process := exec.CommandContext(ctx, command[0], command[1:]...)
	process.Stdout = out
	return process.Run()
}

func TestInspect_RealServers(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, tt := range []struct {
		release  string
		servers  int
		reconfig bool
	}{{"3.4.10", 3, false}, {"3.5.10", 3, true}, {"3.9.7", 3, false}, {"3.9.7", 1, false}} {
		t.Run(fmt.Sprintf("%+v", tt), func(t *testing.T) {
			local := localPods{root: t.TempDir()}
			c := &kube.Cluster{Pods: local, Commands: local}
			f := bitnami(tt.servers)
			started := launch(t, local.root, tt.release, tt.reconfig, f.pods)
			zkserver.Await(t, 3*time.Minute, "all servers can be inspected", func() bool {
				f.servers = inspectServers(t.Context(), c, f.pods)
				return !slices.ContainsFunc(f.servers, func(s server) bool { return s.err != nil })
			}, started...)
			p, s := f.plan(), &f.servers[0]
			expectOne(t, "problems", p.problems, "")
			if s.version.String() != tt.release || s.user.UID != int64(os.Geteuid()) || !s.remembersReconfig() || len(p.record.Voters) != tt.servers ||
				p.ensemble.Spec.JVM.HeapMiB != 128 || (s.settings.DynamicConfig != "") != tt.reconfig || (s.committed.Version > 0) != tt.reconfig {
				t.Errorf("%+v\n%+v", s, p.record)
			}
			if tt.reconfig {
				expectOne(t, "obstacles", p.obstacles, "full host name") // they are on loopback
			}
			zkserver.Await(t, time.Minute, "a session is logged", func() bool { return zkserver.HasSession(t.Context(), s.settings.ClientPort) }, started...)
			dir, err := remote{cluster: c, dataDir: s.dataDir, logDir: s.logDir, running: true}.fetch(t.Context(), t.TempDir(), io.Discard)
			require.NoError(t, err)
			if state, err := data.ExamineCopy(data.ServerCopy{DataDir: dir, WrittenBy34: s.is34()}); err != nil || state.LastZxid == 0 {
				t.Errorf("the copy: %+v, %v", state, err)
			}
		})
	}
}

func TestInspect_RealHiddenConfig(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	t.Setenv("JAVA_TOOL_OPTIONS", "-Dzookeeper.skipACL=yes")
	local := localPods{root: t.TempDir()}
	c, f := &kube.Cluster{Pods: local, Commands: local}, bitnami(1)
	f.enforceACLs = true
	started := launch(t, local.root, "3.9.7", false, f.pods)
	inspect := func() bool {
		f.servers = inspectServers(t.Context(), c, f.pods)
		return f.servers[0].err == nil
	}
	zkserver.Await(t, 3*time.Minute, "the server can be inspected", inspect, started...)
	conn, _, err := zk.Connect([]string{fmt.Sprint("127.0.0.1:", f.servers[0].settings.ClientPort)}, time.Minute)
	require.NoError(t, err)
	defer conn.Close()
	for _, tt := range []struct {
		acl     []zk.ACL
		problem string
	}{{zk.DigestACL(zk.PermAll, "admin", "secret"), hidesConfig}, {zk.WorldACL(zk.PermWrite), hidesConfig}, {zk.WorldACL(zk.PermRead), ""}} {
		must(conn.SetACL("/zookeeper/config", tt.acl, -1))
		inspect()
		expectOne(t, "through a session", f.plan().problems, tt.problem)
		f.servers[0].mode, f.servers[0].configHidden = "", false // as without a plaintext port
		p, job := f.plan(), copier{facts: f, streams: cli.Streams{Out: io.Discard, Now: time.Now}, cluster: c}
		require.NoError(t, job.checkFiles(t.Context(), p))
		expectOne(t, "from the files", p.problems, tt.problem)
	}
}

// launch starts one server for each Pod, with all its files on the Pod's claim.
func launch(t *testing.T, root, release string, reconfig bool, pods []corev1.Pod) []*zkserver.Server {
	t.Helper()
	config := fmt.Sprintf("tickTime=2000\ninitLimit=30\nsyncLimit=30\ndataDir=data\ndataLogDir=log\nadmin.enableServer=false\nreconfigEnabled=%t\n", reconfig)
	ports := make([]zkserver.Ports, len(pods))
	for i := range pods {
		if ports[i] = zkserver.FreePorts(t); len(pods) > 1 {
			config += fmt.Sprintf("server.%d=127.0.0.1:%d:%d\n", i+1, ports[i].Quorum, ports[i].Election)
		}
	}
	var started []*zkserver.Server
	for i := range pods {
		dir := filepath.Join(root, pods[i].Name)
		own := fmt.Sprintf("clientPortAddress=127.0.0.1\nclientPort=%d\n", ports[i].Client)
		started = append(started, zkserver.Launch(t, zkserver.Jars(t, release), dir, config+own, i+1))
		require.NoError(t, os.Mkdir(filepath.Join(dir, "proc"), 0o700))
		require.NoError(t, os.Symlink(fmt.Sprint("/proc/", started[i].Command.Process.Pid), filepath.Join(dir, "proc", "1")))
		pods[i].Status.Phase, pods[i].Spec.Containers[0].VolumeMounts = corev1.PodRunning, []corev1.VolumeMount{{Name: "data", MountPath: dir}}
	}
	return started
}
