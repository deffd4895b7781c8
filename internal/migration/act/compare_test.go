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
	for _, sawDifference := range []bool{false, true} {
		synctest.Test(t, func(t *testing.T) {
			x, attempts := NewExecutor(state.Request{}, Environment{Now: time.Now, Say: func(string) {}}), 0
			err := x.ifReadable(t.Context(), x.requireEqual(t.Context(), func() (*treecompare.Result, error) {
				attempts++
				x.reportProgress()(treecompare.Progress{Differs: sawDifference && attempts == 1})
				return nil, errors.New("connection refused")
			}))
			if (err != nil) != sawDifference || errors.Is(err, errNotCompared) || attempts < 2 {
				t.Errorf("with a difference: %t, got %v after %d attempts", sawDifference, err, attempts)
			}
		})
	}
}
