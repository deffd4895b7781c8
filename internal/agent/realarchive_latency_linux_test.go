package agent

import (
	"cmp"
	cryptorand "crypto/rand"
	"fmt"
	"math"
	"math/rand/v2"
	"os"
	"path/filepath"
	"runtime"
	"slices"
	"strconv"
	"syscall"
	"testing"
	"time"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

const (
	// latencyRound is the archiver's default interval, so a round contains exactly one poll.
	latencyRound = 5 * time.Second
	// latencyGap is the unmeasured time beside each round. It is longer than a poll.
	latencyGap = 250 * time.Millisecond
)

// BenchmarkArchiveLatency measures how continuous archiving changes the p99 of writes. Run it with
// -benchtime 1x on an idle machine. ZK_ARCHIVE_DURATION is the measuring time, and ZK_ARCHIVE_RATE the
// writes per second. The archiver and the store run on CPU 0; the servers, their agents and the client
// share the others. The servers write no snapshots.
func BenchmarkArchiveLatency(b *testing.B) {
	if os.Getenv("ZK_ARCHIVE_DURATION") == "" {
		b.Skip("measures: set ZK_ARCHIVE_DURATION=5m")
	}
	duration, _ := time.ParseDuration(os.Getenv("ZK_ARCHIVE_DURATION"))
	rate, _ := strconv.Atoi(cmp.Or(os.Getenv("ZK_ARCHIVE_RATE"), "500"))
	pairs := make([]latencyPair, max(0, duration/(2*(latencyRound+latencyGap))))
	if len(pairs) < 2 || rate < 100 || runtime.NumCPU() < 2 {
		b.Fatal("needs two CPUs, a ZK_ARCHIVE_DURATION of at least 21s and a ZK_ARCHIVE_RATE of at least 100")
	}
	a := newArchiveFixture(b, zkserver.Newest, "snapCount=100000000\n")
	defer a.pin(0, runtime.NumCPU()-1)
	a.pin(0, 0)
	a.moveStoreToMemory()
	r := a.archive(latencyRound.String())
	a.pin(1, runtime.NumCPU()-1)
	a.start(0, 1, 2)
	leader, _ := a.leader()
	client := a.members[leader].connect()
	require.NoError(a, second(client.Create("/n", nil, 0, zk.WorldACL(zk.PermAll))))
	a.caughtUp(r)
	segments := func() int {
		files, _ := filepath.Glob(filepath.Join(a.store.Folder, "some/where/ns/zk/*/log/*"))
		return len(files)
	}

	for range 1 + len(pairs)/10 { // warms up the servers, and aligns the polls with the rounds
		a.latencyRound(r, client, rate, false)
	}
	before := segments()
	for i := range pairs {
		for _, kind := range rand.Perm(2) {
			pairs[i][kind] = a.latencyRound(r, client, rate, kind == 1)
		}
		b.Logf("pair %d: p99 %.2f ms without, %.2f ms with", i+1, quantile(pairs[i][0], 0.99), quantile(pairs[i][1], 0.99))
	}
	stored := segments() - before
	b.Logf("%d rounds at %d writes/s stored %d segments", 2*len(pairs), rate, stored)
	if stored < 2*len(pairs)*9/10 {
		b.Error("the archiver missed too many polls for a valid result; use an idle machine")
	}
	reportLatency(b, pairs)
}

// moveStoreToMemory restarts the empty store on tmpfs. A real store does not compete with the servers' fsyncs.
func (a *archiveFixture) moveStoreToMemory() {
	a.store.Stop()
	memory, err := os.MkdirTemp("/dev/shm", "store") // TempDir is on the servers' disk.
	require.NoError(a, err)
	a.Cleanup(func() { require.NoError(a, os.RemoveAll(memory)) })
	require.NoError(a, os.CopyFS(memory, os.DirFS(filepath.Join(a.store.Folder, "../.."))))
	a.store.Folder = filepath.Join(memory, "buckets", a.store.Bucket)
	a.store.Start()
}

// pin restricts this process, and those that it starts later, to a range of CPUs.
func (a *archiveFixture) pin(first, last int) {
	a.Helper()
	zkserver.Run(a, "taskset", "--all-tasks", "--cpu-list", "--pid", fmt.Sprintf("%d-%d", first, last), strconv.Itoa(os.Getpid()))
}

// latencyRound writes at a fixed rate, and returns sorted latencies in milliseconds. Each counts from
// when its write was due, and no write waits for another.
//
// The archiver is suspended between rounds, and polls as soon as it resumes. A round with it begins
// at that moment. A round without it begins after the poll, when it is suspended again. So both
// kinds take equally long, and leave the same backlog.
func (a *archiveFixture) latencyRound(r archiver, client *zk.Conn, rate int, with bool) []float64 {
	step := time.Second / time.Duration(rate)
	measured, gap := int(latencyRound/step), int(latencyGap/step)
	first, suspend := gap, gap
	if with {
		first, suspend = 0, measured
	}
	took := make([]float64, measured+gap)
	var writes errgroup.Group
	require.NoError(a, r.Process.Signal(syscall.SIGCONT))
	began := time.Now()
	for i := range took {
		if i == suspend {
			require.NoError(a, r.Process.Signal(syscall.SIGSTOP))
		}
		data, due := make([]byte, 200), began.Add(time.Duration(i)*step)
		_, _ = cryptorand.Read(data[:100]) // compresses about 2:1
		// Go's timers can be a millisecond late, which would dilute the ratio.
		for time.Now().Before(due) {
			_ = syscall.Nanosleep(new(syscall.NsecToTimespec(int64(time.Until(due)))), nil)
		}
		writes.Go(func() error {
			_, err := client.Set("/n", data, -1)
			took[i] = time.Since(due).Seconds() * 1000
			return err
		})
		runtime.Gosched() // lets the write start before this thread sleeps
	}
	require.NoError(a, writes.Wait())
	return slices.Sorted(slices.Values(took[first : first+measured]))
}

// latencyPair holds the latencies of adjacent rounds without and with the archiver.
type latencyPair [2][]float64

func quantile(sorted []float64, q float64) float64 { return sorted[int(q*float64(len(sorted)))] }

func pooled(pairs []latencyPair, kind int) (all []float64) {
	for _, pair := range pairs {
		all = append(all, pair[kind]...)
	}
	slices.Sort(all)
	return all
}

// pairedRatio is the geometric mean of the pairs' p99 ratios.
func pairedRatio(pairs []latencyPair) float64 {
	var sum float64
	for _, pair := range pairs {
		sum += math.Log(quantile(pair[1], 0.99) / quantile(pair[0], 0.99))
	}
	return math.Exp(sum / float64(len(pairs)))
}

// medianRatio is the median of the pairs' p99 ratios. A few stalls of the machine barely move it.
func medianRatio(pairs []latencyPair) float64 {
	ratios := make([]float64, len(pairs))
	for i := range pairs {
		ratios[i] = pairedRatio(pairs[i : i+1])
	}
	slices.Sort(ratios)
	return quantile(ratios, 0.5)
}

// pooledRatio compares the p99 of all writes. A single stall of the machine can dominate it.
func pooledRatio(pairs []latencyPair) float64 {
	return quantile(pooled(pairs, 1), 0.99) / quantile(pooled(pairs, 0), 0.99)
}

// bootstrapInterval returns a 95 % confidence interval. It resamples whole pairs, because the writes
// of one round are not independent.
func bootstrapInterval(pairs []latencyPair, statistic func([]latencyPair) float64) (low, high float64) {
	results, sample := make([]float64, 1000), make([]latencyPair, len(pairs))
	for i := range results {
		for j := range sample {
			sample[j] = pairs[rand.N(len(pairs))]
		}
		results[i] = statistic(sample)
	}
	slices.Sort(results)
	return quantile(results, 0.025), quantile(results, 0.975)
}

func reportLatency(b *testing.B, pairs []latencyPair) {
	b.Helper()
	for kind, name := range []string{"without", "with"} {
		all := pooled(pairs, kind)
		b.Logf("%s the archiver: p50 %.2f ms, p99 %.2f ms", name, quantile(all, 0.5), quantile(all, 0.99))
	}
	b.ReportMetric(0, "ns/op")
	for name, statistic := range map[string]func([]latencyPair) float64{"median": medianRatio, "paired": pairedRatio, "pooled": pooledRatio} {
		low, high := bootstrapInterval(pairs, statistic)
		b.Logf("%s p99 ratio: %.3f, 95 %% confidence interval %.3f to %.3f", name, statistic(pairs), low, high)
		b.ReportMetric(statistic(pairs), name+"-p99-ratio")
	}
}
