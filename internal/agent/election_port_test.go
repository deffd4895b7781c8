package agent

import (
	"testing"
	"time"
)

func TestClosedPort_IgnoresAPortThatOpensAgain(t *testing.T) {
	var port closedPort
	start := time.Now()
	for _, sample := range []struct {
		second         time.Duration
		closed, report bool
	}{{0, true, false}, {4, true, false}, {5, false, false}, {6, true, false}, {11, true, true}, {12, false, false}} {
		if got := port.observe(sample.closed, start.Add(sample.second*time.Second)); got != sample.report {
			t.Errorf("%+v: got %t", sample, got)
		}
	}
}
