package migrate

import (
	"errors"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/golden"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

func offline(f *facts) { f.offline = true }

func ephemeralData(f *facts) {
	f.pods[1].Spec.Volumes[1].VolumeSource = corev1.VolumeSource{EmptyDir: &corev1.EmptyDirVolumeSource{}}
}

func TestPlan_ChoosesThePath(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		facts    *facts
		obstacle string // "" for the live path
	}{
		"Bitnami":            {bitnami(3), ""},
		"oldest live":        {apply(bitnami(5), version("3.5.10")), ""},
		"newer patch":        {apply(bitnami(3), version("3.9.99")), ""},
		"no client ports":    {apply(bitnami(3), listServers(fullHost+":2888:3888", 1, 3)), ""},
		"ephemeral data":     {apply(bitnami(3), ephemeralData), ""},
		"too old":            {apply(bitnami(3), version("3.5.9")), "old-0 runs ZooKeeper 3.5.9"},
		"standalone":         {apply(bitnami(1), standalone), "has 1 voter"},
		"two voters":         {bitnami(2), "has 2 voters"},
		"reconfig disabled":  {apply(bitnami(3), configure("reconfigEnabled=false")), reconfigDisabled},
		"version 0":          {apply(bitnami(3), eachServer(func(s *server) { s.committed.Version = 0 })), "has not committed"},
		"config in image":    {apply(bitnami(3), eachServer(func(s *server) { s.configFile = "/opt/bitnami/zookeeper/conf2/zoo.cfg" })), "would forget"},
		"config not ours":    {apply(bitnami(3), func(f *facts) { f.servers[2].configWritable = false }), "old-2 would forget"},
		"config is a mount":  {apply(bitnami(3), eachServer(func(s *server) { s.container.VolumeMounts[0].MountPath = bitnamiConfig })), "would forget"},
		"config read-only":   {apply(bitnami(3), eachServer(func(s *server) { s.container.VolumeMounts[0].ReadOnly = true })), "would forget"},
		"quorum TLS":         {apply(bitnami(3), configure("sslQuorum=true")), "uses TLS"},
		"quorum SASL":        {apply(bitnami(3), configure("quorum.auth.enableSasl=true")), "peers with SASL"},
		"local sessions":     {apply(bitnami(3), configure("localSessionsEnabled=true")), "local sessions"},
		"weights":            {apply(bitnami(3), configure("group.1=1:2:3")), "groups or weights"},
		"short hosts":        {apply(bitnami(3), listServers("old-%d.old-headless:2888:3888", 1, 3)), "full host name"},
		"other namespace":    {apply(bitnami(3), listServers("old-%d.old-headless.other.svc.cluster.local:2888:3888", 1, 3)), "full host name"},
		"high IDs":           {apply(bitnami(3), listServers(fullHost+":2888:3888", 89, 3)), "leave no room"},
		"Pod without a vote": {apply(bitnami(4), listServers(fullHost+":2888:3888", 1, 3)), "old-3 is not a voter"},
		"lines differ":       {apply(bitnami(3), func(f *facts) { f.servers[1].committed.Servers[0].ClientPort = 0 }), "old-1 has other server lines"},
		"config in a ConfigMap": {apply(bitnami(3), func(f *facts) {
			f.pods[0].Spec.Volumes[0].VolumeSource = corev1.VolumeSource{ConfigMap: &corev1.ConfigMapVolumeSource{}}
		}), "would forget"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := tt.facts.plan()
			expectOne(t, "problems", p.problems, "")
			expectOne(t, "obstacles", p.obstacles, tt.obstacle)
			want := v1alpha1.BootstrapBackup
			if tt.obstacle == "" {
				want = v1alpha1.BootstrapEnsemble
			}
			if got := p.ensemble.Spec.Bootstrap.From; got != want {
				t.Errorf("bootstrap.from is %s, want %s", got, want)
			}
		})
	}
}

