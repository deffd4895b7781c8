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

// restartedAtAnnotation is the annotation that "kubectl rollout restart" sets to change a Pod template.
const restartedAtAnnotation = "kubectl.kubernetes.io/restartedAt"

// change is a pending change to an ensemble.
type change struct {
	summary   string // the change, in terms of spec fields
	unchanged bool   // the ensemble is already in the requested state
	warning   string // the impact on clients; "" if no confirmation is needed
	undo      string // the command that reverts it, if there is one
	mutate    func(*v1alpha1.ZooKeeperEnsemble)
}

// operation is a command that changes one field of one ensemble.
type operation struct {
	use, short, long string
	flags            func(*cobra.Command)
	prepare          func(*v1alpha1.ZooKeeperEnsemble) (change, error)
}

func newLifecycleCommands(s streams, connect connector) []*cobra.Command {
	replicas := int32(0)
	commands := make([]*cobra.Command, 0, 7)
	for _, c := range []operation{
		{
			use: "approve NAME", short: "Approve the revision that the canaries run",
			long:    "Approve the revision that the canaries run, so that all other members get it.",
			prepare: approve,
		},
		{
			use: "pause NAME", short: "Keep members from a newer revision",
			long:    "Keep members from a newer revision, also in the middle of a roll. Members that are down are still repaired.",
			prepare: func(e *v1alpha1.ZooKeeperEnsemble) (change, error) { return setPaused(e, true), nil },
		},
		{
			use: "resume NAME", short: "Let members have the newest revision again",
			long:    "Let members have the newest revision again, after a pause.",
			prepare: func(e *v1alpha1.ZooKeeperEnsemble) (change, error) { return setPaused(e, false), nil },
		},
		{
			use: "stop NAME", short: "End all members, and keep their volumes",
			long:    "End all members of an ensemble. Its volumes and records stay, and start brings the same members back.",
			prepare: stop,
		},
		{
			use: "start NAME", short: "Start the members of an ensemble that was stopped",
			long:    "Start the members of an ensemble that was stopped, on the volumes that they had.",
			prepare: start,
		},
		{
			use: "restart NAME", short: "Restart all members, one at a time and the leader last",
			long:    "Restart all members, one at a time and the leader last. They get the agent of the operator that is installed now.",
			prepare: restart,
		},
		{
			use: "scale NAME --replicas=N", short: "Change the number of voters",
			long:    "Change the number of voters. New ones vote once all of them follow in sync; those that leave keep their volumes, unless the ensemble says otherwise.",
			flags:   func(c *cobra.Command) { c.Flags().Int32Var(&replicas, "replicas", 0, "number of voters; an odd one") },
			prepare: func(e *v1alpha1.ZooKeeperEnsemble) (change, error) { return scale(e, replicas) },
		},
	} {
		commands = append(commands, newLifecycleCommand(s, connect, c))
	}
	return commands
}

func newLifecycleCommand(s streams, connect connector, c operation) *cobra.Command {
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
	return withCluster(command, connect, func(ctx context.Context, target *cluster, arguments []string) error {
		if dryRun != "none" && dryRun != "client" && dryRun != "server" {
			return fmt.Errorf("--dry-run=%s: write none, client or server", dryRun)
		}
		e, err := target.getEnsemble(ctx, arguments[0])
		if err != nil {
			return err
		}
		change, err := c.prepare(e)
		if err != nil {
			return err
		}
		return s.applyChange(ctx, target, e, change, dryRun, yes)
	})
}

// applyChange confirms and applies a change, and prints how to revert it.
func (s streams) applyChange(ctx context.Context, target *cluster, e *v1alpha1.ZooKeeperEnsemble, c change, dryRun string, yes bool) error {
	if c.unchanged {
		fmt.Fprintf(s.out, "%s/%s: %s\n", e.Namespace, e.Name, c.summary)
		return nil
	}
	if dryRun == "none" && c.warning != "" && !yes {
		if err := s.confirm(c.warning); err != nil {
			return err
		}
	}
	if dryRun != "client" {
		if err := target.patchEnsemble(ctx, e, c.mutate, dryRun == "server"); err != nil {
			return err
		}
	}
	note := map[string]string{"client": " (dry run)", "server": " (server dry run)"}[dryRun]
	fmt.Fprintf(s.out, "%s/%s: %s%s\n", e.Namespace, e.Name, c.summary, note)
	if c.undo != "" && dryRun == "none" {
		fmt.Fprintf(s.out, "To take it back: kubectl zk %s\n", c.undo)
	}
	return nil
}

// patchEnsemble patches an ensemble, unless its spec has changed since it was read.
func (c *cluster) patchEnsemble(ctx context.Context, original *v1alpha1.ZooKeeperEnsemble, mutate func(*v1alpha1.ZooKeeperEnsemble), dryRun bool) error {
	options := []client.PatchOption{client.FieldOwner(fieldOwner)}
	if dryRun {
		options = append(options, client.DryRunAll)
	}
	// Status updates change the resourceVersion all the time.
	return retry.RetryOnConflict(retry.DefaultRetry, func() error {
		e := &v1alpha1.ZooKeeperEnsemble{}
		if err := c.Get(ctx, client.ObjectKeyFromObject(original), e); err != nil {
			return err
		}
		if e.UID != original.UID || e.Generation != original.Generation {
			return fmt.Errorf("%s/%s was changed by somebody else meanwhile, and nothing was done; look at it and try again", e.Namespace, e.Name)
		}
		before := e.DeepCopy()
		mutate(e)
		return c.Patch(ctx, e, client.MergeFromWithOptions(before, client.MergeFromWithOptimisticLock{}), options...)
	})
}

