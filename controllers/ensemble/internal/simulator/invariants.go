package simulator

import (
	"fmt"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	appsv1ac "k8s.io/client-go/applyconfigurations/apps/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/observe"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// Invariants checks every write of every operator against the actual state of the servers and the API server,
// regardless of what the operator observed.
type Invariants struct {
	cluster *Cluster

	FormationClosed bool                 // the formation record was closed
	leader          int64                // who led last
	Elections       int                  // how often another one began to lead
	pvcs            map[string]types.UID // that exist
	DeletablePVCs   map[types.UID]bool   // claims that an operator may delete, and did
	EventReasons    []string             // reasons of the events
	Warnings        []string             // those of them that are warnings
	opened          map[int64]int        // sessions through each voter before the pass that is made
	ForbiddenImage  string               // image with which no server may become a member
	acting          *Operator            // who makes the pass
	// Lenient says that people do things to the Pods that no cache shows at once,
	// so that Ready may be said a little too long.
	Lenient bool
	// ExpectsRejections says that the servers or the API server are made to refuse what is
	// asked of them.
	ExpectsRejections bool
	// Restored says that objects were restored without their owner.
	Restored bool
	// Recreates is a Pod that may be evicted although it has the newest revision.
	Recreates types.UID
}

// violated fails the test.
func (j *Invariants) violated(rule string, args ...any) {
	j.cluster.Helper()
	j.cluster.Errorf("%s\n%s", fmt.Sprintf(rule, args...), j.cluster.Dump())
}

// listen subscribes to the servers' reconfigs.
func (j *Invariants) listen() { j.cluster.Servers.OnReconfig(j.checkReconfig) }

// Eventf records an operator's event.
func (j *Invariants) Eventf(_, _ runtime.Object, kind, reason, _, _ string, _ ...any) {
	j.EventReasons = append(j.EventReasons, reason)
	if kind == corev1.EventTypeWarning {
		j.Warnings = append(j.Warnings, reason)
	}
}

// checkState checks the invariants that hold between reconciles.
func (j *Invariants) checkState() {
	j.cluster.Helper()
	if leader := j.cluster.Servers.Leader(); leader != 0 && leader != j.leader {
		j.leader = leader
		j.Elections++
	}
	if apart := j.cluster.Servers.apart(); apart != "" {
		j.violated("two members cannot find each other: %s", apart)
	}
	var record corev1.ConfigMap
	if j.cluster.ReadCached(workload.FormationName("zk"), &record) {
		switch open := record.Data[agentapi.FormationStateKey] == string(agentapi.FormationOpen); {
		case open && j.FormationClosed:
			j.violated("the formation record was closed and is open again")
		case !open:
			j.FormationClosed = true
		}
	}
	var list corev1.PersistentVolumeClaimList
	if err := watched.List(j.cluster.Context(), &list, client.InNamespace(j.cluster.Namespace)); err != nil {
		j.cluster.Fatal(err)
	}
	j.checkForeignPVCs(list.Items)
	now := map[string]types.UID{}
	for i := range list.Items {
		now[list.Items[i].Name] = list.Items[i].UID
	}
	for name, uid := range j.pvcs {
		if now[name] != uid && !j.DeletablePVCs[uid] {
			j.violated("volume claim %s is gone and nobody asked for that", name)
		}
	}
	j.pvcs = now
}

// BeginReconcile records that an operator starts a reconcile.
func (j *Invariants) BeginReconcile(o *Operator) {
	j.acting = o
	j.opened = map[int64]int{}
	for _, voter := range j.cluster.Servers.Membership().Voters() {
		j.opened[voter.ID] = j.cluster.Servers.SessionsThrough(voter.ID)
	}
}

// withoutWriteCheck returns the voters through which this reconcile has opened no session.
func (j *Invariants) withoutWriteCheck(stay []zkconfig.Server) []int64 {
	var unproved []int64
	for _, voter := range stay {
		if j.cluster.Servers.SessionsThrough(voter.ID) == j.opened[voter.ID] {
			unproved = append(unproved, voter.ID)
		}
	}
	return unproved
}

// spec returns the ensemble from the API server.
func (j *Invariants) spec() *v1alpha1.ZooKeeperEnsemble {
	e := &v1alpha1.ZooKeeperEnsemble{}
	j.cluster.Read("zk", e)
	return e
}

// checkCreate checks an object that was created.
func (j *Invariants) checkCreate(o client.Object, err error) error {
	j.cluster.Helper()
	record, ok := o.(*corev1.ConfigMap)
	if err != nil || !ok || record.Data[agentapi.FormationStateKey] != string(agentapi.FormationOpen) {
		return err
	}
	bound := slices.ContainsFunc(j.cluster.PVCs(), func(c corev1.PersistentVolumeClaim) bool { return c.Status.Phase == corev1.ClaimBound })
	if bound || j.cluster.Read("zk", &appsv1.StatefulSet{}) || j.cluster.Read(workload.MembersName("zk"), &corev1.ConfigMap{}) {
		j.violated("a formation record was opened beside remains of an ensemble")
	}
	return nil
}

// checkReplicas checks the replica count of a StatefulSet that is applied.
func (j *Invariants) checkReplicas(set *appsv1ac.StatefulSetApplyConfiguration, do func() error) error {
	j.cluster.Helper()
	j.checkUpdateStrategy(set)
	var before appsv1.StatefulSet
	existed := j.cluster.Read(*set.Name, &before)
	if err := do(); err != nil {
		return err
	}
	e, truth, size, group := j.spec(), j.cluster.Servers.Membership(), *set.Spec.Replicas, plan.Voters
	if *set.Name == workload.ObserversName("zk") {
		group = plan.Observers
	}
	if j.cluster.Servers.awaitsGeneration(j.cluster.Context()) {
		return nil // the servers judge each Pod that is made then
	}
	locksFirst := existed && *before.Spec.Replicas == 0 && size == 0 && workload.WantsClientTLS(e)
	if e.Spec.Mode == v1alpha1.ModeStop || locksFirst {
		return nil
	}
	for _, s := range truth.Servers {
		ours := strings.Contains(s.Addresses[0].Host, "."+workload.ServersServiceName("zk")+".")
		if ours && inGroup(e, group, s.ID) && s.ID >= state.ServerID(e, group, size) {
			j.violated("%s has %d replicas, too few for server %d, which is a member", *set.Name, size, s.ID)
		}
	}
	var record corev1.ConfigMap
	founds := existed && *before.Spec.Replicas == 0 && truth.Voter(nobody) // nothing was ever committed that could be recorded
	if existed && !founds && size > *before.Spec.Replicas && (!j.cluster.Read(workload.MembersName("zk"), &record) ||
		record.Data[agentapi.MembershipKey] != truth.String()) {
		j.violated("%s was raised from %d to %d replicas while the members record says %q and the servers %q",
			*set.Name, *before.Spec.Replicas, size, record.Data[agentapi.MembershipKey], truth.String())
	}
	if existed && size < *before.Spec.Replicas {
		j.checkDeparted(group, size)
	}
	return nil
}

// checkUpdateStrategy checks that Kubernetes never replaces a Pod by itself: the strategy is always set, and
// RollingUpdate has a partition above every ordinal.
func (j *Invariants) checkUpdateStrategy(set *appsv1ac.StatefulSetApplyConfiguration) {
	j.cluster.Helper()
	strategy := set.Spec.UpdateStrategy
	switch {
	case strategy == nil || strategy.Type == nil:
		j.violated("%s is applied without an update strategy, which is then RollingUpdate", *set.Name)
	case *strategy.Type == appsv1.OnDeleteStatefulSetStrategyType && strategy.RollingUpdate != nil:
		j.violated("%s is applied with OnDelete and a partition, which the API server refuses", *set.Name)
	case *strategy.Type == appsv1.OnDeleteStatefulSetStrategyType:
	case strategy.RollingUpdate == nil || strategy.RollingUpdate.Partition == nil || *strategy.RollingUpdate.Partition < 1000:
		j.violated("%s is applied with RollingUpdate and a partition below an ordinal: %+v", *set.Name, strategy.RollingUpdate)
	}
}

func inGroup(e *v1alpha1.ZooKeeperEnsemble, g plan.Group, id int64) bool {
	return (id >= workload.ObserverID(e, 0)) == (g == plan.Observers)
}

// checkDeparted checks that the ensemble's own PVCs are labeled as departed before a scale-down deletes their Pods.
func (j *Invariants) checkDeparted(g plan.Group, size int32) {
	j.cluster.Helper()
	claims := j.cluster.PVCs()
	for i := range claims {
		e := &v1alpha1.ZooKeeperEnsemble{ObjectMeta: j.spec().ObjectMeta}
		c, ok := observe.ParsePVC(e, &claims[i])
		if ok && c.Group == g && c.Ordinal >= size && !c.HasDeparted() && c.BelongsTo(e) {
			j.violated("the Pod of a member that left goes, and its volume claim %s does not say so", c.Name)
		}
	}
}

// checkReconfig checks a change of the membership that an operator asked for.
func (j *Invariants) checkReconfig(before, after zkconfig.Membership) {
	j.cluster.Helper()
	var record corev1.ConfigMap
	if !j.cluster.Read(workload.MembersName("zk"), &record) || record.Data[agentapi.MembershipKey] != before.String() {
		j.violated("the membership was changed while the members record says %q and the servers said %q",
			record.Data[agentapi.MembershipKey], before.String())
	}
	if keeper, acting := j.cluster.Owner(), j.acting.Reconciler.Settings.Operator(); keeper != acting {
		j.violated("%s changed the membership of an ensemble that %s keeps", acting, keeper)
	}
	if absent := j.cluster.Servers.Absent(); len(absent) > 0 {
		j.violated("the membership was changed to %q while the voters %v were away", after.String(), absent)
	}
	left := slices.DeleteFunc(before.Voters(), func(s zkconfig.Server) bool { return after.Voter(s.ID) })
	stay := slices.DeleteFunc(before.Voters(), func(s zkconfig.Server) bool { return !after.Voter(s.ID) })
	if unproved := j.withoutWriteCheck(stay); len(after.Servers) <= len(before.Servers) && len(unproved) > 0 {
		j.violated("the membership was changed to %q, and no session through %v proved in this pass that they commit", after.String(), unproved)
	}
	for _, s := range after.Servers {
		if _, was := before.Server(s.ID); !was && j.ForbiddenImage != "" && j.cluster.Servers.image(s.ID) == j.ForbiddenImage {
			j.violated("server %d becomes a member and runs %s", s.ID, j.ForbiddenImage)
		}
	}
	down := 0
	for _, s := range left {
		if !j.cluster.Servers.IsUp(s.ID) {
			down++
		}
	}
	wanted := int(j.spec().Spec.Replicas)
	if wanted%2 == 1 && len(after.Voters())%2 == 0 && down == 0 && !j.cluster.Servers.lostZnodes() {
		j.violated("the membership was changed to an even number of voters: %q", after.String())
	}
}
