package plugin

import (
	"fmt"
	"io"
	"regexp"
	"strconv"
	"strings"

	"github.com/zkensemble/zookeeper-operator/zkconfig/catalogue"
	"github.com/zkensemble/zookeeper-operator/zkconfig/lint"
)

// painter adds terminal colours, or none.
type painter bool

const (
	bold   = "1"
	red    = "31;1"
	yellow = "33;1"
	blue   = "34;1"
	green  = "32"
)

func (p painter) paint(style, text string) string {
	if !p {
		return text
	}
	return "\x1b[" + style + "m" + text + "\x1b[0m"
}

// writeText prints findings in compiler format: location, severity, message, source line and fix.
func (r report) writeText(s streams) error {
	p := painter(s.colour)
	var b strings.Builder
	for _, finding := range r.Findings {
		r.writeFinding(&b, s, finding)
	}
	summary := p.paint(green, "no findings")
	if len(r.Findings) > 0 {
		summary = fmt.Sprintf("%s, %s", plural(r.Errors, "error"), plural(r.Warnings, "warning"))
		if r.Hints > 0 {
			summary += ", " + plural(r.Hints, "hint")
		}
	}
	fmt.Fprintf(&b, "%s for ZooKeeper %s\n", summary, r.Version)
	_, err := io.WriteString(s.out, b.String())
	return err
}

// wrapAtTerminal wraps a line if the output is a terminal. In a pipe it stays one line.
func (s streams) wrapAtTerminal(line string) string {
	if s.width == 0 {
		return line
	}
	return restoreSpaces(s.wrap(protectQuotedSpaces(line), "  "))
}

// quotedValue matches the output of %q.
var quotedValue = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// protectQuotedSpaces keeps quoted values from being wrapped, because their spaces may be the subject of a
// finding.
func protectQuotedSpaces(text string) string {
	return quotedValue.ReplaceAllStringFunc(text, strings.NewReplacer(" ", "\x00").Replace)
}

func restoreSpaces(text string) string { return strings.ReplaceAll(text, "\x00", " ") }

func (r report) writeFinding(b *strings.Builder, s streams, finding reportFinding) {
	p := painter(s.colour)
	location := finding.Path
	if finding.Line > 0 {
		location = fmt.Sprintf("%s:%d", finding.Path, finding.Line)
	}
	style := map[lint.Severity]string{lint.Error: red, lint.Warning: yellow, lint.Hint: blue}[finding.Severity]
	key := ""
	if finding.Key != "" {
		key = p.paint(bold, finding.Key) + ": "
	}
	headline := fmt.Sprintf("%s: %s: %s%s [%s]", p.paint(bold, location), p.paint(style, string(finding.Severity)), key, finding.Message, finding.Rule)
	fmt.Fprintln(b, s.wrapAtTerminal(headline))
	if line := r.sourceLine(finding); line != "" {
		fmt.Fprintln(b, findingIndent+line)
	}
	if finding.Fix != "" {
		fmt.Fprintln(b, s.formatFix(finding.Fix))
	}
}

// findingIndent indents the lines below the first line of a finding.
const findingIndent = "    "

// formatFix returns the "fix:" line of a finding, wrapped at a terminal.
func (s streams) formatFix(advice string) string {
	line := painter(s.colour).paint(green, "fix:") + " " + advice
	if s.width == 0 {
		return findingIndent + line
	}
	return restoreSpaces(s.hangingIndent(findingIndent, protectQuotedSpaces(line)))
}

// sourceLine returns the line that a finding is about, unless it holds a secret.
func (r report) sourceLine(finding reportFinding) string {
	if containsSecret(finding.Finding) {
		return ""
	}
	lines := r.sources[finding.File].lines
	if finding.Line < 1 || finding.Line > len(lines) {
		return ""
	}
	return strings.TrimSpace(lines[finding.Line-1])
}

// containsSecret reports whether the line of a finding may hold a secret.
func containsSecret(finding lint.Finding) bool {
	return catalogue.IsSecret(strings.TrimSuffix(strings.TrimPrefix(finding.Key, "spec.config["), "]"))
}

// printable quotes a text from a server or its clients if it contains control characters or quotes.
func printable(text string) string {
	if quoted := strconv.Quote(text); quoted != `"`+text+`"` {
		return quoted
	}
	return text
}

// ansiEscape matches colour escape sequences, which have no width.
var ansiEscape = regexp.MustCompile("\x1b\\[[0-9;]*m")
