package ensemble

import (
	"context"
	"fmt"
	"regexp"
	"slices"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/observe"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/status"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient/zkclienttest"
)

// enter lets the first Pod of a life find servers that know nothing. It fails for a Pod of an earlier
// life, and for one that is started beside such a Pod.
func (s *servers) enter(pod *corev1.Pod) error {
	life := workload.LifeOf(&pod.Spec)
	if life < s.life {
		return fmt.Errorf("%s of life %s is started in life %s", pod.Name, life, s.life)
	}
	for _, other := range s.pods {
		if workload.LifeOf(&other.Spec) != life {
			return fmt.Errorf("%s of life %s is started beside %s of an earlier one", pod.Name, life, other.Name)
		}
	}
	if life > s.life {
		s.life = life
		s.unform()
	}
	return nil
}

// awaitsLife reports whether a life is on record of which no Pod was started yet.
func (s *servers) awaitsLife(ctx context.Context) bool {
	s.mu.Lock()
	defer s.mu.Unlock()
	return state.IncarnationOf(s.formationRecord(ctx)) > s.life
}

// holds has a server serve nobody, and its agent say up to where its disk has data: "" for a blank one.
func (s *servers) holds(id int64, last string) {
	s.become(id, zkclienttest.Electing)
	state := *s.Agent(id)
	state.Disk, state.Granted = &agentapi.Disk{Last: last}, false
	if last != "" {
		state.Disk.Voters = []int64{1, 2, 3}
	}
	s.SetAgent(id, &state)
}

// loseMajority leaves zk-2 the only member with data, and returns the annotation that the status offers.
func (h *harness) loseMajority(e *v1alpha1.ZooKeeperEnsemble) string {
	h.Helper()
	h.servers.holds(1, "")
	h.servers.holds(2, "")
	h.servers.holds(3, "0x500000007")
	h.untilStalls(e, v1alpha1.ReasonMajorityLost)
	offered := regexp.MustCompile(`recover-from=(\S+) --overwrite$`).FindStringSubmatch(e.Status.Activity)
	if offered == nil {
		h.Fatalf("the status does not say how to go on: %s", e.Status.Activity)
	}
	return offered[1]
}

func (h *harness) recoverFrom(e *v1alpha1.ZooKeeperEnsemble, value string) {
	h.Helper()
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationRecoverFrom, value)
	})
}

// untilLifeWaits waits until the Pods of a life after a given one wait for its data.
func (h *harness) untilLifeWaits(after agentapi.Life) {
	h.Helper()
	h.untilLifeWaitsWith(after, 3)
}

func (h *harness) untilLifeWaitsWith(after agentapi.Life, pods int) {
	h.Helper()
	h.eventually("the Pods of a new life run", func() bool {
		h.servers.mu.Lock()
		defer h.servers.mu.Unlock()
		return h.servers.life > after && len(h.servers.pods) == pods
	})
}

func (h *harness) fill() {
	h.Helper()
	if err := h.servers.fill(h.Context()); err != nil {
		h.Fatal(err)
	}
}

func recovered(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	value := h.loseMajority(e)
	life := agentapi.Life(e.Status.Life)
	h.recoverFrom(e, value)
	h.untilLifeWaits(life)
	h.fill()
}

