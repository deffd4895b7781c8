package observe

import (
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// A voter that its leader counts and that does not answer follows all the same.
func TestAVoterThatIsCountedAndSilentFollows(t *testing.T) {
	t.Parallel()
	follows := zkclient.Report{Serving: true, Role: zkclient.Follower, Broadcasting: true, QuorumSize: 3}
	for name, c := range map[string]struct {
		said []zkclient.Report
		want bool
	}{
		"one is silent, and counted":     {[]zkclient.Report{{}, follows, leadsWith(3, 3)}, true},
		"one is silent, and not counted": {[]zkclient.Report{{}, follows, leadsWith(2, 3)}, false},
		"all answer":                     {[]zkclient.Report{follows, follows, leadsWith(3, 3)}, false},
		"nobody leads":                   {[]zkclient.Report{{}, follows, follows}, false},
	} {
		if got := hasUnreachableFollower(voters(c.said...)); got != c.want {
			t.Errorf("%s: a silent voter follows: %t, want %t", name, got, c.want)
		}
	}
}
