package plugin

import (
	"bufio"
	"cmp"
	"container/heap"
	"context"
	"errors"
	"fmt"
	"io"
	"regexp"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

func newLogsCommand(s streams, dial dial) *cobra.Command {
	options := corev1.PodLogOptions{Container: workload.ServerContainer, Timestamps: true}
	var since time.Duration
	tail := int64(-1)
	command := &cobra.Command{
		Use:   "logs NAME",
		Short: "Show what all members log, in the order of time",
		Long: "Show what all members log, in the order of time, with the member's name before each line. " +
			"The lines of a Java stack trace stay together.",
		Example: "  kubectl zk logs zk --since=10m\n  kubectl zk logs zk -f --tail=20",
		Args:    cobra.ExactArgs(1),
	}
	flags := command.Flags()
	flags.BoolVarP(&options.Follow, "follow", "f", false, "go on with what is logged from now on")
	flags.BoolVarP(&options.Previous, "previous", "p", false, "what the containers logged that ran before the present ones")
	flags.DurationVar(&since, "since", 0, "only what is newer than this, such as 10m")
	flags.Int64Var(&tail, "tail", tail, "only so many lines of each member, all when -1")
	return onCluster(command, dial, func(ctx context.Context, c *cluster, arguments []string) error {
		e, err := c.running(ctx, arguments[0])
		if err != nil {
			return err
		}
		if since > 0 {
			options.SinceSeconds = new(max(1, int64(since.Seconds())))
		}
		if tail >= 0 {
			options.TailLines = &tail
		}
		return s.logs(ctx, c, e, &options)
	})
}

// logs writes the lines of all members in the order of their time.
func (s streams) logs(ctx context.Context, c *cluster, e *v1alpha1.ZooKeeperEnsemble, options *corev1.PodLogOptions) error {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	lines := make(chan logged)
	send := func(line logged) {
		select {
		case lines <- line:
		case <-ctx.Done():
		}
	}
	m := merger{follows: options.Follow, open: map[string]int{}}
	width := 0
	for i := range e.Status.Members {
		pod := e.Status.Members[i].Pod
		width, m.open[pod] = max(width, len(pod)), 0
		go func() {
			err := readLog(ctx, c, e, pod, options, send)
			send(logged{pod: pod, ended: true, err: err})
		}()
	}
	var silent []reply[any]
	quiet := time.NewTicker(settling / 2)
	defer quiet.Stop()
	for len(m.open) > 0 {
		select {
		case line := <-lines:
			switch silence := (reply[any]{pod: line.pod, err: line.err}); {
			case line.err == nil:
			case line.ended:
				silent = append(silent, silence)
			default:
				_ = tellSilent(s, []reply[any]{silence}) // it may answer yet
				continue
			}
			m.add(line)
		case <-quiet.C:
		}
		for line, due := m.next(); due; line, due = m.next() {
			if _, err := fmt.Fprintf(s.out, "%-*s  %s\n", width, line.pod, line.text); err != nil {
				return err
			}
		}
	}
	return tellSilent(s, silent)
}

// logged is a line that a member logged, or the end of its log.
type logged struct {
	pod   string
	at    time.Time // that of the first line of a stack trace
	text  string
	ended bool
	err   error // why there is nothing of it, or no more

	order   int
	arrived time.Time
}

// merger puts the lines of several logs in one order.
type merger struct {
	follows bool
	open    map[string]int // the logs that go on, and how many lines of each wait
	waiting timeline
	added   int
}

func (m *merger) add(line logged) {
	if line.ended {
		delete(m.open, line.pod)
		return
	}
	m.added++
	line.order, line.arrived = m.added, time.Now()
	m.open[line.pod]++
	heap.Push(&m.waiting, line)
}

// settling is how long a line that is followed waits for older ones of other members.
const settling = 500 * time.Millisecond

// next is the oldest line. It is due once no log that goes on can have an older one, or none
// came for as long as lines take to settle.
func (m *merger) next() (line logged, due bool) {
	if len(m.waiting) == 0 {
		return logged{}, false
	}
	due = m.follows && time.Since(m.waiting[0].arrived) > settling
	if !due {
		for _, lines := range m.open {
			if lines == 0 {
				return logged{}, false
			}
		}
	}
	line = heap.Pop(&m.waiting).(logged) //nolint:forcetypeassert // a timeline holds nothing else
	if _, goesOn := m.open[line.pod]; goesOn {
		m.open[line.pod]--
	}
	return line, true
}

// readLog reads the log of a member. One that is followed goes on with the container that
// comes next, be it in another Pod of the same name, until the member is gone or ctx ends.
func readLog(ctx context.Context, c *cluster, e *v1alpha1.ZooKeeperEnsemble, pod string, options *corev1.PodLogOptions, take func(logged)) error {
	key := client.ObjectKey{Namespace: e.Namespace, Name: pod}
	last, opened := time.Time{}, time.Now()
	log, err := c.reach.logs(ctx, key, options)
	if err == nil {
		last, err = readLines(log, pod, last, take)
	}
	if !options.Follow || apierrors.IsForbidden(err) {
		return err
	}
	if err != nil {
		take(logged{pod: pod, err: err}) // it may be about to start
	}
	next := corev1.PodLogOptions{Container: options.Container, Timestamps: true, Follow: true}
	for pause(ctx, reopening) == nil {
		if last.IsZero() {
			last = opened
		}
		next.SinceTime = &metav1.Time{Time: last}
		switch log, err := c.reach.logs(ctx, key, &next); {
		case err == nil:
			last, _ = readLines(log, pod, last, take) // what is missing comes with the next look
		case apierrors.IsNotFound(err) && !c.isMember(ctx, e, pod):
			return nil
		}
	}
	return nil
}

// isMember reports whether an ensemble has a member of a name, or may have.
func (c *cluster) isMember(ctx context.Context, e *v1alpha1.ZooKeeperEnsemble, pod string) bool {
	now := &v1alpha1.ZooKeeperEnsemble{}
	err := c.Get(ctx, client.ObjectKeyFromObject(e), now)
	return err != nil && !apierrors.IsNotFound(err) ||
		slices.ContainsFunc(now.Status.Members, func(m v1alpha1.MemberStatus) bool { return m.Pod == pod })
}

// reopening is how long a followed log waits for the container that comes next.
const reopening = time.Second

// readLines takes the lines of a log that were logged after a time, and returns when the
// last of them was.
func readLines(log io.ReadCloser, pod string, after time.Time, take func(logged)) (time.Time, error) {
	defer func() { _ = log.Close() }()
	text := bufio.NewReader(log)
	last, at := after, time.Time{}
	for {
		line, err := text.ReadString('\n')
		if line != "" {
			stamp, rest, _ := strings.Cut(strings.TrimRight(line, "\r\n"), " ")
			stamped, unstamped := time.Parse(time.RFC3339Nano, stamp)
			if unstamped == nil && (at.IsZero() || !continued.MatchString(rest)) {
				at = stamped
			}
			if stamped.After(after) || unstamped != nil && after.IsZero() { // later on, only the kubelet's own errors have no time
				take(logged{pod: pod, at: at, text: rest})
			}
			if stamped.After(last) {
				last = stamped
			}
		}
		if errors.Is(err, io.EOF) {
			return last, nil
		}
		if err != nil {
			return last, err
		}
	}
}

// continued is a line that belongs to the one before: a part of a stack trace.
var continued = regexp.MustCompile(`^(\s|Caused by: |Suppressed: |[\w.$]+(Exception|Error)\b)`)

// timeline is a heap of lines, the oldest first. The lines of a stack trace, which have one
// time, keep their order.
type timeline []logged

// Len is how many lines there are.
func (t timeline) Len() int { return len(t) }

// Swap swaps two lines.
func (t timeline) Swap(i, j int) { t[i], t[j] = t[j], t[i] }

// Less reports whether a line is older than another one.
func (t timeline) Less(i, j int) bool {
	a, b := &t[i], &t[j]
	return cmp.Or(a.at.Compare(b.at), strings.Compare(a.pod, b.pod), cmp.Compare(a.order, b.order)) < 0
}

// Push adds a line.
func (t *timeline) Push(line any) { *t = append(*t, line.(logged)) } //nolint:forcetypeassert // a timeline holds nothing else

// Pop removes the last line.
func (t *timeline) Pop() any {
	last := (*t)[len(*t)-1]
	*t = (*t)[:len(*t)-1]
	return last
}
