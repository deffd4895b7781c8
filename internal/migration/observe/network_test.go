package observe

import (
	"context"
	"io"
	"net"
	"os/exec"
	"testing"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// localCommands runs commands on this machine.
type localCommands struct{}

func (localCommands) Exec(ctx context.Context, _ client.ObjectKey, _ string, command []string, out io.Writer) error {
	process := exec.CommandContext(ctx, command[0], command[1:]...)
	process.Stdout, process.Stderr = out, io.Discard // Run waits until both pipes are closed, as a container runtime does
	return process.Run()
}

func TestDialTellsOpenFromClosedPorts(t *testing.T) {
	t.Parallel()
	listen := func() net.Listener {
		listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", "127.0.0.1:0")
		require.NoError(t, err)
		return listener
	}
	open, closed := listen(), listen()
	defer open.Close()
	require.NoError(t, closed.Close())
	got, err := (&Cluster{Commands: localCommands{}}).Dial(t.Context(), "old-0", "zookeeper", []string{open.Addr().String(), closed.Addr().String()})
	if err != nil || got[open.Addr().String()] != Open || got[closed.Addr().String()] != Refused {
		t.Errorf("got %v, %v", got, err)
	}
}
