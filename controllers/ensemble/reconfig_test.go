package ensemble

import (
	"strconv"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// The servers let nobody change the membership but the super user whose digest
// they were started with.
func TestARefusedReconfigIsReported(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1)
	h.awaitSettled(e)
	var secret corev1.Secret
	h.get("zk-superuser", &secret)
	right := secret.Data[workload.SuperuserPasswordKey]
	password := func(password []byte) {
		t.Helper()
		secret.Data[workload.SuperuserPasswordKey] = password
		if err := h.Update(h.Context(), &secret); err != nil {
			t.Fatal(err)
		}
	}
	h.invariants.refuses = true
	password([]byte("wrong"))
	h.resize(e, 3)
	h.untilWaits(e, v1alpha1.ReasonReconfigRefused)
	if voters := h.servers.Membership().Voters(); len(voters) != 1 {
		t.Errorf("there must be one voter, not %v", voters)
	}
	password(right)
	h.awaitSettled(e)
}

// A super user that was made anew is unknown to the servers until they are
// rolled, which comes before a change of the membership for once.
func TestALostSuperuserHoldsBackTheSizeUntilTheRoll(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.LeaderHandover = v1alpha1.LeaderHandoverQuorumPort })
	h.awaitSettled(e)
	for _, replicas := range []int32{3, 1} {
		leader := h.leaderPod()
		h.drop("zk-superuser", &corev1.Secret{})
		h.resize(e, replicas)
		var set appsv1.StatefulSet
		h.eventually("the StatefulSet says what is specified before the leader is restarted", func() bool {
			return h.seen("zk", &set) && set.Annotations[state.DesiredAnnotation] == strconv.Itoa(int(replicas))
		})
		if now := h.pods()[leader.Name]; now == nil || now.UID != leader.UID {
			t.Error("the leader was restarted already, so that nothing is shown")
		}
		h.eventually("the status says that the size waits", func() bool { return h.get(e.Name, e) && says(e, "scaling waits", "superuser") })
		h.awaitSettled(e)
		if voters := h.servers.Membership().Voters(); len(voters) != int(replicas) {
			t.Errorf("there must be %d voters, not %v", replicas, voters)
		}
	}
}

// Where no roll comes that restarts the leader, the operator does so. While updates
// are paused, the status says how.
func TestASuperuserThatTheLeaderDoesNotKnowIsReported(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	leader := h.leaderPod()
	metav1.SetMetaDataAnnotation(&leader.ObjectMeta, workload.SuperuserHashAnnotation, "another")
	if err := h.Update(h.Context(), leader); err != nil {
		t.Fatal(err)
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas, e.Spec.Update.Paused = 1, true })
	h.untilStalls(e, v1alpha1.ReasonSuperuserUnknown)
	if !says(e, "zk-superuser", "kubectl delete pod "+leader.Name) {
		t.Errorf("nobody is told: %s", e.Status.Activity)
	}
	if voters := h.servers.Membership().Voters(); len(voters) != 3 {
		t.Errorf("there must be three voters, not %v", voters)
	}
	h.invariants.recreates = leader.UID
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Paused = false })
	h.awaitSettled(e)
}

// leaderPod is the Pod of the server that leads.
func (h *harness) leaderPod() *corev1.Pod {
	h.Helper()
	return h.pods()[workload.PodName("zk", int32(h.servers.Leader()-1))]
}

// What somebody else commits between the look and the change makes the servers
// refuse the change, and is understood.
func TestAReconfigIsOnlyForTheMembershipThatWasSeen(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.resize(e, 5)
	h.eventually("the last joiner is about to come", func() bool { return h.seen("zk-4", &corev1.Pod{}) })
	// From now on every request but the first comes after a change of somebody
	// else, until the operator has changed the membership itself.
	changes, reconfigs := 0, h.servers.Reconfigs()
	var interfere func()
	interfere = func() {
		if h.servers.Reconfigs() == reconfigs && changes < 40 {
			changes++
			h.servers.SetMembership(h.servers.Membership())
			h.servers.OnRequest(interfere)
		}
	}
	h.servers.OnRequest(interfere)
	h.awaitSettled(e)
	if changes == 0 {
		t.Error("nobody interfered")
	}
}

// Voters that are certainly down may leave: it takes nobody away who serves.
func TestVotersThatAreDownMayLeave(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.servers.refuse(true)
	h.drop("zk-2", &corev1.Pod{})
	h.untilWaits(e, v1alpha1.ReasonMembersNotServing)
	h.eventually("the member is certainly down", func() bool {
		return h.seen("zk", e) && e.Status.Members[2].Health == v1alpha1.MemberHealthDown
	})
	h.resize(e, 1)
	h.awaitSettled(e)
}

// The super user is created once and never overwritten.
func TestTheSuperuserIsNeverOverwritten(t *testing.T) {
	t.Parallel()
	h := newHarness(t)
	stop := h.operator()
	e := h.ensemble(3)
	h.untilReady(e)
	var before, after corev1.Secret
	h.get("zk-superuser", &before)
	stop()
	h.operator()
	h.untilReady(e)
	h.get("zk-superuser", &after)
	if before.UID != after.UID || before.ResourceVersion != after.ResourceVersion {
		t.Error("a second operator must leave the Secret as it is")
	}
	if err := h.Delete(t.Context(), &after); err != nil {
		t.Fatal(err)
	}
	h.eventually("the new super user makes the members outdated", func() bool {
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionFalse) == v1alpha1.ReasonRestartingMember
	})
	h.awaitSettled(e)
	if before := h.servers.Reconfigs(); before != 0 {
		t.Fatalf("nobody asked for another membership, and it was changed %d times", before)
	}
	h.resize(e, 1) // which the servers let nobody do but the new super user
	h.awaitSettled(e)
}
