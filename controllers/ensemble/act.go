package ensemble

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/log"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// act updates the managed objects and then executes the planned step. Steps that make the ensemble safer do
// not wait for those updates: an object that the API server permanently rejects must not keep the formation
// record open or a member down. All other steps wait until every object is up to date. Optional objects are
// written last.
func (r *executorT) act(ctx context.Context, seen *observed, d plan.Decision) *outcome {
	done := &outcome{}
	if !done.note(r.recheck(ctx, seen, d)) || seen.closes(d) && !done.note(r.podsUnchanged(ctx, seen)) {
		return done
	}
	switch safe := makesSafer(d); {
	case !d.Apply:
		r.retain(ctx, seen, done)
		r.take(ctx, seen, d, done)
	case safe && !seen.needsNewest(d):
		r.take(ctx, seen, d, done)
		r.apply(ctx, seen, d, done)
	default:
		r.apply(ctx, seen, d, done)
		if ready := done.all() || safe && done.sets[d.Group]; ready && !seen.opens(d) {
			r.take(ctx, seen, d, done)
		}
	}
	if d.Apply && done.all() && d.Action != plan.Done {
		done.noteOptional(r.pruneConfigs(ctx, seen, spareConfigs))
	}
	r.applyExtras(ctx, seen, d, done)
	return done
}

// makesSafer reports whether a step makes the ensemble safer regardless of other problems, and depends only
// on the object that it changes.
func makesSafer(d plan.Decision) bool {
	switch d.Action {
	case plan.CloseFormation, plan.RecordMembers, plan.ReplacePod, plan.MarkDeparted, plan.ExpandVolumes:
		return true
	default:
		return false
	}
}

// needsNewest reports whether a step replaces a Pod and needs the StatefulSet to be up to date first. The
// replacement for an outdated Pod is created from the current StatefulSet, and a terminating StatefulSet
// creates no Pods.
func (seen *observed) needsNewest(d plan.Decision) bool {
	if d.Action != plan.ReplacePod {
		return false
	}
	set := seen.sets()[d.Group].live
	return d.PutBack || seen.member(d.Group, d.Ordinal).Revision == plan.Outdated || set != nil && kube.IsTerminating(set)
}

// opens reports whether a step recreates a Pod at the newest revision while its StatefulSet is still pinned.
// The StatefulSet controller must first observe that the pin is removed. Otherwise it would create the Pod at
// the previous revision, and the member would restart twice.
func (seen *observed) opens(d plan.Decision) bool {
	takes := d.Action == plan.RestartMember || d.Action == plan.ReplacePod && !d.PutBack
	return takes && d.Open[d.Group] && !workload.IsOpen(seen.sets()[d.Group].live)
}

// take executes the planned step and records the result.
func (r *executorT) take(ctx context.Context, seen *observed, d plan.Decision, done *outcome) {
	done.took = done.note(r.step(ctx, seen, d))
}

// actPast executes a decision, unless a dry run shows that the API server permanently rejects its step, for
// example because of a quota or policy. In that case it plans again without that step, so that one PVC or Pod
// does not block the others. The dry run precedes all writes, so a StatefulSet is never unpinned for a Pod
// that cannot be replaced.
func (r *Reconciler) actPast(ctx context.Context, seen *observed, d plan.Decision) (*observed, plan.Decision, *outcome) {
	var denied []error
	for err := r.executor().rehearse(ctx, seen, d); err != nil; err = r.executor().rehearse(ctx, seen, d) {
		denied = append(denied, err)
		if d.Action == plan.RestartMember {
			d = seen.facts.Without(d) // a rolling update must keep its order
			break
		}
		seen = seen.withRefusal(d, errors.Is(err, errNoAnswer) || strings.Contains(err.Error(), "failed calling webhook"))
		d = r.observer().decide(ctx, seen)
	}
	done := r.executor().act(ctx, seen, d)
	for _, err := range denied {
		done.noteOnce(err)
	}
	return seen, d, done
}

