package migrate

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// patience is how long a problem that usually resolves itself may last, such as a server in an election.
const patience = time.Minute

// runner performs actions. What it remembers only avoids repeated questions, checks and output.
type runner struct {
	request
	streams cli.Streams // writes to standard error
	cluster *kube.Cluster

	said, answered, written map[string]bool
	// informed and checked name the action whose question and check have passed.
	informed, checked    string
	comparedAt, cachedAt time.Time
	namesVerified        bool
}

func newRunner(r request, s cli.Streams, c *kube.Cluster) *runner {
	s = s.Stderr()
	s.In, s.Interactive = bufio.NewReader(s.In), true // one buffer, so that a question does not consume the next answer
	return &runner{request: r, streams: s, cluster: c, said: map[string]bool{}, answered: map[string]bool{}, written: map[string]bool{}}
}

// say prints a line once.
func (r *runner) say(line string) {
	if !r.said[line] {
		r.said[line] = true
		fmt.Fprintln(r.streams.Out, r.streams.WrapAtTerminal(line))
	}
}

// poll calls done until it reports true or fails, or until a time has passed.
func (r *runner) poll(ctx context.Context, limit time.Duration, done func() (bool, error)) error {
	deadline := r.streams.Now().Add(limit)
	for pause := 10 * time.Millisecond; ; pause = min(2*pause, time.Second) {
		if finished, err := done(); finished || err != nil || !r.streams.Now().Before(deadline) {
			return err
		}
		if err := cli.Sleep(ctx, pause); err != nil {
			return err
		}
	}
}

// await returns the last error of a condition that is not met within a time.
func (r *runner) await(ctx context.Context, limit time.Duration, condition func() error) error {
	var unmet error
	err := r.poll(ctx, limit, func() (bool, error) {
		unmet = condition()
		return unmet == nil, nil
	})
	return cmp.Or(err, unmet)
}

// watch returns the first facts that meet a condition, or the last ones after a time.
func (r *runner) watch(ctx context.Context, limit time.Duration, condition func(*facts) bool) (f *facts, err error) {
	err = r.poll(ctx, limit, func() (bool, error) {
		f, err = gather(ctx, r.cluster, r.request)
		return err == nil && condition(f), err
	})
	return f, err
}

// assess returns the report for the requested direction.
func (r *runner) assess(ctx context.Context, f *facts) (report, error) {
	switch {
	case r.run && f.rollingBack() && !f.cannotRollBack():
		return report{status: "The migration cannot continue.", problems: []string{"A rollback has begun. Finish it, and then migrate again."}, next: f.offerRollback()}, nil
	case r.rollback, f.rollingBack():
		return f.rollbackProgress(), nil
	case f.needsInspection():
		f.servers = inspectServers(ctx, r.cluster, f.pods)
	}
	if f.ensemble != nil {
		return f.progress(), nil
	}
	p, err := f.checkedPlan(ctx, r.streams, r.cluster)
	if err != nil {
		return report{}, err
	}
	return f.beginning(p), nil
}

// settle returns the first report that does not wait, or the last one after the timeout.
func (r *runner) settle(ctx context.Context) (f *facts, current report, err error) {
	fine := r.streams.Now()
	err = r.poll(ctx, r.timeout, func() (bool, error) {
		if f, err = gather(ctx, r.cluster, r.request); err != nil {
			return false, err
		}
		if current, err = r.assess(ctx, f); err != nil || !current.waiting {
			return true, err
		}
		r.checked = ""
		r.say(strings.Join(append([]string{current.status}, current.problems...), " "))
		if len(current.problems) == 0 {
			fine = r.streams.Now()
		}
		return r.streams.Now().Sub(fine) > patience, nil
	})
	if current.waiting && len(current.problems) == 0 {
		current.problems = []string{fmt.Sprintf("--timeout of %s exceeded. Run the same command to keep waiting.", r.timeout)}
	}
	return f, current, err
}

