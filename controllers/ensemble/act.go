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

// act brings the ordinary objects up to date, then takes the one step that was
// decided. What makes things safer waits for none of them: an object that the API
// server refuses permanently must not keep a formation open, or a member down. Every
// other step waits until all is as it should be. The extras come last.
func (r *Reconciler) act(ctx context.Context, seen *observed, d plan.Decision) *outcome {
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

// makesSafer reports whether a step makes an ensemble safer, whatever else is
// wrong with it, and rests on no other object than its own.
func makesSafer(d plan.Decision) bool {
	switch d.Action {
	case plan.CloseFormation, plan.RecordMembers, plan.ReplacePod, plan.MarkDeparted, plan.ExpandVolumes:
		return true
	default:
		return false
	}
}

// needsNewest reports whether a step replaces a Pod because it is outdated. The
// next one is made from the StatefulSet as it is, so that this has to be as
// specified first. One that is being deleted makes none.
func (seen *observed) needsNewest(d plan.Decision) bool {
	if d.Action != plan.ReplacePod {
		return false
	}
	set := seen.sets()[d.Group].live
	return d.PutBack || seen.member(d.Group, d.Ordinal).Revision == plan.Outdated || set != nil && kube.IsTerminating(set)
}

// opens reports whether a Pod is to be made anew with the newest revision by a
// StatefulSet that was held until now. Its controller has to see first that it is
// open: it would make the Pod with the revision before, and the member would be
// restarted twice.
func (seen *observed) opens(d plan.Decision) bool {
	takes := d.Action == plan.RestartMember || d.Action == plan.ReplacePod && !d.PutBack
	return takes && d.Open[d.Group] && !workload.IsOpen(seen.sets()[d.Group].live)
}

// take takes the one step.
func (r *Reconciler) take(ctx context.Context, seen *observed, d plan.Decision, done *outcome) {
	done.took = done.note(r.step(ctx, seen, d))
}

// actPast acts on a decision, unless a dry run shows that the API server refuses its step permanently,
// as by a quota or a policy. Then it acts on what is decided without that step, so that one
// volume or Pod blocks no other. The dry run comes before any write: no StatefulSet is opened
// for a Pod that cannot be replaced.
func (r *Reconciler) actPast(ctx context.Context, seen *observed, d plan.Decision) (*observed, plan.Decision, *outcome) {
	var denied []error
	for err := r.rehearse(ctx, seen, d); err != nil; err = r.rehearse(ctx, seen, d) {
		denied = append(denied, err)
		if d.Action == plan.RestartMember {
			d = seen.facts.Without(d) // a roll keeps its order
			break
		}
		seen = seen.withRefusal(d, errors.Is(err, errNoAnswer) || strings.Contains(err.Error(), "failed calling webhook"))
		d = r.decide(ctx, seen)
	}
	done := r.act(ctx, seen, d)
	for _, err := range denied {
		done.noteOnce(err)
	}
	return seen, d, done
}

// rehearse returns why the API server refuses permanently to have a Pod or a volume changed, or what
// a new life needs, or that it gives no answer in time. Whatever else is wrong shows when the step is taken.
func (r *Reconciler) rehearse(ctx context.Context, seen *observed, d plan.Decision) error {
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

// dry is a reconciler whose writes are not stored.
func (r *Reconciler) dry() *Reconciler {
	return &Reconciler{Client: kube.Client{Client: client.NewDryRunClient(r.Client.Client), Live: r.Live}, Settings: r.Settings}
}

// answerTimeout bounds requests that the pass can do without.
const answerTimeout = 3 * time.Second

var errNoAnswer = errors.New("the API server gives no answer")

// answeredBy makes a request, and fails with errNoAnswer where it takes too long.
func answeredBy(ctx context.Context, deadline time.Time, request func(context.Context) error) error {
	limited, cancel := context.WithDeadline(ctx, deadline)
	defer cancel()
	err := request(limited)
	if err != nil && limited.Err() != nil && ctx.Err() == nil {
		return fmt.Errorf("%w in time, as where a webhook hangs: %w", errNoAnswer, err)
	}
	return err
}

// isRefused reports whether the API server or a policy answers that it does not make a change, and
// would say so again.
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

// lacksDryRun reports whether a webhook with side effects has turned a dry run away, which says nothing of the write.
func lacksDryRun(err error) bool { return strings.Contains(err.Error(), "does not support dry run") }

// withRefusal is a copy of the observation with one more fact: the API server refuses a step.
// A refusal that is about no member in particular, as that of a failing webhook, holds for all
// of them: each would be asked in vain.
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

func (r *Reconciler) step(ctx context.Context, seen *observed, d plan.Decision) error {
	switch d.Action {
	case plan.Wait, plan.Grow, plan.Shrink:
		return nil // sizes are applied with everything else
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

// recheck reads from the API server itself what people may have changed while the
// members answered, as far as a step rests on it.
func (r *Reconciler) recheck(ctx context.Context, seen *observed, d plan.Decision) error {
	if d.Action == plan.Wait || d.Action == plan.Done {
		return nil
	}
	if err := r.specUnchanged(ctx, seen.ensemble); err != nil {
		return err
	}
	if err := r.keeperUnchanged(ctx, seen.ensemble); err != nil {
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

// specUnchanged reads the specification from the API server itself: members take
// seconds to answer, and a change that was withdrawn meanwhile is not carried out.
func (r *Reconciler) specUnchanged(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) error {
	now := &v1alpha1.ZooKeeperEnsemble{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(e), now); err != nil {
		return err
	}
	if now.UID != e.UID || now.Generation != e.Generation || now.DeletionTimestamp != nil {
		return fmt.Errorf("ZooKeeperEnsemble %s: %w", e.Name, errChanged)
	}
	return nil
}

// openFormation creates the record that lets blank disks vote, or one that lets none vote
// and names the server that is given a backup. It is only ever created, so of two operators
// one fails here.
func (r *Reconciler) openFormation(ctx context.Context, seen *observed) error {
	in := seen.input
	if seen.facts.FromBackup {
		return r.createFormation(ctx, seen, workload.BackupRecord(in))
	}
	return r.createFormation(ctx, seen, workload.FormationRecord(seen.ensemble, agentapi.FormationOpen, workload.FormationMembership(in)))
}

// closeFormation closes the record permanently, or writes it closed where it is
// missing or cannot be read. One without an owner is adopted by the same write. Where the
// ensemble began with a backup, its first servers are those that have the data now.
func (r *Reconciler) closeFormation(ctx context.Context, seen *observed) error {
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

// closedRecord takes the place of a formation record that is lost. No blank disk ever votes by it.
func (r *Reconciler) closedRecord(seen *observed) *corev1.ConfigMap {
	record := seen.recordOfMembers()
	switch {
	case !seen.stillRestoring():
	case seen.life == 0:
		return workload.BackupRecord(r.input(seen))
	default:
		record.Data[agentapi.FormationDataKey] = agentapi.FormationBackup
	}
	return record
}

// recordOfMembers is a closed formation record whose first servers are those on record.
func (seen *observed) recordOfMembers() *corev1.ConfigMap {
	return workload.InLife(workload.FormationRecord(seen.ensemble, agentapi.FormationClosed, seen.recorded), seen.life)
}

// createFormation creates the formation record, the first object that an ensemble
// has: with it the operator is named that keeps it, and the defaults are recorded.
func (r *Reconciler) createFormation(ctx context.Context, seen *observed, record *corev1.ConfigMap) error {
	record.Annotations = seen.input.Defaults.Annotations()
	metav1.SetMetaDataAnnotation(&record.ObjectMeta, v1alpha1.AnnotationOperator, r.Settings.Operator())
	return r.createRecord(ctx, record)
}

// recordMembers writes down what the servers committed.
func (r *Reconciler) recordMembers(ctx context.Context, seen *observed) error {
	record, was := workload.InLife(workload.MembersRecord(seen.ensemble, seen.committed), seen.life), cmp.Or(seen.record, seen.earlierRecord)
	if was == nil {
		return r.createRecord(ctx, record)
	}
	changed := was.DeepCopy()
	changed.Data = record.Data
	return r.Change(ctx, was, changed)
}

// createRecord creates a record where there is none.
func (r *Reconciler) createRecord(ctx context.Context, record *corev1.ConfigMap) error {
	return kube.Refused(kube.KindOf(record), record.Name, r.Create(ctx, record))
}

// restart has the StatefulSet create a member's Pod anew. It is the only place
// where a Pod is taken away.
//
// A member that may be serving is evicted, so that the disruption budget books
// it and a drain, a person or a stale cache cannot take a second one. A member
// that is certainly down is deleted, since a budget without room refuses to evict
// it permanently; the resource version makes the deletion fail when anything about
// the Pod changed since it was judged.
func (r *Reconciler) restart(ctx context.Context, seen *observed, m *observedMember) error {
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

// errChanged says that an object is not as it was when the step was decided.
var errChanged = errors.New("changed since the step was decided")

// podsRunning reads the Pods from the API server itself, because an ensemble
// without a budget has no other arbiter: none of them may be going, or be
// another one than was asked. Those of members that left are nobody's concern: one
// that does not go, on a node that is lost, would keep all others from being restarted.
func (r *Reconciler) podsRunning(ctx context.Context, seen *observed, taken plan.Group) error {
	return r.compareLive(ctx, seen, func(m *observedMember, now *corev1.Pod) bool {
		beside := taken == plan.Voters && m.Group == plan.Observers // no quorum depends on it
		return beside || !seen.facts.Wanted(&m.Member) || now != nil && !kube.IsTerminating(now)
	})
}

// compareLive compares each Pod that was seen with the one of the same UID that the
// API server has now, nil where it has none. Where one is not the same, the step was
// decided on something else.
func (r *Reconciler) compareLive(ctx context.Context, seen *observed, same func(was *observedMember, now *corev1.Pod) bool) error {
	pods, err := r.livePods(ctx, seen.ensemble)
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

// livePods reads the Pods of all members from the API server itself.
func (r *Reconciler) livePods(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) ([]corev1.Pod, error) {
	pods := &corev1.PodList{}
	err := r.Live.List(ctx, pods, client.InNamespace(e.Namespace), client.MatchingLabels(workload.EnsembleSelector(e.Name)))
	return pods.Items, err
}

// reconfigure asks the leader to change the committed configuration, unless it
// is no longer the one that the step was decided on. The next pass looks what
// came of it, whatever the answer.
func (r *Reconciler) reconfigure(ctx context.Context, seen *observed, d plan.Decision) error {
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
	_, err := r.servers(seen).Reconfig(ctx, seen.leader().target().ClientAddr, seen.password(), change)
	if err != nil {
		return fmt.Errorf("%w: %w", errReconfig, err)
	}
	return nil
}

// errNoSuperuser says that the Secret was only just made again.
var errNoSuperuser = errors.New("the Secret of the super user was not there")

// errReconfig says that it was the servers who refused a step, and not the API
// server.
var errReconfig = errors.New("change the membership")

// handedOver is a server with its other quorum port. A leader whose own quorum
// address changes stays a voter and has another one lead.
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

// spareConfigs is how many configurations that no Pod runs with stay until everything is
// as specified. An ensemble that is paused, or waits for an approval, may be given any
// number of them, and each can have a megabyte.
const spareConfigs = 3

// pruneConfigs deletes the configurations that no Pod runs with any more, but for some of
// the newest. One that is wanted again is made anew from the specification.
func (r *Reconciler) pruneConfigs(ctx context.Context, seen *observed, spare int) error {
	used := seen.usedConfigs()
	if newest := seen.wanted.ConfigMap; newest != nil { // else the StatefulSet has it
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
