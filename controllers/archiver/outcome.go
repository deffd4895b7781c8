package archiver

import (
	"cmp"
	"context"
	"slices"
	"strings"
	"time"

	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/archive/contract"
)

// Outcome is how far a Job has come. It runs while it has neither succeeded nor failed.
type Outcome struct {
	Succeeded, Failed bool
	// Ended is when it did.
	Ended time.Time
	// Result is what its last Pod left, nil where that left nothing or is gone.
	Result *contract.Result
	// Why is why it failed, or what holds it up; "" where nothing does.
	Why string
}

// OutcomeOf reads a Job and its Pods.
func OutcomeOf(ctx context.Context, c *kube.Client, job *batchv1.Job) (Outcome, error) {
	var o Outcome
	for _, is := range job.Status.Conditions {
		if is.Status == corev1.ConditionTrue && (is.Type == batchv1.JobComplete || is.Type == batchv1.JobFailed) {
			o = Outcome{Succeeded: is.Type == batchv1.JobComplete, Failed: is.Type == batchv1.JobFailed, Ended: is.LastTransitionTime.Time, Why: is.Message}
		}
	}
	pod, err := lastPod(ctx, c, job, o)
	if err != nil {
		return o, err
	}
	o.Result = resultOf(pod)
	switch {
	case o.Succeeded:
		o.Why = ""
	case o.Result != nil && o.Result.Error != "":
		o.Why = o.Result.Error
	case exitedCleanly(pod): // the Job is about to complete
	case pod != nil:
		if why := c.WhyNotRunning(ctx, pod); !strings.HasSuffix(why, "ContainerCreating") { // which every Pod waits for
			o.Why = cmp.Or(why, o.Why)
		}
	case !o.Failed:
		if refused := c.NewestEvent(ctx, job, func(e *corev1.Event) bool { return e.Reason == "FailedCreate" }); refused != nil {
			o.Why = kube.WithoutGeneratedName(refused.Message, job.Name)
		}
	}
	return o, nil
}

// exitedCleanly reports whether all containers of a Pod have exited with code 0.
func exitedCleanly(pod *corev1.Pod) bool {
	return pod != nil && pod.Status.Phase != corev1.PodFailed && len(pod.Status.ContainerStatuses) > 0 &&
		!slices.ContainsFunc(pod.Status.ContainerStatuses, func(s corev1.ContainerStatus) bool {
			return s.State.Terminated == nil || s.State.Terminated.ExitCode != 0
		})
}

// lastPod is the newest Pod of a Job, nil where it has none. A Job can be seen to have ended
// before the cache has the last word of its Pod; then the API server is asked.
func lastPod(ctx context.Context, c *kube.Client, job *batchv1.Job, o Outcome) (last *corev1.Pod, err error) {
	for _, reader := range []client.Reader{c.Client, c.Live} {
		pods := &corev1.PodList{}
		if err := reader.List(ctx, pods, client.InNamespace(job.Namespace), client.MatchingLabels{batchv1.ControllerUidLabel: string(job.UID)}); err != nil {
			return nil, err
		}
		last = kube.NewestPod(pods.Items)
		if resultOf(last) != nil || time.Since(o.Ended) > time.Minute {
			break
		}
	}
	return last, nil
}

// resultOf is what the last container of a Pod has left that left anything.
func resultOf(pod *corev1.Pod) *contract.Result {
	if pod == nil {
		return nil
	}
	for _, s := range slices.Backward(slices.Concat(pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses)) {
		if ended := s.State.Terminated; ended != nil {
			if result, err := contract.ParseResult([]byte(ended.Message)); err == nil {
				return result
			}
		}
	}
	return nil
}

// Delete deletes a Job, or another object, with its Pods, unless it is another one by now.
func Delete(ctx context.Context, c client.Writer, o client.Object) error {
	err := c.Delete(ctx, o, client.Preconditions{UID: new(o.GetUID())}, client.PropagationPolicy(metav1.DeletePropagationBackground))
	return kube.Refused(kube.KindOf(o), o.GetName(), client.IgnoreNotFound(err))
}
