package ensemble

import (
	"context"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// deleteClaims deletes the data volumes of members by hand, which stay as long as
// their Pods do, and waits until that is told of each.
func (h *harness) deleteClaims(e *v1alpha1.ZooKeeperEnsemble, names ...string) {
	h.Helper()
	claims := h.claims()
	for _, name := range names {
		for i := range claims {
			if claims[i].Name == name {
				h.invariants.give(&claims[i])
				h.drop(name, &claims[i])
			}
		}
	}
	h.eventually("the warnings name each claim", func() bool {
		h.get(e.Name, e)
		told := strings.Join(e.Status.Warnings, "\n")
		for _, name := range names {
			if !strings.Contains(told, name) {
				return false
			}
		}
		return true
	})
}

// allThere makes sure that no Pod was taken or replaced, and no member taken out.
func (h *harness) allThere(e *v1alpha1.ZooKeeperEnsemble, replicas int) {
	h.Helper()
	before := h.pods()
	if len(before) != replicas {
		h.Fatalf("%d of %d Pods are there", len(before), replicas)
	}
	for range 5 {
		h.turn()
		if now := h.pods(); len(now) != replicas {
			h.Fatalf("%d of %d Pods are left", len(now), replicas)
		}
		h.untouched(before)
	}
	if voters := h.servers.Membership().Voters(); len(voters) != replicas {
		h.Errorf("the membership must not change: %v", voters)
	}
	var set appsv1.StatefulSet
	if h.get("zk", &set); *set.Spec.Replicas != int32(replicas) {
		h.Errorf("the StatefulSet asks for %d replicas", *set.Spec.Replicas)
	}
	if !says(e, "data-zk-0", "persistentVolumeReclaimPolicy") {
		h.Errorf("the status must name the claims and the way out: %s", e.Status.Activity)
	}
}

// interferingReader is the API server, where somebody acts right after a specification was
// read from it.
type interferingReader struct {
	client.Reader
	meddle func()
}

func (m interferingReader) Get(ctx context.Context, key client.ObjectKey, into client.Object, opts ...client.GetOption) error {
	err := m.Reader.Get(ctx, key, into, opts...)
	if _, is := into.(*v1alpha1.ZooKeeperEnsemble); is {
		m.meddle()
	}
	return err
}

// Claims that are deleted after an operator has looked, and before it ends Pods, are
// seen in time.
func TestClaimsThatAreDeletedMeanwhileAreSeen(t *testing.T) {
	t.Parallel()
	for name, wish := range map[string]func(*harness, *v1alpha1.ZooKeeperEnsemble){
		"a stop": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeStop })
		},
		"a roll": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) { h.changeTemplate(e) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			deleted, claims := false, h.claims()
			h.operators[0].r.Live = interferingReader{h.operators[0].r.Live, func() {
				for i := range claims {
					h.invariants.give(&claims[i])
					h.drop(claims[i].Name, &claims[i])
				}
				deleted = true
			}}
			before := h.pods()
			wish(h, e)
			h.eventually("the claims are deleted", func() bool { return deleted })
			h.untilStalls(e, v1alpha1.ReasonVolumesTerminating)
			h.untouched(before)
			h.allThere(e, 3)
		})
	}
}

// While the volumes of a majority are being deleted, nothing that is asked for
// ends a Pod that keeps one of them.
func TestNothingTakesTheLastOfTheData(t *testing.T) {
	t.Parallel()
	for name, wish := range map[string]func(*harness, *v1alpha1.ZooKeeperEnsemble){
		"a roll": (*harness).changeTemplate,
		"a label": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Pod.Labels = map[string]string{"team": "a"} })
		},
		"a stop": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeStop })
		},
		"fewer members": func(h *harness, e *v1alpha1.ZooKeeperEnsemble) { h.resize(e, 1) },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			h.deleteClaims(e, "data-zk-0", "data-zk-1", "data-zk-2")
			wish(h, e)
			h.untilStalls(e, v1alpha1.ReasonVolumesTerminating)
			h.allThere(e, 3)
		})
	}
}

// The only member gets company, which copies its data, and then goes on with what
// was refused.
func TestTheOnlyVolumeIsSavedByMoreMembers(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1)
	h.awaitSettled(e)
	h.deleteClaims(e, "data-zk-0")
	h.changeTemplate(e)
	h.untilStalls(e, v1alpha1.ReasonVolumesTerminating)
	h.allThere(e, 1)
	if !says(e, "spec.replicas") {
		t.Errorf("the status must name the way out: %s", e.Status.Activity)
	}
	h.resize(e, 3)
	h.awaitSettled(e)
	if len(e.Status.Warnings) != 0 {
		t.Errorf("nothing is being deleted any more: %v", e.Status.Warnings)
	}
}

// A volume of the minority that is being deleted is lost like any other, and the
// members are still rolled one at a time.
func TestAMinorityOfVolumesGoesLikeALostOne(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.deleteClaims(e, "data-zk-1")
	h.changeTemplate(e)
	h.awaitSettled(e)
	if len(e.Status.Warnings) != 0 {
		t.Errorf("nothing is being deleted any more: %v", e.Status.Warnings)
	}
}