func TestPlan_NeverDowngrades(t *testing.T) {
	t.Parallel()
	for patch, want := range map[int]string{5: "3.9.7", 7: "3.9.7", 8: "3.9.8", 10: "3.9.10"} {
		f := apply(bitnami(3), version("3.9.5"))
		f.servers[1].version.Patch = patch
		if got := f.plan().ensemble.Spec.Version; got != want {
			t.Errorf("with one server on 3.9.%d: got %s, want %s", patch, got, want)
		}
	}
}

func TestAnAppliedEnsembleMustNotBeOlderThanTheSource(t *testing.T) {
	t.Parallel()
	for target, want := range map[string]bool{"3.8.7": true, "3.9.5": true, "3.9.7": false, "3.9.10": false} {
		f := apply(bitnami(3), version("3.9.7"))
		f.ensemble = f.plan().ensemble
		f.ensemble.Spec.Version = target
		for _, problems := range [][]string{f.cutoverProblems(), f.stopProblems()} {
			if got := strings.Contains(strings.Join(problems, " "), "Raise spec.version"); got != want {
				t.Errorf("%s: rejected is %t, want %t: %q", target, got, want, problems)
			}
		}
	}
}

func TestPlan_Rejects(t *testing.T) {
	t.Parallel()
	broad := map[string]string{"app.kubernetes.io/name": "zookeeper"}
	for name, tt := range map[string]struct {
		facts   *facts
		problem string
	}{
		"no source":     {apply(bitnami(3), setDeleted, podsDeleted), "does not exist in the namespace data"},
		"orphaned Pods": {apply(bitnami(3), setDeleted), "although its Pods do"},
		"Strimzi": {apply(bitnami(3), setDeleted, func(f *facts) {
			f.pods[0].OwnerReferences = []metav1.OwnerReference{{Kind: "StrimziPodSet", Name: "old"}}
		}), "belongs to the StrimziPodSet old"},
		"scaled down":       {apply(bitnami(3), scaledDown, podsDeleted), "has no Pods"},
		"Pod missing":       {apply(bitnami(3), func(f *facts) { f.servers = f.servers[:2] }), "has 2 of 3 Pods"},
		"server down":       {apply(bitnami(3), func(f *facts) { f.servers[1].err = errors.New("no quorum") }), "old-1 cannot be inspected: no quorum"},
		"Pod not ready":     {apply(bitnami(3), func(f *facts) { f.pods[2].Status.Conditions = nil }), "old-2 is not ready"},
		"our own":           {apply(bitnami(3), func(f *facts) { f.set.Labels = map[string]string{v1alpha1.LabelEnsemble: "old"} }), "already belongs"},
		"standalone twice":  {apply(bitnami(2), standalone), "do not share their data"},
		"voter elsewhere":   {apply(bitnami(3), listServers(fullHost+":2888:3888", 1, 4)), "ID 4 runs in 0 Pods"},
		"voters differ":     {apply(bitnami(3), func(f *facts) { f.servers[2].committed.Servers[0].Role = zkconfig.Observer }), "old-2 has [2 3]"},
		"too old":           {apply(bitnami(3), version("3.3.6")), "3.4 or later"},
		"too new":           {apply(bitnami(3), version("3.10.0")), "newer than the ensemble's"},
		"digest":            {apply(bitnami(3), flags("-Dzookeeper.DigestAuthenticationProvider.digestAlg=SHA-256")), "with SHA-256"},
		"hidden config":     {apply(bitnami(3), func(f *facts) { f.servers[0].configHidden = true }), "setAcl /zookeeper/config"},
		"skipACL":           {apply(bitnami(3), configure("skipACL=yes")), "--enforce-acls"},
		"skipACL as a flag": {apply(bitnami(3), flags("-Dzookeeper.skipACL=yes"), offline), "--enforce-acls"},
		"skipACL accepted":  {apply(bitnami(3), configure("skipACL=yes"), func(f *facts) { f.enforceACLs = true }), ""},
		"ephemeral data":    {apply(bitnami(3), ephemeralData, offline), "old-1 does not keep /bitnami/zookeeper/data/version-2"},
		"ephemeral logs":    {apply(bitnami(3), eachServer(func(s *server) { s.logDir = "/tmp/version-2" }), offline), "does not keep /tmp/version-2"},
		"Service name":      {apply(bitnami(3), func(f *facts) { f.services[2].Name = "zk" }), "names of service/zk."},
		"claim name":        {apply(bitnami(3), func(f *facts) { f.claims[2].Name = "data-zk-2" }), "persistentvolumeclaim/data-zk-2"},
		"Service selector":  {apply(bitnami(3), func(f *facts) { f.services[1].Spec.Selector = broad }), "selector of service/old-headless"},
		"set selector":      {apply(bitnami(3), func(f *facts) { f.set.Spec.Selector = &metav1.LabelSelector{MatchLabels: broad} }), "selector of statefulset/old"},
		"budget selector": {apply(bitnami(3), func(f *facts) {
			f.budgets = []policyv1.PodDisruptionBudget{{Spec: policyv1.PodDisruptionBudgetSpec{Selector: &metav1.LabelSelector{}}}}
		}), "selector of poddisruptionbudget/"},
		"claims deleted on scale-down": {apply(bitnami(3), offline, func(f *facts) {
			f.set.Spec.PersistentVolumeClaimRetentionPolicy = &appsv1.StatefulSetPersistentVolumeClaimRetentionPolicy{WhenScaled: "Delete"}
		}), "whenScaled"},
		"second migration": {apply(bitnami(3), func(f *facts) {
			first := f.plan().ensemble
			first.Name, first.Annotations = "first", nil
			f.ensembles = append(f.ensembles, *first)
		}), "zookeeperensemble/first already migrates"},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			p := tt.facts.plan()
			expectOne(t, "problems", p.problems, tt.problem)
			if text, ok := printed(tt.facts.planReport(p), false); ok != (tt.problem == "") || !ok && strings.Contains(text, "kubectl apply") {
				t.Errorf("success is %t:\n%s", ok, text)
			}
		})
	}
}

