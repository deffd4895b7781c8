package ensemble

import (
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

func TestSettledPassesBeginTogetherAndNeverLate(t *testing.T) {
	t.Parallel()
	beats := map[time.Duration]bool{}
	for i := range 1000 {
		now := time.Now().Add(time.Duration(i) * time.Millisecond)
		after := requeueAfter(plan.Decision{Reason: plan.AsSpecified}, now)
		if due := now.Add(after); !due.Equal(due.Truncate(beat)) || after > whileSettled || after <= whileSettled*9/10 {
			t.Fatalf("at %v the next pass is due after %v", now, after)
		}
		beats[(whileSettled-after)/beat] = true
	}
	if len(beats) != 4 {
		t.Errorf("the passes are spread over the beats %v, want four", beats)
	}
}
