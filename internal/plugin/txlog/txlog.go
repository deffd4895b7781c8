// Package txlog implements the txlog command, which lists, checks and truncates a server's files offline.
package txlog

import (
	"math"

	"github.com/spf13/cobra"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/datadir"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

// options are the flags of txlog.
type options struct {
	after, upto, path, cut, to, output string
	check                              bool
}

func NewCommand(s cli.Streams) *cobra.Command {
	var o options
	command := &cobra.Command{
		Use:   "txlog FILE|FOLDER...",
		Short: "List, check and cut transaction logs and snapshots of a server",
		Long: "List the transactions in the logs of a server, check its logs and snapshots, or copy those that are the " +
			"state of one zxid. A folder is a dataDir or its version-2; where the logs are elsewhere, name the folder " +
			"of the snapshots first and that of the logs second. Data of nodes is never printed.\n\n" +
			"Exit status: 0 when nothing is wrong, 1 when a file is damaged or transactions are missing, 2 when " +
			"something could not be read or written.",
		Example: "  kubectl zk txlog version-2 --path /kafka/topics --after 0x500000000\n" +
			"  kubectl zk txlog version-2 --check\n" +
			"  kubectl zk txlog /data /datalog --cut 0x500000007 --to /restored",
		Args: cobra.MinimumNArgs(1),
		RunE: func(_ *cobra.Command, arguments []string) error { return o.run(arguments, s) },
	}
	flags := command.Flags()
	flags.StringVar(&o.after, "after", "0x0", "list transactions after this zxid")
	flags.StringVar(&o.upto, "upto", zkfiles.Zxid(math.MaxInt64).String(), "list transactions up to this zxid")
	flags.StringVar(&o.path, "path", "", "list what happened to this node and those below it")
	flags.BoolVar(&o.check, "check", false, "check the files, and list them instead of transactions")
	flags.StringVar(&o.cut, "cut", "", "copy the snapshot and the logs that are the state of this zxid")
	flags.StringVar(&o.to, "to", "", "the folder that --cut makes")
	flags.StringVarP(&o.output, "output", "o", "text", "text, or json: one object a line")
	command.MarkFlagsMutuallyExclusive("check", "cut")
	command.MarkFlagsRequiredTogether("cut", "to")
	return command
}

func (o options) run(arguments []string, s cli.Streams) error {
	if err := cli.CheckOutput(o.output); err != nil {
		return err
	}
	var sources []datadir.Source
	for _, argument := range arguments {
		source, err := datadir.NewSource(argument)
		if err != nil {
			return err
		}
		sources = append(sources, source)
	}
	switch {
	case o.cut != "":
		return o.copyCut(sources, s)
	case o.check:
		return o.checkFiles(sources, s)
	default:
		return o.list(sources, s)
	}
}
