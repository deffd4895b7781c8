package cli

import (
	"errors"
	"fmt"

	"github.com/spf13/cobra"
)

// CheckOutput rejects an output format other than text and json.
func CheckOutput(format string) error {
	if format != "text" && format != "json" {
		return fmt.Errorf("unknown output format %q: use text or json", format)
	}
	return nil
}

// ErrFindings makes the program exit with status 1. The command has already printed the findings.
var ErrFindings = errors.New("findings")

// RequireFlag marks a flag as required. It panics if the command has no such flag.
func RequireFlag(command *cobra.Command, name string) {
	if err := command.MarkFlagRequired(name); err != nil {
		panic(err)
	}
}
