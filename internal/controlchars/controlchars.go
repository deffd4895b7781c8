// Package controlchars escapes the characters with which a server's or a client's text could control a terminal.
//
// An escape has JSON's form, such as \u001b, so escaped JSON has the same value as before. Tabs and line feeds are
// kept. A byte that is not valid UTF-8 becomes \ufffd.
package controlchars

import (
	"fmt"
	"io"
	"slices"
	"sync"
	"unicode"
	"unicode/utf16"
	"unicode/utf8"
)

// Escape escapes control characters and invisible ones, such as those that reverse the direction of a line.
func Escape(text string) string {
	return string(escape([]byte(text), func(r rune) bool { return !unicode.IsGraphic(r) }))
}

func escape(text []byte, unsafe func(rune) bool) []byte {
	escaped := make([]byte, 0, len(text))
	for len(text) > 0 {
		r, size := utf8.DecodeRune(text)
		if invalid := r == utf8.RuneError && size == 1; invalid || (r != '\n' && r != '\t' && unsafe(r)) {
			for _, unit := range utf16.AppendRune(nil, r) {
				escaped = fmt.Appendf(escaped, `\u%04x`, unit)
			}
		} else {
			escaped = append(escaped, text[:size]...)
		}
		text = text[size:]
	}
	return escaped
}

// Writer escapes the control characters in a stream. Unlike [Escape], it keeps other invisible characters, because
// YAML may have them outside quotes, where an escape would change the value. It is safe for concurrent use.
type Writer struct {
	to io.Writer

	mu      sync.Mutex
	partial []byte // the start of a character that the next write completes
}

// NewWriter returns a Writer that writes to w.
func NewWriter(w io.Writer) *Writer { return &Writer{to: w} }

// Write implements [io.Writer].
func (w *Writer) Write(p []byte) (int, error) {
	w.mu.Lock()
	defer w.mu.Unlock()
	text := slices.Concat(w.partial, p)
	end := len(text)
	for start := max(0, end-utf8.UTFMax+1); start < end; start++ {
		if !utf8.FullRune(text[start:]) {
			end = start
		}
	}
	w.partial = slices.Clone(text[end:])
	if _, err := w.to.Write(escape(text[:end], unicode.IsControl)); err != nil {
		return 0, err
	}
	return len(p), nil
}