func TestPlan_Output(t *testing.T) {
	t.Parallel()
	for name, f := range map[string]*facts{
		"live": apply(bitnami(3), denyAll, flags("-Djute.maxbuffer=4194304", "-Dzookeeper.extendedTypesEnabled=true", "-XX:+UseZGC")),
		"offline": apply(bitnami(3), configure("reconfigEnabled=false\njute.maxbuffer=9999999"), func(f *facts) {
			f.clusterFlags = []string{"--context=Bob's cluster"}
		}),
	} {
		var manifest strings.Builder
		p := f.plan()
		if err := p.writeManifest(&manifest); err != nil {
			t.Fatal(err)
		}
		golden.Compare(t, "testdata/"+name+".yaml", manifest.String())
		r := f.planReport(p)
		r.notes = nil // mostly from convert
		text, _ := printed(r, false)
		golden.Compare(t, "testdata/"+name+".txt", text)
	}
}

func TestPlan_PrintsNoSecrets(t *testing.T) {
	t.Parallel()
	f := apply(bitnami(3),
		configure("ssl.keyStore.password=hunter2\nssl.quorum.trustStore.password=hunter2\nmy.plugin.token=hunter2"),
		flags("-Dzookeeper.DigestAuthenticationProvider.superDigest=super:hunter2", "-Dother=hunter2", "-javaagent:/a.jar=hunter2", "-Djavax.net.ssl.keyStorePassword=hunter2"),
		eachServer(func(s *server) { s.login = parseLogin(`Server { M required user_kafka="hunter2"; };`, "Server") }),
	)
	p := f.plan()
	var out strings.Builder
	if err := p.writeManifest(&out); err != nil {
		t.Fatal(err)
	}
	text, _ := printed(f.planReport(p), false)
	text += out.String()
	if strings.Contains(text, "hunter2") {
		t.Errorf("a secret is printed:\n%s", text)
	}
	for _, want := range []string{"ssl.keyStore.password", "superDigest", "-Dother", "usersSecretName: zk-users", "(kafka)"} {
		if !strings.Contains(text, want) {
			t.Errorf("%s is not named:\n%s", want, text)
		}
	}
}

