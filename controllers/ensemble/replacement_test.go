package ensemble

import (
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/utils/ptr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

func withLogVolume(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Log = &v1alpha1.Volume{} }

// pvcsOf returns the PVCs of a member.
func (h *harness) pvcsOf(pod string) []corev1.PersistentVolumeClaim {
	h.Helper()
	return slices.DeleteFunc(h.claims(), func(c corev1.PersistentVolumeClaim) bool { return c.Name != "data-"+pod && c.Name != "log-"+pod })
}

// requestReplacement annotates the ensemble as the plugin does.
func (h *harness) requestReplacement(e *v1alpha1.ZooKeeperEnsemble, pod string, change ...func(*workload.ReplacementRequest)) workload.ReplacementRequest {
	h.Helper()
	request := workload.ReplacementRequest{Pod: pod, Until: time.Now().Add(time.Hour)}
	for _, c := range h.pvcsOf(pod) {
		request.PVCs = append(request.PVCs, string(c.UID))
	}
	for _, f := range change {
		f(&request)
	}
	h.setRequest(e, request.String())
	return request
}

func (h *harness) setRequest(e *v1alpha1.ZooKeeperEnsemble, value string) {
	h.Helper()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationReplaceMember, value)
	})
}

// awaitReplaced waits until the member serves from as many new PVCs as the request names.
func (h *harness) awaitReplaced(e *v1alpha1.ZooKeeperEnsemble, request workload.ReplacementRequest) {
	h.Helper()
	h.eventually(request.Pod+" has new PVCs", func() bool {
		pvcs := h.pvcsOf(request.Pod)
		return len(pvcs) == len(request.PVCs) && !slices.ContainsFunc(pvcs, func(c corev1.PersistentVolumeClaim) bool { return request.Names(&c) })
	})
	h.awaitSettled(e)
}

func (h *harness) untilWarns(e *v1alpha1.ZooKeeperEnsemble, words ...string) {
	h.Helper()
	h.eventually("a warning says "+strings.Join(words, ", "), func() bool { return h.get("zk", e) && warnsOf(e, words...) })
}

func (h *harness) expectPVCsKept() {
	h.Helper()
	for _, c := range h.claims() {
		if c.DeletionTimestamp != nil || workload.IsMarkedForReplacement(&c) || len(h.invariants.given) > 0 {
			h.Errorf("PVC %s is marked or terminating, or a PVC was deleted: %v", c.Name, c.Finalizers)
		}
	}
}

// replaces reports whether a user has asked for new volumes for a Pod that still has old ones.
func (j *invariants) replaces(pod string) bool {
	request, _ := workload.ReplacementRequestOf(j.spec())
	return slices.ContainsFunc(j.w.pvcsOf(pod), func(c corev1.PersistentVolumeClaim) bool {
		return request.Names(&c) || workload.BegunReplacement(&c) != nil
	})
}

// isReplaced reports whether an object is a PVC that a user has named by its UID, whatever its state.
func (j *invariants) isReplaced(o client.Object) bool {
	pvc, ok := o.(*corev1.PersistentVolumeClaim)
	if !ok {
		return false
	}
	request, _ := workload.ReplacementRequestOf(j.spec())
	return request.Names(pvc)
}

// replacedClaim checks the deletion of a requested PVC. The first one needs a write check through a majority of the others.
func (j *invariants) replacedClaim(pod string, id int64) string {
	if slices.ContainsFunc(j.w.pvcsOf(pod), func(c corev1.PersistentVolumeClaim) bool { return c.DeletionTimestamp != nil }) {
		return ""
	}
	voters := j.w.servers.Membership().Voters()
	others := slices.DeleteFunc(slices.Clone(voters), func(s zkconfig.Server) bool { return s.ID == id })
	if checked := len(others) - len(j.unproved(others)); checked < zkconfig.Majority(len(voters)) {
		return fmt.Sprintf("a PVC of %s was deleted after a write check through only %d other voters", pod, checked)
	}
	return ""
}

