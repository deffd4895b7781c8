package metrics

import (
	"maps"
	"sync"
	"time"

	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// Counters holds the counters of each ensemble. A read that is concurrent with an update sees the previous
// values.
type Counters struct {
	state.Cache[counts]

	changing sync.Mutex // one reconcile runs several write checks concurrently
}

// counts holds the counters for one ensemble since the operator started.
type counts struct {
	steps             map[plan.Action]int
	queries           uint64        // number of times that all members were queried
	queryTime         time.Duration // total duration of those queries
	committed, failed int           // write checks by result
}

// change updates the counters of an ensemble under the lock.
func (t *Counters) change(ensemble types.UID, by func(*counts)) {
	t.changing.Lock()
	defer t.changing.Unlock()
	now, _ := t.Get(ensemble)
	by(&now)
	t.Set(ensemble, now)
}

// CountStep counts an executed step.
func (t *Counters) CountStep(ensemble types.UID, step plan.Action) {
	t.change(ensemble, func(now *counts) {
		steps := map[plan.Action]int{}
		maps.Copy(steps, now.steps)
		steps[step]++
		now.steps = steps
	})
}

// CountQuery counts one round of member queries and its duration.
func (t *Counters) CountQuery(ensemble types.UID, took time.Duration) {
	t.change(ensemble, func(now *counts) { now.queries, now.queryTime = now.queries+1, now.queryTime+took })
}

// CountWriteChecks counts successful and failed write checks.
func (t *Counters) CountWriteChecks(ensemble types.UID, committed, failed int) {
	t.change(ensemble, func(now *counts) { now.committed, now.failed = now.committed+committed, now.failed+failed })
}
