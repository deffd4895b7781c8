package migrate

import (
	"encoding/json"
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

const (
	bitnamiConfig = "/opt/bitnami/zookeeper/conf/zoo.cfg"
	fullHost      = "old-%d.old-headless.data.svc.cluster.local"
)

var sourceLabels = map[string]string{"app.kubernetes.io/name": "zookeeper", "app.kubernetes.io/instance": "old"}

// bitnami returns the facts of a source with n servers in Bitnami's layout. With three or more, it can be migrated live.
func bitnami(n int) *facts {
	f := &facts{request: request{name: "zk", source: "old", namespace: "data"}}
	f.set = &appsv1.StatefulSet{ObjectMeta: metav1.ObjectMeta{Name: "old", UID: "u", Generation: 1}, Spec: appsv1.StatefulSetSpec{
		Replicas: new(int32(n)), Selector: &metav1.LabelSelector{MatchLabels: sourceLabels},
		VolumeClaimTemplates: []corev1.PersistentVolumeClaim{{ObjectMeta: metav1.ObjectMeta{Name: "data"}}},
	}}
	ports := []corev1.ServicePort{
		{Name: "tcp-client", Port: 2181, TargetPort: intstr.FromString("client")}, {Name: "tcp-follower", Port: 2888, TargetPort: intstr.FromInt32(2888)},
	}
	f.services = []corev1.Service{
		{ObjectMeta: metav1.ObjectMeta{Name: "old"}, Spec: corev1.ServiceSpec{Selector: sourceLabels, Ports: ports}},
		{ObjectMeta: metav1.ObjectMeta{Name: "old-headless"}, Spec: corev1.ServiceSpec{Selector: sourceLabels, Ports: ports, ClusterIP: "None", PublishNotReadyAddresses: true}},
		{ObjectMeta: metav1.ObjectMeta{Name: "old-metrics"}, Spec: corev1.ServiceSpec{Selector: sourceLabels, Ports: []corev1.ServicePort{{Port: 9141, TargetPort: intstr.FromInt32(9141)}}}},
	}
	for i := range n {
		claim := corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprintf("data-old-%d", i)}}
		claim.Spec.StorageClassName = new("fast")
		claim.Spec.Resources.Requests = corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("8Gi")}
		f.claims = append(f.claims, claim)
		f.pods = append(f.pods, corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: "data", Name: fmt.Sprintf("old-%d", i), Labels: sourceLabels},
			Spec: corev1.PodSpec{
				Subdomain: "old-headless",
				Containers: []corev1.Container{{
					Name: "zookeeper", Ports: []corev1.ContainerPort{{Name: "client", ContainerPort: 2181}},
					VolumeMounts: []corev1.VolumeMount{
						{Name: "empty-dir", MountPath: "/opt/bitnami/zookeeper/conf", SubPath: "app-conf-dir"}, {Name: "data", MountPath: "/bitnami/zookeeper/"},
					},
				}},
				Volumes: []corev1.Volume{
					{Name: "empty-dir", VolumeSource: corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}},
					{Name: "data", VolumeSource: corev1.VolumeSource{PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim.Name}}},
				},
			},
			Status: corev1.PodStatus{
				Conditions:        []corev1.PodCondition{{Type: corev1.PodReady, Status: corev1.ConditionTrue}},
				ContainerStatuses: []corev1.ContainerStatus{{Name: "zookeeper", State: corev1.ContainerState{Running: &corev1.ContainerStateRunning{}}}},
			},
		})
	}
	for i := range f.pods {
		const dir = "/bitnami/zookeeper/data/version-2"
		f.servers = append(f.servers, server{
			pod: &f.pods[i], container: &f.pods[i].Spec.Containers[0], user: user{UID: 1001, GID: 1001},
			process: process{configFile: bitnamiConfig, flags: []string{"-Xmx1000m", "-cp", "/lib/a.jar", "-Xmx1024m"}}, configWritable: true,
			dataDir: dir, logDir: dir, mode: "follower", version: zkconfig.Version{Major: 3, Minor: 8, Patch: 4},
		})
		f.servers[i].config.MyID = new(fmt.Sprint(i + 1))
	}
	configure("tickTime=2000\ninitLimit=10\nsyncLimit=5\ndataDir=/bitnami/zookeeper/data\nclientPort=2181\nreconfigEnabled=true")(f)
	listServers(fullHost+":2888:3888;2181", 1, n)(f)
	return f
}

