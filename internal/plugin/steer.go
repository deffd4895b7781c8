package plugin

import (
	"bufio"
	"cmp"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/client-go/util/retry"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// restartedAt is the annotation by which "kubectl rollout restart" makes a Pod template a
// new one.
const restartedAt = "kubectl.kubernetes.io/restartedAt"

// change is one that a command makes of an ensemble.
type change struct {
	says   string // what the change is, in the words of the specification
	done   bool   // it is so already
	risk   string // what clients lose by it, "" when it asks for no second thought
	undo   string // the command that takes it back, "" where there is none
	change func(*v1alpha1.ZooKeeperEnsemble)
}

// steering is a command that changes one field of one ensemble.
type steering struct {
	use, short, long string
	flags            func(*cobra.Command)
	of               func(*v1alpha1.ZooKeeperEnsemble) (change, error)
}

func newSteeringCommands(s streams, dial dial) []*cobra.Command {
	replicas := int32(0)
	commands := make([]*cobra.Command, 0, 7)
	for _, c := range []steering{
		{
			use: "approve NAME", short: "Approve the revision that the canaries run",
			long: "Approve the revision that the canaries run, so that all other members get it.",
			of:   approve,
		},
		{
			use: "pause NAME", short: "Keep members from a newer revision",
			long: "Keep members from a newer revision, also in the middle of a roll. Members that are down are still repaired.",
			of:   func(e *v1alpha1.ZooKeeperEnsemble) (change, error) { return paused(e, true), nil },
		},
		{
			use: "resume NAME", short: "Let members have the newest revision again",
			long: "Let members have the newest revision again, after a pause.",
			of:   func(e *v1alpha1.ZooKeeperEnsemble) (change, error) { return paused(e, false), nil },
		},
		{
			use: "stop NAME", short: "End all members, and keep their volumes",
			long: "End all members of an ensemble. Its volumes and records stay, and start brings the same members back.",
			of:   stop,
		},
		{
			use: "start NAME", short: "Start the members of an ensemble that was stopped",
			long: "Start the members of an ensemble that was stopped, on the volumes that they had.",
			of:   start,
		},
		{
			use: "restart NAME", short: "Restart all members, one at a time and the leader last",
			long: "Restart all members, one at a time and the leader last. They get the agent of the operator that is installed now.",
			of:   restart,
		},
		{
			use: "scale NAME --replicas=N", short: "Change the number of voters",
			long:  "Change the number of voters. New ones vote once all of them follow in sync; those that leave keep their volumes, unless the ensemble says otherwise.",
			flags: func(c *cobra.Command) { c.Flags().Int32Var(&replicas, "replicas", 0, "number of voters; an odd one") },
			of:    func(e *v1alpha1.ZooKeeperEnsemble) (change, error) { return scale(e, replicas) },
		},
	} {
		commands = append(commands, newSteeringCommand(s, dial, c))
	}
	return commands
}

func newSteeringCommand(s streams, dial dial, c steering) *cobra.Command {
	var yes bool
	dryRun := "none"
	command := &cobra.Command{
		Use: c.use, Short: c.short, Long: c.long, Args: cobra.ExactArgs(1),
		Example: "  kubectl zk " + strings.NewReplacer("NAME", "zk", "N", "5").Replace(c.use),
	}
	command.Flags().BoolVarP(&yes, "yes", "y", false, "do not ask, also where clients lose something")
	command.Flags().StringVar(&dryRun, "dry-run", dryRun, "none; client, which only prints; or server, which also has the API server check it")
	if c.flags != nil {
		c.flags(command)
	}
	return onCluster(command, dial, func(ctx context.Context, on *cluster, arguments []string) error {
		if dryRun != "none" && dryRun != "client" && dryRun != "server" {
			return fmt.Errorf("--dry-run=%s: write none, client or server", dryRun)
		}
		e, err := on.ensemble(ctx, arguments[0])
		if err != nil {
			return err
		}
		change, err := c.of(e)
		if err != nil {
			return err
		}
		return s.make(ctx, on, e, change, dryRun, yes)
	})
}

// make makes a change, if it is one and a person agrees, and says how it is taken back.
func (s streams) make(ctx context.Context, on *cluster, e *v1alpha1.ZooKeeperEnsemble, c change, dryRun string, yes bool) error {
	if c.done {
		fmt.Fprintf(s.out, "%s/%s: %s\n", e.Namespace, e.Name, c.says)
		return nil
	}
	if dryRun == "none" && c.risk != "" && !yes {
		if err := s.ask(c.risk); err != nil {
			return err
		}
	}
	if dryRun != "client" {
		if err := on.change(ctx, e, c.change, dryRun == "server"); err != nil {
			return err
		}
	}
	note := map[string]string{"client": " (dry run)", "server": " (server dry run)"}[dryRun]
	fmt.Fprintf(s.out, "%s/%s: %s%s\n", e.Namespace, e.Name, c.says, note)
	if c.undo != "" && dryRun == "none" {
		fmt.Fprintf(s.out, "To take it back: kubectl zk %s\n", c.undo)
	}
	return nil
}

// change changes an ensemble, unless somebody else has changed its specification since it
// was read.
func (c *cluster) change(ctx context.Context, decided *v1alpha1.ZooKeeperEnsemble, change func(*v1alpha1.ZooKeeperEnsemble), dryRun bool) error {
	options := []client.PatchOption{client.FieldOwner(fieldOwner)}
	if dryRun {
		options = append(options, client.DryRunAll)
	}
	// The status changes all the time, and with it the version of the object.
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		e := &v1alpha1.ZooKeeperEnsemble{}
		if err := c.Get(ctx, client.ObjectKeyFromObject(decided), e); err != nil {
			return err
		}
		if e.UID != decided.UID || e.Generation != decided.Generation {
			return fmt.Errorf("%s/%s was changed by somebody else meanwhile, and nothing was done; look at it and try again", e.Namespace, e.Name)
		}
		before := e.DeepCopy()
		change(e)
		return c.Patch(ctx, e, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), options...)
	})
}

