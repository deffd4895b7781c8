// Package doccommands extracts shell commands from the documentation, so that tests can check and run them.
package doccommands

import (
	"errors"
	"fmt"
	"io"
	"io/fs"
	"os"
	"path"
	"regexp"
	"slices"
	"strings"

	"mvdan.cc/sh/v3/expand"
	"mvdan.cc/sh/v3/syntax"
)

// Unknown replaces variables and command substitutions.
const Unknown = "unknown"

// Command is the input at one prompt, or a whole sh code block.
type Command struct {
	Page    string // the path of the page
	Line    int
	Heading string // the last one above it
	Text    string
	Output  string // what the page shows below it
	Inline  bool   // inline code, which may be an incomplete command
	Calls   []Call
}

// Call is one program that a command starts.
type Call struct {
	Variables []string // names of the environment variables set for it
	Words     []string // the program and its arguments, as a shell expands them
}

// Place is the page and the line.
func (c Command) Place() string { return fmt.Sprintf("%s:%d", c.Page, c.Line) }

// All returns the commands of all pages below root, except the changelog, whose commands may be outdated.
func All(root string) ([]Command, error) {
	var all []Command
	tree := os.DirFS(root)
	err := fs.WalkDir(tree, ".", func(name string, entry fs.DirEntry, err error) error {
		switch {
		case err != nil:
			return err
		case slices.Contains([]string{".git", "artifacts", "dist"}, name) && entry.IsDir():
			return fs.SkipDir
		case path.Ext(name) != ".md" || name == "CHANGELOG.md":
			return nil
		}
		text, err := fs.ReadFile(tree, name)
		if err != nil {
			return err
		}
		commands, err := Commands(name, string(text))
		all = append(all, commands...)
		return err
	})
	return all, err
}

var (
	// part matches a fenced block (indent, language, content), a heading, or inline code.
	part = regexp.MustCompile("(?m)^( *)```(.*)\n((?s).*?)^ *```$|^#+ (.*)$|`([^`]+)`")
	// inlineCommand matches inline code that is a command without placeholders.
	inlineCommand = regexp.MustCompile(`^(?:kubectl|helm|make)\s[^…<]*$`)
	// prompted detects commands in a block that is not marked as shell code.
	prompted = regexp.MustCompile(`\A(?:\$|kubectl|helm|make) `)
)

// Commands returns a page's commands in order: console, sh and bash blocks, and inline kubectl, helm and make commands.
func Commands(page, text string) ([]Command, error) {
	var commands []Command
	var problems []error
	heading := ""
	for _, at := range part.FindAllStringSubmatchIndex(text, -1) {
		group := func(n int) string { return text[max(at[2*n], 0):max(at[2*n+1], 0)] }
		line := 1 + strings.Count(text[:at[0]], "\n")
		block := strings.ReplaceAll("\n"+group(3), "\n"+group(1), "\n")[1:]
		var found []Command
		switch language := group(2); {
		case group(4) != "":
			heading = group(4)
		case inlineCommand.MatchString(group(5)):
			found = []Command{{Text: strings.ReplaceAll(group(5), "\n", " "), Inline: true}}
		case language == "console":
			found = session(block)
		case language == "sh" || language == "bash":
			found = []Command{{Line: 1, Text: block}}
		case prompted.MatchString(block) && language != "text":
			problems = append(problems, fmt.Errorf("%s:%d: commands need a block of the language console or sh", page, line))
		}
		for _, c := range found {
			c.Page, c.Line, c.Heading = page, line+c.Line, heading
			var err error
			if c.Calls, err = calls(c.Text); err != nil {
				problems = append(problems, fmt.Errorf("%s: %w", c.Place(), err))
			}
			commands = append(commands, c)
		}
	}
	return commands, errors.Join(problems...)
}

// session splits a console block at its prompts. A command continues while its syntax is incomplete.
func session(block string) []Command {
	var commands []Command
	for i, line := range slices.Collect(strings.Lines(block)) {
		typed, prompt := strings.CutPrefix(line, "$ ")
		switch last := len(commands) - 1; {
		case last >= 0 && isIncomplete(commands[last].Text):
			commands[last].Text += line
		case prompt:
			commands = append(commands, Command{Line: i + 1, Text: typed})
		case last >= 0:
			commands[last].Output += line
		}
	}
	return commands
}

func isIncomplete(text string) bool {
	_, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	return syntax.IsIncomplete(err) || strings.HasSuffix(text, "\\\n")
}

// calls finds the programs in pipes, loops and substitutions too. It runs none of them.
func calls(text string) ([]Call, error) {
	file, err := syntax.NewParser().Parse(strings.NewReader(text), "")
	if err != nil {
		return nil, fmt.Errorf("parse: %w", err)
	}
	shell := &expand.Config{
		Env: expand.FuncEnviron(func(name string) string {
			if name == "IFS" {
				return " \t\n"
			}
			return Unknown
		}),
		CmdSubst: func(out io.Writer, _ *syntax.CmdSubst) error {
			_, err := io.WriteString(out, Unknown)
			return err
		},
	}
	var found []Call
	for node := range syntax.Preorder(file) {
		call, ok := node.(*syntax.CallExpr)
		if !ok || len(call.Args) == 0 {
			continue
		}
		words, err := expand.Fields(shell, call.Args...)
		if err != nil {
			return nil, fmt.Errorf("expand: %w", err)
		}
		var variables []string
		for _, assignment := range call.Assigns {
			variables = append(variables, assignment.Name.Value)
		}
		found = append(found, Call{Variables: variables, Words: words})
	}
	return found, nil
}
