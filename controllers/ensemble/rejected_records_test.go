package ensemble

import (
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// available reports whether clients are said to be served, for a reason.
func (h *harness) available(e *v1alpha1.ZooKeeperEnsemble, is metav1.ConditionStatus, reason string) bool {
	h.Helper()
	return h.reason(e, v1alpha1.ConditionAvailable, is) == reason
}

// No member is started before the formation record is there, whatever else is.
func TestNothingStartsWithoutAFormationRecord(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.forbid("create", "ConfigMap", workload.FormationName("zk"))
	e := h.ensemble(3)
	h.untilRefused(e, "ConfigMap")
	h.still(func() {
		if len(h.pods()) > 0 || h.get("zk", &appsv1.StatefulSet{}) || len(h.claims()) > 0 {
			t.Error("members are started without a formation record")
		}
	})
	h.permit()
	h.awaitSettled(e)
}

// While the formation record cannot be closed no client is let in, and no member is
// changed, although all of them serve.
func TestNoClientIsLetInWhileTheFormationIsOpen(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.forbid("patch", "ConfigMap", workload.FormationName("zk"))
	e := h.ensemble(3)
	h.untilRefused(e, "ConfigMap")
	before := h.pods()
	h.resize(e, 5)
	h.still(func() {
		if !h.available(e, metav1.ConditionFalse, v1alpha1.ReasonForming) || h.get("zk", &corev1.Service{}) {
			t.Errorf("clients are let in: %s", e.Status.Activity)
		}
		if got := len(h.servers.Membership().Voters()); got != 3 || len(h.pods()) != 3 {
			t.Errorf("there are %d voters and %d Pods", got, len(h.pods()))
		}
	})
	h.untouched(before)
	h.permit()
	h.awaitSettled(e)
}

// An object of somebody else that comes while the ensemble forms is not touched. It holds
// back everything but the closing of the record: the members find one another all the
// same, and a disk that is lost later on must not be given a vote.
func TestAConflictKeepsNoFormationOpen(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.servers.hold(true)
	e := h.ensemble(3)
	h.eventually("all Pods run", func() bool { return len(h.pods()) == 3 })
	foreign := &corev1.Service{
		ObjectMeta: metav1.ObjectMeta{Name: "zk", Namespace: h.namespace},
		Spec:       corev1.ServiceSpec{Ports: []corev1.ServicePort{{Port: 80}}},
	}
	if err := h.Create(t.Context(), foreign); err != nil {
		t.Fatal(err)
	}
	h.untilStalls(e, v1alpha1.ReasonNameConflict)
	version := foreign.ResourceVersion
	h.servers.hold(false)
	h.eventually("the formation record is closed", func() bool {
		var record corev1.ConfigMap
		return h.get(workload.FormationName("zk"), &record) && record.Data[agentapi.FormationStateKey] == string(agentapi.FormationClosed)
	})
	h.untilStalls(e, v1alpha1.ReasonNameConflict)
	if h.get("zk", foreign); foreign.ResourceVersion != version {
		t.Errorf("the Service of somebody else was changed: %v", foreign)
	}
	h.drop("zk", foreign)
	h.awaitSettled(e)
}

// What the members record does not say is built upon by nobody: while it cannot be
// written, sizes and Pods stay as they are, and clients are served.
func TestNoMemberIsChangedWhileTheRecordIsRefused(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		verb   string
		forbid func(h *harness) *v1alpha1.ZooKeeperEnsemble
		voters int
	}{
		"a first record": {"create", func(h *harness) *v1alpha1.ZooKeeperEnsemble {
			h.forbid("create", "ConfigMap", workload.MembersName("zk"))
			return h.ensemble(3)
		}, 3},
		"a newer one": {"patch", func(h *harness) *v1alpha1.ZooKeeperEnsemble {
			e := h.ensemble(3)
			h.awaitSettled(e)
			h.forbid("patch", "ConfigMap", workload.MembersName("zk"))
			h.resize(e, 5)
			return e
		}, 5},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := c.forbid(h)
			h.untilRefused(e, "ConfigMap")
			before := h.pods()
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas, e.Spec.JVM.Flags = 7, []string{"-Xss512k"} })
			h.untilRefused(e, "ConfigMap")
			h.still(func() {
				if got := len(h.servers.Membership().Voters()); got != c.voters || len(h.pods()) != c.voters {
					t.Errorf("there are %d voters and %d Pods", got, len(h.pods()))
				}
				if !h.available(e, metav1.ConditionTrue, v1alpha1.ReasonQuorumServes) {
					t.Errorf("clients are served: %s", e.Status.Activity)
				}
			})
			h.untouched(before)
			h.permit()
			h.awaitSettled(e)
		})
	}
}

// The StatefulSet of the observers holds back what rests on it, and neither the
// formation nor a voter that is down.
func TestVotersAreCaredForWhileTheObserversAreRefused(t *testing.T) {
	t.Parallel()
	for name, late := range map[string]bool{"from the first": false, "later on": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			var e *v1alpha1.ZooKeeperEnsemble
			if late {
				e = h.ensemble(3)
				h.awaitSettled(e)
			}
			h.forbid("apply", "StatefulSet", workload.ObserversName("zk"))
			if late {
				h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 1 })
			} else {
				e = h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 1 })
			}
			h.untilSafe()
			h.caughtUp() // the status of the formation names the refusal too
			h.untilRefused(e, "StatefulSet")
			if !h.get("zk", &policyv1.PodDisruptionBudget{}) || !h.available(e, metav1.ConditionTrue, v1alpha1.ReasonQuorumServes) {
				t.Errorf("the voters serve, under a budget: %s", e.Status.Activity)
			}
			h.repairsAllTheSame(e)
		})
	}
}
