package main

import (
	"context"
	"errors"
	"fmt"
	"io"
	"log"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/testing/testtree"
	"github.com/zkensemble/zookeeper-operator/internal/testing/treemodel"
)

// operations runs the operations of the e2e label size in the same order, without Kubernetes and the operator.
type operations struct {
	*ensemble

	tree       testtree.Tree
	clients    *treemodel.Workload
	pluginPeak int64
}

func measureOperations(ctx context.Context, out io.Writer, o *options, sizes []int) error {
	fmt.Fprint(out, "| Znodes | Operation | Time | Server, MiB | Agent, MiB | Plugin, MiB |\n| --- | --- | --- | --- | --- | --- |\n")
	for _, znodes := range sizes {
		folder, err := os.MkdirTemp("", "sizing-")
		if err != nil {
			return err
		}
		memoryMiB := 1024 * (1 + znodes/1_000_000)
		e, err := newEnsemble(o, folder, memoryMiB*60/100, defaultServer)
		if err != nil {
			return err
		}
		err = (&operations{ensemble: e, tree: testtree.Large(znodes)}).run(ctx, out)
		if e.stop(); err != nil {
			return fmt.Errorf("%d znodes: %w; the members' logs are in %s", znodes, err, folder)
		}
		if err := os.RemoveAll(folder); err != nil {
			return err
		}
	}
	return nil
}

func (o *operations) run(ctx context.Context, out io.Writer) error {
	_, err := o.form(ctx, 1, 0, 2)
	if err = errors.Join(err, o.tree.WriteExport(filepath.Join(o.folder, "large.json"), "/large")); err != nil {
		return err
	}
	var servers []string
	for _, m := range o.members {
		servers = append(servers, m.Addr)
	}
	if o.clients, err = treemodel.Start(ctx, treemodel.Options{Servers: servers, Rate: 50}); err != nil {
		return err
	}
	defer o.clients.Stop()
	for _, step := range []struct {
		name      string
		do, check func(context.Context) error
	}{
		{"import", o.command("import zk -f large.json --yes"), o.checkWorkload},
		{"update", o.updateAll, o.checkWorkload},
		{"verify", o.command("verify zk"), o.checkWorkload},
		{"backup", o.command("backup zk -o zk.tar.gz"), o.checkWorkload},
		{"export", o.command("export zk --path /large -o exported.json"), o.checkWorkload},
		{"repair", o.repair, o.checkWorkload},
		{"scale-up", func(ctx context.Context) error { return o.scaleUp(ctx, 1) }, o.checkWorkload},
		{"restore", o.restore, o.command("verify zk")},
	} {
		log.Printf("%d znodes: %s", o.tree.Count, step.name)
		row, err := o.measure(ctx, step.do)
		if err == nil {
			err = errors.Join(step.check(ctx), o.checkLastZnode(ctx))
		}
		if err != nil {
			return fmt.Errorf("%s: %w", step.name, err)
		}
		fmt.Fprintf(out, "| %d | %s | %s |\n", o.tree.Count, step.name, row)
	}
	return nil
}

// measure returns the cells with the time of an operation, and the peak resident memory of the processes that outlive it.
func (o *operations) measure(ctx context.Context, do func(context.Context) error) (string, error) {
	o.pluginPeak = 0
	if _, _, err := o.takePeaks(); err != nil {
		return "", err
	}
	began := time.Now()
	if err := do(ctx); err != nil {
		return "", err
	}
	took := time.Since(began)
	server, agent, err := o.takePeaks()
	return fmt.Sprintf("%.1f s | %d | %d | %d", took.Seconds(), server/mib, agent/mib, o.pluginPeak/mib), err
}

// takePeaks returns the highest resident memory of a server and of an agent since its last call.
func (o *operations) takePeaks() (server, agent int64, err error) {
	take := func(pid string, highest *int64) error {
		const resetPeak = "5"
		peak, err := peakOf(pid)
		*highest = max(*highest, peak)
		return errors.Join(err, os.WriteFile("/proc/"+pid+"/clear_refs", []byte(resetPeak), 0o600))
	}
	for _, m := range o.members {
		pid, err := m.serverPID()
		if err != nil {
			return 0, 0, err
		}
		if err := errors.Join(take(pid, &server), take(strconv.Itoa(m.agent.Command.Process.Pid), &agent)); err != nil {
			return 0, 0, err
		}
	}
	return server, agent, nil
}

func (o *operations) command(arguments string) func(context.Context) error {
	return func(ctx context.Context) error {
		order, err := o.awaitSync(ctx)
		if err == nil {
			o.pluginPeak, err = o.plugin(ctx, order[len(order)-1], arguments)
		}
		return err
	}
}

// updateAll restarts the members with the leader last.
func (o *operations) updateAll(ctx context.Context) error {
	order, err := o.awaitSync(ctx)
	if err != nil {
		return err
	}
	_, load, err := o.update(ctx, order)
	log.Printf("a server loaded its data in %.1f s", load.Seconds())
	return err
}

// repair compares the members, and lets a follower copy the data again.
func (o *operations) repair(ctx context.Context) error {
	if err := o.command("verify zk")(ctx); err != nil {
		return err
	}
	o.pluginPeak = 0 // the operator makes this comparison
	_, _, err := o.resyncFollower(ctx)
	return err
}

// restore forms a new ensemble of the same size from the backup. That ends all sessions, so the clients stop.
func (o *operations) restore(ctx context.Context) error {
	size := len(o.members)
	o.clients.Stop()
	err := o.awaitBackup(ctx)
	if err == nil {
		o.pluginPeak, err = o.plugin(ctx, nil, "restore zk -f zk.tar.gz")
	}
	if err != nil {
		return err
	}
	return o.scaleUp(ctx, size-1)
}

func (o *operations) checkWorkload(ctx context.Context) (err error) {
	for _, m := range o.members {
		err = errors.Join(err, o.clients.Check(ctx, m.Addr))
	}
	return err
}

func (o *operations) checkLastZnode(ctx context.Context) error {
	last, _ := o.tree.Znode(o.tree.Count - 1)
	return o.members[len(o.members)-1].checkZnode(ctx, last)
}
