package migrate

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"os"
	"os/signal"
	"path/filepath"
	"slices"
	"strings"
	"syscall"
	"time"

	"golang.org/x/sync/errgroup"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/data" //nolint:depguard // A migration ends in a restore.
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// copier copies the source's files to this machine, and from there into the ensemble.
type copier struct {
	*facts
	streams cli.Streams
	cluster *kube.Cluster
	dir     string // temporary
}

// serverCopy is the local copy of one server's files.
type serverCopy struct {
	pod   string
	files data.ServerCopy
	state data.CopyState
	empty bool // the server had no data
}

// runCopy runs --copy, with or without --dry-run. s writes to standard error.
func runCopy(ctx context.Context, s cli.Streams, c *kube.Cluster, f *facts) error {
	if f.ensemble != nil && f.terminating() != "" { // the previous step does not wait for the Pods to exit
		var err error
		if f, err = newRunner(f.request, s, c).watch(ctx, f.timeout, func(f *facts) bool { return f.ensemble == nil || f.terminating() == "" }); err != nil {
			return err
		}
	}
	r, target := f.beforeCopy()
	if target == nil {
		return r.print(s, true)
	}
	ctx, stop := interruptible(ctx)
	defer stop()
	job := copier{facts: f, streams: s, cluster: c}
	switch err := job.run(ctx, target); {
	case err != nil:
		failed := report{
			status: "The copy failed. The source's files were not changed.", rollback: r.rollback,
			next: []step{manual("Resolve the error below, and try again:", f.migrate(f.copyFlags()...))},
		}
		return errors.Join(err, failed.print(s, false))
	case f.dryRun:
		r.next = slices.DeleteFunc(r.next, func(s step) bool { return slices.Contains(s.commands, f.migrate("--copy", "--dry-run")) })
		return r.print(s, false)
	}
	return job.reportRestore(ctx)
}

// copyData copies a stopped source, and waits until the status shows it.
func (f *facts) copyData(ctx context.Context, r *runner) error {
	ctx, stop := interruptible(ctx)
	defer stop()
	if err := (copier{facts: f, streams: r.streams, cluster: r.cluster}).run(ctx, f.ensemble); err != nil {
		return fmt.Errorf("the copy failed, and the source is still stopped; --rollback starts it: %w", err)
	}
	_, err := r.watch(ctx, r.timeout, hasCopy)
	return err
}

func hasCopy(f *facts) bool { return f.ensemble == nil || f.restored() }

// awaitEarlierCopy gives the operator time to report the data that an interrupted run has uploaded.
func (f *facts) awaitEarlierCopy(ctx context.Context, r *runner) error {
	if f.ensemble.Annotations[annotationCopied] == "" {
		return nil
	}
	r.say("Checking whether the interrupted copy has arrived.")
	_, err := r.watch(ctx, patience/2, hasCopy)
	return err
}

// interruptible lets a copy remove its temporary files and Pods when the command is interrupted.
func interruptible(ctx context.Context) (context.Context, context.CancelFunc) {
	return signal.NotifyContext(ctx, os.Interrupt, syscall.SIGTERM, syscall.SIGHUP)
}

// run copies a stopped source, or rehearses with a running one.
func (c copier) run(ctx context.Context, target *v1alpha1.ZooKeeperEnsemble) (err error) {
	if c.dir, err = os.MkdirTemp("", "kubectl-zk-migrate-"); err != nil {
		return fmt.Errorf("create a directory for the copy; set TMPDIR to choose another: %w", err)
	}
	defer os.RemoveAll(c.dir)
	if c.stopped() {
		return c.copyStopped(ctx)
	}
	return c.rehearse(ctx, target)
}

var errConfigHidden = errors.New("the source " + hidesConfig)

var errLimits = errors.New("the members could not load the data")

func (f *facts) copyFlags() []string {
	flags := []string{"--copy"}
	if f.dryRun {
		flags = append(flags, "--dry-run")
	}
	if f.enforceACLs && f.ensemble == nil {
		flags = append(flags, "--enforce-acls")
	}
	return flags
}

