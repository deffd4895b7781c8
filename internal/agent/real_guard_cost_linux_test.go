package agent

import (
	"bytes"
	"errors"
	"fmt"
	"slices"
	"sync"
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/guards"
)

// BenchmarkGuards compares the pipelined reads per second of one server with 100 guards and with none.
// Each iteration measures both twice, in the order ABBA, so that a drift of the machine cancels out.
func BenchmarkGuards(b *testing.B) {
	zkserver.SkipUnlessEnabled(b)
	const chroots, clients = 100, 4
	m := realSpec{release: zkserver.Newest, properties: guardProperties, jvmFlags: "-XX:TieredStopAtLevel=4"}.start(b, 1)[0]
	super := m.guardAsSuperuser(b)
	var add, remove []wireRequest
	readers := map[*caller]string{}
	for i := range chroots {
		user := fmt.Sprint("app-", i)
		chroot := "/" + user
		super.must(createRequest(chroot), createRequest(chroot+"/brokers"), createRequest(chroot+"/brokers/ids"), setRequest(chroot+"/brokers/ids", string(make([]byte, 100))))
		add, remove = append(add, guardRequest(chroot, guardLine("31", user))), append(remove, deleteRequest(guards.Path(chroot)))
		if i < clients {
			readers[m.callAs(b, user+":"+user)] = chroot + "/brokers/ids"
		}
	}
	measure := func() (without, with float64) {
		without = readsPerSecond(b, readers)
		super.must(batchRequest(wireMulti, add...))
		with = readsPerSecond(b, readers) + readsPerSecond(b, readers)
		super.must(batchRequest(wireMulti, remove...))
		return (without + readsPerSecond(b, readers)) / 2, with / 2
	}
	for range 8 { // until the server's code is compiled
		measure()
	}
	var unguarded, guarded, costs []float64
	for b.Loop() {
		without, with := measure()
		unguarded, guarded, costs = append(unguarded, without), append(guarded, with), append(costs, 100*(1-with/without))
	}
	for unit, values := range map[string][]float64{"unguarded-reads/s": unguarded, "guarded-reads/s": guarded, "%-cost": costs} {
		slices.Sort(values)
		b.ReportMetric(values[len(values)/2], unit)
	}
	b.Logf("the middle half of the costs is from %.1f %% to %.1f %%", costs[len(costs)/4], costs[len(costs)*3/4])
}

func readsPerSecond(b *testing.B, readers map[*caller]string) float64 {
	b.Helper()
	const batch = 200
	var (
		all    sync.WaitGroup
		mu     sync.Mutex
		reads  int
		failed error
	)
	began := time.Now()
	for reader, path := range readers {
		all.Go(func() {
			frames, count := bytes.Repeat(wireFrame(1, wireGetData, wirePath(path)), batch), 0
			err := reader.SetDeadline(began.Add(time.Minute))
			for ; err == nil && time.Since(began) < 500*time.Millisecond; count += batch {
				_, err = reader.Write(frames)
				for i := 0; err == nil && i < batch; i++ {
					var code int32
					if _, code, _, _, err = reader.next(); code != codeOK {
						err = fmt.Errorf("a read of %s has the code %d", path, code)
					}
				}
			}
			mu.Lock()
			defer mu.Unlock()
			reads, failed = reads+count, errors.Join(failed, err)
		})
	}
	all.Wait()
	require.NoError(b, failed)
	return float64(reads) / time.Since(began).Seconds()
}
