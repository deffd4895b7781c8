package ensemble

import (
	"fmt"
	"testing"
)

// The write of an extra may be the one that finds that another operator keeps the ensemble now.
func TestAChangeThatAnExtraFindsHoldsTheStepBack(t *testing.T) {
	t.Parallel()
	done := &outcome{sets: [2]bool{true, true}}
	if done.noteExtra(errPolicy); !done.all() {
		t.Error("a refusal holds the step back")
	}
	if done.noteExtra(fmt.Errorf("the operator: %w", errChanged)); done.all() {
		t.Error("a step is taken on what has changed")
	}
}
