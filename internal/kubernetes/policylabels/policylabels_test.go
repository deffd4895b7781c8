package policylabels

import (
	"maps"
	"testing"
)

func TestSharedOmitsDifferingAndIgnoredLabels(t *testing.T) {
	t.Parallel()
	first := map[string]string{
		"app.kubernetes.io/name": "zookeeper", "role": "leader", "empty": "", "controller-revision-hash": "a", "topology.kubernetes.io/zone": "a",
		"statefulset.kubernetes.io/pod-name": "old-0", "apps.kubernetes.io/pod-index": "0",
	}
	second := maps.Clone(first)
	second["role"] = "follower"
	delete(second, "empty")
	if got := Shared(first, second); !maps.Equal(got, map[string]string{"app.kubernetes.io/name": "zookeeper"}) {
		t.Errorf("got %v", got)
	}
}
