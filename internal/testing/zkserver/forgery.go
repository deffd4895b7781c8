package zkserver

import (
	"strings"
	"time"
	"unicode"
)

// forged starts a line in a log that keeps the line breaks of its messages.
const forged = "FORGED"

// ForgingConfig is a line for zoo.cfg with which a server logs an exception that has control characters, and exits.
const ForgingConfig = `maxClientCnxns=1\u001b[2J\u009b\n` + forged + "\n"

// ForgeLogLine makes a running server log a client's text with control characters, as an unknown authentication scheme.
func (m *Member) ForgeLogLine() {
	m.tb.Helper()
	if err := m.Connect().AddAuth("a\x1b[2J\u009b\r\n"+forged, nil); err == nil {
		m.tb.Fatal("the server accepts an unknown scheme")
	}
}

// ExpectNoForgedLine waits for the text of [Member.ForgeLogLine] or [ForgingConfig] in the log. It fails if the text starts a
// line, or if the log has a control character other than a tab or one of those allowed.
func (m *Member) ExpectNoForgedLine(allowed string) {
	m.tb.Helper()
	Await(m.tb, time.Minute, "the text is logged", func() bool { return m.Logged(forged) })
	for line := range strings.Lines(m.OutputFrom(0)) {
		if strings.HasPrefix(line, forged) || strings.ContainsFunc(line, func(r rune) bool { return unicode.IsControl(r) && !strings.ContainsRune("\t\n"+allowed, r) }) {
			m.tb.Errorf("the log has the line %q", line)
		}
	}
}
