package ensemble

import (
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"k8s.io/utils/lru"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// memoryWarnings warns about Pods whose memory no longer suits their heap size. Outdated Pods are skipped,
// because they were created from another template.
func (seen *observed) memoryWarnings() (warnings []string) {
	for i := range seen.members {
		m := &seen.members[i]
		set := seen.sets()[m.Group].live
		if set == nil || m.Pod != plan.Present || m.Revision != plan.Current {
			continue
		}
		if warning := workload.MemoryWarning(&set.Spec.Template.Spec, m.pod); warning != "" {
			warnings = append(warnings, warning)
		}
	}
	return warnings
}

// onlyMemory returns the part of a container's resources that [workload.MemoryWarning] reads.
func onlyMemory(c *corev1.Container) (kept corev1.ResourceRequirements) {
	if c.Name != workload.ServerContainer {
		return kept
	}
	if limit, ok := c.Resources.Limits[corev1.ResourceMemory]; ok {
		kept.Limits = memoryList(limit)
	} else if request, ok := c.Resources.Requests[corev1.ResourceMemory]; ok {
		kept.Requests = memoryList(request)
	}
	return kept
}

// memoryLists lets cached Pods of one size share a map. Cached objects are never changed, and one map
// per Pod would cost megabytes with a thousand ensembles.
var memoryLists = lru.New(64)

// memoryList returns a shared, read-only resource list that contains only the given memory quantity.
func memoryList(memory resource.Quantity) corev1.ResourceList {
	known, _ := memoryLists.Get(memory.Value())
	list, ok := known.(corev1.ResourceList)
	if !ok {
		list = corev1.ResourceList{corev1.ResourceMemory: memory}
		memoryLists.Add(memory.Value(), list)
	}
	return list
}
