package ensemble

import (
	"math/rand/v2"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// Requeue delays, which apply if no event triggers a reconcile first. Changes to Pods and owned objects
// trigger one immediately.
const (
	afterStep     = 200 * time.Millisecond // a step was executed
	whileChanging = time.Second            // members are about to change
	whileSettled  = 10 * time.Second       // nothing is expected to change
)

// beat is the interval to which steady-state reconciles are aligned. Waking an idle process is a large part
// of the cost of a reconcile, and reconciles that start together share that cost.
const beat = 250 * time.Millisecond

// requeueAfter returns the delay before the next reconcile. In steady state it is jittered over the last
// tenth of the interval, so that ensembles are not all queried at once.
func requeueAfter(d plan.Decision, now time.Time) time.Duration {
	after := reasons[d.Reason].requeue
	if after == whileSettled {
		after -= rand.N(whileSettled/10/beat) * beat //nolint:gosec // It spreads work, it keeps no secret.
		after -= now.Sub(now.Truncate(beat))
	}
	return after
}