// ask asks a person whether to go on. Where nobody can answer, nothing is done.
func (s streams) ask(risk string) error {
	if in, ok := s.in.(*os.File); !s.asks && (!ok || !term.IsTerminal(int(in.Fd()))) {
		return fmt.Errorf("%s Add --yes to do it without being asked", risk)
	}
	fmt.Fprintf(s.err, "%s Go on? [y/N] ", risk)
	answer, err := bufio.NewReader(s.in).ReadString('\n')
	if err != nil && !errors.Is(err, io.EOF) {
		return err
	}
	if answer = strings.ToLower(strings.TrimSpace(answer)); answer != "y" && answer != "yes" {
		return fmt.Errorf("nothing was changed")
	}
	return nil
}

func approve(e *v1alpha1.ZooKeeperEnsemble) (change, error) {
	ready := conditionOf(e, v1alpha1.ConditionReady)
	if ready.Reason != v1alpha1.ReasonApprovalNeeded && ready.Reason != v1alpha1.ReasonQuorumLost { // which an approval may end
		return change{}, fmt.Errorf("%s/%s does not wait for an approval: %s", e.Namespace, e.Name, ready.Reason)
	}
	revision := e.Status.UpdateRevision
	return change{
		says: "approved revision " + revision,
		change: func(e *v1alpha1.ZooKeeperEnsemble) {
			metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationApprove, revision)
		},
	}, nil
}

// edited is the change of one field.
func edited[T comparable](field string, was, is T, with func(*v1alpha1.ZooKeeperEnsemble)) change {
	if was == is {
		return change{says: fmt.Sprintf("%s is %v already", field, is), done: true}
	}
	return change{says: fmt.Sprintf("%s: %v → %v", field, was, is), change: with}
}

func paused(e *v1alpha1.ZooKeeperEnsemble, is bool) change {
	c := edited("spec.update.paused", e.Spec.Update.Paused, is, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Paused = is })
	switch {
	case c.done:
	case is:
		c.undo = "resume " + e.Name
	default:
		c.undo = "pause " + e.Name
		if conditionOf(e, v1alpha1.ConditionReady).Reason == v1alpha1.ReasonUpdatePaused {
			c.risk = outage(e)
		}
	}
	return c
}

