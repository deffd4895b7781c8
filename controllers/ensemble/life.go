package ensemble

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// findLife finds the life of the ensemble: the latest that a record or a template tells of. The claims
// tell it to an ensemble that is created again on them. A members record of an earlier life names nobody
// who is a member now, and counts as missing.
func (seen *observed) findLife() {
	seen.life = max(lifeOf(seen.formation), lifeOf(seen.record))
	for _, set := range seen.sets() {
		if set.live != nil {
			seen.life = max(seen.life, workload.LifeOf(&set.live.Spec.Template.Spec))
		}
	}
	if seen.formation == nil && seen.statefulSet == nil {
		for _, c := range seen.claims {
			seen.life = max(seen.life, workload.LifeOfClaim(&c.ObjectMeta))
		}
	}
	if seen.record != nil && lifeOf(seen.record) < seen.life {
		seen.record, seen.earlierRecord = nil, seen.record
	}
}

// hasData reports whether the ensemble has served in any life, to whose data it may go back.
func (seen *observed) hasData() bool { return seen.record != nil || seen.earlierRecord != nil }

// lifeOf is the life of a record, which may be nil. One that cannot be read is of the first.
func lifeOf(record *corev1.ConfigMap) agentapi.Life {
	if record == nil {
		return 0
	}
	life, _ := agentapi.ParseLife(record.Data[agentapi.LifeKey])
	return life
}

// idleness remembers the first and the latest look that found nobody serving. The condition Available cannot
// tell: it changes between False and Unknown while members crash.
type idleness struct {
	memory[struct{ first, latest time.Time }]
}

// blindAfter is the longest time between two looks of an operator that is not kept from looking.
const blindAfter = passDeadline + whileSettled

// lasts takes note of a look at the members, and returns for how long nobody has served. A member that cannot
// be reached may serve, so such a look proves nothing, and the count begins anew after a time without proof.
func (i *idleness) lasts(seen *observed, now time.Time) time.Duration {
	switch {
	case seen.serves():
		i.forget(seen.ensemble.UID)
		return 0
	case seen.any(func(m *observedMember) bool { return m.Health == plan.Unknown && m.Pod != plan.NoPod }):
		return 0
	}
	looks, known := i.recall(seen.ensemble.UID)
	if !known || now.Sub(looks.latest) > blindAfter {
		looks.first = now
	}
	looks.latest = now
	i.note(seen.ensemble.UID, looks)
	return now.Sub(looks.first)
}

// serves reports whether any member says that it serves clients.
func (seen *observed) serves() bool {
	return seen.any(func(m *observedMember) bool { return m.Health.Serves() })
}

// observeLife finds whether an earlier life has to end, what the disks hold, and what a person asks for.
func (r *Reconciler) observeLife(ctx context.Context, seen *observed) (err error) {
	seen.facts.Life.Outage = r.idleness.lasts(seen, time.Now()) > seen.downAfter()
	seen.observeDisks()
	seen.observeRecovery()
	if seen.life > 0 && seen.record == nil {
		seen.facts.Life.Ends, err = r.earlierLifeRemains(ctx, seen)
	}
	return err
}

// earlierLifeRemains reports whether a Pod of an earlier life exists, by a live read, or can be made. A
// StatefulSet makes Pods from a new template only once it has seen it without any.
func (r *Reconciler) earlierLifeRemains(ctx context.Context, seen *observed) (bool, error) {
	makesEarlier := func(set *appsv1.StatefulSet) bool {
		return set != nil && (workload.LifeOf(&set.Spec.Template.Spec) < seen.life || *set.Spec.Replicas == 0 && !rolledOut(set))
	}
	groups := &seen.facts.Groups
	observers := groups[plan.Voters].Live == 0 && (groups[plan.Observers].Live > 0 || makesEarlier(seen.observers))
	if makesEarlier(seen.statefulSet) || observers {
		return true, nil
	}
	pods, err := r.livePods(ctx, seen.ensemble)
	return slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return seen.isEarlier(&pod) }), err
}

