package cli

import (
	"bytes"
	"cmp"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/internal/controlchars"
)

// Output formats.
const (
	Text = "text"
	JSON = "json"
	YAML = "yaml"
)

// AddOutputFlag adds -o to a command that reports. Without formats, it accepts text, json and yaml.
func AddOutputFlag(command *cobra.Command, output *string, formats ...string) {
	if len(formats) == 0 {
		formats = []string{Text, JSON, YAML}
	}
	*output = Text
	value := &formatValue{output, formats}
	command.Flags().VarP(value, "output", "o", "output format: "+value.choices())
	if err := command.RegisterFlagCompletionFunc("output", cobra.FixedCompletions(formats, cobra.ShellCompDirectiveNoFileComp)); err != nil {
		panic(err)
	}
}

type formatValue struct {
	output  *string
	formats []string
}

func (v *formatValue) String() string { return *v.output }

func (v *formatValue) Type() string { return "format" }

func (v *formatValue) Set(format string) error {
	if format = cmp.Or(format, Text); !slices.Contains(v.formats, format) {
		return flagError(fmt.Sprintf("unknown output format %q: use %s", format, v.choices()))
	}
	*v.output = format
	return nil
}

func (v *formatValue) choices() string {
	last := len(v.formats) - 1
	return strings.Join(v.formats[:last], ", ") + " or " + v.formats[last]
}

// AddOutputFileFlag adds -o to a command that writes a file. It rejects the name of a format, which -o selects elsewhere.
func AddOutputFileFlag(command *cobra.Command, path *string, defaultPath, usage string) {
	*path = defaultPath
	command.Flags().VarP(&fileValue{path}, "output", "o", usage)
}

type fileValue struct{ path *string }

func (v *fileValue) String() string { return *v.path }

func (v *fileValue) Type() string { return "file" }

func (v *fileValue) Set(path string) error {
	if slices.Contains([]string{JSON, YAML}, path) && !isDirectory(path) {
		return flagError(fmt.Sprintf("-o %s: this command has one format, and -o names the file to write. For a file named %[1]s, use -o ./%[1]s", path))
	}
	*v.path = path
	return nil
}

func isDirectory(path string) bool {
	info, err := os.Stat(path)
	return err == nil && info.IsDir()
}

// Encode writes a value as JSON or YAML.
func Encode(w io.Writer, value any, output string) error {
	text, err := marshal(value)
	if err == nil && output == YAML {
		// JSON may have control characters that the YAML parser accepts only as escapes.
		var escaped bytes.Buffer
		_, _ = controlchars.NewWriter(&escaped).Write(text) // a buffer cannot fail
		text, err = yaml.JSONToYAML(escaped.Bytes())
	}
	if err != nil {
		return fmt.Errorf("encode the output: %w", err)
	}
	_, err = w.Write(text)
	return err
}

// marshal returns indented JSON in which <, > and & are not escaped.
func marshal(value any) ([]byte, error) {
	var text bytes.Buffer
	encoder := json.NewEncoder(&text)
	encoder.SetIndent("", "  ")
	encoder.SetEscapeHTML(false)
	err := encoder.Encode(value)
	return text.Bytes(), err
}

// List is a slice that is encoded as [] instead of null if it is nil.
type List[T any] []T

// MarshalJSON implements [json.Marshaler].
func (l List[T]) MarshalJSON() ([]byte, error) { return marshal(append([]T{}, l...)) }

// TextFor returns the streams for a command's text, which goes to standard error if the output is JSON or YAML.
func (s Streams) TextFor(output string) Streams {
	if output == Text {
		return s
	}
	return s.Stderr()
}