// outage is what a roll costs where no quorum is left while a member restarts, "" elsewhere.
func outage(e *v1alpha1.ZooKeeperEnsemble) string {
	if e.Spec.Replicas >= 3 || e.Spec.Mode == v1alpha1.ModeStop {
		return ""
	}
	return fmt.Sprintf("With %s, clients of %s/%s are cut off while one restarts.", plural(int(e.Spec.Replicas), "voter"), e.Namespace, e.Name)
}

func stop(e *v1alpha1.ZooKeeperEnsemble) (change, error) {
	c := mode(e, v1alpha1.ModeStop)
	if !c.done {
		c.risk = fmt.Sprintf("This ends all members of %s/%s, and cuts off its clients.", e.Namespace, e.Name)
	}
	if modeOf(e) == v1alpha1.ModeRun {
		c.undo = "start " + e.Name
	}
	return c, nil
}

func start(e *v1alpha1.ZooKeeperEnsemble) (change, error) {
	if modeOf(e) == v1alpha1.ModePause {
		return change{}, fmt.Errorf("%s/%s is not stopped but paused by somebody, who may work on it. To have the operator go on: "+
			`kubectl patch zke %s --type merge -p '{"spec":{"mode":"Run"}}'`, e.Namespace, e.Name, e.Name)
	}
	c := mode(e, v1alpha1.ModeRun)
	if !c.done {
		c.undo = "stop " + e.Name
	}
	return c, nil
}

func modeOf(e *v1alpha1.ZooKeeperEnsemble) v1alpha1.Mode {
	return cmp.Or(e.Spec.Mode, v1alpha1.ModeRun)
}

func mode(e *v1alpha1.ZooKeeperEnsemble, to v1alpha1.Mode) change {
	return edited("spec.mode", modeOf(e), to, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = to })
}

func restart(e *v1alpha1.ZooKeeperEnsemble) (change, error) {
	says := "all members are restarted, one by one; watch: kubectl get zke -w"
	switch canary := e.Spec.Update.Canary; {
	case modeOf(e) == v1alpha1.ModeStop:
		return change{}, fmt.Errorf("%s/%s is stopped: no member runs", e.Namespace, e.Name)
	case modeOf(e) == v1alpha1.ModePause:
		says = "all members are restarted once spec.mode is Run"
	case e.Spec.Update.Paused:
		says = "all members are restarted once that is allowed: kubectl zk resume " + e.Name
	case canary > 0:
		says = fmt.Sprintf("%s restarted, and the others once you approve: kubectl zk approve %s", are(int(canary), "member"), e.Name)
	}
	return change{says: says, risk: outage(e), change: func(e *v1alpha1.ZooKeeperEnsemble) {
		if e.Spec.Pod.Annotations == nil {
			e.Spec.Pod.Annotations = map[string]string{}
		}
		e.Spec.Pod.Annotations[restartedAt] = time.Now().UTC().Format(time.RFC3339)
	}}, nil
}

func are(n int, what string) string {
	if n == 1 {
		return "1 " + what + " is"
	}
	return plural(n, what) + " are"
}

func scale(e *v1alpha1.ZooKeeperEnsemble, to int32) (change, error) {
	if to < 1 || to > v1alpha1.MaxReplicas {
		return change{}, fmt.Errorf("--replicas must be from 1 to %d; an ensemble is stopped with kubectl zk stop", v1alpha1.MaxReplicas)
	}
	was := e.Spec.Replicas
	c := edited("spec.replicas", was, to, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas = to })
	if !c.done {
		c.undo = fmt.Sprintf("scale %s --replicas=%d", e.Name, was)
	}
	if to < was {
		c.risk = fmt.Sprintf("This takes %d of %d voters out of %s/%s.", was-to, was, e.Namespace, e.Name)
	}
	return c, nil
}
