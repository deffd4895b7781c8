package diagnose

import (
	"fmt"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// Rough heap sizes, which only rank the causes.
const znodeBytes, connectionBytes = 300, 8 << 10

const raiseHeap = "raise spec.pod.resources.limits.memory, and spec.jvm.heapMiB if it is set"

// Exhaustion is the diagnosis of a running server whose heap is exhausted.
func Exhaustion() agentapi.Diagnosis {
	return *diagnosis(agentapi.HeapExhausted, "the heap is full, and the server spends most of its time on garbage collection: %s", raiseHeap)
}

// WithTreeUsage adds what filled the heap to the diagnosis of an exhausted one, because more memory
// does not fix a client that leaks. It blames nothing that was small at the server's last measurement.
func WithTreeUsage(d agentapi.Diagnosis, u *agentapi.TreeUsage) agentapi.Diagnosis {
	if d.Reason != agentapi.HeapExhausted || u == nil || u.Znodes == 0 {
		return d
	}
	tree, connections := u.DataBytes+u.Znodes*znodeBytes, u.Connections*connectionBytes
	largest, total := max(tree, u.WatchBytes, connections, u.TransactionBytes), tree+u.WatchBytes+connections+u.TransactionBytes
	what, command := "large transactions", "top --by path"
	switch {
	case total < u.HeapBytes/4:
		d.Message += fmt.Sprintf("; znodes, watches and transactions last used only %d of %d MiB: look for a burst of large reads or writes with kubectl zk clients",
			total>>20, u.HeapBytes>>20)
		return d
	case largest == tree:
		what, command = fmt.Sprint(u.Znodes, " znodes"), "du"
	case largest == u.WatchBytes:
		what, command = fmt.Sprint(u.Watches, " watches"), "clients --sort-by watches"
	case largest == connections:
		what, command = fmt.Sprint(u.Connections, " connections"), "clients"
	}
	d.Message += fmt.Sprintf("; %s last used about %d of %d MiB: find their source with kubectl zk %s", what, largest>>20, u.HeapBytes>>20, command)
	return d
}
