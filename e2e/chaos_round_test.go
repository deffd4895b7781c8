//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/chaos"
	"github.com/zkensemble/zookeeper-operator/e2e/history"
	"github.com/zkensemble/zookeeper-operator/e2e/linear"
)

const (
	// chaosRecovery bounds a member's recovery, with the kubelet's back-off and the boot of a node.
	chaosRecovery = 3 * time.Minute
	// chaosCompletion bounds the rest of an operation after the last recovery.
	chaosCompletion = 5 * time.Minute
	// chaosMinOperations is how many writes and reads the clients must complete in a round.
	chaosMinOperations = 5
)

// errMissed marks an error that invalidates a case, and says nothing about the operator.
var errMissed = errors.New("no valid fault")

// chaosTrial is one ensemble's part in a round.
type chaosTrial struct {
	*chaosLane
	round       chaos.Round
	dir         string
	began       time.Time
	operation   chaosOperation
	stopClients func() ([]linear.Op, error)
	// results and ended have one item for each case. ended is the end of its fault.
	results []chaos.Result
	ended   []time.Time
	// err fails every case whose fault was injected.
	err error
}

// play runs one round on some ensembles together, unless the time is up.
func (r *chaosRun) play(ctx context.Context, round chaos.Round, lanes []*chaosLane) {
	if ctx.Err() != nil || time.Since(r.began) > chaosDuration {
		return
	}
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	var trials []*chaosTrial
	for _, lane := range lanes {
		if cases := round.CasesOf(lane.index); len(cases) > 0 {
			trials = append(trials, newChaosTrial(lane, round, cases, r.dir))
		}
	}
	step := func(f func(*chaosTrial) error) {
		inParallel(trials, func(t *chaosTrial) {
			if t.err == nil {
				t.err = f(t)
			}
		})
	}
	step(func(t *chaosTrial) error { return t.setUp(ctx) })
	step(func(t *chaosTrial) error { return t.operation.start(ctx) })
	for slot := 0; ; slot++ {
		targets := slices.DeleteFunc(slices.Clone(trials), func(t *chaosTrial) bool { return t.err != nil || slot >= len(t.results) })
		if len(targets) == 0 {
			break
		}
		runFault(ctx, targets, slot)
	}
	step(func(t *chaosTrial) error { return t.complete(ctx) })
	inParallel(trials, func(t *chaosTrial) { r.record(t.evaluate(ctx)) })
}

func newChaosTrial(lane *chaosLane, round chaos.Round, cases []chaos.Case, dir string) *chaosTrial {
	t := &chaosTrial{chaosLane: lane, round: round, began: time.Now(), ended: make([]time.Time, len(cases))}
	t.dir = filepath.Join(dir, fmt.Sprintf("case-%03d-%s", cases[0].Number, t.began.UTC().Format("150405")))
	for _, c := range cases {
		t.results = append(t.results, chaos.Result{Case: c, Operation: round.Operation, Verdict: chaos.Missed, Detail: "an earlier case failed"})
	}
	// The first case also answers for an ensemble that does not get as far as the fault.
	t.results[0].Verdict, t.results[0].Detail = chaos.Failed, "the case did not finish"
	return t
}

func (t *chaosTrial) setUp(ctx context.Context) (err error) {
	if err := t.prepare(ctx, t.round.Before); err != nil {
		return err
	}
	t.zk.Log.Add(history.Entry{Kind: history.Begin, Text: filepath.Base(t.dir)})
	t.operation = newChaosOperation(t.zk, t.round, t.began)
	t.stopClients, err = t.zk.startClients(ctx, t.dir)
	return err
}

