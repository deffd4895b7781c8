package loadmix

import (
	"errors"
	"fmt"
	"strings"
	"time"
)

// Verdict says whether the launcher makes a mix worse.
type Verdict string

// The verdicts.
const (
	Passed   Verdict = "passed"
	BothFail Verdict = "both fail"
	Defect   Verdict = "DEFECT"
)

// Judge compares a failure with the launcher to the result of plain ZooKeeper.
func Judge(failed, plain Result) Verdict {
	// A time limit separates two runs only if one is far below it, because the machine's load varies.
	const margin = 3
	switch {
	case errors.Is(failed.Err, ErrWrongTree):
		return Defect
	case plain.Err != nil:
		return BothFail
	case errors.Is(failed.Err, ErrSlow) && (plain.LongestWait > WaitLimit/margin || plain.Took > mixLimit/margin):
		return BothFail
	default:
		return Defect
	}
}

// String describes the result in one line.
func (r Result) String() string {
	text := fmt.Sprintf("%v, longest wait %v", r.Took.Round(time.Second), r.LongestWait.Round(100*time.Millisecond))
	if r.Refused > 0 {
		text += fmt.Sprintf(", %d%% filled, %d writes refused", r.FillPercent, r.Refused)
	}
	if r.Err != nil {
		text += ", " + strings.ReplaceAll(r.Err.Error(), "\n", "; ")
	}
	return text
}