// A member that leaves may have a volume that is being deleted: it leaves all the
// same.
func TestAMemberLeavesWithAVolumeThatIsBeingDeleted(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.deleteClaims(e, "data-zk-2")
	h.resize(e, 1)
	h.awaitSettled(e)
}

// Two voters commit nothing without each other, so that neither may lose its volume,
// until there are three.
func TestNeitherOfTwoVotersLosesItsVolume(t *testing.T) {
	t.Parallel()
	for name, wish := range map[string]func(*v1alpha1.ZooKeeperEnsemble){
		"a roll":         func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = []string{"-Xss512k"} },
		"a stop":         func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeStop },
		"a member fewer": func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas = 1 },
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(2)
			h.awaitSettled(e)
			h.deleteClaims(e, "data-zk-0")
			h.change(e, wish)
			h.untilStalls(e, v1alpha1.ReasonVolumesTerminating)
			h.allThere(e, 2)
			if !says(e, "spec.replicas to 3") {
				t.Errorf("the status must name the way out: %s", e.Status.Activity)
			}
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode, e.Spec.Replicas = v1alpha1.ModeRun, 3 })
			h.awaitSettled(e)
		})
	}
}

// editClaims changes the data volumes of the members by hand.
func (h *harness) editClaims(change func(*corev1.PersistentVolumeClaim)) {
	h.Helper()
	claims := h.claims()
	for i := range claims {
		before := claims[i].DeepCopy()
		change(&claims[i])
		if err := h.Patch(h.Context(), &claims[i], client.MergeFrom(before)); err != nil {
			h.Fatal(err)
		}
	}
}

// ofAnEarlierOne makes a claim go with an ensemble that is gone.
func ofAnEarlierOne(claim *corev1.PersistentVolumeClaim) {
	claim.OwnerReferences = []metav1.OwnerReference{{APIVersion: v1alpha1.GroupVersion.String(), Kind: v1alpha1.Kind, Name: "zk", UID: "gone"}}
}

// neverStops deletes the claims of all three members, and asks for a stop, which would
// lose their data and does not begin.
func (h *harness) neverStops(e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	h.deleteClaims(e, "data-zk-0", "data-zk-1", "data-zk-2")
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeStop })
	h.untilStalls(e, v1alpha1.ReasonVolumesTerminating)
	h.allThere(e, 3)
}

// disowned are ways in which the claim of a member is no longer the ensemble's.
var disowned = map[string]func(*corev1.PersistentVolumeClaim){
	"an owner that is gone":    ofAnEarlierOne,
	"no label of the ensemble": func(claim *corev1.PersistentVolumeClaim) { delete(claim.Labels, v1alpha1.LabelEnsemble) },
}

// Whose a claim is does not matter to what it holds: the data of a member that has
// mounted it.
func TestVolumesThatAreMountedDoNotGoWhoeverOwnsThem(t *testing.T) {
	t.Parallel()
	for name, change := range disowned {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			e := h.ensemble(3)
			h.awaitSettled(e)
			h.editClaims(change)
			h.neverStops(e)
		})
	}
}

// Claims that are being deleted while members run on them are nobody's remains: records
// that are deleted with them are written again, and the members are cared for.
func TestRecordsAreRestoredBesideClaimsThatAreBeingDeleted(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.deleteClaims(e, "data-zk-1")
	for _, record := range []string{"zk-formation", "zk-members"} {
		h.drop(record, &corev1.ConfigMap{})
	}
	h.untilSafe()
	h.changeTemplate(e)
	h.awaitSettled(e)
}

// Members that were restored on claims of an earlier ensemble run, and keep the claims
// for as long as nobody else has the data.
func TestMembersThatWereRestoredOnClaimsOfAnEarlierEnsembleAreKept(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	objects := slices.DeleteFunc(h.save(owned()...), func(o client.Object) bool { return o.GetName() == "zk-formation" })
	h.remove(e)
	h.editClaims(ofAnEarlierOne)
	h.restore(objects...)
	h.eventually("the Pods of the restored StatefulSet run", func() bool { return len(h.pods()) == 3 })
	*e = *h.ensemble(3)
	h.untilReady(e)
	h.neverStops(e)
}

// A volume that does not say that its member left is kept, whatever the other one of
// the member says.
func TestAVolumeThatDoesNotSayThatItsMemberLeftIsKept(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Log = &v1alpha1.Volume{} })
	h.awaitSettled(e)
	h.resize(e, 1)
	h.awaitSettled(e)
	h.editClaims(func(claim *corev1.PersistentVolumeClaim) {
		if claim.Name == "log-zk-2" {
			delete(claim.Labels, v1alpha1.LabelDeparted)
		}
	})
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
	h.eventually("the volumes are deleted of the member of which both say so", func() bool {
		return !h.get("data-zk-1", &corev1.PersistentVolumeClaim{}) && !h.get("log-zk-1", &corev1.PersistentVolumeClaim{})
	})
	h.untilReady(e)
	h.still(func() {
		if !h.get("data-zk-2", &corev1.PersistentVolumeClaim{}) || !h.get("log-zk-2", &corev1.PersistentVolumeClaim{}) {
			t.Error("a volume was deleted that does not say that its member left")
		}
	})
}