// isEarlier reports whether a Pod is that of a member in an earlier life.
func (seen *observed) isEarlier(pod *corev1.Pod) bool {
	name := seen.ensemble.Name
	return (wasMadeBy(name, pod) || wasMadeBy(workload.ObserversName(name), pod)) && workload.LifeOf(&pod.Spec) < seen.life
}

// observeDisks reads off the agents' answers, and the claims, who has which data.
func (seen *observed) observeDisks() {
	l := &seen.facts.Life
	var newest zkfiles.Zxid
	for i := range seen.members {
		m := &seen.members[i]
		if m.Group == plan.Voters && m.report.Agent == nil {
			l.Silent = l.Silent.With(m.Ordinal)
		}
		last, holds := m.lastZxid()
		switch {
		case holds:
			seen.noteList(m)
			if last > newest {
				newest, l.Newest = last, [2]plan.Set{}
			}
			if last == newest {
				l.Newest[m.Group] = l.Newest[m.Group].With(m.Ordinal)
			}
		case !seen.holdsNothing(m):
			continue
		case m.Group == plan.Voters:
			l.Empty = l.Empty.With(m.Ordinal)
		}
		l.Told[m.Group] = l.Told[m.Group].With(m.Ordinal)
	}
	for _, list := range l.Lists { // of an ensemble that was created again on too few volumes
		for ordinal := range list.Voters.All() {
			if seen.member(plan.Voters, ordinal) == nil && !seen.hasVolume(plan.Voters, ordinal) {
				l.Empty = l.Empty.With(ordinal)
			}
		}
	}
}

// disk is what the agent says of the volumes of a member whose server serves nobody, nil where nothing is known.
func (m *observedMember) disk() *agentapi.Disk {
	if m.report.Agent == nil || m.report.Serving || !m.answers() {
		return nil
	}
	return m.report.Agent.Disk
}

// lastZxid is where the disk of such a member ends, and whether it is known to hold any data.
func (m *observedMember) lastZxid() (zkfiles.Zxid, bool) {
	disk := m.disk()
	if disk == nil || disk.Problem != "" {
		return 0, false
	}
	last, err := zkfiles.ParseZxid(disk.Last)
	return last, err == nil
}

// holdsNothing reports whether a member certainly has no data and no vote: its agent says so, or it has
// neither a volume nor a node.
func (seen *observed) holdsNothing(m *observedMember) bool {
	if disk := m.disk(); disk != nil {
		return disk.Last == "" && disk.Problem == "" && !m.report.Agent.Granted
	}
	return (m.pod == nil || m.pod.Spec.NodeName == "") && !seen.hasVolume(m.Group, m.Ordinal)
}

// hasVolume reports whether a claim of a member's name has a volume, whoever it belongs to, or is
// about to get one with data, as from a snapshot.
func (seen *observed) hasVolume(g plan.Group, ordinal int32) bool {
	return seen.facts.Groups[g].Blocked.Has(ordinal) || slices.ContainsFunc(seen.memberClaims(), func(c claim) bool {
		return c.group == g && c.ordinal == ordinal && c.volume == workload.DataVolume && (!c.neverBound() || c.namesItsData())
	})
}

// noteList notes by which list a server with data would vote.
func (seen *observed) noteList(m *observedMember) {
	l, disk := &seen.facts.Life, m.disk()
	switch {
	case m.Group != plan.Voters:
	case disk.Earlier:
		l.Earlier = l.Earlier.With(m.Ordinal)
	case slices.Contains(disk.Voters, m.id):
		list := plan.Membership{Version: m.configVersion()}
		for _, id := range disk.Voters {
			if ordinal := id - workload.VoterID(seen.ensemble, 0); ordinal >= 0 && ordinal < v1alpha1.MaxReplicas {
				list.Voters = list.Voters.With(int32(ordinal))
			} else {
				list.ForeignVoters++
			}
		}
		l.Lists = append(l.Lists, list)
	}
}