// runFault injects one fault into the targets, ends it, and waits for their recovery.
func runFault(ctx context.Context, targets []*chaosTrial, slot int) {
	c := targets[0].results[slot].Case
	fault, late := newChaosFault(c, targets), map[*chaosTrial]bool{}
	pause(ctx, c.Delay)
	for _, t := range targets {
		late[t] = slot > 0 && t.operation.done(ctx)
	}
	logf("case %d: %s during %s", c.Number, c.Fault, targets[0].round.Operation)
	missed := fault.begin(ctx)
	injected := time.Now()
	if missed == nil {
		missed = fault.observe(ctx)
		pause(ctx, c.Length-time.Since(injected))
	}
	undoErr := fault.end(ctx)
	ended := time.Now()

	inParallel(targets, func(t *chaosTrial) {
		result := &t.results[slot]
		result.Target, t.ended[slot] = fault.describe(t), ended
		err := undoErr
		switch {
		case err != nil:
		case missed != nil:
			err = fmt.Errorf("%w: %w", errMissed, missed)
		default:
			result.Recovered, err = fault.awaitRecovery(ctx, t, injected, ended)
		}
		if err == nil && (late[t] || t.operation.doneBefore(injected)) {
			err = fmt.Errorf("%w: the operation was already complete", errMissed)
		}
		switch {
		case err == nil:
			result.Verdict, result.Detail = chaos.Passed, ""
		case errors.Is(err, errMissed):
			result.Verdict, result.Detail = chaos.Missed, err.Error()
		default:
			result.Verdict, t.err = chaos.Failed, err
		}
	})
}

// complete waits until the operation is complete and the ensemble is Ready.
func (t *chaosTrial) complete(ctx context.Context) error {
	t.operation.release()
	if err := waitFor(ctx, chaosCompletion, t.zk.Name+" is Ready", t.zk.healthySince(time.Now())); err != nil {
		return err
	}
	for i := range t.results {
		t.results[i].Ready = time.Since(t.ended[i])
	}
	t.shape = t.round.After
	if err := t.operation.verify(ctx); err != nil {
		return err
	}
	if err := t.zk.audit(ctx); err != nil {
		return err
	}
	if err := waitFor(ctx, history.BlindLimit, "the history has the Pods that are left", t.zk.removalsRecorded); err != nil {
		return err
	}
	t.zk.Log.Add(history.Entry{Kind: history.End, Text: filepath.Base(t.dir)})
	ops, err := t.stopClients()
	if err != nil {
		return fmt.Errorf("stop the clients: %w", err)
	}
	return checkOperations(ops)
}

// removalsRecorded returns nil once the history has no Pod that the spec does not ask for.
func (e *Ensemble) removalsRecorded(context.Context) error {
	phases := map[string]string{}
	for _, entry := range e.Log.Entries() {
		if entry.Kind == history.Pod {
			phases[entry.Member] = entry.PodState.Phase
		}
	}
	for name, phase := range phases {
		if phase != history.PodAbsent && !slices.Contains(e.Members(), name) {
			return fmt.Errorf("%s is %s", name, phase)
		}
	}
	return nil
}

// checkOperations returns nil if the operations are linearizable, and enough to show that.
func checkOperations(ops []linear.Op) error {
	report := linear.Check(ops, linearizabilityTimeout)
	logf("%s", report)
	var reads, writes int
	for _, o := range ops {
		switch {
		case o.Result != linear.Done:
		case o.Kind == linear.Read:
			reads++
		default:
			writes++
		}
	}
	if min(reads, writes) < chaosMinOperations {
		return errors.Join(report.Err(), fmt.Errorf("the clients completed only %d reads and %d writes", reads, writes))
	}
	return report.Err()
}

// evaluate returns the results of the round.
func (t *chaosTrial) evaluate(ctx context.Context) []chaos.Result {
	if t.err = t.conclude(ctx, t.dir, t.began, t.err); t.err == nil {
		return t.results
	}
	for i := range t.results {
		if i == 0 || !t.ended[i].IsZero() {
			t.results[i].Verdict, t.results[i].Detail = chaos.Failed, t.err.Error()
		}
	}
	return t.results
}

// conclude adds the violations in the history to err. After a failure it dumps and deletes the ensemble.
func (l *chaosLane) conclude(ctx context.Context, dir string, began time.Time, err error) error {
	entries, now := l.zk.Log.Entries(), time.Now()
	for _, violation := range history.CheckData(entries, now) {
		if !violation.At.Before(l.checkedUntil) {
			err = errors.Join(errors.New(violation.String()), err)
		}
	}
	tellError(writeHistory(dir, history.Between(entries, began, now)))
	l.checkedUntil = now
	if err == nil {
		return nil
	}
	logf("%s failed: %v", dir, err)
	l.zk.watch.failed = true
	if l.zk.Namespace != "" {
		dumping, cancel := context.WithTimeout(ctx, 2*time.Minute)
		defer cancel()
		l.zk.dump(dumping, dir)
	}
	l.discard(ctx)
	return err
}
