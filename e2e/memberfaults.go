package e2e

import (
	"context"
	"fmt"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// hostedMember is a member's Pod with the location of its data volume on the node.
type hostedMember struct {
	pod    *corev1.Pod
	folder string
}

// hosted locates a member whose Pod runs.
func (e *Ensemble) hosted(ctx context.Context, ordinal int) (hostedMember, error) {
	return e.hostedNamed(ctx, e.Member(ordinal))
}

func (e *Ensemble) hostedNamed(ctx context.Context, name string) (hostedMember, error) {
	pod, err := e.podNamed(ctx, name)
	if err != nil {
		return hostedMember{}, err
	}
	if pod.DeletionTimestamp != nil || pod.Status.PodIP == "" {
		return hostedMember{}, fmt.Errorf("the Pod %s does not run", pod.Name)
	}
	core := e.cluster.Kube.CoreV1()
	claim, err := core.PersistentVolumeClaims(e.Namespace).Get(ctx, string(DataVolume)+"-"+name, metav1.GetOptions{})
	if err != nil {
		return hostedMember{}, err
	}
	volume, err := core.PersistentVolumes().Get(ctx, claim.Spec.VolumeName, metav1.GetOptions{})
	if err != nil {
		return hostedMember{}, err
	}
	if volume.Spec.HostPath == nil {
		return hostedMember{}, fmt.Errorf("the volume of %s is not a hostPath volume", pod.Name)
	}
	return hostedMember{pod: pod, folder: volume.Spec.HostPath.Path}, nil
}

// run runs an action of hack/lib/member.sh and returns its output. It also runs after ctx has
// ended, so that it can undo a fault.
func (m hostedMember) run(ctx context.Context, action string) (string, error) {
	ctx, cancel := context.WithTimeout(context.WithoutCancel(ctx), nodeCommandTimeout)
	defer cancel()
	out, err := script(ctx, "lib/node.sh", nil, "member", m.pod.Spec.NodeName, action, m.folder, string(m.pod.UID))
	return strings.TrimSpace(out), err
}

// undo runs an action at the end of a spec, when the volume may be gone already.
func (m hostedMember) undo(ctx context.Context, action string) {
	if _, err := m.run(ctx, action); err != nil {
		logf("undo: %v", err)
	}
}

// crash runs an action that kills the server. If the container has restarted before, it also
// deletes the Pod, so that the next start does not wait for the kubelet's back-off.
func (m hostedMember) crash(ctx context.Context, action string) (string, error) {
	out, err := m.run(ctx, action)
	if err != nil || serverStatus(m.pod).RestartCount == 0 {
		return out, err
	}
	if err := cluster.Client.Delete(ctx, m.pod, client.Preconditions{UID: &m.pod.UID}); err != nil {
		logf("%s was not deleted: %v", m.pod.Name, err) // the operator may have replaced it
	}
	return out, nil
}
