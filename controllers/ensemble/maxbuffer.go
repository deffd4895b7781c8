package ensemble

import (
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// bufferLimits returns the limits of a Pod or template that mounts the named ConfigMap. If the
// ConfigMap is gone, they are those of a server without jute.maxbuffer.extrasize.
func (seen *observed) bufferLimits(pod *corev1.PodSpec, name string) workload.BufferLimits {
	config := &corev1.ConfigMap{}
	if i := slices.IndexFunc(seen.runningConfigs, func(c *corev1.ConfigMap) bool { return c.Name == name }); i >= 0 {
		config = seen.runningConfigs[i]
	}
	for _, lost := range seen.lostConfigs {
		if *lost.Name == name {
			config = &corev1.ConfigMap{Data: lost.Data}
		}
	}
	return workload.BufferLimitsOf(pod, config)
}

// runningLimits returns the limits of the newest templates and of every Pod.
func (seen *observed) runningLimits() (running []workload.BufferLimits) {
	for _, set := range seen.sets() {
		if set.live != nil {
			running = append(running, seen.bufferLimits(&set.live.Spec.Template.Spec, workload.ConfigMapOf(set.live)))
		}
	}
	for i := range seen.members {
		if pod := seen.members[i].pod; pod != nil {
			running = append(running, seen.bufferLimits(&pod.Spec, workload.ConfigMapOfPod(pod)))
		}
	}
	return running
}

// requestCap returns [workload.RequestCap] for the next Pod template. If the StatefulSet was deleted,
// a Pod stands in for its template.
func (seen *observed) requestCap() int64 {
	wanted := seen.config.With(workload.AllDefaults()).BufferLimits()
	if !seen.hasData() || wanted.Request == workload.DefaultMaxBuffer {
		return 0
	}
	running := seen.runningLimits()
	if len(running) == 0 {
		return 0
	}
	for _, set := range seen.sets() {
		if held := workload.HeldConfigMapOf(set.live); held != "" && !rolledOut(set.live) {
			running = append(running, seen.bufferLimits(nil, held))
		}
	}
	return workload.RequestCap(wanted, running[0], running)
}

// checkBufferLimits rejects a new Pod template whose servers might be unable to read the ensemble's data. The
// pinned template, which all members ran last, is always allowed so that a change can be reverted.
func (seen *observed) checkBufferLimits(o *workload.Objects) error {
	live := seen.statefulSet
	if _, isNew := workload.NewTemplate(o.StatefulSet, live); !isNew || !seen.hasData() || workload.IsHeld(o.StatefulSet, live) {
		return nil
	}
	wanted, running := seen.config.BufferLimits(), seen.runningLimits()
	if live == nil && slices.Contains(running, wanted) { // a Pod has these limits already
		return nil
	}
	return workload.CheckBufferLimits(seen.ensemble, wanted, running)
}
