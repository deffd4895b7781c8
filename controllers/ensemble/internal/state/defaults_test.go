package state

import (
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

func TestNextDefaults_WithoutStatefulSet(t *testing.T) {
	t.Parallel()
	recorded := func(defaults workload.DefaultSet) *corev1.ConfigMap {
		record := &corev1.ConfigMap{}
		record.Annotations = defaults.Annotations()
		return record
	}
	for name, c := range map[string]struct {
		snap Snapshot
		want workload.DefaultSet
	}{
		"nothing exists":                {Snapshot{}, workload.AllDefaults()},
		"the record of a new ensemble":  {Snapshot{FormationRecord: recorded(workload.AllDefaults())}, workload.AllDefaults()},
		"the record of an old ensemble": {Snapshot{FormationRecord: recorded(0)}, workload.DefaultSet(0).Protected()},
		"PVCs of an old ensemble":       {Snapshot{PVCs: PVCs{{PersistentVolumeClaim: &corev1.PersistentVolumeClaim{}}}}, workload.DefaultSet(0).Protected()},
		"Pods of an old ensemble":       {Snapshot{Members: []Member{{LivePod: &corev1.Pod{}}}}, 0},
	} {
		if got := c.snap.NextDefaults(workload.Input{}); got != c.want {
			t.Errorf("%s: the defaults are %q, want %q", name, got, c.want)
		}
	}
}
