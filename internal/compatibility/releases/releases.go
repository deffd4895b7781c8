// Package releases lists the released commits for tests. Its own tests are the
// compatibility gates: they fail when this tree breaks an interface that the baseline documents.
package releases

import (
	"bytes"
	_ "embed" // for the list
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

//go:embed releases.txt
var list string

// Release is one released commit.
type Release struct {
	// Commit is the full hash, and Name its first seven characters.
	Commit, Name string
}

// All returns the releases, the oldest first.
func All() []Release {
	var all []Release
	for line := range strings.Lines(list) {
		if commit := strings.TrimSpace(line); commit != "" && commit[0] != '#' {
			all = append(all, Release{Commit: commit, Name: commit[:7]})
		}
	}
	return all
}

// Baseline returns the newest release. Only its interfaces and its running agents must keep working.
func Baseline() Release {
	all := All()
	return all[len(all)-1]
}

// Tree returns the cached directory with the files of the release. root is the path of
// this module. It ends the test when ZK_NO_HISTORY is set or the Git history lacks the release.
func (r Release) Tree(tb testing.TB, root string) string {
	tb.Helper()
	if os.Getenv("ZK_NO_HISTORY") != "" {
		tb.Skip("ZK_NO_HISTORY is set, and this test needs the Git history")
	}
	prereq.Scripts(tb)
	if exec.CommandContext(tb.Context(), "git", "-C", root, "cat-file", "-e", r.Commit+"^{commit}").Run() != nil {
		prereq.Missing(tb, "commit "+r.Name+" in the Git history", "git fetch --unshallow, or export ZK_NO_HISTORY=1")
	}
	var stderr bytes.Buffer
	command := exec.CommandContext(tb.Context(), filepath.Join(root, "hack", "lib", "tree.sh"), r.Commit)
	command.Stderr = &stderr
	tree, err := command.Output()
	if err != nil {
		tb.Fatalf("extract release %s: %v\n%s", r.Name, err, &stderr)
	}
	return strings.TrimSpace(string(tree))
}
