package clients_test

import (
	"fmt"
	"net"
	"net/http/httptest"
	"net/netip"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/agent/clients"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
)

// socket returns a line of /proc/net/tcp or tcp6, in which each group of four address bytes is reversed.
func socket(localPort int, remote string, state int) string {
	address := netip.MustParseAddr(remote).AsSlice()
	for group := range slices.Chunk(address, 4) {
		slices.Reverse(group)
	}
	return fmt.Sprintf("0: %X:%04X %X:C000 %02X 00000000:00000000 00:00000000 00000000 1000 0 1 1\n", make([]byte, len(address)), localPort, address, state)
}

func report(t *testing.T, tables map[string]string) (*agentapi.ClientsReport, error) {
	t.Helper()
	proc := t.TempDir()
	require.NoError(t, os.Mkdir(filepath.Join(proc, "net"), 0o700))
	for name, lines := range tables {
		require.NoError(t, os.WriteFile(filepath.Join(proc, "net", name), []byte("header\n"+lines), 0o600))
	}
	server := httptest.NewServer(&clients.Handler{PodUID: "pod", Proc: proc})
	defer server.Close()
	return new(zkclient.Client).AskClients(t.Context(), server.Listener.Addr().String())
}

func TestReportsEstablishedConnectionsToTheClientPorts(t *testing.T) {
	t.Parallel()
	const established, timeWait = 1, 6
	got, err := report(t, map[string]string{
		"tcp": socket(2181, "10.0.0.9", established) + socket(2181, "10.0.0.9", established) + socket(15006, "10.0.0.3", established) +
			socket(2181, "10.0.0.4", timeWait) + socket(2888, "10.0.0.5", established) + socket(2181, "127.0.0.6", established),
		"tcp6": socket(2281, "::ffff:10.0.0.2", established) + socket(2181, "fd00::1", established),
	})
	require.NoError(t, err)
	if text := fmt.Sprint(*got); text != "{pod [10.0.0.2 10.0.0.3 10.0.0.9 fd00::1] false}" {
		t.Errorf("the report is %s", text)
	}
}

func TestUnreadableTablesAreNotAnEmptyReport(t *testing.T) {
	t.Parallel()
	for _, tables := range []map[string]string{nil, {"tcp": "", "tcp6": "malformed\n"}} {
		if got, err := report(t, tables); err == nil {
			t.Errorf("the report for %q is %v", tables, got)
		}
	}
}

func TestTheLargestReportIsReadableAndTruncated(t *testing.T) {
	t.Parallel()
	var table strings.Builder
	for i := range agentapi.MaxClients + 1 {
		table.WriteString(socket(2181, fmt.Sprintf("fd00:1111:2222:3333:4444:5555:6666:%x", 0x1000+i), 1))
	}
	got, err := report(t, map[string]string{"tcp": "", "tcp6": table.String()})
	require.NoError(t, err)
	if len(got.Addresses) != agentapi.MaxClients || !got.Truncated {
		t.Errorf("the report has %d addresses, and truncated is %t", len(got.Addresses), got.Truncated)
	}
}

func TestReadsTheKernelsTables(t *testing.T) {
	t.Parallel()
	pid := os.Getpid()
	host := fmt.Sprintf("127.253.%d.%d", pid>>8&0xff, pid&0xff)
	listener, err := new(net.ListenConfig).Listen(t.Context(), "tcp", net.JoinHostPort(host, "2181"))
	require.NoError(t, err)
	defer listener.Close()
	conn, err := (&net.Dialer{LocalAddr: &net.TCPAddr{IP: net.ParseIP(host)}}).DialContext(t.Context(), "tcp", listener.Addr().String())
	require.NoError(t, err)
	defer conn.Close()
	accepted, err := listener.Accept()
	require.NoError(t, err)
	defer accepted.Close()
	got, err := clients.Connected("/proc")
	require.NoError(t, err)
	if !slices.Contains(got, netip.MustParseAddr(host)) {
		t.Errorf("%s is not among the connected addresses %v", host, got)
	}
}
