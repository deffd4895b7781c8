package ensemble

import (
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// sightings is the health history: it records how long each member has been in its current state. Kubernetes
// timestamps come from other clocks, and the local wall clock can be set, so clock skew can make a newly
// started server appear to have been down for a long time. Any state that leads to deleting a Pod must
// therefore also have been observed by this process for long enough on the monotonic clock. Losing this state
// on an operator restart makes a repair wait for the full timeout again.
//
// Kubernetes counts restarts over the lifetime of a Pod, so the restarts since the server last served are
// counted here.
type sightings struct{ memory[map[types.UID]sighting] } // by Pod UID

// sighting is the last observed state of a member and the time at which that state began.
type sighting struct {
	appearance string
	since      time.Time
	served     bool  // the server has served in this Pod
	calm       int32 // restart count when it last served, or when it was first known to have served
	answered   bool  // it responded to the last query
}

// answered reports whether a Pod's member responded to the last query.
func (w *sightings) answered(ensemble, pod types.UID) bool {
	before, _ := w.recall(ensemble)
	return before[pod].answered
}

// update records the current state of the members and sets how long each has been in that state.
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

// appearance returns a key for a state that may lead to a non-serving member being considered down, specific
// to one container instance. It is empty if the state is unknown, which is not evidence of recovery either.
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

// allRestarts returns the total restart count of all containers of a Pod.
func allRestarts(pod *corev1.Pod) int32 {
	var n int32
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			n += statuses[i].RestartCount
		}
	}
	return n
}

// restarts returns the restart count of the server container.
func restarts(pod *corev1.Pod) int32 {
	if status := containerStatus(pod); status != nil {
		return status.RestartCount
	}
	return 0
}
