package observe

import (
	"fmt"
	"net"
	"syscall"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// Linux drops the packets to a listener whose backlog is full, as a NetworkPolicy does.
func TestDialEndsPromptlyIfPacketsAreDropped(t *testing.T) {
	t.Parallel()
	socket, err := syscall.Socket(syscall.AF_INET, syscall.SOCK_STREAM|syscall.SOCK_CLOEXEC, 0)
	require.NoError(t, err)
	defer syscall.Close(socket)
	require.NoError(t, syscall.Bind(socket, &syscall.SockaddrInet4{Addr: [4]byte{127, 0, 0, 1}}), syscall.Listen(socket, 0))
	bound, err := syscall.Getsockname(socket)
	require.NoError(t, err)
	target := fmt.Sprint("127.0.0.1:", bound.(*syscall.SockaddrInet4).Port)
	queued, err := new(net.Dialer).DialContext(t.Context(), "tcp", target)
	require.NoError(t, err)
	defer queued.Close()

	began := time.Now()
	got, err := (&Cluster{Commands: localCommands{}}).Dial(t.Context(), "old-0", "zookeeper", []string{target})
	if took := time.Since(began); err != nil || got[target] != TimedOut || took >= dialTimeout {
		t.Errorf("got %v, %v after %s", got, err, took)
	}
}
