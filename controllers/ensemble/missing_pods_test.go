package ensemble

import (
	"fmt"
	"maps"
	"testing"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/owner"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

// quota refuses every Pod of the namespace from now on.
func (h *harness) quota() *corev1.ResourceQuota {
	h.Helper()
	return h.quotaOf("none", corev1.ResourceList{corev1.ResourcePods: resource.MustParse("0")})
}

// quotaOf limits what the Pods of the namespace have in all. Nobody counts here what
// is used.
func (h *harness) quotaOf(name string, hard corev1.ResourceList) *corev1.ResourceQuota {
	h.Helper()
	quota := &corev1.ResourceQuota{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: h.namespace}, Spec: corev1.ResourceQuotaSpec{Hard: hard}}
	if err := h.Create(h.Context(), quota); err != nil {
		h.Fatal(err)
	}
	used := corev1.ResourceList{}
	for of := range hard {
		used[of] = resource.MustParse("0")
	}
	quota.Status = corev1.ResourceQuotaStatus{Hard: hard, Used: used}
	if err := h.Status().Update(h.Context(), quota); err != nil {
		h.Fatal(err)
	}
	return quota
}

// A Pod that is refused is explained in the words of whoever refuses it, once,
// and no longer when it is there.
func TestARefusedPodIsExplained(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	quota := h.quota()
	h.drop("zk-1", &corev1.Pod{})
	h.eventually("the status says who refuses the Pod", func() bool {
		return h.seen(e.Name, e) && says(e, "zk-1 (no Pod: ", "is forbidden: exceeded quota: none, requested: pods=1")
	})
	writes := h.writes()
	for range 10 {
		h.turn() // in each of which the Pod is refused again
	}
	if now := h.writes(); now != writes {
		t.Errorf("an ensemble that waits was written to %d times", now-writes)
	}
	h.drop(quota.Name, quota)
	h.awaitSettled(e)
	h.servers.refuse(true)
	h.drop("zk-1", &corev1.Pod{})
	h.untilWaits(e, v1alpha1.ReasonMembersNotServing)
	if says(e, "quota") {
		t.Errorf("what kept the Pod away once is over: %s", e.Status.Activity)
	}
	h.servers.refuse(false)
	h.awaitSettled(e)
}

// The first specification names a class that does not exist: a person is told at
// once how to start anew, and starting anew forms an ensemble.
func TestVolumesThatWereNeverBoundAreNoRemains(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	h.kubelet.bind(false)
	quota := h.quota()
	class := h.namespace
	named := func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Storage.Data.StorageClassName = &class }
	e := h.ensemble(3, named)
	h.untilStalls(e, v1alpha1.ReasonVolumesNotBound)
	if !says(e, "there is no StorageClass "+class, "data-zk-0", "kubectl delete zke zk && kubectl delete pvc -l zkensemble.dev/ensemble=zk") {
		t.Errorf("the status must name the claim, the reason and the commands: %s", e.Status.Activity)
	}
	h.remove(e)
	if err := h.Create(h.Context(), &storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: class}, Provisioner: "none"}); err != nil {
		t.Fatal(err)
	}
	h.drop(quota.Name, quota)
	e = h.ensemble(3, named)
	h.eventually("the claims are still there and a new ensemble is formed", func() bool {
		return h.seen("data-zk-0", &corev1.PersistentVolumeClaim{}) && h.seen("zk-0", &corev1.Pod{})
	})
	h.kubelet.bind(true)
	h.awaitSettled(e)
}

