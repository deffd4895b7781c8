package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"strconv"
	"time"

	"github.com/go-zookeeper/zk"

	"github.com/zkensemble/zookeeper-operator/e2e/bench/load"
	"github.com/zkensemble/zookeeper-operator/e2e/bench/loopback"
	"github.com/zkensemble/zookeeper-operator/e2e/session"
	"github.com/zkensemble/zookeeper-operator/internal/testing/poll"
	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// way is how the leader is restarted.
type way string

const (
	plain    way = "plain"
	handover way = "handover"
)

// bench takes the measurements, one after the other.
type bench struct {
	ensemble *loopback.Ensemble
	options  *options
	burner   *burner
	meter    *load.Meter
	writers  []*writer
}

// grow creates znodes of mixed sizes through all servers, and returns the data size that the leader reports.
func grow(ctx context.Context, e *loopback.Ensemble, megabytes int) (int64, error) {
	log.Printf("building a tree of %d MB", megabytes)
	sessions := make([]*zk.Conn, 8)
	for i := range sessions {
		conn, done, err := session.Connect(ctx, e.Servers[i%len(e.Servers)].ClientAddr())
		if err != nil {
			return 0, err
		}
		defer done()
		sessions[i] = conn
	}
	sizesKiB, sum := []int{1, 2, 5, 10, 20, 50, 100}, 188<<10
	tree := testtree.Tree{
		Count: (megabytes*1e6 + sum - 1) / sum * len(sizesKiB), Flags: zk.FlagSequence, Concurrency: len(sessions),
		Znode: func(i int) (string, []byte) { return "/data-", testtree.Random(sizesKiB[i%len(sizesKiB)] << 10) },
	}
	if err := tree.Create(ctx, sessions...); err != nil {
		return 0, err
	}
	all, err := e.Await(ctx, loopback.Patience, loopback.States.InSync)
	return all[all.Leader()].DataSize, err
}

// run measures all pairs and prints each run when it is over.
func (b *bench) run(ctx context.Context, out io.Writer, size int64) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var err error
	if b.writers, err = startWriters(ctx, b.ensemble, b.meter); err != nil {
		return err
	}
	printHeader(out, b.options, b.ensemble.Collector(), size)
	var runs []run
	for pair := range b.options.pairs {
		// The order alternates, so that the effects of the previous run favor neither method.
		order := []way{plain, handover}
		if pair%2 == 1 {
			order = []way{handover, plain}
		}
		for _, way := range order {
			r, err := b.measure(ctx, way)
			if err != nil {
				return fmt.Errorf("pair %d, %s: %w", pair+1, way, err)
			}
			r.pair = pair + 1
			runs = append(runs, r)
			printRun(out, r)
		}
	}
	printSummary(out, runs)
	return nil
}

// baseline is how long the noise is measured under load before each run.
const baseline = 2 * time.Second

// measure restarts the leader in one way, from full health to full health.
func (b *bench) measure(ctx context.Context, way way) (run, error) {
	before, leader, err := b.settle(ctx)
	if err != nil {
		return run{}, fmt.Errorf("before: %w", err)
	}
	epoch, err := b.ensemble.Epoch(ctx, leader.ID)
	if err != nil {
		return run{}, err
	}
	log.Printf("%s of server %d begins", way, leader.ID)
	start := time.Now()
	r := run{way: way, from: leader.ID, noise: b.meter.Reset().Largest}
	move := b.stop
	if way == handover {
		move = b.handover
	}
	if r.moved, err = move(ctx, leader, epoch); err != nil {
		return run{}, err
	}
	if r.move, err = b.afterNextWrite(ctx); err != nil {
		return run{}, err
	}
	if err := b.burner.pause(); err != nil {
		return run{}, err
	}
	if r.moved == leader.ID {
		log.Print("the old leader leads again, and is killed as such")
		if _, err = b.stop(ctx, leader, epoch); err != nil {
			return run{}, err
		}
	}
	leader.Kill()
	if err := b.ensemble.Start(ctx, leader); err != nil {
		return run{}, err
	}
	after, err := b.ensemble.Await(ctx, loopback.Patience, loopback.States.InSync)
	if err != nil {
		return run{}, fmt.Errorf("after: %w", err)
	}
	end := time.Now()
	r.Reading, r.took, r.to = b.meter.Reset(), end.Sub(start), after.Leader()
	for id := range after {
		if id != leader.ID {
			r.elections = max(r.elections, after[id].Elections-before[id].Elections)
		}
	}
	now, err := b.ensemble.Epoch(ctx, r.to)
	r.changes = int(now - epoch)
	return r, errors.Join(err, check(ctx, b.ensemble, b.writers))
}

