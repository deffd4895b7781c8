package data

import (
	"cmp"
	"context"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/migration/convert"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

const (
	readerContainer = "reader"
	readerMount     = "/data"
	// labelReader lets an admission policy select the Pod.
	labelReader = "zkensemble.dev/volume-reader"
	// readerUser is the default user of the members.
	readerUser = 1000
)

// readScript prints the metadata files of a volume as FILE:LINE. It fails if a folder cannot be read, which would
// otherwise look like an empty volume.
const readScript = `set -e
show() { ls >/dev/null; for file; do [ ! -s "$file" ] || grep -aH '' "$file"; done; }
cd "$0"; show ` + agentapi.DataGenerationFile + " " + agentapi.PairingIDFile + `
[ -e conf ] || exit 0
cd conf; show zoo.cfg.dynamic.*`

// diskState is the metadata on a volume.
type diskState struct {
	pairingID  string
	generation agentapi.DataGeneration
	version    uint64   // of the newest server list
	pods       []string // the ensemble's servers in that list
}

// readMembership returns the state with the newest server list of the newest data generation.
func (o recoverOptions) readMembership(ctx context.Context, s cli.Streams, c *kube.Cluster, name string, volumes []*retainedVolume) (newest diskState, _ error) {
	const omit = "That member may have the newest data. To continue without it, see " + volumesGuide
	if o.image == "" {
		o.image = cmp.Or(c.ServerRepository(ctx), "docker.io/library/zookeeper") + ":" + convert.NewestVersion
	}
	pairingIDs := map[workload.ClaimName]string{}
	for _, v := range volumes {
		output, err := o.readVolume(ctx, s, c, v.claimName())
		if err != nil {
			return newest, fmt.Errorf("read the PVC %s: %w", v.claimName(), err)
		}
		disk, err := parseDisk(output, c.Namespace, name)
		if err != nil {
			return newest, fmt.Errorf("read the PVC %s: %w\n%s", v.claimName(), err, omit)
		}
		pairingIDs[v.ClaimName] = disk.pairingID
		// Of two copies of one list, the shorter is truncated.
		if cmp.Or(cmp.Compare(disk.generation, newest.generation), cmp.Compare(disk.version, newest.version), cmp.Compare(len(disk.pods), len(newest.pods))) > 0 {
			newest = disk
		}
	}
	if len(newest.pods) == 0 {
		return newest, fmt.Errorf("no volume has a current server list of %s/%s: they are empty or from another ensemble, or a restore was in progress. %s",
			c.Namespace, name, restoreInstead(c.Target, name))
	}
	for _, pod := range newest.pods {
		ordinal, _ := workload.Ordinal(pod, name)
		if pairingIDs[workload.ClaimName{Volume: workload.DataVolume, Ordinal: ordinal}] != pairingIDs[workload.ClaimName{Volume: workload.LogVolume, Ordinal: ordinal}] {
			return newest, fmt.Errorf("the data or log volume of %s is missing or does not belong to the other, so it would start empty\n%s", pod, omit)
		}
	}
	return newest, nil
}

// restoreInstead is the advice for unusable volumes. They may have the data of another ZooKeeper.
func restoreInstead(target cli.Target, name string) string {
	return "Keep the PVCs. To use a backup instead, restore it under another name: " + target.ZK("restore", name+"-restored", "--copy=false")
}

// parseDisk reads the output of readScript.
func parseDisk(output, namespace, name string) (disk diskState, err error) {
	files := map[string]string{}
	for line := range strings.Lines(output) {
		file, text, _ := strings.Cut(line, ":")
		files[file] += text
	}
	if disk.generation, err = agentapi.ParseDataGeneration(files[agentapi.DataGenerationFile]); err != nil {
		return disk, fmt.Errorf("%s: %w", agentapi.DataGenerationFile, err)
	}
	file, version, _ := zkconfig.NewestDynamicFile(slices.Collect(maps.Keys(files)))
	list, err := zkconfig.ParseMembership(files[file])
	if err != nil {
		return disk, fmt.Errorf("conf/%s: %w", file, err)
	}
	disk.version, disk.pairingID = version, files[agentapi.PairingIDFile]
	for _, server := range list.Servers {
		pod, domain, _ := strings.Cut(server.Addresses[0].Host, ".")
		if _, isVoter := workload.Ordinal(pod, name); isVoter && strings.HasPrefix(domain, workload.ServersServiceName(name)+"."+namespace+".") {
			disk.pods = append(disk.pods, pod)
		}
	}
	return disk, nil
}

// readVolume runs readScript in a temporary Pod.
func (o recoverOptions) readVolume(ctx context.Context, s cli.Streams, c *kube.Cluster, claim string) (string, error) {
	pod := o.readerPod(c, claim)
	if err := c.Create(ctx, pod); err != nil {
		return "", err
	}
	defer func() {
		ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), 10*time.Second)
		defer cancel()
		if err := client.IgnoreNotFound(c.Delete(ctx, pod)); err != nil {
			fmt.Fprintf(s.Err, "The temporary Pod %s could not be deleted: %v\n", pod.Name, err)
		}
	}()
	ctx, cancel := context.WithTimeoutCause(ctx, o.timeout, fmt.Errorf("--timeout of %s exceeded", o.timeout))
	defer cancel()
	key := client.ObjectKeyFromObject(pod)
	if err := c.WaitForPod(ctx, s.Err, key); err != nil {
		return "", fmt.Errorf("the Pod %s did not start: %w. %s shows the details; --image selects another image", pod.Name, err, c.Target.Kubectl("events"))
	}
	var output strings.Builder
	if err := c.Commands.Exec(ctx, key, readerContainer, []string{"sh", "-c", readScript, readerMount}, &output); err != nil {
		return "", fmt.Errorf("%w. If the members ran as another user, set --run-as-user", err)
	}
	return output.String(), nil
}

