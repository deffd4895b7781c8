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

// findLife determines the ensemble's incarnation: the highest one found in a record or Pod template. An
// ensemble that is recreated on existing PVCs takes it from the PVCs. A members record from an earlier
// incarnation lists no current member and is treated as missing.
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

// hasData reports whether the ensemble has served in any incarnation, and so has data that it may return to.
func (seen *observed) hasData() bool { return seen.record != nil || seen.earlierRecord != nil }

// lifeOf returns the incarnation of a record. A nil or unreadable record belongs to the first incarnation.
func lifeOf(record *corev1.ConfigMap) agentapi.Life {
	if record == nil {
		return 0
	}
	life, _ := agentapi.ParseLife(record.Data[agentapi.LifeKey])
	return life
}

// idleness records the first and the latest reconcile that found no member serving. The Available condition
// cannot provide this, because it alternates between False and Unknown while members crash.
type idleness struct {
	memory[struct{ first, latest time.Time }]
}

// blindAfter is the longest interval between two observations while the operator is working normally.
const blindAfter = passDeadline + whileSettled

// lasts records an observation and returns how long no member has been serving. An unreachable member may be
// serving, so an observation with one is not counted, and the duration restarts after a gap in the
// observations.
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

// serves reports whether any member reports that it is serving clients.
func (seen *observed) serves() bool {
	return seen.any(func(m *observedMember) bool { return m.Health.Serves() })
}

// observeLife determines whether an earlier incarnation must be stopped, what data the disks contain, and
// whether the user has requested a recovery.
func (r *observerT) observeLife(ctx context.Context, seen *observed) (err error) {
	seen.facts.Life.Outage = r.idleness.lasts(seen, time.Now()) > seen.downAfter()
	seen.observeDisks()
	seen.observeRecovery()
	if seen.life > 0 && seen.record == nil {
		seen.facts.Life.Ends, err = r.earlierLifeRemains(ctx, seen)
	}
	return err
}

// earlierLifeRemains reports whether a Pod of an earlier incarnation exists, according to an uncached read,
// or could still be created. A StatefulSet creates Pods from a new template only after its controller has
// observed that template with no Pods left.
func (r *observerT) earlierLifeRemains(ctx context.Context, seen *observed) (bool, error) {
	makesEarlier := func(set *appsv1.StatefulSet) bool {
		return set != nil && (workload.LifeOf(&set.Spec.Template.Spec) < seen.life || *set.Spec.Replicas == 0 && !rolledOut(set))
	}
	groups := &seen.facts.Groups
	observers := groups[plan.Voters].Live == 0 && (groups[plan.Observers].Live > 0 || makesEarlier(seen.observers))
	if makesEarlier(seen.statefulSet) || observers {
		return true, nil
	}
	pods, err := livePods(ctx, r.Live, seen.ensemble)
	return slices.ContainsFunc(pods, func(pod corev1.Pod) bool { return seen.isEarlier(&pod) }), err
}

// isEarlier reports whether a Pod is a member Pod of an earlier incarnation.
func (seen *observed) isEarlier(pod *corev1.Pod) bool {
	name := seen.ensemble.Name
	return (wasMadeBy(name, pod) || wasMadeBy(workload.ObserversName(name), pod)) && workload.LifeOf(&pod.Spec) < seen.life
}

// observeDisks determines which member has which data from the agents' reports and the PVCs.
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
	for _, list := range l.Lists { // the ensemble may have been recreated on too few volumes
		for ordinal := range list.Voters.All() {
			if seen.member(plan.Voters, ordinal) == nil && !seen.hasVolume(plan.Voters, ordinal) {
				l.Empty = l.Empty.With(ordinal)
			}
		}
	}
}

// disk returns the agent's report on the volumes of a member that is not serving, or nil if there is none.
func (m *observedMember) disk() *agentapi.Disk {
	if m.report.Agent == nil || m.report.Serving || !m.answers() {
		return nil
	}
	return m.report.Agent.Disk
}

// lastZxid returns the last zxid on the disk of a non-serving member, and whether the disk is known to have
// data.
func (m *observedMember) lastZxid() (zkfiles.Zxid, bool) {
	disk := m.disk()
	if disk == nil || disk.Problem != "" {
		return 0, false
	}
	last, err := zkfiles.ParseZxid(disk.Last)
	return last, err == nil
}

// holdsNothing reports whether a member is known to have no data and no vote: either its agent says so, or it
// has neither a volume nor a node.
func (seen *observed) holdsNothing(m *observedMember) bool {
	if disk := m.disk(); disk != nil {
		return disk.Last == "" && disk.Problem == "" && !m.report.Agent.Granted
	}
	return (m.pod == nil || m.pod.Spec.NodeName == "") && !seen.hasVolume(m.Group, m.Ordinal)
}

// hasVolume reports whether a member's data PVC, regardless of its owner, is bound or is about to get a
// volume with data, for example from a VolumeSnapshot.
func (seen *observed) hasVolume(g plan.Group, ordinal int32) bool {
	return seen.facts.Groups[g].Blocked.Has(ordinal) || slices.ContainsFunc(seen.memberClaims(), func(c claim) bool {
		return c.group == g && c.ordinal == ordinal && c.volume == workload.DataVolume && (!c.neverBound() || c.namesItsData())
	})
}

// noteList records the voter list that a server with data would use in an election.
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

// beginLife records a new incarnation. The write fails if the formation record changed since it was read, so
// if two operators race, one of them fails.
func (r *executorT) beginLife(ctx context.Context, seen *observed, d plan.Decision) error {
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

// rehearseLife dry-runs the writes that follow the start of a new incarnation and returns those that are
// rejected. No voter can join while a write is rejected, so a serving ensemble would be stopped indefinitely.
func (r *executorT) rehearseLife(ctx context.Context, seen *observed) (err error) {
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
	if err := r.FindManaged(ctx, &next); err != nil {
		return err
	}
	// Check the StatefulSets first: the timeout may expire, and no incarnation can start without them.
	writes := []func(context.Context, *outcome){func(ctx context.Context, done *outcome) { r.applySets(ctx, &next, plan.Decision{}, done) }}
	for _, o := range next.managed {
		writes = append(writes, func(ctx context.Context, done *outcome) { done.note(r.applyOne(ctx, next.ensemble, o, done)) })
	}
	writes = append(writes, func(ctx context.Context, done *outcome) { r.syncClaims(ctx, &next, done) })
	return tryWrites(ctx, writes, seen.facts.MayServe())
}

// tryWrites runs dry-run writes within a fraction of the reconcile timeout. A transient error or a timeout is
// inconclusive, so it blocks the new incarnation only if the ensemble may still be serving.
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

// wishUnchanged verifies with uncached reads that the user's request for a new incarnation, the Pods and the
// PVCs are unchanged.
func (r *executorT) wishUnchanged(ctx context.Context, seen *observed) error {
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

// ordinalsOf formats ordinals as a dot-separated list.
func ordinalsOf(set plan.Set) (text string) {
	for ordinal := range set.All() {
		if text != "" {
			text += "."
		}
		text += strconv.Itoa(int(ordinal))
	}
	return text
}