// rehearse dry-runs a step that changes a Pod or PVC or starts a new incarnation. It returns an error if the
// API server rejects the step permanently or times out. Other errors surface when the step is executed.
func (r *executorT) rehearse(ctx context.Context, seen *observed, d plan.Decision) error {
	switch d.Action {
	case plan.ReplacePod, plan.RestartMember, plan.ExpandVolumes, plan.DeleteVolumes:
	case plan.BeginLife:
		return r.dry().rehearseLife(log.IntoContext(ctx, logr.Discard()), seen)
	default:
		return nil
	}
	err := answeredBy(ctx, time.Now().Add(answerTimeout), func(ctx context.Context) error {
		return r.dry().step(log.IntoContext(ctx, logr.Discard()), seen, d)
	})
	if errors.Is(err, errNoAnswer) {
		return err
	}
	if _, some := errors.AsType[partly](err); some || !isRefused(err) {
		return nil
	}
	return err
}

// answerTimeout is the timeout for requests that are not essential to a reconcile.
const answerTimeout = 3 * time.Second

// errNoAnswer indicates that a request to the API server timed out.
var errNoAnswer = errors.New("the API server gives no answer")

// answeredBy runs a request with a deadline and returns [errNoAnswer] if the deadline is exceeded.
func answeredBy(ctx context.Context, deadline time.Time, request func(context.Context) error) error {
	limited, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	err := request(limited)
	if err != nil && limited.Err() != nil && ctx.Err() == nil {
		return fmt.Errorf("%w in time, as where a webhook hangs: %w", errNoAnswer, err)
	}
	return err
}

// isRefused reports whether the API server or an admission policy rejected a change and would reject a retry.
func isRefused(err error) bool {
	_, answers := errors.AsType[*apierrors.StatusError](err)
	switch {
	case kube.IsReverted(err):
		return true
	case !answers || lookAgain(err) || apierrors.IsTimeout(err) || apierrors.IsServerTimeout(err) || apierrors.IsServiceUnavailable(err):
		return false
	default:
		return !lacksDryRun(err)
	}
}

// lacksDryRun reports whether a webhook with side effects rejected a dry run. The real write may still
// succeed.
func lacksDryRun(err error) bool { return strings.Contains(err.Error(), "does not support dry run") }

// withRefusal returns a copy of the snapshot in which the step is marked as rejected by the API server. A
// rejection that is not specific to one member, such as a failing webhook, is applied to all members, because
// trying each of them would fail too.
func (seen *observed) withRefusal(d plan.Decision, all bool) *observed {
	var refused [2]plan.Set
	refused[d.Group] = plan.SetOf(d.Ordinal)
	if all {
		refused = [2]plan.Set{plan.Voters: plan.UpTo(v1alpha1.MaxReplicas), plan.Observers: plan.UpTo(v1alpha1.MaxObservers)}
	}
	other := *seen
	f := &other.facts
	switch d.Action {
	case plan.BeginLife:
		f.Life.Refused = true
	case plan.ExpandVolumes:
		for g := range f.Groups {
			f.Groups[g].ExpansionRefused |= refused[g]
		}
	case plan.DeleteVolumes:
		for g := range f.Groups {
			f.Groups[g].DeletionRefused |= refused[g]
		}
	default:
		f.Members = slices.Clone(f.Members)
		for i := range f.Members {
			m := &f.Members[i]
			m.Kept = m.Kept || refused[m.Group].Has(m.Ordinal)
		}
	}
	return &other
}

// step executes the action of a decision.
func (r *executorT) step(ctx context.Context, seen *observed, d plan.Decision) error {
	switch d.Action {
	case plan.Wait, plan.Grow, plan.Shrink:
		return nil // replica counts are applied with the other objects
	case plan.Done:
		return r.pruneConfigs(ctx, seen, 0)
	case plan.OpenFormation:
		return r.openFormation(ctx, seen)
	case plan.CloseFormation:
		return r.closeFormation(ctx, seen)
	case plan.BeginLife:
		return r.beginLife(ctx, seen, d)
	case plan.RecordMembers:
		return r.recordMembers(ctx, seen)
	case plan.ReplacePod, plan.RestartMember:
		return r.restart(ctx, seen, seen.member(d.Group, d.Ordinal))
	case plan.HandOver, plan.AddMembers, plan.RemoveMembers, plan.UnlistClientPorts, plan.RewriteServerLines:
		return r.reconfigure(ctx, seen, d)
	case plan.MarkDeparted:
		return r.markDeparted(ctx, seen, d)
	case plan.DeleteVolumes:
		return r.deleteVolumes(ctx, seen, d)
	case plan.ExpandVolumes:
		return r.expandVolumes(ctx, seen, d)
	default:
		return fmt.Errorf("no action for the step %s", d.Action)
	}
}