// perform runs --run, --rollback or --step. It reads the facts again after every question, check and action.
func (r *runner) perform(ctx context.Context, manifests io.Writer) error {
	// Without a logger, the client prints a stack trace for a warning of the API server after 30 seconds.
	ctx = logr.NewContext(ctx, logr.Discard())
	for {
		f, current, err := r.settle(ctx)
		if err != nil {
			return err
		}
		a := current.nextAction()
		switch {
		case r.step != "" && (a == nil || a.name != r.step):
			current.problems = append(current.problems, fmt.Sprintf("%s is not the next step, so nothing was changed.", r.step))
			return current.print(r.streams, true)
		case r.step == "" && (a == nil || len(current.problems) > 0):
			return r.conclude(ctx, f, current, manifests)
		}
		if performed, err := r.advance(ctx, current, a); err != nil || performed && r.step != "" {
			return err
		}
	}
}

// advance takes an action to its next phase, and reports whether that was the last.
func (r *runner) advance(ctx context.Context, current report, a *action) (performed bool, err error) {
	for _, note := range current.notes {
		r.say("note: " + note)
	}
	switch repeated := slices.IndexFunc(a.writes, func(w write) bool { return r.written[w.done] }); {
	case repeated >= 0:
		err = fmt.Errorf("this command %s, but something has changed the source since. Its operator, a GitOps tool or a Helm pipeline "+
			"probably still runs: suspend it", a.writes[repeated].done)
	case r.informed != a.name && (a.inform != nil || a.question != ""):
		r.informed, err = a.name, r.ask(ctx, a)
	case r.checked != a.name && a.check != nil:
		r.checked, err = a.name, a.check(ctx, r)
	default:
		if err = r.write(ctx, a.writes); apierrors.IsConflict(err) {
			return false, nil
		}
		r.informed, r.checked = "", ""
		if err != nil {
			return true, err
		}
		return true, r.verify(ctx, current, a)
	}
	if err == nil {
		return false, nil
	}
	return false, r.stopOn(errors.Join(err, r.write(ctx, a.otherwise)), fmt.Sprintf("Stopped before the step %s.", a.name), current)
}

const namesUnchecked = "The source's host names could not be checked."

// verify reports an action whose effect is missing or unknown.
func (r *runner) verify(ctx context.Context, current report, a *action) error {
	err := inOrder(a.verify)(ctx, r)
	if errors.Is(err, errNoLookup) {
		return r.stopOn(err, namesUnchecked, current)
	}
	return r.stopOn(err, fmt.Sprintf("The step %s has not taken effect.", a.name), current)
}

// stopOn reports an error, if there is one, as a problem.
func (r *runner) stopOn(err error, status string, current report) error {
	if err == nil {
		return nil
	}
	return report{status: status, problems: []string{err.Error()}, next: []step{manual("To resume:", r.resume())}, rollback: current.rollback}.print(r.streams, true)
}

// conclude prints the last report of --run or --rollback.
func (r *runner) conclude(ctx context.Context, f *facts, last report, manifests io.Writer) error {
	if r.run && len(last.problems) == 0 {
		switch err := verifyNames(ctx, r); {
		case errors.Is(err, errWrongAddress):
			return r.stopOn(err, "The source's host names do not lead to the members.", last)
		case err != nil:
			return r.stopOn(err, namesUnchecked, last)
		}
	}
	if err := last.print(r.streams, true); err != nil || r.rollback || f.pravega != nil {
		return err
	}
	return f.writeManifests(manifests)
}

func (r *runner) ask(ctx context.Context, a *action) error {
	if err := inOrder(a.inform)(ctx, r); err != nil || a.question == "" || r.yes || r.step != "" || r.answered[a.question] {
		return err
	}
	defer fmt.Fprintln(r.streams.Out) // a piped answer is not echoed
	if r.streams.Confirm(a.question) != nil {
		return errors.New("the step was not confirmed. Answer yes, or add --yes")
	}
	r.answered[a.question] = true
	return nil
}

func (r *runner) write(ctx context.Context, writes []write) error {
	for _, w := range writes {
		if err := w.apply(ctx, r); err != nil {
			return fmt.Errorf("%w\nTo resume:\n  %s", err, r.resume())
		}
		r.written[w.done] = true
		fmt.Fprintf(r.streams.Out, "Done: %s.\n", w.done)
	}
	return nil
}

// resume returns the command that continues this one.
func (r *runner) resume() string {
	flags := r.overrides()
	switch {
	case r.rollback:
		flags = append(flags, "--rollback")
	case r.run && r.offline:
		flags = append(flags, "--run", "--offline")
	case r.run:
		flags = append(flags, "--run")
	}
	return r.migrate(flags...)
}
