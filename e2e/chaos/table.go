package chaos

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"
)

// Verdict is the outcome of one attempt at a case.
type Verdict string

const (
	// Passed means that no acknowledged write was lost, the clients' operations were
	// linearizable, and the ensemble became Ready without help.
	Passed Verdict = "passed"
	// Failed means that one of those did not hold, or could not be checked.
	Failed Verdict = "FAILED"
	// Missed means that the fault had no effect, or came after its operation.
	Missed Verdict = "missed"
)

// Result is one attempt at a case.
type Result struct {
	Case      Case
	Operation Operation
	// Target is what the fault affected.
	Target string
	// Recovered is the time from the end of the fault until the affected member votes and a write
	// is acknowledged. Ready is the time until the operation is complete too. Zero means never.
	Recovered, Ready time.Duration
	Verdict          Verdict
	Detail           string
}

// Header starts the Markdown table of results.
const Header = "| Case | Fault | Target | Operation | Recovered | Ready | Verdict |\n| --- | --- | --- | --- | --- | --- | --- |"

// Row formats the result as a row of the table.
func (r Result) Row() string {
	fault := string(r.Case.Fault)
	if r.Case.Length > 0 {
		fault += " for " + r.Case.Length.String()
	}
	return fmt.Sprintf("| %3d | %-25s | %-15s | %-18s | %7s | %7s | %s |",
		r.Case.Number, fault, cmp.Or(r.Target, "-"), r.Operation, seconds(r.Recovered), seconds(r.Ready), r.verdictCell())
}

func (r Result) verdictCell() string {
	if r.Detail == "" {
		return string(r.Verdict)
	}
	return fmt.Sprintf("%s: %.300s", r.Verdict, strings.Join(strings.Fields(strings.ReplaceAll(r.Detail, "|", "/")), " "))
}

// StallResult is the result of a [Stall]. Its times count from the start of the fault.
type StallResult struct {
	Result
	// Detected is the time until the member is unready and the status says that it does not serve.
	Detected time.Duration
	// Resumed is the time until the last pause in writes ended, or zero if there was none.
	Resumed   time.Duration
	Elections int
}

// StallHeader starts the Markdown table of stalls.
const StallHeader = "| Case | Fault | Role | Detected | Writes resumed | Ready | Elections | Verdict |\n| --- | --- | --- | --- | --- | --- | --- | --- |"

// Row formats the result as a row of the table of stalls.
func (r StallResult) Row() string {
	return fmt.Sprintf("| %3d | %-34s | %-8s | %7s | %7s | %7s | %d | %s |",
		r.Case.Number, r.Case.Fault, r.Target, seconds(r.Detected), seconds(r.Resumed), seconds(r.Ready), r.Elections, r.verdictCell())
}

func seconds(d time.Duration) string {
	if d == 0 {
		return "-"
	}
	return fmt.Sprintf("%.1f s", d.Seconds())
}

// Numbers lists the cases that have a verdict. A later attempt replaces only a miss.
func Numbers(results []Result, verdict Verdict) []int {
	final := map[int]Verdict{}
	for _, r := range results {
		if earlier, ok := final[r.Case.Number]; !ok || earlier == Missed {
			final[r.Case.Number] = r.Verdict
		}
	}
	maps.DeleteFunc(final, func(_ int, v Verdict) bool { return v != verdict })
	return slices.Sorted(maps.Keys(final))
}

// Summarize describes a run, and reports whether all of its cases passed.
func Summarize(results []Result, cases int) (summary string, ok bool) {
	passed, failed, missed := Numbers(results, Passed), Numbers(results, Failed), Numbers(results, Missed)
	summary = fmt.Sprintf("%d of %d cases passed.", len(passed), cases)
	if len(failed) > 0 {
		summary += fmt.Sprintf(" Failed: %v.", failed)
	}
	if len(missed) > 0 {
		summary += fmt.Sprintf(" Missed in every attempt: %v.", missed)
	}
	if left := cases - len(passed) - len(failed) - len(missed); left > 0 {
		summary += fmt.Sprintf(" %d did not run: raise DURATION.", left)
	}
	return summary, len(passed) == cases
}
