package status

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/archiver"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// incarnationWarnings explains why a requested recovery or restore has not started.
func incarnationWarnings(snap *state.Snapshot, d plan.Decision, failed error) (warnings []string) {
	f := &snap.Facts
	if recovery := f.Life.Recovery; recovery != nil && d.Action != plan.BeginLife {
		if obstacle := f.RecoveryObstacle(*recovery); obstacle != plan.NoObstacle {
			warnings = append(warnings, fmt.Sprintf("The annotation %s is refused: %s.", v1alpha1.AnnotationRecoverFrom, obstacleMessage(snap, obstacle)))
		}
	}
	if snap.Restore != nil && d.Action != plan.BeginLife {
		if obstacle := f.RestoreObstacle(); obstacle != plan.NoObstacle {
			detail := obstacleMessage(snap, obstacle)
			// No condition reports transient errors.
			if obstacle == plan.WritesRefused && kube.Permanent(failed, state.IsRetryable) == nil {
				detail = fmt.Sprintf("the dry run of a write that the new life needs is tried again: %v", cmp.Or(kube.Each(failed)...))
			}
			warnings = append(warnings, fmt.Sprintf("%s %s waits: %s.", v1alpha1.RestoreKind, snap.Restore.Name, detail))
		}
	}
	return warnings
}

// obstacleMessages holds the messages for obstacles that do not refer to specific members.
var obstacleMessages = map[plan.Obstacle]string{
	plan.RecordsNotReady:   "the formation record is not closed, or the members record cannot be read",
	plan.TemplateWithheld:  "all members would start with a revision that spec.update keeps from them; approve it, end the pause, or put the spec back",
	plan.TemplateUntried:   "all members would start with a revision that not all have run; let the update end, or put the spec back",
	plan.WritesRefused:     "the API server refuses a write that the new life needs, or does not answer, as the condition Ready says",
	plan.MajorityMayReturn: "a majority of the voters has its data",
}

// obstacleMessage describes what prevents a new incarnation from starting and what the user can do.
func obstacleMessage(snap *state.Snapshot, obstacle plan.Obstacle) string {
	switch obstacle {
	case plan.VolumesGo:
		return "volume claims are being deleted, and would go with the Pods: " + terminatingPVCs(snap)
	case plan.MembersUnknown:
		return "these Pods may not end when they are told to: " + snap.DescribeMembers((*state.Member).MayNotEnd)
	case plan.VotersCannotRun:
		return "a voter would not start again: " + cmp.Or(snap.DescribeMembers((*state.Member).CannotRun), "its volume claim is somebody else's")
	case plan.VotersAway:
		var unavailable []string
		for ordinal := range snap.Facts.Away().All() {
			unavailable = append(unavailable, state.PodName(snap.Ensemble, plan.Voters, ordinal))
		}
		remedy := "; repair them"
		if !snap.AnyServes() {
			remedy = fmt.Sprintf("; it begins without them once nobody has served for %s", snap.DownAfter())
		}
		return "clients come back only when all voters have the data, and these do not run or answer: " + strings.Join(unavailable, ", ") + remedy
	case plan.NoRoom:
		return snap.RestoreCapacity().Lack(snap.Restore.Status.Size)
	case plan.DisksUnknown:
		return "a member that does not tell what its disk holds is not lost: " + unknownDisks(snap)
	case plan.DiskNotNewest:
		return "the named disk does not have the newest data; that is on " + newestDataMessage(snap)
	case plan.DiskMoved:
		return "it names another zxid than the disk has: " + newestDataMessage(snap)
	case plan.OthersGivenUp:
		return fmt.Sprintf("it gives up other disks than are lost, which are those of the ordinals %q", ordinalsOf(snap.Facts.Life.Empty))
	default:
		return obstacleMessages[obstacle]
	}
}

// unknownDisks lists the members whose disk contents are unknown.
func unknownDisks(snap *state.Snapshot) string {
	var unknown []string
	for i := range snap.Members {
		m := &snap.Members[i]
		if !snap.Facts.Untold(&m.Member) {
			continue
		}
		detail := m.Describe()
		if disk := m.Disk(); disk != nil {
			detail = disk.Problem
		}
		unknown = append(unknown, fmt.Sprintf("%s (%s)", state.PodName(snap.Ensemble, m.Group, m.Ordinal), detail))
	}
	return strings.Join(unknown, ", ")
}

// memberWithNewestData returns a member with the newest data, preferring voters to observers, or nil.
func memberWithNewestData(snap *state.Snapshot) *state.Member {
	at := slices.IndexFunc(snap.Members, func(m state.Member) bool { return snap.Facts.Life.Newest[m.Group].Has(m.Ordinal) })
	if at < 0 {
		return nil
	}
	return &snap.Members[at]
}

// newestDataMessage describes which member has the newest data and its last transaction.
func newestDataMessage(snap *state.Snapshot) string {
	m := memberWithNewestData(snap)
	if m == nil {
		return "no disk"
	}
	line := fmt.Sprintf("%s, up to %s", state.PodName(snap.Ensemble, m.Group, m.Ordinal), m.Disk().Last)
	if at := m.Disk().Time; !at.IsZero() {
		line += " of " + at.UTC().Format(time.RFC3339)
	}
	return line
}

