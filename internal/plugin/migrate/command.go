package migrate

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/util/validation"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// request is what the command line asks for.
type request struct {
	name, source, namespace string
	// clusterFlags select the same cluster and identity in the printed commands.
	clusterFlags []string

	// At most one of these is set.
	check, checkDiscard, copy, run, rollback, manifests bool
	step                                                string

	offline, dryRun, yes                                          bool
	enforceACLs, skipComparison, disconnectClients, discardWrites bool
	timeout                                                       time.Duration
}

func (r *request) performs() bool { return r.run || r.rollback || r.step != "" }

// overrides returns the flags that printed commands repeat. Those that can lose data are left out, because the
// commands may be saved.
func (r *request) overrides() []string {
	if r.enforceACLs {
		return []string{"--enforce-acls"}
	}
	return nil
}

// NewCommand returns the migrate command.
func NewCommand(s cli.Streams, connect kube.Connector) *cobra.Command {
	var r request
	var from string
	command := &cobra.Command{
		Use:   "migrate NAME --from statefulset/SOURCE",
		Short: "Migrate a ZooKeeper StatefulSet to a new ensemble",
		Long: "Replace a ZooKeeper StatefulSet in the same namespace with an ensemble. The migration is live if the source allows it, so " +
			"that clients keep their sessions. Otherwise it is offline: the source is stopped, and its data is copied.\n\n" +
			"--run performs all steps, and asks before the cutover or the downtime, and before the point of no return. --rollback does " +
			"the reverse. Both resume after an interruption, and exit with status 0 only when they are complete.\n\n" +
			"Without these flags, the command changes nothing. It prints the ensemble's manifest or, once the ensemble exists, the " +
			"progress and the commands for the next steps.\n\n" +
			"Manifests go to standard output, and everything else to standard error. The exit status is 1 if a problem blocks " +
			"the migration.",
		Example: "  kubectl zk migrate zk --from statefulset/old > zk.yaml\n" +
			"  kubectl zk migrate zk --from statefulset/old --run\n" +
			"  kubectl zk migrate zk --from statefulset/old --rollback\n" +
			"  kubectl zk migrate zk --from statefulset/old --copy --dry-run",
		Args: cobra.ExactArgs(1),
	}
	flags := command.Flags()
	flags.StringVar(&from, "from", "", "source to migrate, as statefulset/NAME")
	flags.BoolVar(&r.run, "run", false, "perform all remaining steps, and create the ensemble if it does not exist")
	flags.BoolVar(&r.rollback, "rollback", false, "restore the source, and delete the ensemble and its PVCs")
	flags.StringVar(&r.step, "step", "", "perform one printed step without a prompt, if it is the next one and is safe now")
	flags.BoolVarP(&r.yes, "yes", "y", false, "with --run or --rollback, do not prompt for confirmation")
	flags.BoolVar(&r.manifests, "manifests", false, "print the ensemble and the kept Services as they are now, to commit after the migration")
	flags.BoolVar(&r.skipComparison, "skip-comparison", false, "continue without comparing the servers' data")
	flags.BoolVar(&r.disconnectClients, "disconnect-clients", false, "continue even if clients depend on the source's Pods or cannot reach the members")
	flags.BoolVar(&r.discardWrites, "discard-writes", false, "with --rollback or --step cancel-rollback of an offline migration, accept the loss of all writes since the copy")
	flags.BoolVar(&r.check, "check", false, "print no manifest, and exit with status 0 only if the next step is safe now")
	flags.BoolVar(&r.checkDiscard, "check-discard", false, "exit with status 0 only if deleting the ensemble and its PVCs would lose no data")
	flags.BoolVar(&r.offline, "offline", false, "migrate offline even if a live migration is possible")
	flags.BoolVar(&r.enforceACLs, "enforce-acls", false, "accept that the new ensemble enforces the ACLs that a source with skipACL=yes ignores")
	flags.BoolVar(&r.copy, "copy", false, "copy the data of the stopped source into the ensemble")
	flags.BoolVar(&r.dryRun, "dry-run", false, "with --copy, verify the source's files and estimate the copy time, but restore nothing")
	flags.DurationVar(&r.timeout, "timeout", 10*time.Minute, "how long each step waits for Pods or for the operator")
	cli.RequireFlag(command, "from")
	return kube.WithCluster(command, connect, func(ctx context.Context, c *kube.Cluster, arguments []string) error {
		s := s.For(c.Target)
		r.name, r.namespace, r.clusterFlags = arguments[0], c.Namespace, c.Target.Flags
		var err error
		if r.source, err = parseSource(from); err != nil {
			return err
		}
		if err := r.validate(); err != nil {
			return err
		}
		return r.execute(ctx, s, c)
	})
}

