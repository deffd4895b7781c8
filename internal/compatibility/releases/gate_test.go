package releases

import (
	"bytes"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"sigs.k8s.io/yaml"
)

const root = "../../.."

// exception is a group of deliberate differences from the baseline.
type exception struct {
	Gate        string   `json:"gate"`
	Reason      string   `json:"reason"`
	Differences []string `json:"differences"`
}

func exceptions(t *testing.T) []exception {
	t.Helper()
	var all []exception
	if err := yaml.UnmarshalStrict([]byte(read(t, "exceptions.yaml")), &all); err != nil {
		t.Fatal(err)
	}
	return all
}

func TestEveryExceptionIsExplained(t *testing.T) {
	t.Parallel()
	for _, e := range exceptions(t) {
		if e.Reason == "" || len(e.Differences) == 0 || !slices.Contains([]string{"crd", "values", "names"}, e.Gate) {
			t.Errorf("an exception needs a gate, a reason and differences: %+v", e)
		}
	}
}

// gate fails for each difference from the baseline that has no exception, and for each
// exception that is no longer needed.
func gate(t *testing.T, name string, found []string) {
	t.Helper()
	var allowed []string
	for _, e := range exceptions(t) {
		if e.Gate == name {
			allowed = append(allowed, e.Differences...)
		}
	}
	broken, unused := applyExceptions(found, allowed)
	if len(broken) > 0 {
		t.Errorf("this tree breaks documented use of release %s. Restore the following, or see CONTRIBUTING.md for an exception to the gate %q:\n%s",
			Baseline().Name, name, strings.Join(broken, "\n"))
	}
	if len(unused) > 0 {
		t.Errorf("remove these unused lines from exceptions.yaml:\n%s", strings.Join(unused, "\n"))
	}
}

// applyExceptions returns the differences that no line allows, and the lines that allow none.
func applyExceptions(found, allowed []string) (broken, unused []string) {
	broken = without(found, nil)
	for _, line := range allowed {
		prefix, wildcard := strings.CutSuffix(line, "*")
		covers := func(difference string) bool {
			return difference == line || (wildcard && strings.HasPrefix(difference, prefix))
		}
		if broken = slices.DeleteFunc(broken, covers); !slices.ContainsFunc(found, covers) {
			unused = append(unused, line)
		}
	}
	return broken, unused
}

func TestExceptionsAllowOnlyWhatTheyName(t *testing.T) {
	t.Parallel()
	broken, unused := applyExceptions([]string{"a: removed", "ab: removed", "b: new rule x"}, []string{"a: removed", "ab", "b: new rule *"})
	if !slices.Equal(broken, []string{"ab: removed"}) || !slices.Equal(unused, []string{"ab"}) {
		t.Errorf("got the differences %q and the unused exceptions %q", broken, unused)
	}
}

// without returns the sorted lines of all that are not in others.
func without(all, others []string) []string {
	rest := slices.DeleteFunc(slices.Clone(all), func(line string) bool { return slices.Contains(others, line) })
	slices.Sort(rest)
	return slices.Compact(rest)
}

func read(t *testing.T, path string) string {
	t.Helper()
	text, err := os.ReadFile(path)
	if err != nil {
		t.Fatal(err)
	}
	return string(text)
}

func decode[T any](t *testing.T, path string) (value T) {
	t.Helper()
	if err := yaml.Unmarshal([]byte(read(t, path)), &value); err != nil {
		t.Fatalf("%s: %v", path, err)
	}
	return value
}

func glob(t *testing.T, tree, pattern string) []string {
	t.Helper()
	paths, err := filepath.Glob(filepath.Join(tree, pattern))
	if err != nil {
		t.Fatal(err)
	}
	return paths
}

// run returns the standard output of a command that must succeed.
func run(t *testing.T, dir, program string, args ...string) string {
	t.Helper()
	var stderr bytes.Buffer
	command := exec.CommandContext(t.Context(), program, args...)
	command.Dir, command.Stderr = dir, &stderr
	out, err := command.Output()
	if err != nil {
		t.Fatalf("%s: %v\n%s", command, err, &stderr)
	}
	return strings.TrimSpace(string(out))
}
