package preview

import (
	"context"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/planner/admission"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// podRefusal makes the operator's check of the new Pods with the user's permissions. It returns "" if they pass.
func (s *clusterView) podRefusal(ctx context.Context, c *kube.Cluster, o *plan.Observation, pods map[string]*corev1.Pod) string {
	desired, err := s.build(s.next, s.config)
	if err != nil || admission.IsSkipped(s.next) {
		return ""
	}
	var replacements []admission.Replacement
	for g, set := range s.sets {
		if set == nil || desired[g] == nil || !o.Groups[g].Hold.Changes {
			continue
		}
		for _, name := range slices.Sorted(maps.Keys(pods)) {
			ordinal, isMember := workload.Ordinal(name, set.Name)
			if !isMember {
				continue
			}
			if ordinal >= o.Groups[g].Desired { // scaling precedes the update
				replacements = slices.Insert(replacements, 0, admission.Replacement{Old: pods[name]})
			} else if r, err := admission.Replace(pods[name], desired[g], set); err == nil {
				replacements = append(replacements, r)
			}
		}
	}
	if _, err := admission.Check(ctx, c.Client, c.Client, replacements); err != nil {
		return err.Error()
	}
	return ""
}
