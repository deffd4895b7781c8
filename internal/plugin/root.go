// Package plugin is the kubectl plugin "kubectl zk". This package only assembles the command line.
//
// Each command group is a package below it: inspect, preview, lifecycle, shell, data, config and txlog.
// The groups share cli, kube, manifest, reasons and datadir, and do not import each other.
//
// The plugin reaches members by port-forwarding through the API server, and runs no command in a member.
package plugin

import (
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"
	"golang.org/x/term"
)

// Exit codes. Tools in CI rely on them.
const (
	exitOK       = 0
	exitFindings = 1 // lint errors, corrupt files, or an ensemble that is not ready
	exitFailed   = 2 // something could not be read, or the command line is wrong
)

// errFindings makes the program exit with status 1. The command has already printed the findings.
var errFindings = errors.New("findings")

// streams holds the standard streams, the terminal's properties and the clock, so that tests can replace
// them.
type streams struct {
	in          io.Reader
	out, err    io.Writer
	colour      bool
	width       int              // of the terminal, or 0 without one
	interactive bool             // prompt even if the input is not a terminal
	now         func() time.Time // the clock

	// Standard error may go to a file while the output goes to a terminal, or the reverse.
	errColour bool
	errWidth  int
}

// stderr returns streams whose output is standard error, with its own colour and width.
func (s streams) stderr() streams {
	s.out, s.colour, s.width = s.err, s.errColour, s.errWidth
	return s
}

// Run runs the plugin with the arguments of a command line, and returns its exit status:
// 0, 1 for findings, or 2 for what could not be read or done.
func Run(arguments []string, in io.Reader, out, err io.Writer) int {
	return run(arguments, newStreams(in, out, err), connectWithFlags)
}

// newStreams detects whether out and err are terminals, and their width and colour support.
func newStreams(in io.Reader, out, err io.Writer) streams {
	return streams{
		in: in, out: out, err: err, colour: wantsColour(out), width: terminalWidth(out), now: time.Now,
		errColour: wantsColour(err), errWidth: terminalWidth(err),
	}
}

// Arguments returns the arguments for [Run] from os.Args. kubectl completes a plugin by running
// kubectl_complete-zk, so under that name the program prints completions.
func Arguments(line []string) []string {
	if strings.HasPrefix(filepath.Base(line[0]), "kubectl_complete-") {
		return append([]string{cobra.ShellCompRequestCmd}, line[1:]...)
	}
	return line[1:]
}

// wantsColour follows no-color.org, and leaves files and pipes plain.
func wantsColour(out io.Writer) bool {
	file, isFile := out.(*os.File)
	return os.Getenv("NO_COLOR") == "" && os.Getenv("TERM") != "dumb" && isFile && term.IsTerminal(int(file.Fd()))
}

// terminalWidth is 0 where there is no terminal.
func terminalWidth(out io.Writer) int {
	if file, isFile := out.(*os.File); isFile {
		if width, _, err := term.GetSize(int(file.Fd())); err == nil {
			return width
		}
	}
	return 0
}

// newRootCommand assembles all commands.
func newRootCommand(s streams, connect connector) *cobra.Command {
	root := &cobra.Command{
		Use:   "kubectl-zk",
		Short: "Show and steer ZooKeeper ensembles, and check their configuration",
		Long: "Show and steer the ZooKeeper ensembles of a cluster, and tell what a change would do before it is made. " +
			"Check and explain zoo.cfg and read a server's files, for which no cluster is needed.\n\n" +
			"Documentation: https://github.com/zkensemble/zookeeper-operator/tree/main/docs",
		Example: "  kubectl zk status zk\n" +
			"  kubectl zk plan -f zk.yaml\n" +
			"  kubectl zk lint -f zoo.cfg --version 3.9\n" +
			"  kubectl zk lint -f ensemble.yaml\n" +
			"  kubectl zk explain syncLimit\n" +
			"  kubectl zk txlog version-2 --path /kafka",
		Annotations: map[string]string{
			cobra.CommandDisplayNameAnnotation: "kubectl zk",
		},
		SilenceErrors: true,
		SilenceUsage:  true,
	}
	root.AddGroup(&cobra.Group{ID: "cluster", Title: "Ensembles of a cluster:"}, &cobra.Group{ID: "files", Title: "Files, without a cluster:"})
	add := func(group string, commands ...*cobra.Command) {
		for _, c := range commands {
			c.GroupID = group
			root.AddCommand(c)
		}
	}
	add("cluster", newStatusCommand(s, connect), newWhyCommand(s, connect), newTopCommand(s, connect), newLogsCommand(s, connect), newBundleCommand(s, connect))
	add("cluster", newFourLetterCommands(s, connect)...)
	add("cluster", newPlanCommand(s, connect), newConnectionCommand(s, connect), newShellCommand(s, connect), newVersionCommand(s, connect), newCheckCommand(s, connect))
	add("cluster", newLifecycleCommands(s, connect)...)
	add("cluster", newBackupCommand(s, connect), newBackupsCommand(s, connect), newRestoreCommand(s, connect), newExportCommand(s, connect), newDiffCommand(s, connect), newImportCommand(s, connect))
	add("files", newLintCommand(s), newConvertCommand(s), newExplainCommand(s), newTxlogCommand(s))
	s.wrapDescriptions(root)
	return root
}

// wrapDescriptions wraps the long help of a command and its subcommands to the terminal, which cobra does
// not do.
func (s streams) wrapDescriptions(command *cobra.Command) {
	paragraphs := strings.Split(command.Long, "\n\n")
	for i := range paragraphs {
		paragraphs[i] = s.wrap(paragraphs[i], "")
	}
	command.Long = strings.Join(paragraphs, "\n\n")
	for _, below := range command.Commands() {
		s.wrapDescriptions(below)
	}
}

// requireFlag marks a flag as required. It panics if the command has no such flag.
func requireFlag(command *cobra.Command, name string) {
	if err := command.MarkFlagRequired(name); err != nil {
		panic(err)
	}
}

func run(arguments []string, s streams, connect connector) int {
	root := newRootCommand(s, connect)
	root.SetArgs(append([]string{}, arguments...)) // with nil, cobra would use os.Args
	root.SetIn(s.in)
	root.SetOut(s.out)
	root.SetErr(s.err)
	//nolint:forbidigo // A command line begins here.
	switch err := root.ExecuteContext(context.Background()); {
	case err == nil:
		return exitOK
	case errors.Is(err, errFindings):
		return exitFindings
	default:
		fmt.Fprintln(s.err, "error:", err)
		return exitFailed
	}
}
