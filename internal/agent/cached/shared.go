// Package cached asks a question once for all who want to know the answer at about
// the same time. So those who ask cost the server one connection, however many they
// are, and none of them has to wait for another's turn.
package cached

import (
	"sync"
	"time"
)

// Answer is the answer to one question.
type Answer[T any] struct {
	// Ask belongs to nobody who waits for it: it must end by itself.
	Ask func() T
	// Keep is for how long an answer is good once it is there.
	Keep time.Duration

	mu       sync.Mutex
	answer   T
	answered time.Time
}

// Get returns an answer that came while the caller waited, or no longer than
// Keep before.
func (a *Answer[T]) Get() T {
	arrived := time.Now()
	a.mu.Lock()
	defer a.mu.Unlock()
	if a.answered.Before(arrived.Add(-a.Keep)) {
		a.answer = a.Ask()
		a.answered = time.Now()
	}
	return a.answer
}
