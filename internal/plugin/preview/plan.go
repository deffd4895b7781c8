package preview

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// NewCommand returns the plan command.
func NewCommand(s cli.Streams, connect kube.Connector) *cobra.Command {
	var file, output string
	var exitCode bool
	command := &cobra.Command{
		Use:   "plan -f FILE",
		Short: "Preview the effect of a manifest before you apply it",
		Long: "Show the steps that the operator would take for a manifest, and their impact on clients. Nothing is changed. The API " +
			"server validates the manifest in a dry run, and the operator's planner computes the steps, assuming that every member " +
			"starts successfully.\n\n" +
			"The exit status is 1 if the operator would reject the spec.",
		Example: "  kubectl zk plan -f zk.yaml\n  kubectl zk plan -f zk.yaml --exit-code     # in CI",
		Args:    cobra.NoArgs,
	}
	command.Flags().StringVarP(&file, "filename", "f", "", "ZooKeeperEnsemble manifest, or - for standard input")
	command.Flags().StringVarP(&output, "output", "o", "", "output format: json or yaml (default: text)")
	command.Flags().BoolVar(&exitCode, "exit-code", false, "exit with status 1 if a member would be restarted or removed")
	cli.RequireFlag(command, "filename")
	return kube.WithCluster(command, connect, func(ctx context.Context, c *kube.Cluster, _ []string) error {
		text, _, err := cli.ReadText(file, s.In)
		if err != nil {
			return err
		}
		manifests, err := parseManifests(text)
		if err != nil {
			return fmt.Errorf("%s: %w", file, err)
		}
		found := false
		for i, manifest := range manifests {
			if manifest.GetNamespace() == "" {
				manifest.SetNamespace(c.Namespace)
			}
			f, err := buildForecast(ctx, c, manifest)
			if err != nil {
				return err
			}
			if err := printForecast(s, f, output, i > 0); err != nil {
				return err
			}
			found = found || f.Rejected != "" || exitCode && f.isDisruptive()
		}
		if found {
			return cli.ErrFindings
		}
		return nil
	})
}
