package diagnose

import (
	"fmt"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// WithTreeUsage adds the server's last measurement to the diagnosis of an exhausted heap, because more
// memory does not fix a client that leaks.
func WithTreeUsage(d agentapi.Diagnosis, u *agentapi.TreeUsage) agentapi.Diagnosis {
	if d.Reason == agentapi.HeapExhausted && u != nil && u.Znodes > 0 {
		d.Message += fmt.Sprintf("; it last had %d znodes (%d MiB), %d watches (%d MiB) and %d connections: look for a leak with kubectl zk du and kubectl zk clients",
			u.Znodes, u.DataBytes>>20, u.Watches, u.WatchBytes>>20, u.Connections)
	}
	return d
}
