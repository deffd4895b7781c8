package ensemble

import (
	"cmp"
	"fmt"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// recoverFrom matches the value of [v1alpha1.AnnotationRecoverFrom].
var recoverFrom = regexp.MustCompile(`^(\d{1,2})@(0x[0-9a-f]{1,16})/life-(\d{1,10})(?:,lost=(\d{1,2}(?:\.\d{1,2}){0,14}))?$`)

// observeRecovery parses the annotation in which the user selects the disk to recover from. A request for
// another incarnation is ignored, because it was already completed or was meant for another ensemble.
func (seen *observed) observeRecovery() {
	value, asked := seen.ensemble.Annotations[v1alpha1.AnnotationRecoverFrom]
	if !asked {
		return
	}
	named := recoverFrom.FindStringSubmatch(value)
	if named == nil {
		seen.warnings = append(seen.warnings, fmt.Sprintf("The annotation %s is not like 0@0x500000007/life-0,lost=1.2, and does nothing. "+
			"Fix: Copy it from status.activity, which has it when a majority of the volumes is lost.", v1alpha1.AnnotationRecoverFrom))
		return
	}
	if named[3] != seen.life.String() {
		return
	}
	from, _ := strconv.ParseInt(named[1], 10, 32)
	recovery := &plan.Recovery{From: int32(from)}
	for text := range strings.SplitSeq(named[4], ".") {
		if ordinal, err := strconv.ParseInt(text, 10, 32); err == nil {
			recovery.GivenUp = recovery.GivenUp.With(int32(ordinal))
		}
	}
	if m := seen.member(plan.Voters, recovery.From); m != nil {
		last, _ := m.lastZxid()
		at, err := zkfiles.ParseZxid(named[2])
		recovery.Moved = err != nil || at != last
	}
	seen.facts.Life.Recovery = recovery
}

// lifeWarnings explains why a requested recovery or restore has not started.
func (seen *observed) lifeWarnings(d plan.Decision, failed error) (warnings []string) {
	f := &seen.facts
	if recovery := f.Life.Recovery; recovery != nil && d.Action != plan.BeginLife {
		if obstacle := f.RecoveryObstacle(*recovery); obstacle != plan.NoObstacle {
			warnings = append(warnings, fmt.Sprintf("The annotation %s is refused: %s.", v1alpha1.AnnotationRecoverFrom, seen.tellObstacle(obstacle)))
		}
	}
	if seen.restore != nil && d.Action != plan.BeginLife {
		if obstacle := f.RestoreObstacle(); obstacle != plan.NoObstacle {
			why := seen.tellObstacle(obstacle)
			// No condition reports transient errors.
			if obstacle == plan.WritesRefused && kube.Permanent(failed, lookAgain) == nil {
				why = fmt.Sprintf("the dry run of a write that the new life needs is tried again: %v", cmp.Or(kube.Each(failed)...))
			}
			warnings = append(warnings, fmt.Sprintf("%s %s waits: %s.", v1alpha1.RestoreKind, seen.restore.Name, why))
		}
	}
	return warnings
}

// obstacleWords holds the messages for obstacles that do not refer to specific members.
var obstacleWords = map[plan.Obstacle]string{
	plan.RecordsNotReady:   "the formation record is not closed, or the members record cannot be read",
	plan.TemplateWithheld:  "all members would start with a revision that spec.update keeps from them; approve it, end the pause, or put the spec back",
	plan.TemplateUntried:   "all members would start with a revision that not all have run; let the update end, or put the spec back",
	plan.WritesRefused:     "the API server refuses a write that the new life needs, or does not answer, as the condition Ready says",
	plan.MajorityMayReturn: "a majority of the voters has its data",
}

// tellObstacle describes what prevents a new incarnation from starting and what the user can do.
func (seen *observed) tellObstacle(obstacle plan.Obstacle) string {
	switch obstacle {
	case plan.VolumesGo:
		return "volume claims are being deleted, and would go with the Pods: " + seen.terminating()
	case plan.MembersUnknown:
		return "these Pods may not end when they are told to: " + seen.list((*observedMember).MayNotEnd)
	case plan.VotersCannotRun:
		return "a voter would not start again: " + cmp.Or(seen.list((*observedMember).CannotRun), "its volume claim is somebody else's")
	case plan.VotersAway:
		var away []string
		for ordinal := range seen.facts.Away().All() {
			away = append(away, podName(seen.ensemble, plan.Voters, ordinal))
		}
		remedy := "; repair them"
		if !seen.serves() {
			remedy = fmt.Sprintf("; it begins without them once nobody has served for %s", seen.downAfter())
		}
		return "clients come back only when all voters have the data, and these do not run or answer: " + strings.Join(away, ", ") + remedy
	case plan.NoRoom:
		return seen.capacity().Lack(seen.restore.Status.Size)
	case plan.DisksUnknown:
		return "a member that does not tell what its disk holds is not lost: " + seen.untoldDisks()
	case plan.DiskNotNewest:
		return "the named disk does not have the newest data; that is on " + seen.newestDisks()
	case plan.DiskMoved:
		return "it names another zxid than the disk has: " + seen.newestDisks()
	case plan.OthersGivenUp:
		return fmt.Sprintf("it gives up other disks than are lost, which are those of the ordinals %q", ordinalsOf(seen.facts.Life.Empty))
	default:
		return obstacleWords[obstacle]
	}
}

// untoldDisks lists the members whose disk contents are unknown.
func (seen *observed) untoldDisks() string {
	var untold []string
	for i := range seen.members {
		m := &seen.members[i]
		if !seen.facts.Untold(&m.Member) {
			continue
		}
		why := m.describe()
		if disk := m.disk(); disk != nil {
			why = disk.Problem
		}
		untold = append(untold, fmt.Sprintf("%s (%s)", podName(seen.ensemble, m.Group, m.Ordinal), why))
	}
	return strings.Join(untold, ", ")
}

// newest returns a member with the newest data, preferring voters to observers, or nil.
func (seen *observed) newest() *observedMember {
	at := slices.IndexFunc(seen.members, func(m observedMember) bool { return seen.facts.Life.Newest[m.Group].Has(m.Ordinal) })
	if at < 0 {
		return nil
	}
	return &seen.members[at]
}

// newestDisks describes which member has the newest data and its last transaction.
func (seen *observed) newestDisks() string {
	m := seen.newest()
	if m == nil {
		return "no disk"
	}
	line := fmt.Sprintf("%s, up to %s", podName(seen.ensemble, m.Group, m.Ordinal), m.disk().Last)
	if at := m.disk().Time; !at.IsZero() {
		line += " of " + at.UTC().Format(time.RFC3339)
	}
	return line
}

// majorityLostLine describes what data remains and what the user would lose by recovering from it.
func (seen *observed) majorityLostLine() string {
	l := &seen.facts.Life
	var lost []string
	for ordinal := range (l.Empty | l.Earlier).All() {
		state := "blank"
		if m := seen.member(plan.Voters, ordinal); l.Earlier.Has(ordinal) {
			state = "of an earlier life"
		} else if m != nil && m.report.Agent != nil && len(m.report.Agent.MovedAside) > 0 {
			state = "blank, with data moved aside"
		}
		lost = append(lost, fmt.Sprintf("%s (%s)", podName(seen.ensemble, plan.Voters, ordinal), state))
	}
	return "A majority of the disks is lost: " + strings.Join(lost, ", ") + ". Nothing is overwritten; bring a volume back if you can. " +
		seen.uncomparedDisks() + seen.howToGoOn()
}

// uncomparedDisks lists the observer PVCs that could not be inspected because they have no Pod; observers are
// not started without a members record. They may contain writes whose only other copies were on the lost
// disks.
func (seen *observed) uncomparedDisks() string {
	var names []string
	for _, c := range seen.claims {
		if c.group == plan.Observers && c.volume == workload.DataVolume && !c.left() && !c.neverBound() && seen.member(c.group, c.ordinal) == nil {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 || seen.facts.Life.Empty == 0 {
		return ""
	}
	return "Observers' disks were not compared, and may have newer data: " + workload.Some(names) + ". "
}

// howToGoOn returns the instructions for starting a new incarnation from the newest disk.
func (seen *observed) howToGoOn() string {
	l, m, name := &seen.facts.Life, seen.newest(), seen.ensemble.Name
	switch {
	case m == nil:
		return fmt.Sprintf("No disk has any data: kubectl zk restore %s --in-place -f FILE", name)
	case m.Group == plan.Observers:
		return fmt.Sprintf("The newest data is on %s. To go on from it and give up all that came after: kubectl zk backup %[2]s --member %[3]s -o last.tar.gz && "+
			"kubectl zk restore %[2]s --in-place -f last.tar.gz", seen.newestDisks(), name, podName(seen.ensemble, m.Group, m.Ordinal))
	}
	value, price := fmt.Sprintf("%d@%s/life-%s", m.Ordinal, m.disk().Last, seen.life), ""
	if l.Empty != 0 {
		value += ",lost=" + ordinalsOf(l.Empty)
	}
	if servedNobody := seen.facts.FromBackup && seen.record == nil; l.Empty != 0 || !servedNobody {
		price = " Later writes are lost, also acknowledged ones, and the nodes that had the lost disks must be off, or two ensembles may serve."
	}
	return fmt.Sprintf("The newest data is on %s.%s To go on from it: kubectl annotate zke %s %s=%s --overwrite",
		seen.newestDisks(), price, name, v1alpha1.AnnotationRecoverFrom, value)
}

// wayBack returns the instructions for returning to the previous incarnation's data while the new one has
// none.
func (seen *observed) wayBack() string {
	if f := &seen.facts; !f.FromBackup || f.Life.Earlier == 0 || !f.MajorityLost() {
		return ""
	}
	return ". No disk was changed yet. " + seen.uncomparedDisks() + seen.howToGoOn()
}
