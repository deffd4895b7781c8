package observe

import (
	"testing"
	"time"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// leadsWith is what a leader says that counts so many of its voters in sync.
func leadsWith(synced, voters int) zkclient.Report {
	return zkclient.Report{
		Serving: true, Role: zkclient.Leader, Broadcasting: true, QuorumSize: voters, SyncedFollowers: synced - 1, LeaderUptime: time.Hour,
	}
}

// voters is an ensemble of three voters that gave such answers.
func voters(reports ...zkclient.Report) *state.Snapshot {
	snap := &state.Snapshot{Facts: plan.Observation{Record: &plan.Membership{Version: 1, Voters: plan.UpTo(3)}}}
	for ordinal, report := range reports {
		snap.Members = append(snap.Members, state.Member{Member: plan.Member{Ordinal: int32(ordinal)}, Report: report})
	}
	return snap
}

// Somebody is shut out only where one leader counts a majority that leaves somebody
// out, and only for as long as that leader has led.
func TestOnlyAMajorityThatLeavesSomebodyOutShutsHimOut(t *testing.T) {
	t.Parallel()
	notServing := zkclient.Report{NotServing: true}
	follows := zkclient.Report{Serving: true, Role: zkclient.Follower, Broadcasting: true, QuorumSize: 3}
	nonVoters := leadsWith(3, 3)
	nonVoters.SyncedNonVoting = 2
	silent := leadsWith(2, 3)
	silent.Serving = false
	for name, c := range map[string]struct {
		said []zkclient.Report
		want time.Duration
	}{
		"two of three, by the leader's count":  {[]zkclient.Report{notServing, follows, leadsWith(2, 3)}, time.Hour},
		"the leader counts every voter":        {[]zkclient.Report{notServing, follows, leadsWith(3, 3)}, 0},
		"the leader counts itself alone":       {[]zkclient.Report{notServing, notServing, leadsWith(1, 3)}, 0},
		"the others have no vote":              {[]zkclient.Report{notServing, follows, nonVoters}, 0},
		"followers say so, and no leader":      {[]zkclient.Report{notServing, follows, follows}, 0},
		"who says that it leads serves nobody": {[]zkclient.Report{notServing, follows, silent}, 0},
		"two of four are no majority":          {[]zkclient.Report{notServing, follows, leadsWith(2, 4)}, 0},
		"nobody says anything":                 {nil, 0},
	} {
		if got := servingMajority(voters(c.said...)); got != c.want {
			t.Errorf("%s: a majority has served for %v, want %v", name, got, c.want)
		}
	}
}
