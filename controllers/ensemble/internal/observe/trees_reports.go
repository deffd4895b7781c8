package observe

import (
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// reportsWithdrawn reports whether a dispute rests only on reports, and the same server processes now match the
// leader. A process that has ended withdraws nothing, because a restart hides a mismatch.
func (c *treeCheck) reportsWithdrawn(snap *state.Snapshot) bool {
	epoch, known := snap.DigestEpoch()
	stands := func(report v1alpha1.DifferenceReport) bool {
		return !snap.AnyMember(func(m *state.Member) bool {
			now := m.Consistency()
			matches := now.Digests == agentapi.DigestsMatch && now.Epoch() == epoch && now.Defect == ""
			return matches && m.LivePod.Name == report.Pod && containerStartedAt(m).Equal(report.StartTime.Time)
		})
	}
	return known && len(c.unconfirmed) > 0 && !slices.ContainsFunc(c.unconfirmed, stands)
}

// trackReports keeps the reports for as long as they are the only evidence of a difference.
func (c *treeCheck) trackReports(snap *state.Snapshot, scope treeScope, wasDisputed bool) {
	settled := c.last != nil && (c.last.equal() || c.last.differs())
	overridden := snap.Facts.DataAccepted && !snap.Disputed()
	switch {
	case settled, overridden:
		c.unconfirmed = nil
		return
	case len(scope.reports) == 0:
		return
	case !wasDisputed:
		c.unconfirmed = nil // any earlier reports were withdrawn
	case len(c.unconfirmed) == 0:
		return // a comparison has confirmed the difference, or an earlier operator may have
	}
	for _, m := range comparedMembers(snap) {
		known := slices.ContainsFunc(c.unconfirmed, func(r v1alpha1.DifferenceReport) bool { return r.Pod == m.LivePod.Name })
		if scope.reports[m.LivePod.Name] != "" && !known {
			report := v1alpha1.DifferenceReport{Pod: m.LivePod.Name, StartTime: metav1.NewTime(containerStartedAt(m))}
			c.unconfirmed = append(slices.Clip(c.unconfirmed), report)
		}
	}
}
