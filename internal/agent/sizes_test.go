package agent

import (
	"fmt"
	"net/http"
	"os"
	"regexp"
	"strconv"
	"testing"
	"time"

	"github.com/prometheus/procfs"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/ports"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/treesize"
)

func requestSizes(tb testing.TB, addr, password string) *http.Response {
	tb.Helper()
	request, err := http.NewRequestWithContext(tb.Context(), http.MethodGet, "http://"+addr+agentapi.SizesPath, http.NoBody)
	require.NoError(tb, err)
	request.SetBasicAuth(agentapi.Superuser, password)
	response, err := http.DefaultClient.Do(request)
	require.NoError(tb, err)
	tb.Cleanup(func() { _ = response.Body.Close() })
	return response
}

func countZnodes(tb testing.TB, source treesize.Source) int64 {
	tb.Helper()
	report, err := treesize.Summarize(source, treesize.Options{Path: "/", Limit: 10})
	require.NoError(tb, err)
	return report.Total.Znodes
}

func TestSizesNeedTheSuperuserButNoServer(t *testing.T) {
	k := newKeeper(t, realFiles, nil)
	if got := requestSizes(t, k.backupAddr, "wrong").StatusCode; got != http.StatusUnauthorized {
		t.Errorf("with a wrong password: %d", got)
	}
	k.transferMu.Lock() // as during a backup
	defer k.transferMu.Unlock()
	want := countZnodes(t, treesize.Files(os.DirFS(realFiles), os.DirFS(realFiles)))
	if got := countZnodes(t, treesize.Decode(requestSizes(t, k.backupAddr, password).Body)); got != want || got == 0 {
		t.Errorf("got %d znodes, want %d", got, want)
	}
}

// BenchmarkDu compares du with the time in which a server loads a snapshot of 2 million znodes. The running
// member has another 100,000 only in its log. The peak memory covers the agent's whole life.
func BenchmarkDu(b *testing.B) {
	const stored, logged, zxid = 2_000_000, 100_000, 0x100000100
	m := realSpec{
		release: zkserver.Newest, properties: "initLimit=300\nsyncLimit=60\n",
		shell: `export SERVER_JVMFLAGS="-Xms2g -Xmx2g -XX:TieredStopAtLevel=4"`,
	}.start(b, 1)[0]
	m.Stop()
	data, snapshot := testtree.Random(100), fmt.Sprintf("%s/snapshot.%x", m.Files(), zxid)
	require.NoError(b, second(testtree.Tree{Count: stored, Znode: func(i int) (string, []byte) {
		return fmt.Sprintf("/tables/%d/blocks/%x", i/1000, testtree.Random(8)), data
	}}.WriteSnapshot(snapshot, zxid)))
	addr := ports.Address(b)
	m.flags = []string{"--backup-listen=" + addr}
	m.launch()
	require.NoError(b, testtree.Tree{Count: logged, Batch: 1000, Znode: func(i int) (string, []byte) {
		return fmt.Sprint("/tables/0/leak-", i), data
	}}.Create(b.Context(), m.connect()))
	load, err := strconv.ParseFloat(regexp.MustCompile(`Snapshot loaded in (\d+) ms`).FindStringSubmatch(m.OutputFrom(0))[1], 64)
	require.NoError(b, err)

	var ofFile, ofMember time.Duration
	for b.Loop() {
		start := time.Now()
		file, err := os.Open(snapshot)
		require.NoError(b, err)
		inFile := countZnodes(b, treesize.Snapshot(file))
		require.NoError(b, file.Close())
		ofFile, start = time.Since(start), time.Now()
		inMember := countZnodes(b, treesize.Decode(requestSizes(b, addr, password).Body))
		if ofMember = time.Since(start); inFile < stored || inMember != inFile+logged {
			b.Fatalf("the snapshot has %d znodes, and the member %d", inFile, inMember)
		}
	}
	agent, err := procfs.NewProc(m.Command.Process.Pid)
	require.NoError(b, err)
	status, err := agent.NewStatus()
	require.NoError(b, err)
	b.ReportMetric(load, "server-load-ms")
	b.ReportMetric(float64(ofFile.Milliseconds())/load, "file/load")
	b.ReportMetric(float64(ofMember.Milliseconds())/load, "member/load")
	b.ReportMetric(float64(status.VmHWM)/(1<<20), "agent-peak-MiB")
	if float64(max(ofFile, ofMember).Milliseconds()) > load || status.VmHWM > 64<<20 {
		b.Errorf("du took %v and %v with %d MiB; the limits are %v ms and 64 MiB", ofFile, ofMember, status.VmHWM>>20, load)
	}
}
