// Package agent is process 1 of each member. It prepares the volumes, waits for the Pod's DNS record, runs the server
// and serves probes. It uses only the Pod's files and environment, not the Kubernetes API.
package agent

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"os"

	"github.com/zkensemble/zookeeper-operator/internal/agent/prepare"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

const usage = `usage:
  zookeeper-agent install DIR    copy this program to DIR
  zookeeper-agent run [flags]    prepare and run the server of this Pod
  zookeeper-agent client [flags] -- PROGRAM...
                                 run ZooKeeper's own client with the credentials of this Pod
  zookeeper-agent compare JSON   compare the data of servers for kubectl zk
`

// exitUsage is the exit code for an invalid command line, as in package flag.
const exitUsage = 2

// Command runs a command line and returns the exit code: the server's if one ran, or else one from [agentapi].
func Command(ctx context.Context, args []string) int {
	switch {
	case len(args) == 2 && args[0] == agentapi.Install:
		if err := install(args[1]); err != nil {
			return fail(err)
		}
		return 0
	case len(args) > 0 && args[0] == agentapi.Run:
		return runMember(ctx, args[1:])
	case len(args) > 0 && args[0] == agentapi.Client:
		return clientExitCode(runClient(ctx, args[1:]))
	case len(args) == 2 && args[0] == agentapi.Compare:
		return runComparison(ctx, args[1])
	default:
		fmt.Fprint(os.Stderr, usage)
		return exitUsage
	}
}

// fail reports why the agent exits, and returns the exit code.
func fail(err error) int {
	logf("%v", err)
	writeTerminationLog(terminationLog, err.Error())
	return exitCode(err)
}

func exitCode(err error) int {
	switch {
	case errors.Is(err, prepare.ErrNeedsNewPod):
		return agentapi.ExitNeedsNewPod
	case errors.Is(err, fs.ErrInvalid):
		return exitUsage
	default:
		return 1
	}
}

// logf logs one line, with a prefix that distinguishes it from the server's output.
func logf(format string, args ...any) {
	fmt.Fprintf(os.Stderr, "agent: "+format+"\n", args...)
}
