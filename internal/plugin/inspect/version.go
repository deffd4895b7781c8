package inspect

import (
	"context"
	"fmt"
	"runtime/debug"
	"text/tabwriter"

	"github.com/spf13/cobra"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// NewVersionCommand returns the version command.
func NewVersionCommand(s cli.Streams, connect kube.Connector) *cobra.Command {
	clientOnly := false
	command := &cobra.Command{
		Use:     "version",
		Short:   "Print the plugin and operator versions",
		Long:    "Print the version of this plugin and of each operator in the cluster.",
		Example: "  kubectl zk version\n  kubectl zk version --client",
		Args:    cobra.NoArgs,
	}
	command.Flags().BoolVar(&clientOnly, "client", false, "print only the plugin version, without contacting the cluster")
	table := tabwriter.NewWriter(s.Out, 0, 8, 2, ' ', 0)
	listVersions := func(ctx context.Context, c *kube.Cluster, _ []string) error {
		operators, _, err := listOperators(ctx, c)
		if err != nil {
			return fmt.Errorf("list the operators: %w", err)
		}
		for i := range operators {
			o := &operators[i]
			fmt.Fprintf(table, "operator\t%s\t%s/%s\n", cli.OrDash(o.Labels["app.kubernetes.io/version"]), o.Namespace, o.Name)
		}
		if len(operators) == 0 {
			fmt.Fprintln(table, "operator\t-\tnot found")
		}
		return table.Flush()
	}
	kube.WithCluster(command, connect, listVersions)
	runOnCluster := command.RunE
	command.RunE = func(command *cobra.Command, arguments []string) error {
		fmt.Fprintf(table, "kubectl zk\t%s\n", clientVersion())
		if clientOnly {
			return table.Flush()
		}
		if err := runOnCluster(command, arguments); err != nil {
			_ = table.Flush() // the other error matters more
			return err
		}
		return nil
	}
	return command
}

// clientVersion returns the module version, or the commit of a development build.
func clientVersion() string {
	info, known := debug.ReadBuildInfo()
	if !known {
		return "unknown"
	}
	for _, setting := range info.Settings {
		if setting.Key == "vcs.revision" && info.Main.Version == "(devel)" {
			return setting.Value
		}
	}
	return info.Main.Version
}
