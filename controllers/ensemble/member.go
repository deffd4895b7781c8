package ensemble

import (
	"net"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// observedMember is the state of one member in a snapshot.
type observedMember struct {
	plan.Member
	id     int64
	pod    *corev1.Pod     // nil when there is none
	report zkclient.Report // zero when the Pod has no address
	// why explains why the Pod is missing or unscheduled, or is "" if no reason is known.
	why string
	// seenFor is how long this process has observed the member in its current state.
	seenFor time.Duration
	// recentRestarts is the number of container restarts that this process has observed since the server last
	// served, or the total number if it never served.
	recentRestarts int32
	// node is the state of the Pod's node. It is read only if the member gave no valid response.
	node node
	// zone is the zone of a voter's node. zoneUnread explains why it is unknown when the spec requires
	// spreading across zones.
	zone       string
	zoneUnread error
}

// target returns the addresses at which a member is queried. They use the Pod IP rather than a DNS name. The
// IP may still have been reassigned to another Pod; see [own].
func (m *observedMember) target() zkclient.Target {
	host := workload.AddressOf(m.pod)
	at := func(port int32) string { return net.JoinHostPort(host, strconv.Itoa(int(port))) }
	server := v1alpha1.ClientPort
	if workload.AccessOf(&m.pod.Spec).TLS {
		server = v1alpha1.TunnelPort
	}
	return zkclient.Target{ClientAddr: at(server), AgentAddr: at(v1alpha1.AgentPort)}
}

// started returns the start time of the running server container, or the zero time.
func (m *observedMember) started() time.Time {
	if status := containerStatus(m.pod); status != nil && status.State.Running != nil {
		return status.State.Running.StartedAt.Time
	}
	return time.Time{}
}

// runningFor returns the time since the server container last started, or 0 if that is unknown.
func (m *observedMember) runningFor() time.Duration {
	started := m.started()
	if started.IsZero() {
		return 0
	}
	return time.Since(started)
}
