package ensemble

import (
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// Every step that names a server counts from spec.firstServerID. From 100 on, the voters have the
// ids that observers have by default.
func TestServerIDsCountFromTheFirst(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.FirstServerID, e.Spec.Update.LeaderHandover = 100, v1alpha1.LeaderHandoverQuorumPort
	})
	expect := func(want ...int64) {
		t.Helper()
		h.awaitSettled(e)
		var committed, reported []int64
		for _, server := range h.servers.Membership().Servers {
			committed = append(committed, server.ID)
		}
		for _, m := range e.Status.Members {
			reported = append(reported, m.ID)
		}
		if !slices.Equal(committed, want) || !slices.Equal(reported, want) {
			t.Fatalf("the servers committed %v and the status says %v, want %v", committed, reported, want)
		}
	}
	expect(100)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas, e.Spec.Observers.Replicas = 3, 1 })
	expect(100, 101, 102, 200)
	h.changeTemplate(e)
	expect(100, 101, 102, 200)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas, e.Spec.Observers.Replicas = 1, 0 })
	expect(100)

	var set appsv1.StatefulSet
	h.get("zk", &set)
	if err := workload.CheckAdoption(e, &set); err != nil {
		t.Errorf("its own StatefulSet would not be adopted: %v", err)
	}
	e.Spec.FirstServerID = 0
	if err := workload.CheckAdoption(e, &set); err == nil || !strings.Contains(err.Error(), "spec.firstServerID") {
		t.Errorf("an ensemble with other ids must not adopt the StatefulSet, and is told: %v", err)
	}
}
