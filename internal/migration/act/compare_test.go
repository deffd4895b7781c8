package act

import (
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/migration/state"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/treecompare"
)

func TestAFailedComparisonIsSkippedOnlyIfItSawNoDifference(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		x := NewExecutor(state.Request{}, Environment{Now: time.Now, Say: func(string) {}})
		for _, sawDifference := range []bool{false, true, false} {
			attempts := 0
			err := x.ifReadable(t.Context(), x.requireEqual(t.Context(), func(progress progressFunc) (*treecompare.Result, error) {
				attempts++
				progress(treecompare.Progress{Differs: sawDifference && attempts == 1})
				return nil, errors.New("connection refused")
			}))
			if (err != nil) != sawDifference || errors.Is(err, errNotCompared) || attempts < 2 {
				t.Errorf("with a difference: %t, got %v after %d attempts", sawDifference, err, attempts)
			}
		}
	})
}
