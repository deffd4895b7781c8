package lifecycle

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// operation is a command that changes one field of one ensemble.
type operation struct {
	use, short, long string
	immediate        bool // the command starts nothing to wait for
	flags            func(*cobra.Command)
	prepare          func(cli.Target, *v1alpha1.ZooKeeperEnsemble) (change, error)
}

// NewCommands returns the lifecycle commands.
func NewCommands(s cli.Streams, connect kube.Connector) []*cobra.Command {
	replicas := int32(0)
	commands := make([]*cobra.Command, 0, 7)
	for _, c := range []operation{
		{
			use: "approve NAME", short: "Approve a canary revision",
			long:    "Approve the revision that the canary members run, so that the rolling update continues to the other members.",
			prepare: approve,
		},
		{
			use: "pause NAME", short: "Pause rolling updates", immediate: true,
			long:    "Pause rolling updates, including one in progress. The operator still repairs members that are down.",
			prepare: func(t cli.Target, e *v1alpha1.ZooKeeperEnsemble) (change, error) { return setPaused(t, e, true), nil },
		},
		{
			use: "resume NAME", short: "Resume rolling updates",
			long:    "Resume rolling updates after a pause.",
			prepare: func(t cli.Target, e *v1alpha1.ZooKeeperEnsemble) (change, error) { return setPaused(t, e, false), nil },
		},
		{
			use: "stop NAME", short: "Stop all members and keep their data",
			long: "Stop all members of an ensemble, which disconnects its clients. The PVCs and the membership are kept, so that kubectl zk " +
				"start brings back the same members. A stopped ensemble counts as ready, so --wait returns when all members have stopped.",
			prepare: stop,
		},
		{
			use: "start NAME", short: "Start a stopped ensemble",
			long:    "Start the members of a stopped ensemble on their existing volumes.",
			prepare: start,
		},
		{
			use: "restart NAME", short: "Do a rolling restart, the leader last",
			long:    "Restart all members one at a time, the leader last. The new Pods run the agent of the installed operator version.",
			prepare: restart,
		},
		{
			use: "scale NAME --replicas=N", short: "Change the number of voters",
			long: "Change the number of voters. New members become voters once all of them are in sync. The PVCs of removed members are " +
				"kept, unless spec.storage.retention is Delete.",
			flags: func(c *cobra.Command) {
				c.Flags().Int32Var(&replicas, "replicas", 0, "number of voters; use an odd number")
				cli.RequireFlag(c, "replicas")
			},
			prepare: func(t cli.Target, e *v1alpha1.ZooKeeperEnsemble) (change, error) { return scale(t, e, replicas) },
		},
	} {
		commands = append(commands, newCommand(s, connect, c))
	}
	return commands
}

func newCommand(s cli.Streams, connect kube.Connector, c operation) *cobra.Command {
	var yes bool
	var waiter kube.Waiter
	var timeout time.Duration
	var dryRun cli.DryRun
	command := &cobra.Command{
		Use: c.use, Short: c.short, Long: c.long, Args: cobra.ExactArgs(1),
		Example: "  kubectl zk " + strings.NewReplacer("NAME", "zk", "N", "5").Replace(c.use),
	}
	command.Flags().BoolVarP(&yes, "yes", "y", false, "do not prompt for confirmation")
	cli.AddDryRunFlag(command, &dryRun)
	if !c.immediate {
		waiter.AddFlag(command)
		command.Flags().DurationVar(&timeout, "timeout", 0, "how long --wait waits (default: no limit)")
	}
	if c.flags != nil {
		c.flags(command)
	}
	return kube.WithCluster(command, connect, func(ctx context.Context, target *kube.Cluster, arguments []string) error {
		e, err := target.GetEnsemble(ctx, arguments[0])
		if err != nil {
			return err
		}
		change, err := c.prepare(target.Target, e)
		if err != nil {
			return err
		}
		if err := applyChange(ctx, s, target, e, change, dryRun, yes); err != nil || dryRun != cli.DryRunNone {
			return err
		}
		return waiter.Until(ctx, s, target, e.Name, timeout)
	})
}

// applyChange confirms and applies a change, and prints how to revert it.
func applyChange(ctx context.Context, s cli.Streams, target *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble, c change, dryRun cli.DryRun, yes bool) error {
	if c.unchanged {
		fmt.Fprintf(s.Out, "%s/%s: %s\n", e.Namespace, e.Name, c.summary)
		return nil
	}
	if dryRun == cli.DryRunNone && c.warning != "" && !yes {
		if err := s.Confirm(c.warning); err != nil {
			return err
		}
	}
	if dryRun != cli.DryRunClient {
		if err := patchEnsemble(ctx, target, e, c.mutate, dryRun == cli.DryRunServer); err != nil {
			return err
		}
	}
	note := map[cli.DryRun]string{cli.DryRunClient: " (dry run)", cli.DryRunServer: " (server dry run)"}[dryRun]
	fmt.Fprintf(s.Out, "%s/%s: %s%s\n", e.Namespace, e.Name, c.summary, note)
	if c.undo != "" && dryRun == cli.DryRunNone {
		fmt.Fprintln(s.Out, "To undo:", c.undo)
	}
	return nil
}

// patchEnsemble patches an ensemble, unless its spec has changed since it was read.
func patchEnsemble(ctx context.Context, c *kube.Cluster, original *v1alpha1.ZooKeeperEnsemble, mutate func(*v1alpha1.ZooKeeperEnsemble), dryRun bool) error {
	options := []client.PatchOption{client.FieldOwner(kube.FieldOwner)}
	if dryRun {
		options = append(options, client.DryRunAll)
	}
	// Status updates change the resourceVersion all the time.
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		e := &v1alpha1.ZooKeeperEnsemble{}
		if err := c.Get(ctx, client.ObjectKeyFromObject(original), e); err != nil {
			return fmt.Errorf("read the ensemble %s/%s: %w", original.Namespace, original.Name, err)
		}
		if e.UID != original.UID || e.Generation != original.Generation {
			return fmt.Errorf("%s/%s was modified in the meantime, so nothing was changed; review it and run the command again", e.Namespace, e.Name)
		}
		before := e.DeepCopy()
		mutate(e)
		if err := c.Patch(ctx, e, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), options...); err != nil {
			return fmt.Errorf("update the ensemble %s/%s: %w", e.Namespace, e.Name, err)
		}
		return nil
	})
}
