package kube

import (
	"context"
	"fmt"
	"io"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

// IdleContainer returns an unprivileged container in which to run commands. It exits after the given time.
func IdleContainer(name, image string, seconds int) corev1.Container {
	return unprivilegedContainer(name, image, "sleep", strconv.Itoa(seconds))
}

func unprivilegedContainer(name, image string, command ...string) corev1.Container {
	return corev1.Container{
		Name: name, Image: image, ImagePullPolicy: corev1.PullIfNotPresent,
		Command: command,
		Resources: corev1.ResourceRequirements{
			Requests: corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10m"), corev1.ResourceMemory: resource.MustParse("32Mi")},
			Limits:   corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("1"), corev1.ResourceMemory: resource.MustParse("128Mi")},
		},
		SecurityContext: &corev1.SecurityContext{
			AllowPrivilegeEscalation: new(false), ReadOnlyRootFilesystem: new(true),
			Capabilities: &corev1.Capabilities{Drop: []corev1.Capability{"ALL"}},
		},
	}
}

// WaitForPod waits until a Pod runs, and prints what prevents it.
func (c *Cluster) WaitForPod(ctx context.Context, out io.Writer, key client.ObjectKey) error {
	for reported := ""; ; {
		pod := &corev1.Pod{}
		if err := c.Get(ctx, key, pod); err != nil {
			return err
		}
		obstacle := podObstacle(pod)
		switch {
		case pod.Status.Phase == corev1.PodRunning:
			return nil
		case pod.Status.Phase == corev1.PodFailed, pod.Status.Phase == corev1.PodSucceeded:
			return fmt.Errorf("it has terminated: %s", obstacle)
		case obstacle != "" && obstacle != reported:
			reported = obstacle
			fmt.Fprintf(out, "%s: %s\n", key.Name, obstacle)
		}
		if err := cli.Sleep(ctx, time.Second/2); err != nil {
			return err
		}
	}
}

// podObstacle returns the message that says why a Pod does not run, if there is one.
func podObstacle(pod *corev1.Pod) string {
	for _, status := range pod.Status.ContainerStatuses {
		if state := status.State; state.Waiting != nil {
			return state.Waiting.Message
		} else if state.Terminated != nil {
			return state.Terminated.Reason + " " + state.Terminated.Message
		}
	}
	for _, condition := range pod.Status.Conditions {
		if condition.Type == corev1.PodScheduled && condition.Message != "" {
			return condition.Message
		}
	}
	return pod.Status.Message
}