// parseSource returns the name in statefulset/NAME, with the kind in any of kubectl's spellings.
func parseSource(from string) (string, error) {
	kind, name, _ := strings.Cut(from, "/")
	kind = strings.TrimSuffix(strings.ToLower(kind), ".apps")
	if kind != "sts" && strings.TrimSuffix(kind, "s") != "statefulset" || len(validation.IsDNS1123Subdomain(name)) > 0 {
		return "", fmt.Errorf("--from=%s: use statefulset/NAME. For other sources, %s", from, manualCopy)
	}
	return name, nil
}

func (r *request) validate() error {
	modes := slices.DeleteFunc([]bool{r.check, r.checkDiscard, r.copy, r.run, r.rollback, r.manifests, r.step != ""}, func(set bool) bool { return !set })
	switch problems := validation.IsDNS1035Label(r.name); {
	case len(problems) > 0:
		return fmt.Errorf("%q is not a valid name for an ensemble: %s", r.name, strings.Join(problems, "; "))
	case r.name == r.source:
		return fmt.Errorf("the ensemble needs a StatefulSet of its own, so it cannot be named %s like the source: use another name", r.name)
	case r.dryRun && !r.copy:
		return errors.New("--dry-run is for --copy; without other flags, the command changes nothing")
	case r.check && r.copy:
		return errors.New("--check cannot be combined with --copy: use --copy --dry-run")
	case len(modes) > 1:
		return errors.New("--run, --rollback, --step, --copy, --check, --check-discard and --manifests cannot be combined: run them separately")
	case r.discardWrites && !r.rollback && r.step != stepCancel:
		return errors.New("--discard-writes is for --rollback and --step cancel-rollback")
	case r.yes && !r.performs():
		return errors.New("--yes is for --run and --rollback: add one of them")
	default:
		return nil
	}
}

func (r *request) execute(ctx context.Context, s cli.Streams, c *kube.Cluster) error {
	if r.performs() {
		return newRunner(*r, s, c).perform(ctx, s.Out)
	}
	f, err := gather(ctx, c, *r)
	if err != nil {
		return err
	}
	if r.manifests {
		return f.writeManifests(s.Out)
	}
	if r.checkDiscard {
		return f.discardReport().print(s.Stderr(), true)
	}
	if f.needsInspection() {
		fmt.Fprintf(s.Err, "Inspecting %s of statefulset/%s.\n", cli.Plural(len(f.pods), "Pod"), r.source)
		f.servers = inspectServers(ctx, c, f.pods)
	}
	switch {
	case r.copy:
		return runCopy(ctx, s.Stderr(), c, f)
	case f.ensemble != nil, f.rollingBack():
		return f.printProgress(ctx, s, c)
	}
	p, err := f.checkedPlan(ctx, s.Stderr(), c)
	if err != nil {
		return err
	}
	if len(p.problems) == 0 && !r.check {
		if err := p.writeManifest(s.Out); err != nil {
			return err
		}
	}
	return f.planReport(p).print(s.Stderr(), r.check)
}

// printProgress prints the next steps. With --check, it also verifies the conditions of the first.
func (f *facts) printProgress(ctx context.Context, s cli.Streams, c *kube.Cluster) error {
	r := f.progress()
	if a := r.nextAction(); f.check && a != nil && a.check != nil && len(r.problems) == 0 {
		if err := a.check(ctx, newRunner(f.request, s, c)); err != nil {
			r.problems = []string{err.Error()}
		}
	}
	return r.print(s.Stderr(), f.check)
}

// validate adds a problem if the API server would reject the ensemble.
func (p *plan) validate(ctx context.Context, c *kube.Cluster) error {
	if len(p.problems) > 0 {
		return nil
	}
	switch err := c.Create(ctx, p.ensemble.DeepCopy(), client.DryRunAll, client.FieldValidation("Strict")); {
	case apierrors.IsForbidden(err):
		p.notes = append(p.notes, fmt.Sprintf("The manifest could not be validated: %v.", err))
	case apierrors.IsInvalid(err), apierrors.IsBadRequest(err):
		p.problems = append(p.problems, fmt.Sprintf("The API server rejects the ensemble: %v. If the operator is older than this plugin, upgrade it. Otherwise %s.", err, manualCopy))
	case err != nil:
		return fmt.Errorf("validate the ensemble: %w", err)
	}
	return nil
}