// settle waits for full health, and then for the noise to be measured.
func (b *bench) settle(ctx context.Context) (loopback.States, *loopback.Server, error) {
	if _, err := b.ensemble.Await(ctx, loopback.Patience, loopback.States.InSync); err != nil {
		return nil, nil, err
	}
	for _, s := range b.ensemble.Servers {
		if err := prune(s); err != nil {
			return nil, nil, err
		}
	}
	if err := b.burner.resume(); err != nil {
		return nil, nil, err
	}
	b.meter.Reset()
	if err := load.Pause(ctx, baseline); err != nil {
		return nil, nil, err
	}
	all, err := b.ensemble.Await(ctx, loopback.Patience, loopback.States.InSync)
	if err != nil {
		return nil, nil, err
	}
	return all, b.ensemble.Server(all.Leader()), nil
}

// afterNextWrite returns the meter's reading once another write is acknowledged.
func (b *bench) afterNextWrite(ctx context.Context) (seen load.Reading, err error) {
	start, written := time.Now(), false
	err = poll.Until(ctx, writeInterval, loopback.Patience, func(context.Context) error {
		if seen, written = b.meter.Seen(start); !written {
			return errors.New("no write is acknowledged")
		}
		return nil
	})
	return seen, err
}

// stop kills the leader and returns the new one. The old leader restarts only after
// the election, because a new Pod would take longer than that.
func (b *bench) stop(ctx context.Context, leader *loopback.Server, _ uint64) (int64, error) {
	leader.Kill()
	all, err := b.ensemble.Await(ctx, loopback.Patience, func(all loopback.States) bool {
		other := all.Leader()
		return other != 0 && other != leader.ID
	})
	if err != nil {
		return 0, fmt.Errorf("no new leader: %w", err)
	}
	return all.Leader(), nil
}

// handover moves the leadership and waits until the old leader follows in sync
// with its vote. Then it can be restarted as a follower. If the
// others do not reach the designated leader, there is an election, which the
// old leader may win.
func (b *bench) handover(ctx context.Context, leader *loopback.Server, epoch uint64) (int64, error) {
	if err := b.changeQuorumPort(ctx, leader); err != nil {
		return 0, fmt.Errorf("change the quorum port of server %d: %w", leader.ID, err)
	}
	all, err := b.ensemble.Await(ctx, loopback.Patience, func(all loopback.States) bool {
		if !all.InSync() {
			return false
		}
		now, err := b.ensemble.Epoch(ctx, all.Leader())
		return err == nil && now > epoch
	})
	if err != nil {
		return 0, fmt.Errorf("the old leader does not follow: %w", err)
	}
	log.Printf("all are in sync with server %d", all.Leader())
	return all.Leader(), nil
}

// handoverPort is the quorum port of a server after every other handover.
const handoverPort = 2889

// changeQuorumPort sends the reconfig to the leader. A lost response is not an error, because the caller checks the result.
func (b *bench) changeQuorumPort(ctx context.Context, leader *loopback.Server) error {
	conn, done, err := session.Connect(ctx, leader.ClientAddr())
	if err != nil {
		return err
	}
	defer done()
	if err := conn.AddAuth("digest", []byte("super:"+b.ensemble.Password)); err != nil {
		return err
	}
	text, _, err := conn.Get("/zookeeper/config")
	if err != nil {
		return err
	}
	membership, err := zkconfig.ParseMembership(string(text))
	if err != nil {
		return err
	}
	listed, ok := membership.Server(leader.ID)
	if !ok {
		return errors.New("it is not listed")
	}
	port := loopback.QuorumPort + handoverPort - listed.Addresses[0].QuorumPort
	_, err = conn.IncrementalReconfig([]string{leader.Line(port).String()}, nil, int64(membership.Version))
	if errors.Is(err, zk.ErrConnectionClosed) {
		log.Print("the answer is lost")
		return nil
	}
	log.Print("port " + strconv.Itoa(port) + " is committed")
	return err
}