// recheck reads the objects that a step depends on directly from the API server, because a user may have
// changed them while the members were being queried.
func (r *executorT) recheck(ctx context.Context, seen *observed, d plan.Decision) error {
	if d.Action == plan.Wait || d.Action == plan.Done {
		return nil
	}
	if err := r.Owner.specUnchanged(ctx, seen.ensemble); err != nil {
		return err
	}
	if err := r.Owner.keeperUnchanged(ctx, seen.ensemble); err != nil {
		return err
	}
	switch d.Action {
	case plan.Shrink, plan.RestartMember, plan.ReplacePod:
		return r.claimsUnchanged(ctx, seen)
	case plan.BeginLife:
		return r.wishUnchanged(ctx, seen)
	default:
		return nil
	}
}

// specUnchanged verifies with an uncached read that the spec has not changed. Querying the members takes
// seconds, and a change that was reverted in the meantime must not be carried out.
func (r *ownerT) specUnchanged(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) error {
	now := &v1alpha1.ZooKeeperEnsemble{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(e), now); err != nil {
		return err
	}
	if now.UID != e.UID || now.Generation != e.Generation || now.DeletionTimestamp != nil {
		return fmt.Errorf("ZooKeeperEnsemble %s: %w", e.Name, errChanged)
	}
	return nil
}

// openFormation creates the formation record. The record either allows members with empty disks to vote or,
// for a restore, allows none to vote and names the server that receives the backup. It uses create rather
// than update, so if two operators race, one of them fails.
func (r *executorT) openFormation(ctx context.Context, seen *observed) error {
	in := seen.input
	if seen.facts.FromBackup {
		return r.createFormation(ctx, seen, workload.BackupRecord(in))
	}
	return r.createFormation(ctx, seen, workload.FormationRecord(seen.ensemble, agentapi.FormationOpen, workload.FormationMembership(in)))
}

// closeFormation permanently closes the formation record, or writes a closed one if it is missing or
// unreadable. The same write adopts a record that has no owner. If the ensemble was bootstrapped from a
// backup, the servers that now have the data are recorded as the initial servers.
func (r *executorT) closeFormation(ctx context.Context, seen *observed) error {
	if seen.formation == nil {
		return r.createFormation(ctx, seen, r.closedRecord(seen))
	}
	closed := seen.formation.DeepCopy()
	switch {
	case seen.formationUnreadable != nil:
		closed.Data = r.closedRecord(seen).Data
	case seen.facts.FromBackup:
		closed.Data = seen.recordOfMembers().Data
		if uid := seen.restoreUID(); uid != "" {
			closed.Data[restoreKey] = uid
		}
	}
	closed.Data[agentapi.FormationStateKey] = string(agentapi.FormationClosed)
	setOwner(seen.ensemble, closed)
	return r.Change(ctx, seen.formation, closed)
}

// closedRecord returns a replacement for a lost formation record. It never allows an empty disk to vote.
func (r *executorT) closedRecord(seen *observed) *corev1.ConfigMap {
	record := seen.recordOfMembers()
	switch {
	case !seen.stillRestoring():
	case seen.life == 0:
		return workload.BackupRecord(seen.input)
	default:
		record.Data[agentapi.FormationDataKey] = agentapi.FormationBackup
	}
	return record
}

// recordOfMembers returns a closed formation record whose initial servers are those in the members record.
func (seen *observed) recordOfMembers() *corev1.ConfigMap {
	return workload.InLife(workload.FormationRecord(seen.ensemble, agentapi.FormationClosed, seen.recorded), seen.life)
}

