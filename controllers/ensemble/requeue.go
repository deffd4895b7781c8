package ensemble

import (
	"math/rand/v2"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// How long a pass may be followed by none when nothing else wakes the loop.
// Changes of Pods and of the objects that we own wake it at once.
const (
	afterStep     = 200 * time.Millisecond // a step was taken: look again
	whileChanging = time.Second            // members are about to change
	whileSettled  = 10 * time.Second       // nothing is expected to change
)

// beat is the time between the moments at which settled passes begin. To wake a sleeping process costs
// much of what a pass does, and passes that begin together share it.
const beat = 250 * time.Millisecond

// requeueAfter is when to look again. Settled ensembles are spread over the beats of the last
// tenth, so that many of them are not asked all at once.
func requeueAfter(d plan.Decision, now time.Time) time.Duration {
	after := reasons[d.Reason].requeue
	if after == whileSettled {
		after -= rand.N(whileSettled/10/beat) * beat //nolint:gosec // It spreads work, it keeps no secret.
		after -= now.Sub(now.Truncate(beat))
	}
	return after
}
