package state

import (
	"time"
)

// ReconcileTimeout is the timeout for one reconcile, including the wait for unresponsive members.
const ReconcileTimeout = 30 * time.Second

// Requeue delays, which apply if no event triggers a reconcile first. Changes to Pods and owned objects
// trigger one immediately.
const (
	RequeueAfterStep     = 200 * time.Millisecond // a step was executed
	RequeueWhileChanging = time.Second            // members are about to change
	RequeueSteadyState   = 10 * time.Second       // nothing is expected to change
)
