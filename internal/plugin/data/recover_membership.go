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
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

const (
	readerContainer = "reader"
	readerMount     = "/data"
	// readerUser is the default user of the members.
	readerUser = 1000
)

// readScript prints the data generation and the server lists of a data volume as FILE:LINE. It fails if a folder
// cannot be read, which would otherwise look like an empty volume.
const readScript = `set -e; cd "$0"; ls >/dev/null
[ ! -s ` + agentapi.GenerationFile + ` ] || grep -H '' ` + agentapi.GenerationFile + `
[ -e conf ] || exit 0
cd conf; ls >/dev/null
for file in zoo.cfg.dynamic.*; do [ ! -s "$file" ] || grep -aH '' "$file"; done`

// diskMembership is the newest server list on a volume.
type diskMembership struct {
	generation agentapi.Life
	version    uint64
	pods       []string // the ensemble's servers in the list
}

// readMembership returns the newest server list of the newest data generation on any volume.
func (o recoverOptions) readMembership(ctx context.Context, s cli.Streams, c *kube.Cluster, name string, volumes []*retainedVolume) (diskMembership, error) {
	var newest diskMembership
	for _, v := range volumes {
		if v.Volume != workload.DataVolume {
			continue
		}
		output, err := o.readVolume(ctx, s, c, v.claimName())
		if err != nil {
			return newest, fmt.Errorf("read the PVC %s: %w", v.claimName(), err)
		}
		disk, err := parseDisk(output, c.Namespace, name)
		if err != nil {
			return newest, fmt.Errorf("read the PVC %s: %w. To continue without it, delete it and select the other volumes with --volumes", v.claimName(), err)
		}
		// Of two copies of one list, the shorter is truncated.
		if cmp.Or(cmp.Compare(disk.generation, newest.generation), cmp.Compare(disk.version, newest.version), cmp.Compare(len(disk.pods), len(newest.pods))) > 0 {
			newest = disk
		}
	}
	if len(newest.pods) == 0 {
		return newest, fmt.Errorf("no volume has a current server list of %s/%s, so the PVCs were not labeled", c.Namespace, name)
	}
	return newest, nil
}

// parseDisk reads the output of readScript.
func parseDisk(output, namespace, name string) (disk diskMembership, err error) {
	files := map[string]string{}
	for line := range strings.Lines(output) {
		file, text, _ := strings.Cut(line, ":")
		files[file] += text
	}
	if disk.generation, err = agentapi.ParseLife(files[agentapi.GenerationFile]); err != nil {
		return disk, fmt.Errorf("%s: %w", agentapi.GenerationFile, err)
	}
	file, version, _ := zkconfig.NewestDynamicFile(slices.Collect(maps.Keys(files)))
	list, err := zkconfig.ParseMembership(files[file])
	if err != nil {
		return disk, fmt.Errorf("conf/%s: %w", file, err)
	}
	disk.version = version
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
		return "", fmt.Errorf("the Pod %s did not start: %w. If it cannot pull %s, set --image", pod.Name, err, o.image)
	}
	var output strings.Builder
	err := c.Commands.Exec(ctx, key, readerContainer, []string{"sh", "-c", readScript, readerMount}, &output)
	return output.String(), err
}

// readerPod returns a Pod that mounts a PVC read-only. It has no fsGroup, which would change the owner of the files.
func (o recoverOptions) readerPod(c *kube.Cluster, claim string) *corev1.Pod {
	container := kube.IdleContainer(readerContainer, o.image, int(o.timeout.Seconds())+1)
	container.VolumeMounts = []corev1.VolumeMount{{Name: workload.DataVolume, MountPath: readerMount, ReadOnly: true}}
	security := &corev1.PodSecurityContext{RunAsNonRoot: new(true), SeccompProfile: &corev1.SeccompProfile{Type: corev1.SeccompProfileTypeRuntimeDefault}}
	if !assignsUsers(c) {
		security.RunAsUser, security.RunAsGroup = new(int64(readerUser)), new(int64(readerUser))
	}
	return &corev1.Pod{
		ObjectMeta: metav1.ObjectMeta{Namespace: c.Namespace, GenerateName: "read-" + claim + "-", Labels: map[string]string{"sidecar.istio.io/inject": "false"}},
		Spec: corev1.PodSpec{
			Containers: []corev1.Container{container}, SecurityContext: security,
			Volumes: []corev1.Volume{{Name: workload.DataVolume, VolumeSource: corev1.VolumeSource{
				PersistentVolumeClaim: &corev1.PersistentVolumeClaimVolumeSource{ClaimName: claim, ReadOnly: true},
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
