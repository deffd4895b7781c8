package metrics

import (
	"fmt"
	"os/exec"
	"strconv"
	"strings"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

func TestExhaustion_NeedsAFullHeapAndRepeatedFullCollections(t *testing.T) {
	t.Parallel()
	// Each character is a sample. A full collection begins at C and lasts through c. The heap is full except at _.
	thrashing := strings.Repeat("Cccccc.", 12)
	for name, c := range map[string]struct {
		samples   string
		exhausted bool
	}{
		"continuous collections":     {thrashing, true},
		"a burst of five seconds":    {strings.Repeat("Cccc.", 4), false},
		"one long collection":        {"_C" + strings.Repeat("c", 200), false},
		"occasional collections":     {strings.Repeat("Cc...", 60), false},
		"collections that free 15 %": {strings.Repeat("Cccccc_", 60), false},
		"a short break":              {thrashing + strings.Repeat(".", 20), true},
		"the load has ended":         {thrashing + strings.Repeat(".", 60), false},
		"the data was deleted":       {thrashing + "_", false},
	} {
		var heap Heap
		for i, mark := range c.samples {
			sample := counters{
				"sun.gc.generation.1.space.0.used": 98, "sun.gc.generation.1.space.0.capacity": 100,
				"sun.gc.collector.1.invocations": float64(strings.Count(c.samples[:i+1], "C")),
			}
			switch mark {
			case '_':
				sample["sun.gc.generation.1.space.0.used"] = 85
			case 'C', 'c':
				sample["sun.gc.collector.1.lastEntryTime"] = 1
			}
			heap.sample(sample)
		}
		if heap.Exhausted() != c.exhausted {
			t.Errorf("%s: exhausted is %t", name, heap.Exhausted())
		}
	}
}

// TestRealHeapExhaustion keeps a server under load with 85 % of its usable heap live, and then fills the rest slowly.
func TestRealHeapExhaustion(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	const heapBytes = 96 << 20
	// The survivor spaces of Serial take 1/15 of the heap.
	for collector, usable := range map[string]int64{"G1": heapBytes, "Serial": heapBytes * 14 / 15} {
		t.Run(collector, func(t *testing.T) {
			server := zkserver.NewMember(t, zkserver.Newest, "forceSync=no\n").Start(fmt.Sprint("-Xmx", heapBytes), "-XX:+Use"+collector+"GC", "-XX:+ExitOnOutOfMemoryError")
			var heap Heap
			go heap.Follow(t.Context(), server.Command.Process.Pid)
			client, created, data := server.Connect(), 0, make([]byte, 2000)
			grow := func(znodes int) {
				for end := created + znodes; created < end; created++ {
					require.NoError(t, require.Err(client.Create(fmt.Sprint("/", created), data, 0, zk.WorldACL(zk.PermAll))))
				}
			}
			for live := int64(0); live < usable*84/100; live = liveBytes(t, server.Command.Process.Pid) {
				grow(int(usable*85/100-live) / 2600)
			}
			for range 4 {
				go func() {
					for t.Context().Err() == nil && !server.Exited() {
						_, _, _ = client.Children("/") // only the garbage matters
					}
				}()
			}
			pace := time.Tick(heapInterval)
			for began := time.Now(); time.Since(began) < 25*time.Second; <-pace {
				if heap.Exhausted() {
					t.Fatal("85 % counts as exhausted")
				}
			}
			for ; !heap.Exhausted(); <-pace {
				grow(15)
			}
			t.Logf("exhausted with %d znodes", created)
		})
	}
}

// liveBytes returns the usage of the heap after a full collection.
func liveBytes(t *testing.T, pid int) int64 {
	t.Helper()
	require.NoError(t, exec.CommandContext(t.Context(), "jcmd", strconv.Itoa(pid), "GC.run").Run())
	return int64(countersOf(pid).sum("sun.gc.generation.[01].space.*.used"))
}
