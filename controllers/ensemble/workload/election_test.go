package workload

import (
	"testing"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

func TestExistingEnsemblesOmitTheElectionSnapshotOnlyThroughTheField(t *testing.T) {
	t.Parallel()
	for field, want := range map[v1alpha1.ElectionSnapshot][2]bool{"": {false, true}, "Always": {false, false}, "WhenNeeded": {true, true}} {
		spec := &v1alpha1.ZooKeeperEnsembleSpec{ElectionSnapshot: field}
		if got := [2]bool{DefaultSet(0).Protected().OmitsElectionSnapshot(spec), AllDefaults().OmitsElectionSnapshot(spec)}; got != want {
			t.Errorf("%q: got %v for an existing and a new ensemble, want %v", field, got, want)
		}
	}
}
