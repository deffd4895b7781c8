package kube

import (
	"regexp"
	"strings"
	"unicode"

	"k8s.io/utils/lru"
)

// MaxLine is how many bytes a line for people has at most, as the API server accepts it in
// the message of a condition and in the note of an event.
const MaxLine = 1024

// Line makes one line for people of a text, whatever program wrote it. It stays the same
// for as long as what it says does, so that waiting writes nothing.
func Line(text string) string {
	if _, is := lines.Get(text); is {
		return text
	}
	line := text
	for _, c := range changing {
		line = c.ReplaceAllString(line, "$1")
	}
	if line = Truncated(Printable(line), MaxLine); line == text {
		lines.Add(line, nil)
	}
	return line
}

// lines are the latest texts that were such a line already. Most statuses consist of the same few.
var lines = lru.New(1 << 10)

// anyID is one of a request or an object.
const anyID = `[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`

// anyPointer is an address of a program or of Go's heap. Only the zxids of the epochs 64, and 192 to 65,535
// look like one, and namedZxid keeps those that a person needs to go on.
const (
	anyPointer = `0x(?:[0-9a-f]{6,8}|(?:40|[c-f][0-9a-f])[0-9a-f]{8}|[0-9a-f]{11,12})\b`
	namedZxid  = `((?:@|\b(?:up to|ends at|begin with|zxid) )0x[0-9a-f]+)`
)

// changing are the parts of other people's messages that change each time they
// are said, but for a first group that stays. An id in a longer name, such as
// that of a volume, is none.
var changing = []*regexp.Regexp{
	regexp.MustCompile(`\[?[0-9a-fA-F.:]+\]?:\d+->`), // the port that a connection was made from
	regexp.MustCompile(`, used: [^ ]+`),              // what others use of a quota
	regexp.MustCompile(`(?:^|\(| \(?)` + anyID + `\)?`),
	regexp.MustCompile(`(["':=/])` + anyID),
	regexp.MustCompile(`(?i)\battempt \d+\b`),            // how often it was tried
	regexp.MustCompile(` ?\bcurrent time [^ ]+`),         // now, beside when a certificate expired
	regexp.MustCompile(`\bLastStreamID=\d+,? ?`),         // how much a connection carried
	regexp.MustCompile(namedZxid + `| ?\b` + anyPointer), // where something is in memory
	regexp.MustCompile(` ?\b(?:\d+m)?\d+\.\d+[mµn]?s\b`), // how long something took
}

// Printable keeps the printable characters of a text and puts its lines into one.
func Printable(text string) string {
	text = strings.ReplaceAll(strings.TrimSpace(text), "\n", "; ")
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) && r != unicode.ReplacementChar {
			return r
		}
		return ' '
	}, text))
}

// Truncated cuts a text that is too long, between two characters.
func Truncated(text string, most int) string {
	if len(text) <= most {
		return text
	}
	return strings.ToValidUTF8(text[:most-len("...")], "") + "..."
}