// beforeCopy returns the report for the current state, and the ensemble to copy for. That is nil if the copy
// must not or need not run. A dry run needs no ensemble in the cluster.
func (f *facts) beforeCopy() (report, *v1alpha1.ZooKeeperEnsemble) {
	var r report
	target := f.ensemble
	if target == nil {
		p := f.plan()
		r, target = f.planReport(p), p.ensemble
	} else {
		r = f.progress()
	}
	switch {
	case len(r.problems) > 0, r.waiting:
	case f.rollingBack():
		r.problems = []string{"A rollback has begun, so nothing was copied."}
	case f.ensemble == nil && !f.dryRun:
		r.problems = []string{fmt.Sprintf("%s does not exist, so there is nothing to copy the data into.", f.object())}
	case f.ensemble != nil && f.restored():
		r.notes = append(r.notes, "Nothing was copied, because an ensemble accepts data only once.")
	case f.stopped(), f.dryRun && len(f.servers) > 0:
		return r, target
	default:
		r.problems = []string{"The source still runs, so a copy would lack its later writes."}
	}
	return r, nil
}

// copyStopped copies every voter, and restores the one that an election would choose.
func (c copier) copyStopped(ctx context.Context) error {
	copies, err := c.fetchVoters(ctx)
	if err != nil {
		return err
	}
	newest, err := chooseCopy(copies, c.record.Weighted)
	if err != nil {
		return err
	}
	if err := checkZnodeCounts(copies); err != nil && !c.skipComparison {
		return err
	}
	fmt.Fprintf(c.streams.Out, "%s has the newest data.\n", newest.pod)
	if err := checkLimits(newest.state, c.ensemble); err != nil || c.dryRun {
		return err
	}
	return data.RestoreCopy(ctx, c.streams, c.cluster, c.ensemble, newest.files, c.timeout, c.confirmStopped)
}

// fetchVoters copies and verifies the files of all voters, through temporary Pods.
func (c copier) fetchVoters(ctx context.Context) ([]serverCopy, error) {
	defer c.deleteCopyPods(ctx)
	remotes, err := c.startCopyPods(ctx)
	if err != nil {
		return nil, err
	}
	copies := make([]serverCopy, len(remotes))
	meter := &meter{streams: c.streams, reported: c.streams.Now()}
	group, groupCtx := errgroup.WithContext(ctx)
	for i, remote := range remotes {
		copies[i].pod, copies[i].files.WrittenBy34 = c.record.Voters[i].Pod, c.record.Voters[i].WrittenBy34
		group.Go(func() (err error) {
			if copies[i].files.DataDir, err = remote.fetch(groupCtx, filepath.Join(c.dir, fmt.Sprint(i)), meter); err != nil {
				return fmt.Errorf("copy the files of %s: %w", copies[i].pod, err)
			}
			return nil
		})
	}
	if err := group.Wait(); err != nil {
		return nil, err
	}
	for i := range copies { // one at a time, because each needs memory for the whole tree
		if err := c.examine(&copies[i]); err != nil {
			return nil, fmt.Errorf("%w. Start the source, repair that server, and stop the source again", err)
		}
	}
	return copies, nil
}

func (c copier) examine(server *serverCopy) error {
	var err error
	switch server.state, err = data.ExamineCopy(server.files); {
	case errors.Is(err, data.ErrNoData):
		server.empty = true
		fmt.Fprintf(c.streams.Out, "%s: no data\n", server.pod)
	case err != nil:
		return fmt.Errorf("the files of %s cannot be used: %w", server.pod, err)
	default:
		fmt.Fprintf(c.streams.Out, "%s: epoch %d, last zxid %s, %s\n", server.pod, server.state.CurrentEpoch, server.state.LastZxid, cli.Plural(int(server.state.Znodes), "znode"))
	}
	return nil
}

