package cli

import (
	"cmp"
	"regexp"
	"strings"
)

// Wrap breaks a text between words, so that no line is longer than the terminal. Every
// line after the first is indented. It applies [Target.Qualify] first.
func (s Streams) Wrap(text, indent string) string {
	width := cmp.Or(s.Width, DefaultWidth)
	var b strings.Builder
	at := 0
	for i, word := range strings.Fields(s.Target.Qualify(text)) {
		columns := len([]rune(ANSIEscape.ReplaceAllString(word, "")))
		switch {
		case i == 0:
		case at+1+columns > width:
			b.WriteString("\n" + indent)
			at = len(indent)
		default:
			b.WriteByte(' ')
			at++
		}
		b.WriteString(word)
		at += columns
	}
	return b.String()
}

// HangingIndent returns a label followed by a wrapped text whose lines all start in the same column.
func (s Streams) HangingIndent(label, text string) string {
	s.Width = max(1, cmp.Or(s.Width, DefaultWidth)-len(label))
	return label + strings.ReplaceAll(s.Wrap(text, ""), "\n", "\n"+strings.Repeat(" ", len(label)))
}

// DefaultWidth is the line width for a pipe, and for a terminal of unknown width.
const DefaultWidth = 80

// WrapAtTerminal wraps a line if the output is a terminal. In a pipe it stays one line.
func (s Streams) WrapAtTerminal(line string) string {
	if s.Width == 0 {
		return s.Target.Qualify(line)
	}
	return restoreSpaces(s.Wrap(protectQuotedSpaces(line), "  "))
}

// quotedValue matches the output of %q.
var quotedValue = regexp.MustCompile(`"(?:[^"\\]|\\.)*"`)

// protectQuotedSpaces keeps quoted values from being wrapped, because their spaces may be the subject of a
// finding.
func protectQuotedSpaces(text string) string {
	return quotedValue.ReplaceAllStringFunc(text, strings.NewReplacer(" ", "\x00").Replace)
}

func restoreSpaces(text string) string { return strings.ReplaceAll(text, "\x00", " ") }

// FindingIndent indents the lines below the first line of a finding.
const FindingIndent = "    "

// FormatFix returns the "fix:" line of a finding, wrapped at a terminal.
func (s Streams) FormatFix(advice string) string {
	line := Painter(s.Colour).Paint(Green, "fix:") + " " + advice
	if s.Width == 0 {
		return FindingIndent + line
	}
	return restoreSpaces(s.HangingIndent(FindingIndent, protectQuotedSpaces(line)))
}
