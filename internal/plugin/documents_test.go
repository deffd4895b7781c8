package plugin

import (
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/spf13/pflag"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/testing/doccommands"
)

// The output shown in the documentation is what the commands print.
func TestDocuments_MatchGoldenOutput(t *testing.T) {
	t.Parallel()
	page, err := os.ReadFile("../../docs/reference/kubectl-zk.md")
	if err != nil {
		t.Fatal(err)
	}
	for _, name := range []string{"status-all", "status-waits", "plan-changes", "top"} {
		screen, err := os.ReadFile("testdata/" + name + ".txt")
		if err != nil {
			t.Fatal(err)
		}
		if !strings.Contains(string(page), strings.TrimSpace(string(screen))) {
			t.Errorf("the page does not show testdata/%s.txt as it is", name)
		}
	}
}

// Every "kubectl zk" command line in the documentation is valid.
func TestDocuments_CommandsAreValid(t *testing.T) {
	t.Parallel()
	commands, err := doccommands.All("../..")
	if err != nil {
		t.Fatal(err)
	}
	checked := 0
	for _, c := range commands {
		for _, call := range c.Calls {
			if len(call.Words) < 3 || call.Words[0] != "kubectl" || call.Words[1] != "zk" {
				continue
			}
			checked++
			if err := accepts(call.Words[2:], c.Inline); err != nil {
				t.Errorf("%s: %s: %v", c.Place(), strings.Join(call.Words, " "), err)
			}
		}
	}
	if checked < 100 {
		t.Errorf("only %d calls found in the documents", checked)
	}
}

func TestDocuments_InvalidCommandsAreDetected(t *testing.T) {
	t.Parallel()
	for _, line := range []string{"stats zk", "check instal", "status zk --verbos", "status zk other", "scale zk --replicas=five", "plan -f"} {
		if accepts(strings.Fields(line), false) == nil {
			t.Errorf("kubectl zk %s passes", line)
		}
	}
}

// accepts validates a command line as cobra does. A partial one may lack arguments and flag values.
func accepts(arguments []string, partial bool) error {
	command, rest, err := newRootCommand(cli.Streams{}, nil).Find(arguments)
	if err != nil {
		return err
	}
	command.InitDefaultHelpFlag()
	err = command.ParseFlags(rest)
	_, lacksValue := errors.AsType[*pflag.ValueRequiredError](err)
	switch left := command.Flags().Args(); {
	case err != nil && (!partial || !lacksValue):
		return err
	case !command.Runnable() && len(left) > 0:
		return fmt.Errorf("%s has no command %s", command.Name(), left[0])
	case partial:
		return nil
	default:
		return errors.Join(command.ValidateArgs(left), command.ValidateRequiredFlags(), command.ValidateFlagGroups())
	}
}
