package main

import (
	"testing"
	"time"
)

func TestBaselineRowReportsTheLargerNoise(t *testing.T) {
	const ms = time.Millisecond
	same, slower := round{{ms, ms}, {ms, ms}}, round{{ms, ms}, {4 * ms, 9 * ms}}
	for want, pairs := range map[string][][]round{
		"| Reads, 4 rounds | 1000 | 500 | 0.500 | ±80.0% | 0.500 0.500 | 3.000 |\n":  {{same, slower}, {slower, same}},
		"| Reads, 4 rounds | 1000 | 500 | 0.500 | ±138.6% | 1.000 0.250 | 3.000 |\n": {{same, same}, {slower, slower}},
	} {
		if got := baselineRow("Reads", pairs); got != want {
			t.Errorf("got:\n%swant:\n%s", got, want)
		}
	}
}
