package kube

import (
	"cmp"
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
)

// WhyDown is why Kubernetes says that a Pod does not run, "" where it says nothing. The container
// of the given name is not meant to end. The words are the same for as long as the cause is: a Pod in
// back-off goes through several states again and again.
func WhyDown(pod *corev1.Pod, container string) string {
	switch {
	case pod.Status.Phase == corev1.PodFailed || pod.Status.Phase == corev1.PodSucceeded:
		return whyFinished(pod)
	case pod.Spec.NodeName == "":
		return "not scheduled" + whyUnscheduled(pod)
	}
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if container != "" && s.Name != container && !isInit(pod, s.Name) {
			continue // somebody else's
		}
		if why := whyNotRunning(pod, &s, s.Name == container); why != "" {
			return why
		}
	}
	return ""
}

func isInit(pod *corev1.Pod, name string) bool {
	return slices.ContainsFunc(pod.Status.InitContainerStatuses, func(s corev1.ContainerStatus) bool { return s.Name == name })
}

// WhyNotRunning is why a Pod of a Job or a Deployment has failed or does not start, "" where nothing is wrong with it.
func (c *Client) WhyNotRunning(ctx context.Context, pod *corev1.Pod) string {
	for _, s := range slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses) {
		if why := whyNotRunning(pod, &s, false); why != "" && s.State.Terminated != nil {
			return why
		}
	}
	why := WhyDown(pod, "")
	if pod.Spec.NodeName != "" && Hangs(pod) {
		why += c.WhyHanging(ctx, pod)
	}
	return why
}

// NewestPod is the one of some Pods that was created last, nil where there is none.
func NewestPod(pods []corev1.Pod) *corev1.Pod {
	if len(pods) == 0 {
		return nil
	}
	return new(slices.MaxFunc(pods, func(a, b corev1.Pod) int {
		return cmp.Or(a.CreationTimestamp.Compare(b.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	}))
}

// WithoutGeneratedName takes out of a refusal the name that each try to create a Pod of an owner makes anew.
func WithoutGeneratedName(message, owner string) string {
	return regexp.MustCompile(`"`+regexp.QuoteMeta(owner)+`-[-a-z0-9]*"`).ReplaceAllString(message, `"`+owner+`-…"`)
}

// whyFinished is why a Pod is over: evicted by its node, preempted, or its
// process ended.
func whyFinished(pod *corev1.Pod) string {
	why := pod.Status.Reason
	if why == "" {
		why = string(pod.Status.Phase)
	}
	if pod.Status.Message != "" {
		why += ": " + pod.Status.Message
	}
	return why + OnNode(pod)
}

// OnNode names the node of a Pod at the end of a line, where it has one.
func OnNode(pod *corev1.Pod) string {
	if pod.Spec.NodeName == "" {
		return ""
	}
	return ", on node " + pod.Spec.NodeName
}

// whyUnscheduled is what the scheduler says, without how many nodes it says it
// of: that changes with every Pod of everybody.
func whyUnscheduled(pod *corev1.Pod) string {
	for _, c := range pod.Status.Conditions {
		if c.Type != corev1.PodScheduled || c.Status != corev1.ConditionFalse || c.Message == "" {
			continue
		}
		why, _, _ := strings.Cut(c.Message, " preemption: ")
		why = strings.TrimSuffix(why, ".")
		_, reasons, many := strings.Cut(why, " nodes are available: ")
		if !many {
			return ": " + why
		}
		each := strings.Split(reasons, ", ")
		for i := range each {
			each[i] = countOf.ReplaceAllString(each[i], "")
		}
		slices.Sort(each)
		return ": " + strings.Join(slices.Compact(each), ", ")
	}
	return ""
}

// countOf is the number of nodes at the beginning of a reason of the scheduler.
var countOf = regexp.MustCompile(`^\d+ `)

// whyNotRunning is why a container does not run, "" while it does, has done what
// it is there for, or waits for another one. One that lasts is never done.
func whyNotRunning(pod *corev1.Pod, s *corev1.ContainerStatus, lasts bool) string {
	waiting, ended := s.State.Waiting, s.State.Terminated
	if waiting != nil && waiting.Reason == "CrashLoopBackOff" && s.LastTerminationState.Terminated != nil {
		waiting, ended = nil, s.LastTerminationState.Terminated
	}
	switch {
	case waiting != nil && slices.Contains(imageReasons, waiting.Reason):
		return fmt.Sprintf("the image %s of the container %q cannot be pulled", imageOf(pod, s), s.Name)
	case waiting != nil && waiting.Reason != "" && waiting.Reason != "PodInitializing":
		why := fmt.Sprintf("the container %q is waiting: %s", s.Name, waiting.Reason)
		if slices.Contains(configReasons, waiting.Reason) && waiting.Message != "" {
			why += ": " + waiting.Message
		}
		return why
	case ended != nil && (lasts || ended.ExitCode != 0):
		return fmt.Sprintf("the container %q exited: %s%s", s.Name, HowEnded(ended), OnNode(pod))
	default:
		return ""
	}
}

// Reasons for which a container waits. Those of an image take turns, and their
// messages with them.
var (
	imageReasons  = []string{"ErrImagePull", "ImagePullBackOff", "ErrImageNeverPull", "InvalidImageName", "ImageInspectError", "RegistryUnavailable"}
	configReasons = []string{"CreateContainerConfigError"}
)

// HowEnded is how a container ended.
func HowEnded(t *corev1.ContainerStateTerminated) string {
	if t.Reason == "OOMKilled" {
		return "out of memory (OOMKilled)"
	}
	return fmt.Sprintf("exit code %d", t.ExitCode)
}

// imageOf is the image as it was asked for: the status of a container that never
// ran may not have it.
func imageOf(pod *corev1.Pod, s *corev1.ContainerStatus) string {
	for _, c := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers) {
		if c.Name == s.Name {
			return c.Image
		}
	}
	return s.Image
}

// StartTime is how long a Pod may have a node and no container before somebody is asked why.
const StartTime = 30 * time.Second

// Hangs reports whether a Pod has had a node for a while, and no container was ever made.
func Hangs(pod *corev1.Pod) bool {
	if pod == nil || time.Since(pod.CreationTimestamp.Time) < StartTime {
		return false
	}
	return !slices.ContainsFunc(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses), func(s corev1.ContainerStatus) bool {
		return s.ContainerID != "" || s.State.Running != nil || s.State.Terminated != nil || s.LastTerminationState.Terminated != nil
	})
}

// hangingReasons are those of events that tell what keeps a Pod's containers from being
// made, from the cause to its consequences, and that of the event which ends it.
var hangingReasons = []struct{ failed, done string }{
	{"FailedAttachVolume", "SuccessfulAttachVolume"},
	{"FailedMapVolume", "SuccessfulMountVolume"},
	{"FailedMount", "SuccessfulMountVolume"},
	{"FailedCreatePodSandBox", "Pulling"},
}

// WhyHanging is what keeps the containers of a Pod from being made, "" where nobody says so.
// The names of sandboxes are left out: each try has another one.
func (c *Client) WhyHanging(ctx context.Context, pod *corev1.Pod) string {
	events := c.Events(ctx, pod)
	for _, reason := range hangingReasons {
		newest := Newest(events, func(e *corev1.Event) bool { return e.Reason == reason.failed || e.Reason == reason.done })
		if newest != nil && newest.Reason == reason.failed {
			return ": " + sandboxName.ReplaceAllString(newest.Message, "…")
		}
	}
	return ""
}

var sandboxName = regexp.MustCompile(`[0-9a-f]{64}`)
