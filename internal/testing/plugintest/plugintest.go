// Package plugintest has the helpers and inputs that the tests of the plugin's packages share.
// Tests that need an API server are in package plugin, so that they share one.
package plugintest

import (
	"encoding/binary"
	"io"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"
)

// The documented exit codes.
const (
	OK       = 0
	Findings = 1
	Failed   = 2
)

// Result is the exit code and the output of a command.
type Result struct {
	Code     int
	Out, Err string
}

// Main is plugin.Run. This package cannot import it, because the tests of package plugin use this one.
type Main func(arguments []string, in io.Reader, out, err io.Writer) int

// Run runs a command with a text on its standard input.
func (main Main) Run(input string, arguments ...string) Result {
	var out, err strings.Builder
	code := main(arguments, strings.NewReader(input), &out, &err)
	return Result{code, out.String(), err.String()}
}

// WriteFile writes a temporary file and returns its path.
func WriteFile(t *testing.T, name, text string) string {
	t.Helper()
	path := filepath.Join(t.TempDir(), name)
	if err := os.WriteFile(path, []byte(text), 0o600); err != nil {
		t.Fatal(err)
	}
	return path
}

// InUTF16 encodes a text.
func InUTF16(text string, order binary.AppendByteOrder) string {
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		encoded = order.AppendUint16(encoded, unit)
	}
	return string(encoded)
}
