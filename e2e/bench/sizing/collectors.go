package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"time"

	"github.com/go-zookeeper/zk"
	"golang.org/x/sync/errgroup"

	"github.com/zkensemble/zookeeper-operator/e2e/bench/load"
	"github.com/zkensemble/zookeeper-operator/e2e/session"
	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
)

const (
	seededZnodes = 300_000
	// Each of these writes replaces one znode and adds one of addedBytes, so the live heap grows to about 250 MiB.
	pacedWrites, writeInterval, addedBytes = 10_000, 2 * time.Millisecond, 10_000
	// unpacedWrites are sent as fast as the servers respond.
	unpacedWrites = 40_000
)

// jvmSetting is a garbage collector and an initial heap.
type jvmSetting struct {
	collector string
	fixedHeap bool
}

// flags sizes the JVM as in a container with the default memory.
func (s jvmSetting) flags() []string {
	flags := []string{"-XX:MaxRAM=1g", "-XX:-UseG1GC", "-XX:+Use" + s.collector + "GC"}
	if s.fixedHeap {
		flags = append(flags, fmt.Sprintf("-Xms%dm", defaultHeapMiB))
	}
	return flags
}

// compareCollectors prints a row for each setting and round. Another setting goes first in each round.
func compareCollectors(ctx context.Context, out io.Writer, o *options) error {
	settings := []jvmSetting{{"Serial", false}, {"Serial", true}, {"G1", false}, {"G1", true}}
	fmt.Fprint(out, "| Collector | Fixed heap | Write p99 | Write p99.9 | Writes/s | Peak memory of a member |\n| --- | --- | --- | --- | --- | --- |\n")
	for round := range o.collectors {
		for turn := range settings {
			if err := measureSetting(ctx, out, *o, settings[(round+turn)%len(settings)]); err != nil {
				return err
			}
		}
	}
	return nil
}

func measureSetting(ctx context.Context, out io.Writer, o options, s jvmSetting) error {
	folder, err := os.MkdirTemp("", "collectors-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	o.jvmFlags = s.flags()
	e, err := newEnsemble(&o, folder, defaultHeapMiB, defaultServer)
	if err != nil {
		return err
	}
	defer e.stop()
	if _, err := e.form(ctx, seededZnodes, o.dataBytes, 2); err != nil {
		return err
	}
	conn, done, err := session.Connect(ctx, e.members[0].Addr)
	if err != nil {
		return err
	}
	defer done()
	o.writes = unpacedWrites
	if err := fillLog(ctx, e.members[0], seededZnodes, &o); err != nil { // the servers compile their code
		return err
	}
	latencies, err := growTree(ctx, conn, o.dataBytes)
	if err != nil {
		return err
	}
	began := time.Now()
	err = fillLog(ctx, e.members[0], seededZnodes, &o)
	perSecond := unpacedWrites / time.Since(began).Seconds()
	peak, errPeak := e.peakMemory(ctx)
	if err := errors.Join(err, errPeak); err != nil {
		return err
	}
	fmt.Fprintf(out, "| %s | %t | %d ms | %d ms | %.0f | %d MiB |\n", s.collector, s.fixedHeap,
		latencies[pacedWrites*99/100].Milliseconds(), latencies[pacedWrites*999/1000].Milliseconds(), perSecond, peak/mib)
	return nil
}

// growTree returns the sorted latencies of writes at a fixed rate. Each counts from the time at which it was due,
// so a pause counts for every write that it delays.
func growTree(ctx context.Context, conn *zk.Conn, dataBytes int) ([]time.Duration, error) {
	var writes errgroup.Group
	latencies, data, open := make([]time.Duration, pacedWrites), testtree.Random(max(addedBytes, dataBytes)), zk.WorldACL(zk.PermAll)
	began := time.Now()
	for i := range latencies {
		due, path := began.Add(time.Duration(i)*writeInterval), pathOf(i*(seededZnodes/pacedWrites))
		if err := load.Pause(ctx, time.Until(due)); err != nil {
			return nil, errors.Join(err, writes.Wait())
		}
		writes.Go(func() error {
			_, err := conn.Multi(&zk.DeleteRequest{Path: path, Version: -1}, &zk.CreateRequest{Path: path, Data: data[:dataBytes], Acl: open},
				&zk.CreateRequest{Path: path + "-added", Data: data[:addedBytes], Acl: open})
			latencies[i] = time.Since(due)
			return err
		})
	}
	err := writes.Wait()
	slices.Sort(latencies)
	return latencies, err
}

// peakMemory returns the most resident memory of any server and its agent.
func (e *ensemble) peakMemory(ctx context.Context) (peak int64, err error) {
	for _, m := range e.members {
		pid, errPid := m.serverPID()
		server, errServer := peakOf(pid)
		if err := errors.Join(errPid, errServer, m.notePeak(ctx)); err != nil {
			return 0, err
		}
		peak = max(peak, server+m.agentPeak)
	}
	return peak, nil
}
