package migrate

import (
	"context"
	"errors"
	"fmt"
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

	check, checkDiscard, offline, enforceACLs, copy, dryRun bool
	timeout                                                 time.Duration
}

// NewCommand returns the migrate command.
func NewCommand(s cli.Streams, connect kube.Connector) *cobra.Command {
	var r request
	var from string
	command := &cobra.Command{
		Use:   "migrate NAME --from statefulset/SOURCE",
		Short: "Migrate a ZooKeeper StatefulSet to a new ensemble",
		Long: "Inspect a ZooKeeper StatefulSet in the same namespace, and print the manifest of an ensemble that replaces it. The " +
			"migration is live if the source allows it, so that clients keep their sessions. Otherwise it is offline: you stop the " +
			"source, and --copy copies its data.\n\n" +
			"Once the ensemble exists, the command prints the progress and the next commands instead of a manifest. Run it again " +
			"after every step. Only --copy changes anything.\n\n" +
			"The manifest goes to standard output, and everything else to standard error. The exit status is 1 if a problem blocks " +
			"the migration.",
		Example: "  kubectl zk migrate zk --from statefulset/old > zk.yaml\n" +
			"  kubectl zk migrate zk --from statefulset/old --check\n" +
			"  kubectl zk migrate zk --from statefulset/old --copy --dry-run\n" +
			"  kubectl zk migrate zk --from statefulset/old --copy",
		Args: cobra.ExactArgs(1),
	}
	flags := command.Flags()
	flags.StringVar(&from, "from", "", "source to migrate, as statefulset/NAME")
	flags.BoolVar(&r.check, "check", false, "print no manifest, and exit with status 0 only if the next step is safe now")
	flags.BoolVar(&r.checkDiscard, "check-discard", false, "exit with status 0 only if deleting the ensemble and its PVCs would lose no data")
	flags.BoolVar(&r.offline, "offline", false, "migrate offline even if a live migration is possible")
	flags.BoolVar(&r.enforceACLs, "enforce-acls", false, "accept that the new ensemble enforces the ACLs that a source with skipACL=yes ignores")
	flags.BoolVar(&r.copy, "copy", false, "copy the data of the stopped source into the ensemble")
	flags.BoolVar(&r.dryRun, "dry-run", false, "with --copy, verify the source's files and estimate the copy time, but restore nothing")
	flags.DurationVar(&r.timeout, "timeout", 10*time.Minute, "with --copy, how long to wait for Pods to start")
	cli.RequireFlag(command, "from")
	return kube.WithCluster(command, connect, func(ctx context.Context, c *kube.Cluster, arguments []string) error {
		r.name, r.namespace = arguments[0], c.Namespace
		// Flags with credentials, such as --token, are not repeated.
		for _, name := range []string{"kubeconfig", "context", "cluster", "server", "user", "as"} {
			if flag := flags.Lookup(name); flag != nil && flag.Changed {
				r.clusterFlags = append(r.clusterFlags, "--"+name+"="+flag.Value.String())
			}
		}
		var err error
		if r.source, err = parseSource(from); err != nil {
			return err
		}
		if err := r.validate(); err != nil {
			return err
		}
		return r.run(ctx, s, c)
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
	switch problems := validation.IsDNS1035Label(r.name); {
	case len(problems) > 0:
		return fmt.Errorf("%q is not a valid name for an ensemble: %s", r.name, strings.Join(problems, "; "))
	case r.name == r.source:
		return fmt.Errorf("the ensemble needs a StatefulSet of its own, so it cannot be named %s like the source: use another name", r.name)
	case r.dryRun && !r.copy:
		return errors.New("--dry-run is for --copy; without --copy, the command changes nothing")
	case r.checkDiscard && (r.check || r.copy):
		return errors.New("--check-discard cannot be combined with --check or --copy: run them separately")
	case r.check && r.copy:
		return errors.New("--check cannot be combined with --copy: use --copy --dry-run")
	default:
		return nil
	}
}

func (r *request) run(ctx context.Context, s cli.Streams, c *kube.Cluster) error {
	f, err := gather(ctx, c, *r)
	if err != nil {
		return err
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
	case f.ensemble != nil:
		return f.progress().print(s.Stderr(), r.check)
	}
	p := f.plan()
	if err := p.validate(ctx, c); err != nil {
		return err
	}
	if err := (copier{facts: f, streams: s.Stderr(), cluster: c}).checkFiles(ctx, p); err != nil {
		return err
	}
	if len(p.problems) == 0 && !r.check {
		if err := p.writeManifest(s.Out); err != nil {
			return err
		}
	}
	return f.planReport(p).print(s.Stderr(), r.check)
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
