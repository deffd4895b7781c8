package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"math/rand/v2"
	"os"
	"slices"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/zkserver"
)

// Agent flags for ZooKeeper without the launcher, and for the defaults of a new ensemble.
const (
	plainServer   = "--" + agentapi.FlagReplayProtection + "=false"
	defaultServer = "--" + agentapi.FlagElectionSnapshot + "=false"
)

// leaderChange is what the clients saw during one rolling update or crash.
type leaderChange struct {
	noWrites time.Duration // of the Go clients together
	java     javaReading
}

// String is for the progress log.
func (c leaderChange) String() string {
	return fmt.Sprintf("Go %.2f s, Java %s with %d expired sessions", c.noWrites.Seconds(), c.java.noWrites, c.java.expired)
}

// compareElections alternates between the two kinds of server, with the same random leader in each pair.
func compareElections(ctx context.Context, out io.Writer, o *options, sizes []int) error {
	classes, err := os.MkdirTemp("", "sizing-java-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(classes)
	clientJVM, err := compileJavaClients(ctx, o.jars, classes)
	if err != nil {
		return err
	}
	fmt.Fprint(out, electionsHead)
	for _, znodes := range sizes {
		size := elections{znodes: znodes}
		for range o.rolls {
			leader := rand.N(3)
			for i, flag := range []string{plainServer, defaultServer} {
				update, crash, err := measureElections(ctx, o, clientJVM, znodes, leader, flag)
				if err != nil {
					return fmt.Errorf("%d znodes with %s: %w", znodes, flag, err)
				}
				log.Printf("%d znodes, leader zk-%d, %s: update: %s; crash: %s", znodes, leader, flag, update, crash)
				size.updates[i], size.crashes[i] = append(size.updates[i], update), append(size.crashes[i], crash)
			}
		}
		fmt.Fprint(out, size.rows())
	}
	return nil
}

// measureElections measures a rolling update of a new ensemble, and then its leader's crash.
func measureElections(ctx context.Context, o *options, clientJVM zkserver.JVM, znodes, leader int, flag string) (update, crash leaderChange, err error) {
	folder, err := os.MkdirTemp("", "sizing-")
	if err != nil {
		return update, crash, err
	}
	e, err := newEnsemble(o, folder, o.heapMiB(znodes), flag)
	if err != nil {
		return update, crash, err
	}
	if _, err = e.form(ctx, znodes, o.dataBytes, leader); err == nil {
		update, crash, err = e.changeLeaders(ctx, clientJVM)
	}
	if e.stop(); err != nil {
		return update, crash, fmt.Errorf("%w; the members' logs are in %s", err, folder)
	}
	return update, crash, os.RemoveAll(folder)
}

func (e *ensemble) changeLeaders(ctx context.Context, clientJVM zkserver.JVM) (update, crash leaderChange, err error) {
	var servers []zkserver.Peer
	for _, m := range e.members {
		servers = append(servers, m.Peer)
	}
	java, err := startJavaClients(ctx, clientJVM, e.folder, javaSessions, servers...)
	if err != nil {
		return update, crash, err
	}
	defer java.stop()
	update.java, err = java.measure(ctx, func() error {
		var r result
		err := r.measureRoll(ctx, e)
		update.noWrites = r.noWrites
		return err
	})
	if err != nil {
		return update, crash, err
	}
	for _, m := range e.members {
		if err := m.checkLauncher(ctx); err != nil {
			return update, crash, err
		}
	}
	crash.java, err = java.measure(ctx, func() (err error) {
		crash.noWrites, err = e.timeWithoutWrites(ctx, "/crash-", func(order []*member) error { return order[len(order)-1].killServer() })
		return err
	})
	if err != nil {
		return update, crash, err
	}
	survivor := slices.IndexFunc(e.members, func(m *member) bool { return !m.agent.Exited() })
	return update, crash, java.checkWrites(ctx, e.members[max(survivor, 0)].Addr)
}