// MajorityLostMessage describes what data remains and what the user would lose by recovering from it.
func MajorityLostMessage(snap *state.Snapshot) string {
	incarnation := &snap.Facts.Life
	var lost []string
	for ordinal := range (incarnation.Empty | incarnation.Earlier).All() {
		current := "blank"
		if m := snap.Member(plan.Voters, ordinal); incarnation.Earlier.Has(ordinal) {
			current = "of an earlier life"
		} else if m != nil && m.Report.Agent != nil && len(m.Report.Agent.MovedAside) > 0 {
			current = "blank, with data moved aside"
		}
		lost = append(lost, fmt.Sprintf("%s (%s)", state.PodName(snap.Ensemble, plan.Voters, ordinal), current))
	}
	return "A majority of the disks is lost: " + strings.Join(lost, ", ") + ". Nothing is overwritten; bring a volume back if you can. " +
		uncomparedDisks(snap) + recoveryInstructions(snap)
}

// uncomparedDisks lists the observer PVCs that could not be inspected because they have no Pod; observers are
// not started without a members record. They may contain writes whose only other copies were on the lost
// disks.
func uncomparedDisks(snap *state.Snapshot) string {
	var names []string
	for _, c := range snap.PVCs {
		if c.Group == plan.Observers && c.Volume == workload.DataVolume && !c.HasDeparted() && !c.NeverBound() && snap.Member(c.Group, c.Ordinal) == nil {
			names = append(names, c.Name)
		}
	}
	if len(names) == 0 || snap.Facts.Life.Empty == 0 {
		return ""
	}
	return "Observers' disks were not compared, and may have newer data: " + workload.Some(names) + ". "
}

// recoveryInstructions returns the instructions for starting a new incarnation from the newest disk.
func recoveryInstructions(snap *state.Snapshot) string {
	incarnation, m, name := &snap.Facts.Life, memberWithNewestData(snap), snap.Ensemble.Name
	switch {
	case m == nil:
		return fmt.Sprintf("No disk has any data: kubectl zk restore %s --in-place -f FILE", name)
	case m.Group == plan.Observers:
		return fmt.Sprintf("The newest data is on %s. To go on from it and give up all that came after: kubectl zk backup %[2]s --member %[3]s -o last.tar.gz && "+
			"kubectl zk restore %[2]s --in-place -f last.tar.gz", newestDataMessage(snap), name, state.PodName(snap.Ensemble, m.Group, m.Ordinal))
	}
	value, risk := fmt.Sprintf("%d@%s/life-%s", m.Ordinal, m.Disk().Last, snap.Incarnation), ""
	if incarnation.Empty != 0 {
		value += ",lost=" + ordinalsOf(incarnation.Empty)
	}
	if neverServed := snap.Facts.FromBackup && snap.MembersRecord == nil; incarnation.Empty != 0 || !neverServed {
		risk = " Later writes are lost, also acknowledged ones, and the nodes that had the lost disks must be off, or two ensembles may serve."
	}
	return fmt.Sprintf("The newest data is on %s.%s To go on from it: kubectl annotate zke %s %s=%s --overwrite",
		newestDataMessage(snap), risk, name, v1alpha1.AnnotationRecoverFrom, value)
}

// rollbackInstructions returns the instructions for returning to the previous incarnation's data while the new
// one has none.
func rollbackInstructions(snap *state.Snapshot) string {
	if f := &snap.Facts; !f.FromBackup || f.Life.Earlier == 0 || !f.MajorityLost() {
		return ""
	}
	return ". No disk was changed yet. " + uncomparedDisks(snap) + recoveryInstructions(snap)
}

// applyRestoreJobStatus replaces the conditions that ask the user for a backup file with the status of the
// restore Job, and returns the new message.
func applyRestoreJobStatus(snap *state.Snapshot, restore archiver.Outcome, conditions []metav1.Condition) string {
	e := snap.Ensemble
	job := workload.BootstrapName(e.Name)
	reason, message := v1alpha1.ReasonRestoringArchive, fmt.Sprintf("Job %s fetches the archive for %s", job, state.PodName(e, plan.Voters, 0))
	switch {
	case restore.Failed && snap.Incarnation > 0:
		reason, message = v1alpha1.ReasonArchiveNotRestored, fmt.Sprintf(
			"The archive was not restored: %s; try again with: kubectl delete job %s", restore.Why, job)+rollbackInstructions(snap)
	case restore.Failed:
		reason, message = v1alpha1.ReasonArchiveNotRestored, fmt.Sprintf(
			"The archive was not restored: %s; correct spec.bootstrap.archive, or try again with: kubectl delete job %s", restore.Why, job)
	case restore.Why != "":
		message += ", and is held up: " + restore.Why + rollbackInstructions(snap)
	}
	for i, c := range conditions {
		if c.Reason == v1alpha1.ReasonBackupAwaited {
			isTrue := c.Type == v1alpha1.ConditionStalled && restore.Failed || c.Type == v1alpha1.ConditionReconciling && !restore.Failed
			conditions[i] = kube.Condition(c.Type, isTrue, reason, message)
		}
	}
	return message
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