// readerPod returns a Pod that mounts a PVC read-only. It has no fsGroup, which would change the owner of the files.
func (o recoverOptions) readerPod(c *kube.Cluster, claim string) *corev1.Pod {
	container := kube.IdleContainer(readerContainer, o.image, int(o.timeout.Seconds())+1)
	container.VolumeMounts = []corev1.VolumeMount{{Name: workload.DataVolume, MountPath: readerMount, ReadOnly: true}}
	security := &corev1.PodSecurityContext{RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}}
	assigned := o.user == 0 && assignsUsers(c)
	if !assigned {
		user := cmp.Or(o.user, readerUser)
		security.RunAsUser, security.RunAsGroup = &user, &user
	}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{
			Namespace: c.Namespace, GenerateName: "read-" + claim + "-",
			Labels: map[string]string{labelReader: "true", "sidecar.istio.io/inject": "false"},
		},
		Spec: corev1.PodSpec{
			Containers: []corev1.Container{container}, SecurityContext: security,
			Volumes: []corev1.Volume{{Name: workload.DataVolume, VolumeSource: corev1.VolumeSource{
				// A new OpenShift namespace has other IDs, which the kubelet applies only to a writable volume.
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim, ReadOnly: !assigned},
			}}},
			// A local volume can be on a dedicated node.
			Tolerations:   []corev1.Toleration{{Operator: corev1.TolerationOpExists, Effect: corev1.TaintEffectNoSchedule}},
			RestartPolicy: corev1.RestartPolicyNever, TerminationGracePeriodSeconds: new(int64(1)),
			AutomountServiceAccountToken: new(false), EnableServiceLinks: new(false),
		},
	}
}

// assignsUsers reports whether OpenShift chooses the user of the namespace's Pods.
func assignsUsers(c *kube.Cluster) bool {
	_, err := c.RESTMapper().RESTMapping(schema.GroupKind{Group: "security.openshift.io", Kind: "SecurityContextConstraints"})
	return err == nil && workload.NeedsPlatformIDs(&v1alpha1.ZooKeeperEnsemble{ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace}})
}
