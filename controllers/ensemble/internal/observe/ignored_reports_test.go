package observe

import (
	"testing"

	"k8s.io/apimachinery/pkg/types"
)

// Two liars that take turns do not make each other forgotten.
func TestLiarsThatTakeTurnsAreBothRemembered(t *testing.T) {
	t.Parallel()
	var l ignoredReports
	l.ignore("zk", "zk-0", ignoredFor)
	l.ignore("zk", "zk-1", ignoredFor)
	l.ignore("zk", "zk-2", 0)
	for pod, want := range map[types.UID]bool{"zk-0": true, "zk-1": true, "zk-2": false, allFollowers: false} {
		if got := l.ignores("zk", pod); got != want {
			t.Errorf("%s is not to be heard: %t", pod, got)
		}
	}
	if l.ignores("another", "zk-0") {
		t.Error("the Pod of another ensemble is not heard")
	}
}