// A claim that was never bound and that no StatefulSet made may be about to get a
// volume that was kept, so no blank one votes beside it. Who wants none of it is told
// how to start anew.
func TestAClaimThatWaitsForAKeptVolumeIsARemain(t *testing.T) {
	t.Parallel()
	ours := workload.ManagedLabels()
	maps.Copy(ours, workload.Selector("zk"))
	snapshot := &corev1.TypedLocalObjectReference{APIGroup: new("snapshot.storage.k8s.io"), Kind: "VolumeSnapshot", Name: "yesterday"}
	made := client.FieldOwner(kube.ControllerManager)
	for name, c := range map[string]struct {
		by     []client.CreateOption
		change func(*corev1.PersistentVolumeClaimSpec)
	}{
		"made by hand":           {nil, func(*corev1.PersistentVolumeClaimSpec) {}},
		"filled from a snapshot": {[]client.CreateOption{made}, func(s *corev1.PersistentVolumeClaimSpec) { s.DataSource = snapshot }},
		"chosen by a label": {[]client.CreateOption{made}, func(s *corev1.PersistentVolumeClaimSpec) {
			s.Selector = &metav1.LabelSelector{MatchLabels: map[string]string{"kept": "zk"}}
		}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			h.kubelet.bind(false)
			kept := foreignClaim("data-zk-1", "zk", nil)
			kept.Namespace = h.namespace
			c.change(&kept.Spec)
			if err := h.Create(h.Context(), &kept, c.by...); err != nil {
				t.Fatal(err)
			}
			e := h.ensemble(3)
			h.eventually("the ensemble starts, and no blank volume may vote", func() bool {
				var record corev1.ConfigMap
				if h.get(workload.FormationName("zk"), &record) && record.Data[agentapi.FormationStateKey] != string(agentapi.FormationClosed) {
					t.Fatal("blank volumes may vote")
				}
				return h.seen("zk-1", &corev1.Pod{})
			})
			h.kubelet.bind(true)
			h.untilWaits(e, v1alpha1.ReasonForming)
		})
	}
}

// Who made a claim is told by the name under which the controllers of the cluster write,
// whatever that is, and only where nobody else writes what they keep.
func TestTheControllersOfAClusterHaveTheirOwnName(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		keeps []string // kube-root-ca.crt
		made  string   // the claim
		open  bool
	}{
		"k3s":                               {[]string{"k3s"}, "k3s", true},
		"the usual ones":                    {[]string{kube.ControllerManager}, kube.ControllerManager, true},
		"the usual ones, seen nowhere":      {nil, kube.ControllerManager, true},
		"a person beside k3s":               {[]string{"k3s"}, "kubectl-create", false},
		"another cluster's":                 {[]string{"k3s"}, kube.ControllerManager, false},
		"a tool that restored all":          {[]string{"k3s", "restore"}, "restore", false},
		"k3s, where a tool restored it too": {[]string{"k3s", "restore"}, "k3s", false},
		"a person, where they are not seen": {nil, "k3s", false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			for _, by := range c.keeps {
				certificates := corev1ac.ConfigMap(kube.RootCertificates, h.namespace).WithData(map[string]string{"ca.crt": "certificates"})
				if err := h.Apply(t.Context(), certificates, client.FieldOwner(by)); err != nil {
					t.Fatal(err)
				}
			}
			h.kubelet.bind(false)
			made := foreignClaim("data-zk-1", "zk", nil)
			made.Namespace = h.namespace
			if err := h.Create(t.Context(), &made, client.FieldOwner(c.made)); err != nil {
				t.Fatal(err)
			}
			h.ensemble(3)
			var record corev1.ConfigMap
			h.eventually("there is a record", func() bool { return h.get(workload.FormationName("zk"), &record) })
			if open := owner.IsOpenRecord(&record); open != c.open {
				t.Errorf("blank volumes may vote: %t, want %t", open, c.open)
			}
		})
	}
}

// What an agent waits for changes its port with every try, and is written once.
func TestAWaitingEnsembleIsWrittenOnce(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.servers.become(2, zkclienttest.Electing)
	try := 40_000
	waiting := func() {
		try++
		state := *h.servers.Agent(2)
		state.Waiting = fmt.Sprintf("lookup zk-1 on 10.96.0.10:53: read udp 10.244.1.5:%d->10.96.0.10:53: i/o timeout", try)
		h.servers.SetAgent(2, &state)
		h.turn()
	}
	h.eventually("the status says what is waited for", func() bool {
		waiting()
		return h.seen(e.Name, e) && says(e, "read udp 10.96.0.10:53: i/o timeout")
	})
	writes := h.writes()
	for range 10 {
		waiting()
	}
	if now := h.writes(); now != writes {
		t.Errorf("an ensemble that waits was written to %d times", now-writes)
	}
	h.servers.become(2, zkclienttest.Up)
	state := *h.servers.Agent(2)
	state.Waiting = ""
	h.servers.SetAgent(2, &state)
	h.awaitSettled(e)
}
