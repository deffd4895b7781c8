package state

import (
	"sync"

	"k8s.io/apimachinery/pkg/types"
)

// Cache is an in-memory cache with one value per ensemble. It is lost when the operator restarts, so it must
// never be the basis for permitting a step. Entries are removed when their ensemble is deleted.
type Cache[T any] struct{ Entries sync.Map } // ensemble UID → T

// Get returns the cached value for an ensemble and whether there is one.
func (m *Cache[T]) Get(ensemble types.UID) (T, bool) {
	known, _ := m.Entries.Load(ensemble)
	last, ok := known.(T)
	return last, ok
}

// Set stores the value for an ensemble.
func (m *Cache[T]) Set(ensemble types.UID, is T) { m.Entries.Store(ensemble, is) }

// Delete removes the value for an ensemble.
func (m *Cache[T]) Delete(ensemble types.UID) { m.Entries.Delete(ensemble) }
