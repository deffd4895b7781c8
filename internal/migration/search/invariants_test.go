package search

import (
	"cmp"
	"errors"
	"fmt"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/migration/hostalias"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/action"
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
	errUnfinished   = errors.New("the command ends in the wrong state")
)

// check lets the clients write wherever they can, and then tests the invariants.
func (m *model) check(w *world, by command) error {
	if m.offline {
		if by == cancel && m.savedState(*w).Phase == state.PhaseAccepted {
			w.lossAccepted = false
		}
		return checkOffline(w, by)
	}
	return m.checkLive(*w)
}

func (m *model) checkLive(w world) error {
	namesAtSource := !hostalias.Active(w.headless) && !w.staleNames
	namesAtMembers := hostalias.Active(w.headless) && !w.staleNames
	sourceQuorum := w.count(serving) >= majority && namesAtSource // its servers find one another by these names
	membersServe := w.ensemble != nil && w.membersRun && w.joined
	switch {
	case w.membersVote && !membersServe, !w.membersVote && !sourceQuorum:
		return errQuorumLost
	case w.membersVote && w.sourceScaledUp(): // its new Pods would not know of the cutover
		return errTwoEnsembles
	case w.clientsMoved() && !membersServe, !w.clientsMoved() && w.count(serving) == 0, m.aliases && !namesAtMembers && w.count(serving) == 0:
		return errNoServer
	default:
		return nil
	}
}

func checkOffline(w *world, by command) error {
	sourceWrites := w.count(serving, terminating) >= majority
	// Clients keep their connections when a Service changes.
	connected := w.clientsMoved() || hostalias.Active(w.headless) || w.membersAhead
	membersWrite := w.hasCopy && w.membersRun && connected
	w.sourceAhead = w.sourceAhead || (sourceWrites && w.hasCopy)
	w.membersAhead = w.membersAhead || membersWrite
	w.lossAccepted = w.lossAccepted || (connected && by == discardWrites)
	switch {
	case sourceWrites && membersWrite:
		return errTwoEnsembles
	case membersWrite && w.sourceAhead && !w.membersKept, sourceWrites && w.membersAhead && !w.lossAccepted:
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
	offered := cmp.Or(m.report(w, run).NextAction(), &action.Action{}).Name
	switch phase := m.savedState(w).Phase; {
	case c != discardWrites && offered == keepMembers.step(), c == run && offered == startMembers.step(): // the user must choose
		return true
	case c == run:
		requested := w.ensemble != nil && w.ensemble.Spec.Bootstrap.Stage() == v1alpha1.MigrationRollback
		return requested || phase == state.PhaseRollingBack || phase == state.PhaseDiscarding
	case m.offline:
		return c == rollback && phase == state.PhaseAccepted
	case w.membersVote:
		return w.count(serving) < majority
	default: // enable-reconfig was interrupted
		return w.set != nil && w.set.Spec.UpdateStrategy.Type == appsv1.OnDeleteStatefulSetStrategyType
	}
}

func (m *model) migrated(w world) bool {
	membersServe := w.membersRun && (w.membersVote || w.hasCopy)
	sourceStopped := !w.sourceScaledUp() && w.count(gone) == servers
	return membersServe && sourceStopped && w.clientsMoved() && hostalias.Active(w.headless) == m.aliases && w.policy == nil
}

func (m *model) rolledBack(w world) bool {
	start := m.start()
	nothingLeft := w.ensemble == nil && w.saved == nil && w.policy == nil && !w.memberClaims
	sourceRuns := w.sourceScaledUp() && w.count(serving) == servers && w.set.Spec.UpdateStrategy.Type == start.set.Spec.UpdateStrategy.Type
	return nothingLeft && sourceRuns && w.client == start.client && w.headless == start.headless
}