// createFormation creates the formation record. As the first object of an ensemble, it also records the
// owning operator and the defaults.
func (r *executorT) createFormation(ctx context.Context, seen *observed, record *corev1.ConfigMap) error {
	record.Annotations = seen.input.Defaults.Annotations()
	metav1.SetMetaDataAnnotation(&record.ObjectMeta, v1alpha1.AnnotationOperator, r.Owner.Name)
	return r.createRecord(ctx, record)
}

// recordMembers writes the committed membership to the members record.
func (r *executorT) recordMembers(ctx context.Context, seen *observed) error {
	record, was := workload.InLife(workload.MembersRecord(seen.ensemble, seen.committed), seen.life), cmp.Or(seen.record, seen.earlierRecord)
	if was == nil {
		return r.createRecord(ctx, record)
	}
	changed := was.DeepCopy()
	changed.Data = record.Data
	return r.Change(ctx, was, changed)
}

// createRecord creates a record ConfigMap that does not exist yet.
func (r *executorT) createRecord(ctx context.Context, record *corev1.ConfigMap) error {
	return kube.Refused(kube.KindOf(record), record.Name, r.Create(ctx, record))
}

// restart removes a member's Pod so that the StatefulSet recreates it. No other function removes Pods.
//
// A member that may be serving is evicted, so that the PodDisruptionBudget counts the disruption and a drain,
// a user or a stale cache cannot take down a second member. A member that is known to be down is deleted,
// because an exhausted PDB would reject its eviction forever. The resource version precondition makes the
// deletion fail if the Pod has changed since it was evaluated.
func (r *executorT) restart(ctx context.Context, seen *observed, m *observedMember) error {
	if m.Health == plan.Down {
		return kube.Refused(kube.KindOf(m.pod), m.pod.Name, r.Delete(ctx, m.pod, client.Preconditions{
			UID:             new(m.pod.UID),
			ResourceVersion: new(m.pod.ResourceVersion),
		}))
	}
	if err := r.podsRunning(ctx, seen, m.Group); err != nil {
		return err
	}
	return kube.Refused(kube.KindOf(m.pod), m.pod.Name, r.SubResource("eviction").Create(ctx, m.pod, &policyv1.Eviction{
		ObjectMeta:    metav1.ObjectMeta{Name: m.pod.Name, Namespace: m.pod.Namespace},
		DeleteOptions: &metav1.DeleteOptions{Preconditions: metav1.NewUIDPreconditions(string(m.pod.UID))},
	}))
}

// errChanged indicates that an object changed after the step was planned.
var errChanged = errors.New("changed since the step was decided")

// podsRunning verifies with an uncached read that no Pod is terminating or was replaced since it was queried.
// For an ensemble without a PDB this is the only safeguard. Pods of removed members are ignored, because one
// that is stuck terminating on a lost node would block all other restarts.
func (r *executorT) podsRunning(ctx context.Context, seen *observed, taken plan.Group) error {
	return r.compareLive(ctx, seen, func(m *observedMember, now *corev1.Pod) bool {
		beside := taken == plan.Voters && m.Group == plan.Observers // the quorum does not depend on observers
		return beside || !seen.facts.Wanted(&m.Member) || now != nil && !kube.IsTerminating(now)
	})
}

// compareLive compares each Pod in the snapshot with the Pod of the same UID on the API server (nil if there
// is none). It returns [errChanged] if any differs, because the step was then planned on stale data.
func (r *executorT) compareLive(ctx context.Context, seen *observed, same func(was *observedMember, now *corev1.Pod) bool) error {
	pods, err := livePods(ctx, r.Live, seen.ensemble)
	if err != nil {
		return err
	}
	now := map[types.UID]*corev1.Pod{}
	for i := range pods {
		now[pods[i].UID] = &pods[i]
	}
	if seen.any(func(m *observedMember) bool { return m.pod != nil && !same(m, now[m.pod.UID]) }) {
		return fmt.Errorf("a Pod: %w", errChanged)
	}
	return nil
}