func TestARecoveryIsRefusedWithItsReason(t *testing.T) {
	t.Parallel()
	h := newLockstepHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	pods := h.pods()
	refused := func(value, why string) {
		t.Helper()
		h.recoverFrom(e, value)
		h.eventually("the status says: "+why, func() bool {
			return h.get("zk", e) && slices.ContainsFunc(e.Status.Warnings, func(w string) bool { return strings.Contains(w, why) })
		})
	}
	const right = "2@0x500000007/life-0,lost=0.1"
	refused("2@0x500000007/life-0,lost=0", "a majority of the voters still have their data")
	want := "A majority of the disks is lost: zk-0 (empty), zk-1 (empty). Nothing is overwritten; reattach a lost volume if you can. " +
		"The newest data is on zk-2, up to 0x500000007. Later writes are lost, even acknowledged ones. Power off the nodes that had the lost disks " +
		"first, or two ensembles may serve. To recover from it: kubectl annotate zke zk zkensemble.dev/recover-from=" + right + " --overwrite"
	if h.loseMajority(e); e.Status.Activity != want {
		t.Errorf("the status says\n%s\nwant\n%s", e.Status.Activity, want)
	}
	refused("zk-2", "does not have the form 0@0x500000007/life-0,lost=1.2")
	refused("2@0x500000006/life-0,lost=0.1", "zxid does not match the disk: zk-2, up to 0x500000007")
	refused("0@0x500000007/life-0,lost=1.2", "does not have the newest data, which is on zk-2")
	refused("2@0x500000007/life-0", `which have the ordinals "0.1"`)
	h.servers.become(2, zkclienttest.Closed)
	h.servers.estrange(2, true)
	refused(right, "have not reported their disk contents, so they do not count as lost: zk-1 (unreachable")
	h.servers.holds(2, "0x500000005") // its disk is back
	h.servers.estrange(2, false)
	refused(right, "a majority of the voters still have their data")

	h.recoverFrom(e, "2@0x500000007/life-7,lost=0.1")
	h.loseMajority(e)
	h.still(func() {
		if h.get("zk", e); e.Status.Life != 0 || len(e.Status.Warnings) > 0 {
			t.Errorf("life %d has begun, or the status warns: %q", e.Status.Life, e.Status.Warnings)
		}
	})
	h.untouched(pods)
}

// An ensemble that is created again has no members record, and so starts no observer without a quorum.
func TestObserversThatWereNotComparedAreNamed(t *testing.T) {
	t.Parallel()
	snap := &state.Snapshot{Ensemble: &v1alpha1.ZooKeeperEnsemble{ObjectMeta: metav1.ObjectMeta{Name: "zk"}}}
	snap.Members = []state.Member{{Member: plan.Member{Group: plan.Observers, Ordinal: 0}}} // tells its disk itself
	for ordinal, labels := range []map[string]string{nil, nil, {v1alpha1.LabelDeparted: "true"}} {
		c, _ := observe.ParsePVC(snap.Ensemble, &corev1.PersistentVolumeClaim{
			ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("data-zk-observers-", ordinal), Labels: labels},
			Status:     corev1.PersistentVolumeClaimStatus{Phase: corev1.ClaimBound},
		})
		snap.PVCs = append(snap.PVCs, c)
	}
	if snap.Facts.Life.Earlier = plan.UpTo(3); strings.Contains(status.MajorityLostMessage(snap), "not compared") {
		t.Errorf("the voters have all that was acknowledged: %s", status.MajorityLostMessage(snap))
	}
	snap.Facts.Life = plan.Life{Empty: plan.UpTo(3)}
	if got := status.MajorityLostMessage(snap); !strings.Contains(got, "were not compared, and may have newer data: data-zk-observers-1. ") {
		t.Errorf("the status says: %s", got)
	}
}

