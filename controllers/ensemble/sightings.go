package ensemble

import (
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// sightings remembers since when each member has looked as it does. The times that
// Kubernetes gives are those of other clocks, and ours can be set: an hour between
// the two makes a server that was started a moment ago one that has been away for
// long. So what leads to the deletion of a Pod must also have lasted while this
// process looked on, by a clock that is never set. Forgetting it, as a restarted
// operator does, makes a repair wait as long once more.
//
// Kubernetes counts restarts over the whole life of a Pod, so those of a crash of today
// are counted here, from when the server last served.
type sightings struct{ memory[map[types.UID]sighting] } // by Pod

// sighting is how a member looked, and since when.
type sighting struct {
	appearance string
	since      time.Time
	served     bool  // a server has served in its Pod
	calm       int32 // restarts when it served last, or when that was first seen
	answered   bool  // it said how it is, the last time
}

// answered reports whether the member of a Pod said how it is when it was asked last.
func (w *sightings) answered(ensemble, pod types.UID) bool {
	before, _ := w.recall(ensemble)
	return before[pod].answered
}

// update notes how the members look now, and tells each for how long it has looked so.
func (w *sightings) update(ensemble types.UID, members []observedMember, now time.Time) {
	before, _ := w.recall(ensemble)
	after := map[types.UID]sighting{}
	for i := range members {
		m := &members[i]
		if m.pod == nil {
			continue
		}
		is := before[m.pod.UID]
		if m.report.Serving || !is.served && !neverServed(m.pod) {
			is = sighting{appearance: is.appearance, since: is.since, served: true, calm: allRestarts(m.pod)}
		}
		m.recentRestarts = allRestarts(m.pod) - is.calm
		switch looks := m.appearance(); {
		case m.report.Serving:
			is.appearance = ""
		case looks != "" && looks != is.appearance:
			is.appearance, is.since = looks, now
		}
		if is.appearance != "" {
			m.seenFor = now.Sub(is.since)
		}
		is.answered = m.report.Agent != nil && m.report.Err == nil
		after[m.pod.UID] = is
	}
	w.note(ensemble, after)
}

// appearance names what may make a member that does not serve one that is down, in one
// life of its container. It is empty where nothing can be said: that is no sign of
// the contrary either.
func (m *observedMember) appearance() string {
	switch {
	case m.diagnosis().Reason == agentapi.Reloading: // it gets the full time to rejoin afterwards
		return "reloading"
	case m.report.NotServing:
		return "not serving since its start at " + m.started().String()
	case doesNotRun(m.pod):
		return "not running after so many restarts: " + strconv.Itoa(int(restarts(m.pod)))
	default:
		return ""
	}
}

// allRestarts is how often any container of a Pod was started again.
func allRestarts(pod *corev1.Pod) int32 {
	var n int32
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			n += statuses[i].RestartCount
		}
	}
	return n
}

func restarts(pod *corev1.Pod) int32 {
	if status := containerStatus(pod); status != nil {
		return status.RestartCount
	}
	return 0
}
