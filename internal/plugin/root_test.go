package plugin

import (
	"bytes"
	"io"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

func TestCompletion(t *testing.T) {
	d := newFixture(t)
	d.createEnsemble("zk")
	for typed, want := range map[string]string{"status z": "zk", "explain tick": "tickTime", "appr": "approve"} {
		arguments := Arguments(strings.Fields("/bin/kubectl_complete-zk " + typed))
		if got := d.run("", strings.Join(arguments, " ")); !slices.Contains(strings.Fields(got.out), want) {
			t.Errorf("%s is not completed to %s: %+v", typed, want, got)
		}
	}
}

func TestRootNamesExamplesAndDocs(t *testing.T) {
	got := runWith("")
	for _, want := range []string{"kubectl zk lint -f zoo.cfg", "kubectl zk explain", "https://github.com/zkensemble/zookeeper-operator"} {
		if !strings.Contains(got.out, want) {
			t.Errorf("%q is missing in\n%s", want, got.out)
		}
	}
}

// A terminal breaks a longer line in the middle of a word. An example stays whole, to be copied.
func TestFindingsAndHelpFitATerminal(t *testing.T) {
	t.Parallel()
	const config = "dataDir=/data\nclientPort=2181\n"
	lines := [][]string{{"lint", "-f", "-"}, {"--help"}}
	for _, command := range newRootCommand(cli.Streams{}, nil).Commands() {
		lines = append(lines, []string{command.Name(), "--help"})
	}
	for _, arguments := range lines {
		var screen bytes.Buffer
		Execute(arguments, cli.Streams{In: strings.NewReader(config), Out: &screen, Err: &screen, Width: cli.DefaultWidth}, nil)
		if piped := runWith(config, arguments...).out; piped == "" || !slices.Equal(strings.Fields(piped), strings.Fields(screen.String())) {
			t.Errorf("%v shows other words at a terminal:\n%s\nthan in a pipe:\n%s", arguments, &screen, piped)
		}
		prose, _, _ := strings.Cut(screen.String(), "\nFlags:")
		for line := range strings.SplitSeq(prose, "\n") {
			if !strings.Contains(line, "kubectl zk ") && len([]rune(line)) > cli.DefaultWidth {
				t.Errorf("%v shows a line of more than %d columns: %s", arguments, cli.DefaultWidth, line)
			}
		}
	}
}

func TestHelp_OwnFlagsComeBeforeKubectlFlags(t *testing.T) {
	t.Parallel()
	for command, flag := range map[string]string{
		"status": "--watch", "scale": "--replicas", "restore": "--in-place", "export": "--path", "shell": "--sasl-user", "check install": "--help",
	} {
		got := runWith("", append(strings.Fields(command), "--help")...)
		_, flags, _ := strings.Cut(got.out, "\nFlags:\n")
		own, kubectl, _ := strings.Cut(flags, "\nKubectl Flags:\n")
		if !strings.Contains(own, flag) || strings.Contains(own, "--kubeconfig") || !strings.Contains(kubectl, "--kubeconfig") || strings.Contains(kubectl, flag) {
			t.Errorf("%s does not list %s first and --kubeconfig separately:\n%s", command, flag, got.out)
		}
	}
	if got := runWith("", "__complete", "status", "--kube"); !strings.Contains(got.out, "--kubeconfig") {
		t.Errorf("kubectl's flags are not completed: %+v", got)
	}
}

func TestRun_MissingKubeconfig(t *testing.T) {
	t.Parallel()
	var stderr strings.Builder
	code := Run([]string{"status", "--kubeconfig", filepath.Join(t.TempDir(), "missing")}, nil, io.Discard, &stderr)
	if code != exitFailed || !strings.HasPrefix(stderr.String(), "error: load the kubeconfig: ") {
		t.Errorf("exit status %d: %s", code, &stderr)
	}
}
