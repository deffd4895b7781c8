package zkserver

import (
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// Run runs a program to its end. If the program fails, so does the test, with the program's output.
func Run(tb testing.TB, program string, args ...string) {
	tb.Helper()
	if output, err := exec.CommandContext(tb.Context(), program, args...).CombinedOutput(); err != nil {
		tb.Fatalf("%s: %v\n%s", program, err, output)
	}
}

// Build compiles a program of cmd/, and returns the path of the binary.
func Build(tb testing.TB, name string) string {
	tb.Helper()
	path := filepath.Join(tb.TempDir(), name)
	Run(tb, "go", "build", "-buildvcs=false", "-o", path, filepath.Join(root(tb), "cmd", name))
	return path
}

// root returns the module's directory. It asks the go command, because -trimpath removes source paths from a test binary.
func root(tb testing.TB) string {
	tb.Helper()
	module, err := exec.CommandContext(tb.Context(), "go", "env", "GOMOD").Output()
	require.NoError(tb, err)
	return filepath.Dir(string(module))
}