// Each write fails once, and the operator crashes after each, for a follower or the leader. By default a third of the faults run.
func TestReplacementSurvivesEveryFault(t *testing.T) { //nolint:tparallel // The subtests share one ensemble.
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, withLogVolume)
	modes := slices.DeleteFunc(faultModes(), func(m faultMode) bool { return m.faults.deadly })
	for k := range spacing { // a replacement needs more consecutive writes than an operator of faultModes lives
		modes = append(modes, faultMode{name: fmt.Sprintf("crash after write %d", k), faults: faults{at: k, every: spacing, deadly: true}})
	}
	for i, mode := range modes {
		if i%3 != 0 && !prereq.Exhaustive() {
			continue
		}
		h.subtest(t, mode.name, func() {
			scenario{cycle: func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
				ordinal := (h.servers.Leader() - 1 + int64(i%2)) % 3
				others := h.pods()
				request := h.requestReplacement(e, fmt.Sprintf("zk-%d", ordinal))
				h.awaitReplaced(e, request)
				if got := podChanges(others, h.pods()); !slices.Equal(got, []string{request.Pod + " was replaced"}) {
					h.Errorf("the Pods changed as follows: %q", got)
				}
			}}.once(h, e, mode)
		})
	}
	h.expectNoWrites() // the request is still there
	if !slices.Contains(h.invariants.eventReasons, v1alpha1.ReasonReplacingMember) || warnsOf(e, "replacement") {
		t.Errorf("the events are %q, and the warnings %q", h.invariants.eventReasons, e.Status.Warnings)
	}
}

func TestReplacementOfALostLocalVolume(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.kubelet.strand("zk-1", true)
	h.deletePod("zk-1")
	h.untilWaits(e, v1alpha1.ReasonMembersNotServing)
	h.still(func() {})
	pod := h.pods()["zk-1"]
	pod.Status.Conditions[0].Message = "0/2 nodes are available: 2 node(s) didn't match PersistentVolume's node affinity."
	if err := h.Status().Update(h.Context(), pod); err != nil {
		t.Fatal(err)
	}
	h.eventually("the status names the PVC and the command", func() bool {
		return h.get("zk", e) && says(e, "PVC data-zk-1", "kubectl zk replace-member zk zk-1")
	})
	h.kubelet.strand("zk-1", false)
	h.awaitReplaced(e, h.requestReplacement(e, "zk-1"))
}

func TestReplacementRequestsThatDeleteNothing(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, withLogVolume)
	before := h.pods()
	for warning, change := range map[string]func(*workload.ReplacementRequest){
		"has expired":            func(r *workload.ReplacementRequest) { r.Until = time.Now().Add(-time.Minute) },
		"zk-2 is ignored":        func(r *workload.ReplacementRequest) { r.PVCs[0] = "earlier" },
		"zk-0 is ignored":        func(r *workload.ReplacementRequest) { r.Pod = "zk-0" },
		"does not have the form": func(r *workload.ReplacementRequest) { r.PVCs = nil },
	} {
		h.requestReplacement(e, "zk-2", change)
		h.untilWarns(e, warning)
	}
	h.setRequest(e, "")
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Log.StorageClassName = new("missing") })
	h.requestReplacement(e, "zk-2")
	h.untilWarns(e, "is rejected", "StorageClass missing does not exist")
	h.setRequest(e, "")
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Log.StorageClassName = nil })

	h.kubelet.allow(false)
	h.still(func() {})
	h.requestReplacement(e, "zk-2")
	h.untilWaits(e, v1alpha1.ReasonBudgetExhausted)
	h.untilWarns(e, "is requested and waits", "kubectl zk replace-member zk zk-2 -n "+h.namespace+" --cancel")
	h.setRequest(e, "")
	h.kubelet.allow(true)
	h.awaitSettled(e)
	h.expectPVCsKept()
	h.untouched(before)
}

// A request that is withdrawn after the PVCs were marked leaves the member as it was.
func TestReplacementWithdrawnAtTheLastMoment(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	before, withdrawn := h.pods(), false
	h.operators[0].faults.late = func(what string) {
		if !withdrawn && strings.Contains(what, "data-zk-2") {
			withdrawn = true
			h.setRequest(e, "")
		}
	}
	h.requestReplacement(e, "zk-2")
	h.eventually("the operator marks the PVC", func() bool { return withdrawn })
	h.awaitSettled(e)
	h.expectPVCsKept()
	h.untouched(before)
}

func TestReplacementNeedsThreeVoters(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(2)
	h.requestReplacement(e, "zk-1")
	h.untilWarns(e, "not a majority", "kubectl zk scale zk --replicas=3")
	h.still(h.expectPVCsKept)
}

