package ensemble

import (
	"testing"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

// hasty is an ensemble at rest with an operator that waits for no session for long.
func hasty(t *testing.T) (*harness, *v1alpha1.ZooKeeperEnsemble) {
	t.Helper()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.operators[0].r.Members.SessionTimeout = shortSession
	return h, e
}

// frozen is one that commits nothing from now on.
func frozen(t *testing.T) (*harness, *v1alpha1.ZooKeeperEnsemble) {
	t.Helper()
	h, e := hasty(t)
	h.servers.Freeze()
	return h, e
}

// rolledNever gives the members another revision and holds that the ensemble
// waits for a proof without restarting any of them.
func (h *harness) rolledNever(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	before := h.pods()
	h.changeTemplate(e)
	h.untilWaits(e, v1alpha1.ReasonNotCommitting)
	for range 3 {
		h.turn()
	}
	h.untouched(before)
}

// An election that the same leader wins leaves all members as they were, and it
// is what a leader that cannot commit comes from.
func TestAProofEndsWithTheNextElection(t *testing.T) {
	t.Parallel()
	h, e := frozen(t)
	h.servers.Elect(h.servers.Leader())
	h.eventually("the ensemble is not Available", func() bool {
		return h.reason(e, v1alpha1.ConditionAvailable, metav1.ConditionFalse) == v1alpha1.ReasonNotCommitting
	})
	h.rolledNever(e)
	h.servers.Thaw()
	h.awaitSettled(e)
}

// A proof of before says nothing where a member is to be taken: without an
// election as well, nobody is restarted while nothing is committed.
func TestNobodyIsRestartedOnAnOldProof(t *testing.T) {
	t.Parallel()
	h, e := frozen(t)
	h.rolledNever(e)
	h.servers.Thaw()
	h.awaitSettled(e)
}

// A follower that has lost its leader and not the operator looks like one in
// sync for some seconds, to the leader as well. To take another one then would
// lose the quorum; to take that one costs nothing.
func TestAFollowerThatIsCutOffHoldsTheRollBack(t *testing.T) {
	t.Parallel()
	h, e := hasty(t)
	h.servers.Elect(3)
	h.turn()
	h.servers.become(1, zkclienttest.CutOff)
	h.rolledNever(e)
	if !says(e, "zk-0") {
		t.Errorf("the status must name zk-0: %s", e.Status.Activity)
	}
	if got := h.reason(e, v1alpha1.ConditionAvailable, metav1.ConditionTrue); got != v1alpha1.ReasonQuorumServes {
		t.Errorf("two of three voters serve and commit; got %q", got)
	}
	h.resize(e, 1)
	for range 3 {
		h.turn()
	}
	if voters := h.servers.Membership().Voters(); len(voters) != 3 {
		t.Errorf("the membership must not change: %v", voters)
	}
	h.resize(e, 3)
	h.servers.become(1, zkclienttest.Up)
	h.awaitSettled(e)
	before := h.pods()["zk-1"]
	h.servers.Elect(3)
	h.servers.become(2, zkclienttest.CutOff)
	h.changeTemplate(e)
	h.awaitSettled(e)
	if h.pods()["zk-1"].UID == before.UID {
		t.Error("zk-1 is next in the roll and must be restarted")
	}
}

// A voter that lets no session in is healed when the specification is put back,
// if the others commit without it, and is told until then.
func TestAVoterThatLetsNobodyInIsPutBack(t *testing.T) {
	t.Parallel()
	h, e := hasty(t)
	h.servers.Elect(1)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = []string{deafFlag} })
	// On a busy machine a sound member misses the short timeout too, for one pass.
	h.eventually("a member is updated and does not commit", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonNotCommitting && e.Status.UpdatedReplicas == 1
	})
	if got := h.reason(e, v1alpha1.ConditionAvailable, metav1.ConditionTrue); got != v1alpha1.ReasonQuorumServes || !says(e, "zk-2") {
		t.Errorf("two of three voters serve and commit, and zk-2 is named; got %q: %s", got, e.Status.Activity)
	}
	before := h.pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = nil })
	h.awaitSettled(e)
	if now := h.pods(); now["zk-2"].UID == before["zk-2"].UID || now["zk-1"].UID != before["zk-1"].UID || now["zk-0"].UID != before["zk-0"].UID {
		t.Error("only the Pod of zk-2 must be new")
	}
}
