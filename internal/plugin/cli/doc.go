// Package cli holds what all commands share for the terminal: streams, prompts, colours, wrapping and
// output formats.
package cli
