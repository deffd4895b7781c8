package cli

import (
	"regexp"
)

// Painter adds terminal colours, or none.
type Painter bool

// Styles for [Painter.Paint].
const (
	Bold   = "1"
	Red    = "31;1"
	Yellow = "33;1"
	Blue   = "34;1"
	Green  = "32"
)

// Paint returns text in a style, or unchanged if colours are off. It must be written to [Streams.Filtered].
func (p Painter) Paint(style, text string) string {
	if !p {
		return text
	}
	return ownCSI + style + "m" + text + ownCSI + "0m"
}

// ANSIEscape matches colour escape sequences, which have no width.
var ANSIEscape = regexp.MustCompile("(?:" + regexp.QuoteMeta(ownCSI) + "|" + regexp.QuoteMeta(csi) + ")[0-9;]*m")