// change modifies facts.
type change func(*facts)

func apply(f *facts, changes ...change) *facts {
	for _, c := range changes {
		c(f)
	}
	return f
}

func eachServer(do func(*server)) change {
	return func(f *facts) {
		for i := range f.servers {
			do(&f.servers[i])
		}
	}
}

func must[T any](value T, err error) T {
	if err != nil {
		panic(err)
	}
	return value
}

// configure adds lines to every zoo.cfg.
func configure(lines string) change {
	return eachServer(func(s *server) {
		s.config.Static = append(s.config.Static, must(zkconfig.Parse(lines))...)
		s.readSettings()
	})
}

func flags(more ...string) change {
	return eachServer(func(s *server) { s.flags = append(s.flags, more...) })
}

func version(text string) change {
	return eachServer(func(s *server) { s.version = must(zkconfig.ParseVersion(text)) })
}

// listServers commits n server lines, whose format takes the ordinal.
func listServers(format string, firstID, n int) change {
	return func(f *facts) {
		lines := "version=100000000\n"
		for i := range n {
			lines += fmt.Sprintf("server.%d="+format+"\n", firstID+i, i)
		}
		for i := range f.servers {
			s := &f.servers[i]
			s.committed, s.config.MyID = must(zkconfig.ParseMembership(lines)), new(fmt.Sprint(firstID+i))
			s.readSettings()
		}
	}
}

func standalone(f *facts) {
	eachServer(func(s *server) { s.mode, s.committed = "standalone", zkconfig.Membership{} })(f)
}

// applied makes the planned ensemble exist.
func applied(f *facts) {
	p := f.plan()
	f.ensemble, f.policies = p.ensemble, append(f.policies, p.policies...)
	if err := json.Unmarshal([]byte(f.ensemble.Annotations[annotationRecord]), &f.record); err != nil {
		panic(fmt.Sprint(err, p.problems))
	}
}

func condition(kind string, status metav1.ConditionStatus, reason string) change {
	return func(f *facts) {
		f.ensemble.Status.Conditions = append([]metav1.Condition{{Type: kind, Status: status, Reason: reason, Message: "Details"}}, f.ensemble.Status.Conditions...)
	}
}

func at(stage v1alpha1.MigrationStage, reason string) change {
	return func(f *facts) {
		f.ensemble.Spec.Bootstrap.Ensemble.Stage = stage
		condition(v1alpha1.ConditionMigrated, metav1.ConditionFalse, reason)(f)
	}
}

func clientsMoved(f *facts) { f.services[0].Spec.Selector = workload.EnsembleSelector("zk") }
func setDeleted(f *facts)   { f.set = nil }
func podsDeleted(f *facts)  { f.pods, f.servers = nil, nil }
func scaledDown(f *facts)   { f.set.Spec.Replicas = new(int32(0)) }

// printed returns a report as text, and whether its exit status is 0.
func printed(r report, strict bool) (string, bool) {
	var out strings.Builder
	err := r.print(cli.Streams{Out: &out}, strict)
	return out.String(), err == nil
}

// expectOne fails unless exactly one text contains want. With an empty want, there must be no text.
func expectOne(t *testing.T, what string, texts []string, want string) {
	t.Helper()
	if want == "" && len(texts) > 0 || want != "" && (len(texts) != 1 || !strings.Contains(texts[0], want)) {
		t.Errorf("%s: %q, want %q", what, texts, want)
	}
}
