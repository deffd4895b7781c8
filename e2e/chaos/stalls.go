package chaos

import "github.com/zkensemble/zookeeper-operator/api/v1alpha1"

// Role is the role of a member when its stall begins.
type Role string

// The roles.
const (
	Leader   Role = "leader"
	Follower Role = "follower"
	Observer Role = "observer"
)

// Outcome is what must happen while a stall lasts.
type Outcome int

const (
	// Restarted means that the member is detected and restarted.
	Restarted Outcome = iota
	// Deposed means that the leader is detected and another one is elected. Its restart completes after the fault.
	Deposed
	// Named means that the member is detected and has a reason, and is not restarted.
	Named
	// Reconnected means that the servers replace the affected connection.
	Reconnected
)

// Stall is a fault that leaves a server running.
type Stall struct {
	Fault   Fault
	Role    Role
	Outcome Outcome
	// Inject and Undo are actions of hack/lib/member.sh. They are empty for [OneWayPartition].
	Inject, Undo string
	// OnLeader means that the actions apply to the leader, whose newest connection must be the observer's.
	OnLeader bool
	// Port needs a connection before the fault has an effect.
	Port int32
	// NeedsVotes means that the fault has no effect until another voter is killed.
	NeedsVotes bool
}

// The stalls that are not named after a thread.
const (
	StalledDisk     Fault = "stalled disk"
	OneWayPartition Fault = "one-way partition"
)

// Stalls returns all cases. Their numbers start at 1.
func Stalls() []Stall {
	var all []Stall
	add := func(s Stall, roles ...Role) {
		for _, s.Role = range roles {
			all = append(all, s)
		}
	}
	every := []Role{Leader, Follower, Observer}
	add(Stall{}.stopping(allThreads, "ProcessThread"), Leader)
	add(Stall{}.stopping(allThreads, "FollowerRequestProcessor"), Follower)
	add(Stall{}.stopping(allThreads, "ObserverRequestProcessor"), Observer)
	add(Stall{Fault: StalledDisk, Inject: "freeze-disk", Undo: "thaw-disk", Outcome: Deposed}, Leader)
	add(Stall{Fault: StalledDisk, Inject: "freeze-disk", Undo: "thaw-disk", Outcome: Named}, Follower, Observer)
	add(Stall{Fault: OneWayPartition, Outcome: Named}, every...)
	for _, name := range []string{"QuorumPeer[", "SyncThread", "CommitProcessor", "CommitProcWork", "RequestThrottler", "NIOWorker", "WorkerSender", "WorkerReceiver"} {
		add(Stall{}.stopping(allThreads, name), every...)
	}
	// Linux shortens these two names to the same text. The selectors start first.
	add(Stall{}.stopping(oldestThread, "NIOServerCxnFactory.SelectorThread"), every...)
	add(Stall{}.stopping(newestThread, "NIOServerCxnFactory.AcceptThread"), every...)
	add(Stall{}.stopping(allThreads, "SessionTracker"), Leader)
	add(Stall{Port: v1alpha1.QuorumPort}.stopping(allThreads, "LearnerCnxAcceptorHandler"), Leader)
	add(Stall{Port: v1alpha1.ElectionPort}.stopping(allThreads, "ListenerHandler"), every...)
	add(Stall{OnLeader: true, Outcome: Reconnected}.stopping(oldestThread, "LearnerHandler"), Follower)
	add(Stall{OnLeader: true}.stopping(newestThread, "LearnerHandler"), Observer) // a leader drops no silent observer
	add(Stall{OnLeader: true, Outcome: Reconnected}.stopping(oldestThread, "Sender"), Follower)
	add(Stall{OnLeader: true, Outcome: Reconnected}.stopping(newestThread, "Sender"), Observer)
	for _, name := range []string{"SendWorker", "RecvWorker"} {
		add(Stall{NeedsVotes: true, Outcome: Reconnected}.stopping(allThreads, name), every...)
	}
	return all
}

const (
	allThreads   = "stop-threads="
	oldestThread = "stop-thread="
	newestThread = "stop-newest-thread="
)

func (s Stall) stopping(action, thread string) Stall {
	s.Fault, s.Inject, s.Undo = Fault(thread), action+thread, "resume-threads"
	return s
}
