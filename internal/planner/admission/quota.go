package admission

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
)

// checkQuota replaces the Pods in turn, and fails at the first one that exceeds a quota.
func checkQuota(quota *corev1.ResourceQuota, replacements []Replacement) error {
	for _, name := range slices.Sorted(maps.Keys(quota.Status.Hard)) {
		used, hard := quota.Status.Used[name].DeepCopy(), quota.Status.Hard[name]
		for _, r := range replacements {
			if used.Sub(usage(quota, r.Old, name)); r.New == nil {
				continue
			}
			needed := usage(quota, r.predicted(), name)
			if used.Add(needed); !needed.IsZero() && used.Cmp(hard) > 0 {
				return fmt.Errorf("the new Pod %s would bring %s to %s, and the limit is %s", r.New.Name, name, &used, &hard)
			}
		}
	}
	return nil
}

// predicted returns the new Pod with the sidecars and the default resources that admission has given the old one, if any.
func (r Replacement) predicted() *corev1.Pod {
	pod := cmp.Or(r.Old, r.New).DeepCopy()
	pod.Spec.PriorityClassName = r.New.Spec.PriorityClassName
	for _, next := range r.New.Spec.Containers {
		i := slices.IndexFunc(pod.Spec.Containers, func(c corev1.Container) bool { return c.Name == next.Name })
		if i < 0 {
			continue
		}
		// A request defaults to the limit. Under a quota on limits, a Pod without one is refused or gets a default.
		old := &pod.Spec.Containers[i].Resources
		old.Requests, old.Limits = merged(old.Requests, next.Resources.Limits, next.Resources.Requests), merged(old.Limits, next.Resources.Limits)
	}
	return pod
}

func merged(lists ...corev1.ResourceList) corev1.ResourceList {
	all := corev1.ResourceList{}
	for _, list := range lists {
		maps.Copy(all, list)
	}
	return all
}

// usage returns what a Pod's containers count against one limit of a quota. The agent's init container needs no more than the server.
func usage(quota *corev1.ResourceQuota, pod *corev1.Pod, name corev1.ResourceName) (sum resource.Quantity) {
	switch {
	case pod == nil || !inScope(quota, pod):
		return sum
	case name == corev1.ResourcePods || name == "count/pods":
		return resource.MustParse("1")
	}
	limited, isLimit := strings.CutPrefix(string(name), "limits.")
	for _, c := range pod.Spec.Containers {
		if isLimit {
			sum.Add(c.Resources.Limits[corev1.ResourceName(limited)])
		} else {
			sum.Add(c.Resources.Requests[corev1.ResourceName(strings.TrimPrefix(string(name), "requests."))])
		}
	}
	return sum
}

// inScope is false for a scope that members never have, or that is unknown.
func inScope(quota *corev1.ResourceQuota, pod *corev1.Pod) bool {
	var requirements []corev1.ScopedResourceSelectorRequirement
	for _, scope := range quota.Spec.Scopes {
		requirements = append(requirements, corev1.ScopedResourceSelectorRequirement{ScopeName: scope, Operator: corev1.ScopeSelectorOpExists})
	}
	if quota.Spec.ScopeSelector != nil {
		requirements = append(requirements, quota.Spec.ScopeSelector.MatchExpressions...)
	}
	return !slices.ContainsFunc(requirements, func(r corev1.ScopedResourceSelectorRequirement) bool {
		if r.ScopeName != corev1.ResourceQuotaScopePriorityClass {
			return r.ScopeName != corev1.ResourceQuotaScopeNotTerminating && r.ScopeName != corev1.ResourceQuotaScopeNotBestEffort
		}
		class := pod.Spec.PriorityClassName
		listed := slices.Contains(r.Values, class)
		return !map[corev1.ScopeSelectorOperator]bool{
			corev1.ScopeSelectorOpIn: listed, corev1.ScopeSelectorOpNotIn: !listed,
			corev1.ScopeSelectorOpExists: class != "", corev1.ScopeSelectorOpDoesNotExist: class == "",
		}[r.Operator]
	})
}
