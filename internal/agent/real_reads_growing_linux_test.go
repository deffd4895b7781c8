package agent

import (
	"errors"
	"fmt"
	"slices"
	"syscall"
	"testing"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

// withoutFollowers runs steps while the leader can commit nothing. It has a second to read the requests of each.
func withoutFollowers(all []*realPod, leader *realPod, steps ...func() error) (err error) {
	followers := slices.DeleteFunc(slices.Clone(all), func(m *realPod) bool { return m == leader })
	signalAll(syscall.SIGSTOP, followers...)
	defer signalAll(syscall.SIGCONT, followers...)
	pauseClient(500 * time.Millisecond) // their threads do not all stop at once
	for _, step := range steps {
		err = errors.Join(err, step())
		pauseClient(time.Second)
	}
	return err
}

func (m *realPod) pipeline(t *testing.T) *pipeline {
	t.Helper()
	return openPipeline(t, m.Ports.Client, nil, longSession)
}

func writeOf(path string, size int) exchange {
	return exchange{kind: wireSetData, body: slices.Concat(wireText(path), wireText(make([]byte, size)), wireInt(-1)), size: statBytes}
}

func multiOf(writes ...exchange) exchange {
	all := multiReadOf(writes...)
	all.kind = wireMulti
	return all
}

// Each multiRead is admitted while its response would be small, and runs after another client's writes.
func TestRealReadsFitTheHeapWhenResponsesGrow(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	const workers = 16
	start := func(t *testing.T) ([]*realPod, *realPod) {
		t.Helper()
		// This release has no limits of its own. The reads behind a batch of commits run in parallel.
		spec := realSpec{release: zkserver.Releases[0], properties: "commitProcessor.maxCommitBatchSize=100\n"}
		spec.jvmFlags = fmt.Sprint("-XX:ParallelGCThreads=2 -XX:ActiveProcessorCount=", workers)
		all := startWithHeaps(t, spec, 128, 128, 128)
		return all, inMode(all, "leader")
	}
	t.Run("listings", func(t *testing.T) {
		all, leader := start(t)
		leader.create("/p")
		var creations, fill []exchange
		for n := range 45_000 {
			path := fmt.Sprint("/p/", n)
			creations = append(creations, exchange{kind: wireCreate, body: wireCreation(path, 0), size: 4 + len(path)})
		}
		for batch := range slices.Chunk(creations, 250) {
			fill = append(fill, multiOf(batch...))
		}
		listings := multiReadOf(slices.Repeat([]exchange{listingOf("/p", 0)}, 1000)...)
		read := []exchange{writeOf("/app", 0), {kind: wireMultiRead, body: listings.body, code: marshallingError}}
		writer, reader := leader.pipeline(t), leader.pipeline(t)
		sent := withoutFollowers(all, leader, func() error { return writer.send(fill) }, func() error { return reader.send(read) })
		err := errors.Join(sent, writer.receive(fill), reader.receive(read))
		expectNoCrash(all)
		require.NoError(t, err)
	})
	t.Run("in parallel", func(t *testing.T) {
		all, leader := start(t)
		fill := []exchange{writeOf(leakPath, znodeSize)}
		get := exchange{kind: wireGetData, body: wirePath(leakPath), size: 4 + znodeSize + statBytes}
		read := []exchange{writeOf("/app", 0), multiReadOf(slices.Repeat([]exchange{get}, 22)...)}
		writer := leader.pipeline(t)
		var readers []*pipeline
		for range 2 * workers {
			readers = append(readers, leader.pipeline(t))
		}
		var clients errgroup.Group
		sent := withoutFollowers(all, leader, func() error { return writer.send(fill) }, func() error {
			for _, reader := range readers {
				clients.Go(func() error { return reader.run(0, read...) })
			}
			return nil
		})
		err := errors.Join(sent, writer.receive(fill), clients.Wait())
		expectNoCrash(all)
		require.NoError(t, err)
	})
}

// A queued value needs no heap of its own until its znode is rewritten. The observer applies all writes between two responses.
func TestRealReadsFitTheHeapWhenQueuedValuesAreRewritten(t *testing.T) {
	zkserver.SkipUnlessEnabled(t)
	const znodes = 64
	all := startWithHeaps(t, realSpec{release: zkserver.Newest, observers: 1, properties: "maxClientCnxns=0\n"}, 1024, 96)
	writer, observer, data := all[0].connect(), all[1], make([]byte, 530_000) // each fills a region of G1
	for n := range znodes {
		require.NoError(t, second(writer.Create(leaked(n), data, 0, anyone)))
	}
	for n := range znodes {
		require.NoError(t, observer.pipeline(t).send(slices.Repeat([]exchange{{kind: wireGetData, body: wirePath(leaked(n))}}, 20)))
	}
	pauseClient(readPause / 2)
	observer.signalServer(syscall.SIGSTOP)
	for n := range znodes {
		require.NoError(t, second(writer.Set(leaked(n), data, -1)))
	}
	observer.signalServer(syscall.SIGCONT)
	observer.eventually("it closes a connection", func() bool { expectNoCrash(all); return observer.Logged(closedForMemory) })
	err := second(observer.connect().Sync("/"))
	expectNoCrash(all)
	require.NoError(t, err)
}