// reconfigure sends a reconfig request to the leader. The request fails if the committed configuration has
// changed since the step was planned. The next reconcile checks the result regardless of the response.
func (r *executorT) reconfigure(ctx context.Context, seen *observed, d plan.Decision) error {
	change := zkclient.Change{Version: seen.committed.Version}
	switch ordinals := slices.Collect(d.Members.All()); d.Action {
	case plan.AddMembers:
		change.Joining = workload.JoiningServers(seen.input, d.Group == plan.Observers, ordinals)
		if !seen.committed.ListsClientPorts() {
			change.Joining = zkconfig.Membership{Servers: change.Joining}.WithoutClientPorts().Servers
		}
	case plan.UnlistClientPorts:
		change.Joining = seen.committed.WithoutClientPorts().Servers
	case plan.RewriteServerLines:
		if change.Joining = workload.WithClientPorts(seen.committed); seen.input.OmitClientPorts {
			change.Joining = seen.committed.WithoutClientPorts().Servers
		}
	case plan.RemoveMembers:
		for _, ordinal := range ordinals {
			change.Leaving = append(change.Leaving, idOf(seen.ensemble, d.Group, ordinal))
		}
	default:
		change.Joining = []zkconfig.Server{handedOver(seen.committed, idOf(seen.ensemble, d.Group, d.Ordinal))}
	}
	if seen.superuser == nil {
		return errNoSuperuser
	}
	_, err := r.Members.ThroughTunnels(seen.password()).Reconfig(ctx, seen.leader().target().ClientAddr, seen.password(), change)
	if err != nil {
		return fmt.Errorf("%w: %w", errReconfig, err)
	}
	return nil
}

// errNoSuperuser indicates that the superuser Secret was missing and has only just been recreated.
var errNoSuperuser = errors.New("the Secret of the super user was not there")

// errReconfig marks an error as coming from the ZooKeeper servers rather than the API server.
var errReconfig = errors.New("change the membership")

// handedOver returns the server entry with its quorum port switched to the alternate one. A leader whose own
// quorum address changes gives up leadership but remains a voter.
func handedOver(committed zkconfig.Membership, id int64) zkconfig.Server {
	server, _ := committed.Server(id)
	server.Addresses = slices.Clone(server.Addresses)
	for i := range server.Addresses {
		if a := &server.Addresses[i]; a.QuorumPort == int(v1alpha1.HandoverQuorumPort) {
			a.QuorumPort = int(v1alpha1.QuorumPort)
		} else {
			a.QuorumPort = int(v1alpha1.HandoverQuorumPort)
		}
	}
	return server
}

// spareConfigs is the number of unused configuration ConfigMaps that are kept until the ensemble matches its
// spec. The limit is needed because an ensemble that is paused or awaiting approval can accumulate any number
// of them, each up to a megabyte in size.
const spareConfigs = 3

// pruneConfigs deletes configuration ConfigMaps that no Pod uses, except for the given number of the newest.
// A configuration that is needed again is recreated from the spec.
func (r *executorT) pruneConfigs(ctx context.Context, seen *observed, spare int) error {
	used := seen.usedConfigs()
	if newest := seen.wanted.ConfigMap; newest != nil { // otherwise the StatefulSet already references it
		used[*newest.Name] = true
	}
	configs := &corev1.ConfigMapList{}
	err := r.List(ctx, configs, client.InNamespace(seen.ensemble.Namespace),
		client.MatchingLabels(workload.Labels(seen.ensemble.Name)), client.UnsafeDisableDeepCopy)
	if err != nil {
		return err
	}
	unused := slices.DeleteFunc(configs.Items, func(c corev1.ConfigMap) bool {
		return used[c.Name] || kube.IsTerminating(&c) || !isOurs(seen.ensemble, &c) || !strings.HasPrefix(c.Name, workload.ConfigName(seen.ensemble.Name, ""))
	})
	slices.SortFunc(unused, func(a, b corev1.ConfigMap) int {
		return cmp.Or(b.CreationTimestamp.Compare(a.CreationTimestamp.Time), cmp.Compare(a.Name, b.Name))
	})
	for i := min(spare, len(unused)); i < len(unused); i++ {
		c := &unused[i]
		if err := r.Delete(ctx, c, client.Preconditions{UID: new(c.UID)}); client.IgnoreNotFound(err) != nil {
			return kube.Refused(kube.KindOf(c), c.Name, err)
		}
	}
	return nil
}
