package kube

import (
	"fmt"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"
)

// addKubectlFlags adds flags to a command. Its help lists them in a separate section, after its own flags.
func addKubectlFlags(command *cobra.Command, flags *pflag.FlagSet) {
	command.Flags().AddFlagSet(flags)
	setHidden := func(hidden bool) { flags.VisitAll(func(flag *pflag.Flag) { flag.Hidden = hidden }) }
	defaultUsage := command.UsageFunc()
	command.SetUsageFunc(func(command *cobra.Command) error {
		// The flags are hidden only here, because shell completion skips hidden flags.
		setHidden(true)
		err := defaultUsage(command)
		setHidden(false)
		if err != nil {
			return err
		}
		_, err = fmt.Fprintf(command.OutOrStderr(), "\nKubectl Flags:\n%s", flags.FlagUsages())
		return err
	})
}