// beginLife records a new life. The record is changed only as it was read, so of two operators one fails.
func (r *Reconciler) beginLife(ctx context.Context, seen *observed, d plan.Decision) error {
	known, survivor := max(zkfiles.Zxid(seen.life)<<32, zkfiles.Zxid(seen.recorded.Version)), ""
	if d.Reason == plan.RecoveryBegins {
		last, _ := seen.member(plan.Voters, d.Ordinal).lastZxid()
		known, survivor = max(known, last), last.String()
	}
	first, err := zkfiles.NewLife(known, time.Now())
	if err != nil {
		return err
	}
	in := seen.input
	in.Life = agentapi.Life(first.Epoch())
	begun := seen.formation.DeepCopy()
	begun.Data = workload.LifeRecord(in, d.Ordinal, survivor).Data
	if d.Reason == plan.RestoreBegins {
		if err := cmp.Or(noteRestore(begun.Data, seen.restore), r.restoreUnchanged(ctx, seen.restore)); err != nil {
			return err
		}
	}
	return r.Change(ctx, seen.formation, begun)
}

// rehearseLife makes the writes that follow the record of a new life, with a client that stores nothing. It returns
// those that are refused. No voter joins while one is, so an ensemble that serves would be stopped for good.
func (r *Reconciler) rehearseLife(ctx context.Context, seen *observed) (err error) {
	next := *seen
	next.life++
	next.input.Life, next.input.Spreads = next.life, true
	next.managed, next.versions = nil, nil
	if len(next.terminatingObjects) > 0 {
		return kube.Terminating(next.terminatingObjects[0])
	}
	next.input.Defaults = next.defaults(next.input)
	if next.wanted, err = workload.Build(next.input); err != nil {
		return err
	}
	if err := r.findManaged(ctx, &next); err != nil {
		return err
	}
	// The StatefulSets come first: time may run out, and without them no life gets anywhere.
	writes := []func(context.Context, *outcome){func(ctx context.Context, done *outcome) { r.applySets(ctx, &next, plan.Decision{}, done) }}
	for _, o := range next.managed {
		writes = append(writes, func(ctx context.Context, done *outcome) { done.note(r.applyOne(ctx, next.ensemble, o, done)) })
	}
	writes = append(writes, func(ctx context.Context, done *outcome) { r.syncClaims(ctx, &next, done) })
	return tryWrites(ctx, writes, seen.facts.MayServe())
}

// tryWrites makes dry runs, within a part of the time that the pass has. A write that fails for a moment, or
// gets no answer, may yet succeed or be refused. It holds back only a life that has a service to lose.
func tryWrites(ctx context.Context, writes []func(context.Context, *outcome), mayServe bool) error {
	patience, holdsBack := answerTimeout, isRefused
	if mayServe {
		patience, holdsBack = passDeadline/3, func(err error) bool { return !lacksDryRun(err) }
	}
	done := &outcome{}
	err := answeredBy(ctx, time.Now().Add(patience), func(ctx context.Context) error {
		for _, write := range writes {
			write(ctx, done)
		}
		return cmp.Or(done.refused...)
	})
	if mayServe && errors.Is(err, errNoAnswer) {
		return err
	}
	return kube.Join(slices.DeleteFunc(done.refused, func(err error) bool { return !holdsBack(err) })...)
}

// wishUnchanged reads from the API server itself whether a person still asks for a new life.
func (r *Reconciler) wishUnchanged(ctx context.Context, seen *observed) error {
	now := &v1alpha1.ZooKeeperEnsemble{}
	if err := r.Live.Get(ctx, client.ObjectKeyFromObject(seen.ensemble), now); err != nil {
		return err
	}
	if key := v1alpha1.AnnotationRecoverFrom; now.Annotations[key] != seen.ensemble.Annotations[key] {
		return fmt.Errorf("the annotation %s: %w", key, errChanged)
	}
	if err := r.podsUnchanged(ctx, seen); err != nil {
		return err
	}
	return r.claimsUnchanged(ctx, seen)
}

// ordinalsOf writes ordinals with dots between them.
func ordinalsOf(set plan.Set) (text string) {
	for ordinal := range set.All() {
		if text != "" {
			text += "."
		}
		text += strconv.Itoa(int(ordinal))
	}
	return text
}