func TestPlan_Memory(t *testing.T) {
	t.Parallel()
	for _, tt := range []struct {
		flag, limit string
		heap        int32
		wantLimit   string
	}{
		{"-Xmx2G", "4Gi", 2048, "4Gi"},
		{"-Xmx1024m", "384Mi", 1024, "1706Mi"},
		{"-XX:MaxHeapSize=134217728", "", 128, "384Mi"},
		{"-Xmx32768k", "512Mi", 64, "512Mi"},
		{"-Xms1g", "2Gi", 0, "2Gi"},
		{"-Xms1g", "", 0, "0"},
	} {
		p := apply(bitnami(3), eachServer(func(s *server) {
			s.flags = []string{tt.flag}
			if tt.limit != "" {
				s.container.Resources.Limits = corev1.ResourceList{corev1.ResourceMemory: resource.MustParse(tt.limit)}
			}
		})).plan()
		spec := &p.ensemble.Spec
		if limit := spec.Pod.Resources.Limits.Memory().String(); spec.JVM.HeapMiB != tt.heap || limit != tt.wantLimit || len(p.problems) > 0 {
			t.Errorf("%+v: heap %d, limit %s, %q", tt, spec.JVM.HeapMiB, limit, p.problems)
		}
	}
}

func TestPlan_SeparateLogVolume(t *testing.T) {
	t.Parallel()
	f := apply(bitnami(1), standalone, eachServer(func(s *server) {
		s.logDir = "/bitnami/zookeeper/log/version-2"
		s.container.VolumeMounts = append(s.container.VolumeMounts, corev1.VolumeMount{Name: "log", MountPath: "/bitnami/zookeeper/log", SubPath: "sub"})
		s.pod.Spec.Volumes = append(s.pod.Spec.Volumes, corev1.Volume{Name: "log", VolumeSource: corev1.VolumeSource{
			PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: "log-old-0"},
		}})
	}))
	f.claims = append(f.claims, corev1.PersistentVolumeClaim{ObjectMeta: metav1.ObjectMeta{Name: "log-old-0"}})
	applied(f)
	want := []voter{{Pod: "old-0", Data: location{Claim: "data-old-0", Dir: "data/version-2"}, Log: location{Claim: "log-old-0", SubPath: "sub", Dir: "version-2"}}}
	if diff := cmp.Diff(want, f.record.Voters); diff != "" {
		t.Error(diff)
	}
	if log := f.ensemble.Spec.Storage.Log; log == nil || log.Size.String() != "256Mi" {
		t.Errorf("storage.log is %+v", log)
	}
	pod := f.copyPod(want[0], &corev1.PodSpec{}, "image").Spec
	mounts := []corev1.VolumeMount{{Name: "source-0", MountPath: dataMount, ReadOnly: true}, {Name: "source-1", MountPath: logMount, SubPath: "sub", ReadOnly: true}}
	if diff := cmp.Diff(mounts, pod.Containers[0].VolumeMounts); diff != "" || *pod.SecurityContext.RunAsUser != 1001 || pod.SecurityContext.FSGroup != nil {
		t.Errorf("%s\n%v", diff, pod.SecurityContext)
	}
}

func TestPlan_RestartsNoSourceWithoutPVCs(t *testing.T) {
	t.Parallel()
	f := apply(bitnami(3), configure("reconfigEnabled=false"), ephemeralData)
	if r := f.beginning(f.plan()); len(r.instead) > 0 || r.nextAction() != nil {
		t.Errorf("a restart is offered: %+v", r)
	}
}
