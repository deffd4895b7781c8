package metrics

import (
	"fmt"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

func TestGarbageIsNotLiveData(t *testing.T) {
	t.Parallel()
	var heap Heap
	for i, step := range []struct{ used, pauses, full, want float64 }{
		{used: 10},
		{used: 50},
		{used: 90}, // garbage accumulates
		{used: 90, pauses: 1},
		{used: 90, pauses: 2},
		{used: 20, pauses: 2},
		{used: 70, pauses: 2}, // a concurrent cycle frees most of it
		{used: 80, pauses: 3},
		{used: 80, pauses: 4, want: 20},
		{used: 85, pauses: 4, full: 1, want: 85}, // a full collection is exact
		{used: 30, pauses: 4, full: 1, want: 30}, // the tree has shrunk
	} {
		heap.sample(counters{
			"sun.gc.generation.1.space.0.used": step.used, "sun.gc.collector.2.invocations": step.pauses,
			"sun.gc.collector.1.invocations": step.full, "sun.gc.collector.1.lastExitTime": step.full,
		})
		if live, _ := heap.Estimate(); live != int64(step.want) {
			t.Errorf("step %d: %d is live, want %v", i, live, step.want)
		}
	}
}

// TestRealHeapEstimate overwrites a small tree with twice the heap's size, then grows it until the server exits.
func TestRealHeapEstimate(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	for _, collector := range []string{"G1", "Serial", "Parallel"} {
		t.Run(collector, func(t *testing.T) {
			server := zkserver.NewMember(t, zkserver.Newest, "forceSync=no\n").Start("-Xmx96m", "-XX:+Use"+collector+"GC", "-XX:+ExitOnOutOfMemoryError")
			var heap Heap
			go heap.Follow(t.Context(), server.Command.Process.Pid)
			share := func() float64 {
				live, limit := heap.Estimate()
				return float64(live) / float64(max(limit, 1))
			}
			client := server.Connect()

			data, highest := make([]byte, 10_000), 0.0
			for range 20_000 {
				require.NoError(t, require.Err(client.Set("/", data, -1)))
				highest = max(highest, share())
			}
			if highest > 0.6 {
				t.Errorf("a small tree takes %.2f of the heap", highest)
			}

			pace := time.NewTicker(2 * time.Millisecond) // 5 MB/s
			defer pace.Stop()
			created, warned := 0, 0
			for ; created < 12_000; created++ {
				if _, err := client.Create(fmt.Sprint("/", created), data, 0, zk.WorldACL(zk.PermAll)); err != nil {
					break
				}
				if warned == 0 && share() >= 0.8 {
					warned = created
				}
				<-pace.C
			}
			t.Logf("small tree: at most %.2f; 0.8 after %d znodes, exit after %d", highest, warned, created)
			if warned == 0 || warned > created*95/100 {
				t.Error("no warning in time")
			}
		})
	}
}
