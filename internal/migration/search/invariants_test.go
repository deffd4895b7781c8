package search

import (
	"cmp"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/migration/hostalias"
	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
)

var (
	errQuorumLost   = errors.New("the voters have no quorum")
	errTwoEnsembles = errors.New("two ensembles can accept writes")
	errWritesLost   = errors.New("clients use a server that lacks acknowledged writes")
	errDataDeleted  = errors.New("data was deleted before that was safe")
	errNotCompared  = errors.New("the votes move without a comparison of the data")
	errNoServer     = errors.New("clients reach no server during a live migration")
	errEndless      = errors.New("the command does not terminate")
	errNeedlessStop = errors.New("--run leaves a step to the user without a fault or a cancellation")
	errUnfinished   = errors.New("the command ends in the wrong state")
)

// check lets the clients write wherever they can, and then tests the invariants.
func (m *model) check(before world, step *transition) error {
	if m.offline {
		return m.checkOffline(&step.to)
	}
	if err := checkVoters(step.to); err != nil {
		return err
	}
	if step.by == "" && step.to.faulted() { // a fault can leave clients without a server, but no command may add to that
		return nil
	}
	for _, works := range []func(world) bool{serviceWorks, m.namesWork} {
		if works(before) && !works(step.to) {
			return errNoServer
		}
	}
	return nil
}

func (w world) membersServe() bool { return w.ensemble != nil && w.membersRun && w.joined }

func serviceWorks(w world) bool {
	if w.clientsMoved() {
		return w.membersServe()
	}
	return w.upToDate() > 0
}

func (m *model) namesWork(w world) bool {
	atMembers := hostalias.Active(w.headless) && !w.staleNames
	return !m.aliases || atMembers || w.upToDate() > 0
}

func checkVoters(w world) error {
	namesAtSource := !hostalias.Active(w.headless) && !w.staleNames
	sourceQuorum := w.count(serving) >= majority && namesAtSource // its servers find one another by these names
	switch {
	case w.membersVote && !w.membersServe(), !w.membersVote && !sourceQuorum:
		return errQuorumLost
	case w.membersVote && w.sourceScaledUp() && w.set.UID != reinstalledUID: // its new Pods would not know of the cutover
		return errTwoEnsembles
	default:
		return nil
	}
}

// clientsUseCopy reports whether clients can reach the members. They keep their connections when a Service changes.
func (w world) clientsUseCopy() bool {
	return w.clientsMoved() || hostalias.Active(w.headless) || w.membersAhead
}

// recordConsent notes which loss the user has accepted with a command that has just made a write.
func (m *model) recordConsent(before world, w *world, by command) {
	switch by {
	case discardWrites:
		begins := m.savedState(before).Phase != state.PhaseRollingBack && m.savedState(*w).Phase == state.PhaseRollingBack
		w.lossAccepted = w.lossAccepted || (begins && w.clientsUseCopy())
	case keepMembers, forceCancel:
		if m.savedState(*w).Phase == state.PhaseAccepted && !w.sourceScaledUp() {
			w.sourceGivenUpBy, w.sourceAhead = cmp.Or(w.sourceGivenUpBy, by), false
		}
	}
}

func (m *model) checkOffline(w *world) error {
	if w.sourceScaledUp() || w.sourceStopped() {
		w.sourceGivenUpBy = ""
	}
	if w.sourceStopped() && m.savedState(*w).Phase != state.PhaseRollingBack {
		w.lossAccepted = false
	}
	sourceWrites := w.count(serving, terminating) >= majority
	membersWrite := w.hasCopy && w.membersRun && w.clientsUseCopy()
	w.sourceAhead = w.sourceAhead || (sourceWrites && w.hasCopy && w.sourceGivenUpBy == "")
	w.membersAhead = w.membersAhead || membersWrite
	switch {
	case sourceWrites && membersWrite && w.sourceGivenUpBy != forceCancel: // which does not wait for Pods that may never exit
		return errTwoEnsembles
	case membersWrite && w.sourceAhead, sourceWrites && w.membersAhead && !w.lossAccepted:
		return errWritesLost
	default:
		return nil
	}
}

// checkDiscard fails unless the source serves, and the members were backed up just before their stop if they have writes of their own.
func checkDiscard(w world) error {
	onlyCopy := w.membersAhead && !w.backedUp
	if w.membersVote || onlyCopy || w.count(serving) < servers {
		return errDataDeleted
	}
	return nil
}

// checkEnd tests a world in which neither a command nor anything else has more to do.
func (m *model) checkEnd(w world, c command) error {
	r := m.report(w, c)
	var ok bool
	switch {
	case w.pending != nil, r.Waiting:
	case len(r.Problems) > 0:
		ok = m.mayRefuse(w, c)
	case c == run && !w.discarded:
		ok = m.migrated(w)
	default:
		ok = m.rolledBack(w)
	}
	if !ok {
		return fmt.Errorf("%w: %s: %s %q", errUnfinished, c, r.Status, r.Problems)
	}
	return nil
}

// mayRefuse reports whether the migration has gone too far in the other direction for a command.
func (m *model) mayRefuse(w world, c command) bool {
	switch phase := m.savedState(w).Phase; {
	case c == run:
		requested := w.ensemble != nil && w.ensemble.Spec.Bootstrap.Stage() == v1alpha1.MigrationRollback
		impossible := w.membersVote && w.upToDate() < majority
		return (requested && !impossible) || phase == state.PhaseRollingBack || phase == state.PhaseDiscarding
	case m.offline:
		// The plan cannot tell whether a change to the source has also taken clients from the members.
		changed := w.formed && phase == "" && w.ensemble.Annotations[state.AnnotationCopied] != state.Revision(w.set)
		return c == rollback && (phase == state.PhaseAccepted || changed)
	case w.membersVote:
		return w.upToDate() < majority
	default: // enable-reconfig was interrupted
		return w.set != nil && w.set.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType
	}
}

func (m *model) migrated(w world) bool {
	membersServe := w.membersRun && (w.membersVote || w.hasCopy)
	return membersServe && w.sourceStopped() && w.clientsMoved() && hostalias.Active(w.headless) == m.aliases && w.policy == nil
}

func (m *model) rolledBack(w world) bool {
	start := m.start()
	nothingLeft := w.ensemble == nil && w.saved == nil && w.policy == nil && !w.memberClaims
	sourceRuns := w.sourceScaledUp() && w.count(serving) == servers && w.set.Spec.UpdateStrategy.Type == start.set.Spec.UpdateStrategy.Type
	return nothingLeft && sourceRuns && w.client == start.client && w.headless == start.headless
}
