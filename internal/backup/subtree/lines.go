package subtree

import (
	"bufio"
	"bytes"
	"fmt"
	"regexp"
	"slices"
	"unicode/utf8"
)

// lineReader checks the characters of each line, and never returns more than one line at once. So a decoder
// finds a syntax error in the last line that was read.
type lineReader struct {
	from   *bufio.Reader
	rest   []byte
	starts []int64 // the offset of each line
	size   int64
	err    error // of from
	// invalid is the first error of [checkCharacters].
	invalid error
}

// Read implements [io.Reader].
func (r *lineReader) Read(p []byte) (int, error) {
	if len(r.rest) == 0 && r.err == nil {
		if r.rest, r.err = r.from.ReadBytes('\n'); len(r.rest) > 0 {
			r.starts, r.size = append(r.starts, r.size), r.size+int64(len(r.rest))
		}
		if r.invalid == nil {
			r.invalid = checkCharacters(len(r.starts), r.rest)
		}
	}
	if len(r.rest) == 0 {
		return 0, r.err
	}
	n := copy(p, r.rest)
	r.rest = r.rest[n:]
	return n, nil
}

// lineBefore returns the number of the line with the byte before an offset.
func (r *lineReader) lineBefore(offset int64) int {
	line, _ := slices.BinarySearch(r.starts, offset)
	return max(line, 1)
}

// surrogate matches an escaped backslash, a surrogate pair, or in its group half of a pair.
var surrogate = regexp.MustCompile(`\\(?i:\\|ud[89ab]..\\ud[c-f]..|(ud[89a-f]..))`)

// checkCharacters rejects what the decoder silently replaces with U+FFFD.
func checkCharacters(number int, line []byte) error {
	if !utf8.Valid(line) {
		return fmt.Errorf("line %d is not valid UTF-8: save the file as UTF-8, and use the field base64 for other data", number)
	}
	if !bytes.Contains(line, []byte(`\ud`)) && !bytes.Contains(line, []byte(`\uD`)) { // much faster than the expression
		return nil
	}
	for _, match := range surrogate.FindAllSubmatch(line, -1) {
		if match[1] != nil {
			return fmt.Errorf("line %d: %s is half of a surrogate pair: write the whole character, or use the field base64", number, match[0])
		}
	}
	return nil
}