func TestStorageClassMove(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	old, fast := h.class(true), h.namespace+"-fast"
	if err := h.Create(h.Context(), &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: fast}, Provisioner: "none"}); err != nil {
		t.Fatal(err)
	}
	e := h.settled(3, withLogVolume, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Data.StorageClassName = &old })
	before := h.pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Data.StorageClassName, e.Spec.Storage.Log.StorageClassName = new(fast), new(fast)
	})
	h.awaitSettled(e)
	h.untilWarns(e, "spec.storage.data.storageClassName", "zk-0, zk-1, zk-2", "kubectl zk replace-member zk zk-")
	h.expectPVCsKept()
	h.untouched(before)
	for _, pod := range []string{"zk-2", "zk-1", "zk-0"} {
		h.awaitReplaced(e, h.requestReplacement(e, pod))
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas = 5 })
	h.awaitSettled(e)
	for _, c := range h.claims() {
		if class := ptr.Deref(c.Spec.StorageClassName, ""); class != fast {
			t.Errorf("PVC %s has the class %q", c.Name, class)
		}
	}
	if warnsOf(e, "storageClassName") {
		t.Errorf("the warning stays: %q", e.Status.Warnings)
	}
}

// A replaced member falls back to the PVC of the StatefulSet's template. A new member waits instead, if that
// template has another StorageClass than the spec.
func TestRefusedPVCCreation(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.forbid("create", "PersistentVolumeClaim", "")
	h.awaitReplaced(e, h.requestReplacement(e, "zk-2"))

	class, before := h.class(true), h.pods()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Data.StorageClassName, e.Spec.Replicas = new(class), 5
	})
	h.untilRefused(e, "PersistentVolumeClaim")
	h.untouched(before)
	h.permit()
	h.awaitSettled(e)
	if got := ptr.Deref(h.pvcsOf("zk-4")[0].Spec.StorageClassName, ""); got != class {
		t.Errorf("the PVC of zk-4 has the class %q, want %q", got, class)
	}
}

func TestAutoExpansion(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	class := h.class(true)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Data = v1alpha1.Volume{Size: resource.MustParse("1Gi"), StorageClassName: &class, AutoExpandLimit: new(resource.MustParse("2Gi"))}
	})
	before := h.pods()
	fill := func(capacity int64) {
		report := *h.servers.Agent(2)
		report.Usage, report.Free = agentapi.Usage{DataCapacity: capacity, DataNeeded: capacity / 10 * 9}, &agentapi.Free{Data: capacity / 5}
		h.servers.SetAgent(2, &report)
	}
	expect := func(want ...string) {
		t.Helper()
		h.still(func() {
			var got []string
			for _, c := range h.claims() {
				got = append(got, c.Spec.Resources.Requests.Storage().String())
			}
			if !slices.Equal(got, want) {
				t.Fatalf("the PVCs request %q, want %q", got, want)
			}
		})
	}
	backdate := func() {
		patch := fmt.Appendf(nil, `{"metadata":{"annotations":{"zkensemble.dev/expanded-at":%q}}}`, time.Now().Add(-time.Hour).Format(time.RFC3339))
		if err := h.Patch(h.Context(), &h.pvcsOf("zk-1")[0], client.RawPatch(types.MergePatchType, patch)); err != nil {
			t.Fatal(err)
		}
	}
	h.kubelet.expand(false)
	fill(1 << 30)
	h.untilWaits(e, v1alpha1.ReasonVolumeExpanding)
	h.operators[0].restart()
	expect("1Gi", "1536Mi", "1Gi")
	h.kubelet.expand(true)
	h.awaitSettled(e)
	expect("1Gi", "1536Mi", "1Gi") // the agent still reports the old volume
	backdate()
	fill(3 << 29)
	expect("1Gi", "2Gi", "1Gi")
	backdate()
	fill(2 << 30)
	h.untilWarns(e, "PVC data-zk-1", "limit of 2Gi")
	h.untouched(before)
	if !slices.Contains(h.invariants.eventReasons, v1alpha1.ReasonVolumeTooSmall) {
		t.Errorf("the events are %q", h.invariants.eventReasons)
	}
	h.awaitReplaced(e, h.requestReplacement(e, "zk-2"))
	expect("1Gi", "2Gi", "2Gi")
}

func TestAutoExpansionWithAFixedClass(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(1, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Storage.Data = v1alpha1.Volume{StorageClassName: new(h.class(false)), AutoExpandLimit: new(resource.MustParse("20Gi"))}
	})
	report := *h.servers.Agent(1)
	report.Free = &agentapi.Free{Data: 1 << 20}
	h.servers.SetAgent(1, &report)
	h.untilWarns(e, "PVC data-zk-0", "does not allow expansion")
	h.awaitSettled(e)
}
