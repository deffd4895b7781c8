package main

import (
	"testing"
	"time"
)

func TestCostRowsCompareRoundsInPairs(t *testing.T) {
	const ms = time.Millisecond
	got := costRows("100 B", []requestCost{{ms, ms}, {2 * ms, 2 * ms}, {4 * ms, 4 * ms}}, []requestCost{{2 * ms, 3 * ms}, {2 * ms, 2 * ms}, {5 * ms, 5 * ms}})
	const want = "| 100 B | Writes per second | 500 (250–1000) | 500 (200–500) | 0.80 (0.50–1.00) |\n" +
		"| 100 B | Server CPU per write, µs | 2000 (1000–4000) | 3000 (2000–5000) | 1.25 (1.00–3.00) |\n"
	if got != want {
		t.Errorf("got:\n%swant:\n%s", got, want)
	}
}
