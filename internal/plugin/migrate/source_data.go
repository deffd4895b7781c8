package migrate

import (
	"cmp"
	"fmt"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// existsSince reports whether an object is neither terminating nor newer than a time.
func existsSince(object *metav1.ObjectMeta, since metav1.Time) bool {
	return object.DeletionTimestamp == nil && !since.Before(&object.CreationTimestamp)
}

func (f *facts) hasClaimSince(name string, since metav1.Time) bool {
	claim := named(f.claims, name)
	return claim != nil && existsSince(&claim.ObjectMeta, since)
}

// intactServers counts the source's servers that have kept their Pod, or all their PVCs, since the ensemble was created.
func (f *facts) intactServers() int {
	intact, since, spec := 0, f.ensemble.CreationTimestamp, &cmp.Or(f.set, f.state.Set, &appsv1.StatefulSet{}).Spec
	first := cmp.Or(spec.Ordinals, &appsv1.StatefulSetOrdinals{}).Start
	for i := range f.record.Replicas {
		name := fmt.Sprintf("%s-%d", f.source, first+i)
		hasClaims := len(spec.VolumeClaimTemplates) > 0 && !slices.ContainsFunc(spec.VolumeClaimTemplates, func(template corev1.PersistentVolumeClaim) bool {
			return !f.hasClaimSince(template.Name+"-"+name, since)
		})
		if pod := named(f.pods, name); hasClaims || pod != nil && existsSince(&pod.ObjectMeta, since) {
			intact++
		}
	}
	return intact
}

// sourceReplaced reports whether members that have not voted had joined a source of which no majority is intact.
// Only the operator can then confirm a rollback.
func (f *facts) sourceReplaced() bool {
	return f.record.Path == livePath && !f.formed && named(f.services, f.name) != nil && f.migrated().Reason != v1alpha1.ReasonRolledBack &&
		f.intactServers() < zkconfig.Majority(int(f.record.Replicas))
}

// sourceLostData reports whether the members may have the only copy. They still follow servers that were replaced one at a time.
func (f *facts) sourceLostData() bool {
	return f.sourceReplaced() && (len(f.readyMembers()) == 0 || !f.majorityReady())
}

func (f *facts) onlyCopyProblem() string {
	return fmt.Sprintf("Only %d of the source's %d servers are known to have kept their Pod or PVCs, so the members may have the only copy of the data. "+
		"Keep their PVCs, and save the data with: %s", f.intactServers(), f.record.Replicas, f.kubectl("zk", "backup", f.name, "--member", "POD"))
}
