package kube

import (
	"regexp"
	"strings"
	"unicode"

	"k8s.io/utils/lru"
)

// MaxLine is the byte limit of a message, which fits both a condition and an event.
const MaxLine = 1024

// Line converts any text to one printable line. It removes volatile details, so that a persistent error causes no status updates.
func Line(text string) string {
	if _, is := lines.Get(text); is {
		return text
	}
	line := text
	for _, c := range volatilePatterns {
		line = c.ReplaceAllString(line, "$1")
	}
	if line = Truncated(Printable(line), MaxLine); line == text {
		lines.Add(line, nil)
	}
	return line
}

// lines caches texts that [Line] leaves unchanged. Most statuses use the same few.
var lines = lru.New(1 << 10)

// anyID matches the UUID of a request or object.
const anyID = `[0-9a-f]{8}(?:-[0-9a-f]{4}){3}-[0-9a-f]{12}\b`

// anyPointer matches a code or Go heap address. Zxids of epochs 64 and 192 to 65,535 match too, so namedZxid preserves those
// that users need.
const (
	anyPointer = `0x(?:[0-9a-f]{6,8}|(?:40|[c-f][0-9a-f])[0-9a-f]{8}|[0-9a-f]{11,12})\b`
	namedZxid  = `((?:@|\b(?:up to|ends at|begin with|zxid) )0x[0-9a-f]+)`
)

// volatilePatterns match the parts of external messages that differ on each attempt. The first capture group is kept. UUIDs
// inside longer names, such as volume names, do not match.
var volatilePatterns = []*regexp.Regexp{
	regexp.MustCompile(`\[?[0-9a-fA-F.:]+\]?:\d+->`), // source address and port
	regexp.MustCompile(`, used: [^ ]+`),              // quota usage
	regexp.MustCompile(`(?:^|\(| \(?)` + anyID + `\)?`),
	regexp.MustCompile(`(["':=/])` + anyID),
	regexp.MustCompile(`(?i)\battempt \d+\b`),
	regexp.MustCompile(` ?\bcurrent time [^ ]+`),         // in certificate expiry errors
	regexp.MustCompile(`\bLastStreamID=\d+,? ?`),         // in HTTP/2 errors
	regexp.MustCompile(namedZxid + `| ?\b` + anyPointer), // memory address
	regexp.MustCompile(` ?\b(?:\d+m)?\d+\.\d+[mµn]?s\b`), // duration
}

// Printable joins lines and replaces unprintable characters with spaces.
func Printable(text string) string {
	text = strings.ReplaceAll(strings.TrimSpace(text), "\n", "; ")
	return strings.TrimSpace(strings.Map(func(r rune) rune {
		if unicode.IsPrint(r) && r != unicode.ReplacementChar {
			return r
		}
		return ' '
	}, text))
}

// Truncated shortens text to limit bytes, at a character boundary.
func Truncated(text string, limit int) string {
	if len(text) <= limit {
		return text
	}
	return strings.ToValidUTF8(text[:limit-len("...")], "") + "..."
}
