package ensemble

import (
	"context"
	"slices"
	"strconv"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// askQuorum checks that the quorum commits writes and reads its committed membership. Each query is skipped
// if the result is already known, so an ensemble in steady state receives neither.
func (r *observerT) askQuorum(ctx context.Context, seen *observed) {
	f := &seen.facts
	for i := range seen.members {
		f.Members = append(f.Members, seen.members[i].Member)
	}
	leader := seen.leader()
	if leader == nil {
		r.askFollowers(ctx, seen)
		return
	}
	f.Synced, f.QuorumSize = leader.report.SyncedVoters(), leader.report.QuorumSize
	f.Commits = r.proveCommits(ctx, seen, leader)
	f.Update.HandoverTried = hasHandedOver(seen.recorded, leader.id)
	f.SuperuserUnknown = !seen.knowsSuperuser(leader)
	f.RecordSuspect = due(seen) || claimsAnother(seen, leader) && !r.disprovedClaims.ignores(seen.ensemble.UID, leader.pod.UID)
	if !f.RecordSuspect || !f.Commits || r.outOfTime(seen) {
		return // the planner reports that the membership could not be read
	}
	committed, err := r.servers(seen).Membership(ctx, leader.target().ClientAddr)
	if err != nil {
		return // the planner reports that the membership could not be read
	}
	seen.noteCommitted(committed)
	if f.Record != nil && committed.Version == f.Record.Version && claimsAnother(seen, leader) {
		r.disprovedClaims.note(seen.ensemble.UID, leader.pod.UID, ignoredFor)
	}
}

// knowsSuperuser reports whether the leader was started with the superuser in the Secret. It was not if the
// Secret was lost and recreated after the leader's Pod was created.
func (seen *observed) knowsSuperuser(leader *observedMember) bool {
	if seen.superuser == nil {
		return true // this reconcile only recreates the Secret
	}
	hash := workload.SuperuserHash(string(seen.superuser.Data[agentapi.Digest]))
	return leader.pod.Annotations[workload.SuperuserHashAnnotation] == hash
}

// hasHandedOver reports whether a server uses the alternate quorum port that a leader handover assigns.
func hasHandedOver(recorded zkconfig.Membership, id int64) bool {
	server, _ := recorded.Server(id)
	return slices.ContainsFunc(server.Addresses, func(a zkconfig.Address) bool { return a.QuorumPort != int(v1alpha1.QuorumPort) })
}

// claimsAnother reports whether a serving member reports a configuration that differs from the members
// record.
func claimsAnother(seen *observed, m *observedMember) bool {
	record := seen.facts.Record
	return record != nil && (m.report.QuorumSize != record.Voters.Len() || m.configVersion() > record.Version)
}

// due reports whether the committed membership must be read from the servers, either because there is no
// members record or because a pending step requires a result from the same reconcile.
func due(seen *observed) bool {
	f := &seen.facts
	if f.Record == nil || (f.UnlistsPorts || f.RewritesLines) && !f.Update.Paused || f.Groups[plan.Voters].ToDelete|f.Groups[plan.Observers].ToDelete != 0 {
		return true
	}
	sized := isSized(f, plan.Voters, f.Record.Voters) && isSized(f, plan.Observers, f.Record.Observers)
	return !sized || f.HandsOver() && seen.any(func(m *observedMember) bool { return m.Revision == plan.Outdated })
}

// isSized reports whether no scaling step is pending for a group, because it has the desired size or because
// the servers would reject a reconfig.
func isSized(f *plan.Observation, g plan.Group, recorded plan.Set) bool {
	size, live := f.Groups[g].Desired, f.Groups[g].Live
	return live == size && recorded == plan.UpTo(size) || f.SuperuserUnknown && live == recorded.Span()
}

// configVersion returns the version of the newest configuration that the member's server has written to its
// volume, or 0 if that is unknown.
func (m *observedMember) configVersion() uint64 {
	if m.report.Agent == nil {
		return 0
	}
	version, err := strconv.ParseUint(m.report.Agent.ConfigVersion, 16, 64)
	if err != nil {
		return 0
	}
	return version
}

// leader returns the leader, or nil unless exactly one member is leading.
func (seen *observed) leader() *observedMember {
	var leader *observedMember
	for i := range seen.members {
		if seen.members[i].Health != plan.Leading {
			continue
		}
		if leader != nil {
			return nil
		}
		leader = &seen.members[i]
	}
	return leader
}

// any reports whether any member satisfies a predicate.
func (seen *observed) any(is func(*observedMember) bool) bool {
	for i := range seen.members {
		if is(&seen.members[i]) {
			return true
		}
	}
	return false
}

// member returns the member with the given group and ordinal, or nil.
func (seen *observed) member(g plan.Group, ordinal int32) *observedMember {
	for i := range seen.members {
		if m := &seen.members[i]; m.Group == g && m.Ordinal == ordinal {
			return m
		}
	}
	return nil
}

// serving returns the voters that are serving.
func (seen *observed) serving() []*observedMember {
	var serving []*observedMember
	for i := range seen.members {
		if m := &seen.members[i]; seen.facts.Voter(&m.Member) && m.Health >= plan.Following {
			serving = append(serving, m)
		}
	}
	return serving
}

// downAfter returns how long a server may fail to serve alongside a serving majority before it is considered
// down: twice initLimit × tickTime. A healthy server that elected itself alone waits initLimit × tickTime for
// followers before it looks for the leader, and then needs time to synchronize.
//
// Servers may still be running with an older configuration, so the longest timeout is used.
func (seen *observed) downAfter() time.Duration {
	longest := downAfterWith(seen.config.Properties)
	for _, config := range seen.runningConfigs {
		if properties, err := workload.PropertiesOf(config); err == nil { // parse errors are reported elsewhere
			longest = max(longest, downAfterWith(properties))
		}
	}
	return longest
}

// downAfterWith computes the member timeout for one configuration.
func downAfterWith(properties zkconfig.Properties) time.Duration {
	number := func(key string) time.Duration {
		text, _ := properties.Get(key)
		n, err := strconv.Atoi(strings.TrimFunc(text, zkconfig.IsJavaBlank)) // parsed as the server does
		if err != nil {
			return 0
		}
		return time.Duration(n)
	}
	return max(2*number("tickTime")*number("initLimit")*time.Millisecond, minDownAfter)
}

// minDownAfter is the minimum member timeout, regardless of the configuration.
const minDownAfter = 30 * time.Second

// servingMajority returns the uptime of a leader that counts a majority, but not all, of the voters as
// synced. Otherwise it returns 0: if every voter is synced, none is excluded from the quorum.
func servingMajority(seen *observed) time.Duration {
	for i := range seen.members {
		r := &seen.members[i].report
		if r.Serving && r.Role == zkclient.Leader && r.SyncedVoters() >= zkconfig.Majority(r.QuorumSize) && r.SyncedVoters() < r.QuorumSize {
			return r.LeaderUptime
		}
	}
	return 0
}
