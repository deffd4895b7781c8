package ensemble

import (
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

func TestSettledPassesBeginTogetherAndNeverLate(t *testing.T) {
	t.Parallel()
	beats := map[time.Duration]bool{}
	for i := range 1000 {
		now := time.Now().Add(time.Duration(i) * time.Millisecond)
		after := requeueAfter(plan.Decision{Reason: plan.AsSpecified}, now)
		if due := now.Add(after); !due.Equal(due.Truncate(requeueTick)) || after > state.RequeueSteadyState || after <= state.RequeueSteadyState*9/10 {
			t.Fatalf("at %v the next pass is due after %v", now, after)
		}
		beats[(state.RequeueSteadyState-after)/requeueTick] = true
	}
	if len(beats) != 4 {
		t.Errorf("the passes are spread over the beats %v, want four", beats)
	}
}