// A life gets the operator's agent, keeps clients out until all voters have its data, and outlasts
// each object that tells of it.
func TestALifeFromItsBeginning(t *testing.T) {
	t.Parallel()
	h := newLockstepHarness(t)
	e := h.ensemble(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 1 })
	h.awaitSettled(e)
	h.agentImage, h.clusterDomain = "agent:2", "another.example" // in which no member would start
	h.operators[0].restart()
	h.servers.holds(101, "0x500000007")
	h.recoverFrom(e, h.loseMajority(e))
	h.untilLifeWaits(0)
	formation, service := &corev1.ConfigMap{}, &corev1.Service{}
	if h.get("zk-formation", formation); !strings.HasPrefix(formation.Data[agentapi.FormationServersKey], "server.3=zk-2.") ||
		strings.Count(formation.Data[agentapi.FormationServersKey], "server.") != 1 || formation.Data[agentapi.FormationSurvivorKey] != "0x500000007" {
		t.Errorf("the life begins with %v", formation.Data)
	}
	if image := h.pods()["zk-0"].Spec.InitContainers[0].Image; image != "agent:2" {
		t.Errorf("the life begins with the agent of %s, which may know no lives", image)
	}
	if h.get("zk", service); len(service.Spec.Selector) < 2 {
		t.Errorf("the Service leads to the one disk: %v", service.Spec.Selector)
	}
	h.fill()
	h.awaitSettled(e)
	if h.get("zk", service); len(service.Spec.Selector) != 1 {
		t.Errorf("the Service leads nowhere: %v", service.Spec.Selector)
	}

	h.clusterDomain = "cluster.local"
	h.operators[0].restart()
	life, pods := e.Status.Life, h.pods()
	goesOn := func(after string) {
		t.Helper()
		h.awaitSettled(e)
		members := &corev1.ConfigMap{}
		if !h.get("zk-formation", formation) || !h.get("zk-members", members) || e.Status.Life != life || state.IncarnationOf(formation) != agentapi.Life(life) ||
			state.IncarnationOf(members) != agentapi.Life(life) || formation.Data[agentapi.FormationDataKey] != "" {
			t.Fatalf("after %s the life is %d and not %d: %v, %v", after, e.Status.Life, life, formation.Data, members.Data)
		}
	}
	h.drop("zk-formation", &corev1.ConfigMap{})
	h.drop("zk-members", &corev1.ConfigMap{})
	goesOn("both records were deleted")
	formation.Data = map[string]string{agentapi.FormationStateKey: string(agentapi.FormationClosed)}
	if err := h.Update(t.Context(), formation); err != nil {
		t.Fatal(err)
	}
	goesOn("a record of the first life was put back")
	h.untouched(pods)
	h.drop("zk", &appsv1.StatefulSet{})
	goesOn("the StatefulSet was deleted")
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 0 })
	h.awaitSettled(e)
	h.remove(e)
	*e = *h.ensemble(3)
	goesOn("the ensemble was created again")
}

// A person may want what a member moved aside when its other volume was lost.
func TestADiskWithDataAsideIsNotCalledJustBlank(t *testing.T) {
	t.Parallel()
	h := newLockstepHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	state := *h.servers.Agent(2)
	state.MovedAside = []string{"/data/version-2.unpaired-1"}
	h.servers.SetAgent(2, &state)
	if h.loseMajority(e); !strings.Contains(e.Status.Activity, "zk-0 (empty), zk-1 (empty, with data moved aside)") {
		t.Errorf("the status says: %s", e.Status.Activity)
	}
}

// The first Pod of a life waits for a Pod of before that does not go.
func TestALifeWaitsForTheLastPodOfBefore(t *testing.T) {
	t.Parallel()
	h := newLockstepHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	value := h.loseMajority(e)
	h.kubelet.lose("zk-0", true)
	h.recoverFrom(e, value)
	h.untilWaits(e, v1alpha1.ReasonLifeEnds)
	h.still(func() {
		if pods := h.pods(); len(pods) != 1 || !h.get("zk", e) || !strings.Contains(e.Status.Activity, "zk-0 (") {
			t.Errorf("there are %d Pods, and the status says: %s", len(pods), e.Status.Activity)
		}
	})
	h.kubelet.lose("zk-0", false)
	h.untilLifeWaits(0)
	h.fill()
	h.awaitSettled(e)
}

// An annotation that is taken back while the members answer begins no life.
func TestARecoveryThatIsTakenBack(t *testing.T) {
	t.Parallel()
	h := newLockstepHarness(t)
	e := h.ensemble(3)
	h.awaitSettled(e)
	h.recoverFrom(e, h.loseMajority(e))
	r := h.operators[0].r
	h.caughtUp()
	snap, d, _, err := r.observeAndDecide(t.Context(), e.DeepCopy())
	if err != nil || d.Reason != v1alpha1.ReasonRecoveryBegins {
		t.Fatalf("%+v, %v", d, err)
	}
	h.recoverFrom(e, "")
	if _, err := r.executeAndReport(t.Context(), snap, d); err != nil || state.IncarnationOf(h.servers.formationRecord(t.Context())) != 0 {
		t.Errorf("a life has begun, or: %v", err)
	}
}
