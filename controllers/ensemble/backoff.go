package ensemble

import (
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// backoffs remembers how long an ensemble waited last that costs a worker seconds in
// each pass: one with a leader that answers and then commits nothing. The next
// rest is twice as long, so that a hundred of them leave the workers to others.
// It is never much longer than the trouble has lasted. One good word does not end
// the trouble: a leader could say good and bad words in turn.
type backoffs struct{ memory[backoff] }

// backoff is for how long it let an ensemble rest last, and until when.
type backoff struct {
	rest  time.Duration
	until time.Time
}

const (
	maxBackoff = time.Minute      // bounds a rest
	relapse    = 30 * time.Second // trouble that comes back within it never ended
)

// after is when to look at an ensemble again.
func (r *backoffs) after(ensemble types.UID, d plan.Decision, now time.Time) time.Duration {
	wait := requeueAfter(d, now)
	last, ok := r.recall(ensemble)
	lasts := ok && now.Before(last.until.Add(relapse))
	switch {
	case reasons[d.Reason].costly:
		if lasts {
			wait = min(2*last.rest, maxBackoff)
		}
		r.note(ensemble, backoff{wait, now.Add(wait)})
	case !lasts:
		r.forget(ensemble)
	}
	return wait
}
