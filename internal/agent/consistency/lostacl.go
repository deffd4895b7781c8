package consistency

import (
	"fmt"
	"strconv"
	"strings"
)

// RecordLostACL records for [Volumes.Defect] that the running server has a znode without an ACL.
func (v Volumes) RecordLostACL(path string) error {
	return v.recordDefect(fmt.Sprintf("the snapshot and the transactions that the server loaded lack the ACL of %q", path))
}

// LostACL returns the path that a defect names as having no ACL, or "". It parses the text, because
// that is all that earlier agents recorded.
func LostACL(defect string) string {
	_, rest, _ := strings.Cut(defect, " lack the ACL of ")
	quoted, _ := strconv.QuotedPrefix(rest) // both return "" for another defect
	path, _ := strconv.Unquote(quoted)
	return path
}
