package ensemble

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// memory is an in-memory cache with one value per ensemble. It is lost when the operator restarts, so it must
// never be the basis for permitting a step. Entries are removed when their ensemble is deleted.
type memory[T any] struct{ of sync.Map } // ensemble UID → T

// recall returns the cached value for an ensemble and whether there is one.
func (m *memory[T]) recall(ensemble types.UID) (T, bool) {
	known, _ := m.of.Load(ensemble)
	last, ok := known.(T)
	return last, ok
}

// note stores the value for an ensemble.
func (m *memory[T]) note(ensemble types.UID, is T) { m.of.Store(ensemble, is) }

// forget removes the value for an ensemble.
func (m *memory[T]) forget(ensemble types.UID) { m.of.Delete(ensemble) }