// confirm prints a warning and prompts for confirmation. Without a terminal it returns an error.
func (s streams) confirm(warning string) error {
	if in, ok := s.in.(*os.File); !s.interactive && (!ok || !term.IsTerminal(int(in.Fd()))) {
		return fmt.Errorf("%s Add --yes to do it without being asked", warning)
	}
	fmt.Fprintf(s.err, "%s Go on? [y/N] ", warning)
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
	if ready.Reason != v1alpha1.ReasonApprovalNeeded && ready.Reason != v1alpha1.ReasonQuorumLost { // an approval may restore the quorum
		return change{}, fmt.Errorf("%s/%s does not wait for an approval: %s", e.Namespace, e.Name, ready.Reason)
	}
	revision := e.Status.UpdateRevision
	return change{
		summary: "approved revision " + revision,
		mutate: func(e *v1alpha1.ZooKeeperEnsemble) {
			metav1.SetMetaDataAnnotation(&e.ObjectMeta, v1alpha1.AnnotationApprove, revision)
		},
	}, nil
}

// setField returns the change of one field.
func setField[T comparable](field string, from, to T, mutate func(*v1alpha1.ZooKeeperEnsemble)) change {
	if from == to {
		return change{summary: fmt.Sprintf("%s is %v already", field, to), unchanged: true}
	}
	return change{summary: fmt.Sprintf("%s: %v → %v", field, from, to), mutate: mutate}
}

func setPaused(e *v1alpha1.ZooKeeperEnsemble, paused bool) change {
	c := setField("spec.update.paused", e.Spec.Update.Paused, paused, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Update.Paused = paused })
	switch {
	case c.unchanged:
	case paused:
		c.undo = "resume " + e.Name
	default:
		c.undo = "pause " + e.Name
		if conditionOf(e, v1alpha1.ConditionReady).Reason == v1alpha1.ReasonUpdatePaused {
			c.warning = outageWarning(e)
		}
	}
	return c
}

// outageWarning returns a warning if restarting one member loses the quorum, and "" otherwise.
func outageWarning(e *v1alpha1.ZooKeeperEnsemble) string {
	if e.Spec.Replicas >= 3 || e.Spec.Mode == v1alpha1.ModeStop {
		return ""
	}
	return fmt.Sprintf("With %s, clients of %s/%s are cut off while one restarts.", plural(int(e.Spec.Replicas), "voter"), e.Namespace, e.Name)
}

func stop(e *v1alpha1.ZooKeeperEnsemble) (change, error) {
	c := setMode(e, v1alpha1.ModeStop)
	if !c.unchanged {
		c.warning = fmt.Sprintf("This ends all members of %s/%s, and cuts off its clients.", e.Namespace, e.Name)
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
	c := setMode(e, v1alpha1.ModeRun)
	if !c.unchanged {
		c.undo = "stop " + e.Name
	}
	return c, nil
}

func modeOf(e *v1alpha1.ZooKeeperEnsemble) v1alpha1.Mode {
	return cmp.Or(e.Spec.Mode, v1alpha1.ModeRun)
}

func setMode(e *v1alpha1.ZooKeeperEnsemble, to v1alpha1.Mode) change {
	return setField("spec.mode", modeOf(e), to, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = to })
}

func restart(e *v1alpha1.ZooKeeperEnsemble) (change, error) {
	summary := "all members are restarted, one by one; watch: kubectl get zke -w"
	switch canary := e.Spec.Update.Canary; {
	case modeOf(e) == v1alpha1.ModeStop:
		return change{}, fmt.Errorf("%s/%s is stopped: no member runs", e.Namespace, e.Name)
	case modeOf(e) == v1alpha1.ModePause:
		summary = "all members are restarted once spec.mode is Run"
	case e.Spec.Update.Paused:
		summary = "all members are restarted once that is allowed: kubectl zk resume " + e.Name
	case canary > 0:
		summary = fmt.Sprintf("%s restarted, and the others once you approve: kubectl zk approve %s", pluralWithVerb(int(canary), "member"), e.Name)
	}
	return change{summary: summary, warning: outageWarning(e), mutate: func(e *v1alpha1.ZooKeeperEnsemble) {
		if e.Spec.Pod.Annotations == nil {
			e.Spec.Pod.Annotations = map[string]string{}
		}
		e.Spec.Pod.Annotations[restartedAtAnnotation] = time.Now().UTC().Format(time.RFC3339)
	}}, nil
}

func pluralWithVerb(n int, noun string) string {
	if n == 1 {
		return "1 " + noun + " is"
	}
	return plural(n, noun) + " are"
}

func scale(e *v1alpha1.ZooKeeperEnsemble, to int32) (change, error) {
	if to < 1 || to > v1alpha1.MaxReplicas {
		return change{}, fmt.Errorf("--replicas must be from 1 to %d; an ensemble is stopped with kubectl zk stop", v1alpha1.MaxReplicas)
	}
	from := e.Spec.Replicas
	c := setField("spec.replicas", from, to, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas = to })
	if !c.unchanged {
		c.undo = fmt.Sprintf("scale %s --replicas=%d", e.Name, from)
	}
	if to < from {
		c.warning = fmt.Sprintf("This takes %d of %d voters out of %s/%s.", from-to, from, e.Namespace, e.Name)
	}
	return c, nil
}
