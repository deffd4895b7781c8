package ensemble

import (
	"maps"
	"slices"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// foreignClaims are volume claims that are beside the ensemble "zk" in every test,
// and look like its own: those of a neighbour "zk-observers", of whose members one
// has left, and one with the ensemble's labels and an ordinal that no member has.
func foreignClaims() []corev1.PersistentVolumeClaim {
	departed := map[string]string{v1alpha1.LabelDeparted: "true"}
	return []corev1.PersistentVolumeClaim{
		foreignClaim("data-zk-observers-20", "zk-observers", nil),
		foreignClaim("data-zk-observers-21", "zk-observers", nil),
		foreignClaim("data-zk-observers-22", "zk-observers", departed),
		foreignClaim("data-zk-300", "zk", nil),
	}
}

func foreignClaim(name, ensemble string, more map[string]string) corev1.PersistentVolumeClaim {
	labels := workload.ManagedLabels()
	maps.Copy(labels, workload.Selector(ensemble))
	maps.Copy(labels, more)
	return corev1.PersistentVolumeClaim{
		ObjectMeta: metav1.ObjectMeta{Name: name, Labels: labels},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources:   corev1.VolumeResourceRequirements{Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")}},
		},
	}
}

// createForeignClaims creates them.
func (h *harness) createForeignClaims() {
	h.Helper()
	for _, claim := range foreignClaims() {
		claim.Namespace = h.namespace
		if err := h.Create(h.Context(), &claim); err != nil {
			h.Fatal(err)
		}
	}
}

// isForeign reports whether a claim is one of theirs.
func isForeign(name string) bool {
	return slices.ContainsFunc(foreignClaims(), func(c corev1.PersistentVolumeClaim) bool { return c.Name == name })
}

// claims are the volume claims that are not strangers'.
func (h *harness) claims() []corev1.PersistentVolumeClaim {
	h.Helper()
	var list corev1.PersistentVolumeClaimList
	h.list(&list)
	return slices.DeleteFunc(list.Items, func(c corev1.PersistentVolumeClaim) bool { return isForeign(c.Name) })
}

// minds checks that nobody touched the strangers' claims.
func (j *invariants) minds(claims []corev1.PersistentVolumeClaim) {
	j.w.Helper()
	for _, was := range foreignClaims() {
		i := slices.IndexFunc(claims, func(c corev1.PersistentVolumeClaim) bool { return c.Name == was.Name })
		if i < 0 {
			continue // not seen yet; or gone, which is judged of every claim
		}
		if claims[i].DeletionTimestamp != nil || len(claims[i].OwnerReferences) > 0 || !maps.Equal(claims[i].Labels, was.Labels) {
			j.violated("volume claim %s of somebody else is not as it was", was.Name)
		}
	}
}

func TestAForeignVolumeHoldsFormationBack(t *testing.T) {
	t.Parallel()
	for _, labels := range []map[string]string{nil, {"app": "postgres"}, workload.ManagedLabels()} {
		h := newSteppedHarness(t)
		foreign := h.claim("data-zk-0", labels)
		e := h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
		h.untilStalls(e, v1alpha1.ReasonNameConflict)
		h.still(func() {
			if h.get("zk", &appsv1.StatefulSet{}) || h.get(workload.FormationName("zk"), &corev1.ConfigMap{}) {
				t.Error("the ensemble is formed on the volume of somebody else")
			}
		})
		h.unchanged(foreign)
		h.invariants.give(foreign)
		h.drop(foreign.Name, foreign)
		h.awaitSettled(e)
	}
}

func TestAForeignVolumeBlocksItsMemberOnly(t *testing.T) {
	t.Parallel()
	for _, name := range []string{"data-zk-1", "data-zk-2"} {
		h := newSteppedHarness(t)
		e := h.ensemble(1, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Retention = v1alpha1.RetentionDelete })
		h.awaitSettled(e)
		foreign := h.claim(name, workload.ManagedLabels())
		h.resize(e, 3)
		h.untilStalls(e, v1alpha1.ReasonNameConflict)
		if !says(e, name, "kubectl label") {
			t.Errorf("the status does not say what to do: %s", e.Status.Activity)
		}
		h.still(func() {
			if set := (&appsv1.StatefulSet{}); !h.get("zk", set) || *set.Spec.Replicas != 1 {
				t.Errorf("a member is started on the volume of somebody else")
			}
		})
		h.unchanged(foreign)
		h.resize(e, 1)
		h.awaitSettled(e)
		h.resize(e, 3)
		h.untilStalls(e, v1alpha1.ReasonNameConflict)
		h.invariants.give(foreign)
		h.drop(foreign.Name, foreign)
		h.awaitSettled(e)
	}
}

// A volume that has the labels of the ensemble and another owner is told with its owner,
// and the command that is told takes it from that.
func TestAVolumeOfAnotherOwnerIsToldWithItsOwner(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(1)
	h.awaitSettled(e)
	claim := foreignClaim("data-zk-1", "zk", nil)
	claim.Namespace = h.namespace
	claim.Spec.Resources.Requests[corev1.ResourceStorage] = resource.MustParse(workload.DefaultVolumeSize)
	claim.OwnerReferences = []metav1.OwnerReference{{APIVersion: "v1", Kind: "ConfigMap", Name: "x", UID: "x"}}
	if err := h.Create(t.Context(), &claim); err != nil {
		t.Fatal(err)
	}
	h.resize(e, 3)
	h.untilStalls(e, v1alpha1.ReasonNameConflict)
	if !says(e, "data-zk-1", "owned by ConfigMap x", "kubectl patch pvc data-zk-1 ") {
		t.Errorf("the status does not say whose it is and what to do: %s", e.Status.Activity)
	}
	patch := client.RawPatch(types.JSONPatchType, []byte(`[{"op":"remove","path":"/metadata/ownerReferences"}]`))
	if err := h.Patch(t.Context(), &claim, patch); err != nil {
		t.Fatal(err)
	}
	h.awaitSettled(e)
}

// claim creates a volume claim with labels.
func (h *harness) claim(name string, labels map[string]string) *corev1.PersistentVolumeClaim {
	h.Helper()
	claim := foreignClaim(name, "zk", nil)
	claim.Namespace, claim.Labels = h.namespace, labels
	if err := h.Create(h.Context(), &claim); err != nil {
		h.Fatal(err)
	}
	return &claim
}

// unchanged holds that nobody but the stand-in has changed a claim.
func (h *harness) unchanged(was *corev1.PersistentVolumeClaim) {
	h.Helper()
	is := &corev1.PersistentVolumeClaim{}
	if !h.get(was.Name, is) || is.UID != was.UID || is.DeletionTimestamp != nil || len(is.OwnerReferences) > 0 || !maps.Equal(is.Labels, was.Labels) {
		h.Errorf("volume claim %s of somebody else is not as it was: %+v", was.Name, is.ObjectMeta)
	}
}

// still runs a check after some turns. Each waits for the cache, without which a pass does nothing.
func (h *harness) still(check func()) {
	h.Helper()
	turns := 0
	h.eventually("some turns have passed", func() bool { h.caughtUp(); turns++; return turns > 20 })
	check()
}
