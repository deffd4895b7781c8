package preview

import (
	"context"
	"fmt"

	"github.com/spf13/cobra"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

func NewCommand(s cli.Streams, connect kube.Connector) *cobra.Command {
	var file, output string
	var exitCode bool
	command := &cobra.Command{
		Use:   "plan -f FILE",
		Short: "Show what a changed specification would do, before it is applied",
		Long: "Show the steps that the operator would take for a specification, and what clients notice of them. Nothing is changed. " +
			"The API server checks the file; the steps are those of the operator's own planner, if every member comes up.",
		Example: "  kubectl zk plan -f zk.yaml\n  kubectl zk plan -f zk.yaml --exit-code     # in a pull request",
		Args:    cobra.NoArgs,
	}
	command.Flags().StringVarP(&file, "filename", "f", "", "manifest of a ZooKeeperEnsemble, - for standard input")
	command.Flags().StringVarP(&output, "output", "o", "", "json or yaml; for people when left out")
	command.Flags().BoolVar(&exitCode, "exit-code", false, "end with exit status 1 where a member would be restarted or taken out")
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
