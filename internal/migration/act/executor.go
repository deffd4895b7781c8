package act

import (
	"context"
	"fmt"
	"io"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/migration/observe"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/action"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/traffic"
	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
)

// Environment is what an [Executor] needs from the program that runs it.
type Environment struct {
	Cluster *observe.Cluster
	Data    Data
	// IdleContainer returns a container that only sleeps.
	IdleContainer func(name, image string, seconds int) corev1.Container

	// Out receives progress. Say prints a line unless it was printed before.
	Out io.Writer
	Say func(line string)
	Now func() time.Time
}

// Data verifies, restores and backs up ZooKeeper's data.
type Data interface {
	// Examine verifies the files of a server, and reports whether it had no data.
	Examine(files state.CopyFiles) (copied state.CopyState, empty bool, err error)
	// Restore uploads the files to an ensemble that waits for its data, unless beforeUpload fails.
	Restore(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, files state.CopyFiles, timeout time.Duration, beforeUpload func(context.Context) error) error
	// BackUp saves a backup in the working directory.
	BackUp(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble) error
}

// Executor performs the tasks and writes of one run. What it remembers only avoids repeated checks and writes.
type Executor struct {
	Environment
	state.Request

	written                   map[string]bool
	comparedAt, cachedAt      time.Time
	namesVerified, aliasTried bool
}

// NewExecutor returns the executor for one run.
func NewExecutor(r state.Request, env Environment) *Executor {
	return &Executor{Environment: env, Request: r, written: map[string]bool{}}
}

// Do performs tasks in order, and stops at the first error.
func (x *Executor) Do(ctx context.Context, snap *state.Snapshot, tasks ...action.Task) error {
	implementations := map[action.Task]func() error{
		action.AwaitAliases:            func() error { return x.awaitAliases(ctx) },
		action.AwaitEarlierCopy:        func() error { return x.awaitEarlierCopy(ctx, snap) },
		action.AwaitNamesAtSource:      func() error { return x.awaitNamesAtSource(ctx, snap) },
		action.AwaitOwner:              func() error { return x.awaitOwner(ctx, snap) },
		action.AwaitSource:             func() error { return x.awaitSource(ctx) },
		action.BackUp:                  func() error { return x.backUp(ctx, snap) },
		action.CheckClients:            func() error { return x.checkClients(ctx, snap) },
		action.CheckConnections:        func() error { return x.checkConnections(ctx, snap) },
		action.TryAlias:                func() error { return x.tryAlias(ctx, snap) },
		action.CheckEgress:             func() error { return traffic.CheckEgress(snap) },
		action.CheckSourceUnused:       func() error { return plan.CheckSourceUnused(snap) },
		action.CompareSource:           func() error { return x.compareSource(ctx, snap) },
		action.CompareSourceIfReadable: func() error { return x.ifReadable(ctx, x.compareSource(ctx, snap)) },
		action.CompareTrees:            func() error { return x.compareTrees(ctx, snap) },
		action.CompareTreesIfReadable:  func() error { return x.ifReadable(ctx, x.compareTrees(ctx, snap)) },
		action.RehearseCopy:            func() error { return x.rehearseCopy(ctx, snap) },
		action.VerifyNames:             func() error { return x.verifyNames(ctx) },
	}
	for _, task := range tasks {
		do, known := implementations[task]
		if !known {
			return fmt.Errorf("the task %s is not implemented", task)
		}
		if err := do(); err != nil {
			return err
		}
	}
	return nil
}
