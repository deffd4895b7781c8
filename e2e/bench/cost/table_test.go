package main

import (
	"strings"
	"testing"
	"time"
)

// Each run is compared within its pair, so changes of the machine's speed cancel out.
func TestTheSummaryComparesWithinPairs(t *testing.T) {
	t.Parallel()
	half := func(r run) run {
		return run{rate{r.writes.perSecond / 2, r.writes.p99 * 2}, rate{r.reads.perSecond / 2, r.reads.p99 * 2}}
	}
	fast := run{rate{1000, time.Millisecond}, rate{9000, time.Millisecond}}
	var out strings.Builder
	printSummary(&out, metrics, []pair{{fast, half(fast)}, {half(half(fast)), half(half(half(fast)))}, {fast, fast}})
	for _, want := range []string{"| writes/s | -50.0 % | -50.0 % | +0.0 % |", "| read p99 | +100.0 % | +0.0 % | +100.0 % |"} {
		if !strings.Contains(out.String(), want) {
			t.Errorf("%s\nlacks %s", out.String(), want)
		}
	}
}