// chooseCopy returns the copy with the highest epoch and then the highest zxid. Every acknowledged write is on
// a majority of the voters, so that copy has all of them if a majority still has its data. With weights,
// a single voter may be a quorum. Of the copies with that zxid, it takes the one with the most znodes.
func chooseCopy(copies []serverCopy, weighted bool) (serverCopy, error) {
	candidates := slices.DeleteFunc(slices.Clone(copies), func(c serverCopy) bool { return c.empty })
	if len(candidates) < zkconfig.Majority(len(copies)) || weighted && len(candidates) < len(copies) {
		return serverCopy{}, fmt.Errorf("only %d of %s have data, so acknowledged writes may be missing. If you accept that, %s",
			len(candidates), cli.Plural(len(copies), "voter"), manualCopy)
	}
	newest := slices.MaxFunc(candidates, func(a, b serverCopy) int {
		return cmp.Or(cmp.Compare(a.state.CurrentEpoch, b.state.CurrentEpoch), cmp.Compare(a.state.LastZxid, b.state.LastZxid))
	})
	for _, c := range candidates {
		if c.state.LastZxid == newest.state.LastZxid && c.state.Znodes > newest.state.Znodes {
			newest = c
		}
	}
	return newest, nil
}

// checkZnodeCounts fails if servers have applied the same transactions with different results.
func checkZnodeCounts(copies []serverCopy) error {
	for i, a := range copies {
		for _, b := range copies[i+1:] {
			if !a.empty && !b.empty && a.state.LastZxid == b.state.LastZxid && a.state.Znodes != b.state.Znodes {
				return fmt.Errorf("the servers differ: at zxid %s, %s has %s and %s has %d. See \"If the servers differ\" in docs/operations/migrate.md, "+
					"or add --skip-comparison to restore the largest of the newest copies", a.state.LastZxid, a.pod, cli.Plural(int(a.state.Znodes), "znode"), b.pod, b.state.Znodes)
			}
		}
	}
	return nil
}

// checkLimits fails if the members could not serve the data with their settings.
func checkLimits(state data.CopyState, e *v1alpha1.ZooKeeperEnsemble) error {
	if state.ConfigHidden {
		return errConfigHidden
	}
	if state.LargestZnodeBytes > workload.ConfigOf(e).BufferLimits().Record {
		return fmt.Errorf("%w: %s needs %d bytes: raise jute.maxbuffer in spec.config", errLimits, cli.Printable(state.LargestZnode), state.LargestZnodeBytes)
	}
	if value, _ := workload.ConfigOf(e).Properties.Get("extendedTypesEnabled"); state.TTLZnodes > 0 && !strings.EqualFold(strings.TrimSpace(value), "true") {
		return fmt.Errorf(`%w: it has %s with a TTL: set extendedTypesEnabled: "true" in spec.config`, errLimits, cli.Plural(int(state.TTLZnodes), "znode"))
	}
	return nil
}

// confirmStopped fails if the source may have run since the copy began. Otherwise it records the source's
// revision, so that later runs notice if it is started again.
func (c copier) confirmStopped(ctx context.Context) error {
	now, err := gather(ctx, c.cluster, c.request)
	if err != nil {
		return err
	}
	if !now.stopped() || revision(now.set) != revision(c.set) {
		return fmt.Errorf("statefulset/%s was started or changed during the copy. Suspend whatever manages it, and stop it again", c.source)
	}
	patch := fmt.Appendf(nil, `{"metadata":{"annotations":{%q:%q}}}`, annotationCopied, revision(c.set))
	if err := c.cluster.Patch(ctx, c.ensemble.DeepCopy(), client.RawPatch(types.MergePatchType, patch), client.FieldOwner(kube.FieldOwner)); err != nil {
		return fmt.Errorf("annotate %s: %w", c.object(), err)
	}
	return nil
}

// reportRestore waits until the ensemble serves the restored data, and prints the next steps.
func (c copier) reportRestore(ctx context.Context) error {
	fmt.Fprintln(c.streams.Out, "Waiting until all members have the data.")
	for deadline := time.Now().Add(c.timeout); ; {
		now, err := gather(ctx, c.cluster, c.request)
		if err == nil && now.ensemble == nil {
			err = fmt.Errorf("%s was deleted", c.object())
		}
		if err == nil && (now.available() || time.Now().After(deadline)) {
			now.formed = true // even if the status is behind
			return now.progress().print(c.streams, true)
		}
		if err = cmp.Or(err, cli.Sleep(ctx, time.Second)); err != nil {
			return fmt.Errorf("the data was restored, but the wait ended: %w. To continue:\n  %s", err, c.migrate())
		}
	}
}
