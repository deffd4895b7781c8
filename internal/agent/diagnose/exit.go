package diagnose

import (
	"cmp"
	"context"
	"fmt"
	"strconv"
	"strings"
	"syscall"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// Exit is how a server ended.
type Exit struct {
	// Code is the exit code, or 128 plus the signal.
	Code int
	// Answered reports whether the server got past loading its data.
	Answered bool
	// OOMKills counts the processes of the container that the kernel killed meanwhile.
	OOMKills int64
}

const (
	signaled = 128
	killed   = signaled + int(syscall.SIGKILL)
	// exitOutOfMemory is the code of -XX:+ExitOnOutOfMemoryError. ZooKeeper also uses it for a directory that it cannot write.
	exitOutOfMemory = 3
)

// Exited diagnoses an unrequested exit.
func (s Server) Exited(ctx context.Context, exit Exit) agentapi.Diagnosis {
	// zkServer.sh makes the JVM kill itself on an OutOfMemoryError.
	if s.Log.has(outOfMemory) && (exit.Code == exitOutOfMemory || exit.Code > signaled) {
		return *s.heapExhausted()
	}
	if exit.Code == killed && exit.OOMKills > 0 {
		return *diagnosis(agentapi.OOMKilled, "the kernel killed the server for lack of memory: "+
			"raise spec.pod.resources.limits.memory, or lower spec.jvm.heapMiB to leave more memory outside the heap")
	}
	if d := s.volumeFault(); d != nil {
		return *d
	}
	// A signal says nothing about the files, and reading them would delay the restart.
	if exit.Code <= signaled {
		if d := cmp.Or(s.fileFault(ctx, !exit.Answered), s.proposalFault()); d != nil {
			return *d
		}
	}
	how := fmt.Sprintf("exited with code %d", exit.Code)
	if exit.Code > signaled {
		how = fmt.Sprintf("was terminated by signal %d (%v)", exit.Code-signaled, syscall.Signal(exit.Code-signaled))
	}
	said := "logged no error"
	if text := cmp.Or(s.Log.text(lastError), s.Log.text(lastPlain)); text != "" {
		said = `last logged "` + quote(text) + `"`
	}
	return *diagnosis(agentapi.ServerError, "the server %s and %s: read its log with kubectl logs --previous", how, said)
}

func (s Server) heapExhausted() *agentapi.Diagnosis {
	kind := s.Log.text(outOfMemory)
	fix := "raise spec.pod.resources.limits.memory, and check the memory options in spec.jvm.flags"
	switch {
	case strings.Contains(kind, "heap"), strings.Contains(kind, "GC overhead"):
		fix = raiseHeap
	case strings.Contains(kind, "thread"):
		fix = "raise spec.pod.resources.limits.memory, and check the node's limit on processes for each Pod"
	}
	return diagnosis(agentapi.HeapExhausted, "the server threw OutOfMemoryError (%s): %s", quote(kind), fix)
}

// proposalFault reports a transaction from the leader that was too large to reach this member's files.
func (s Server) proposalFault() *agentapi.Diagnosis {
	size, err := strconv.ParseInt(s.Log.text(largeProposal), 10, 32)
	if err != nil || size <= s.recordLimit() {
		return nil
	}
	return s.recordTooLarge("the leader sent a transaction or znode", size)
}
