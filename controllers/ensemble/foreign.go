package ensemble

import (
	"cmp"
	"fmt"
	"slices"
	"strconv"
	"strings"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// membership converts a ZooKeeper configuration for the planner and returns the servers in it that do not
// belong to the ensemble. Those servers are counted but never treated as members.
func membership(e *v1alpha1.ZooKeeperEnsemble, domain string, m zkconfig.Membership) (*plan.Membership, []zkconfig.Server) {
	known := &plan.Membership{Version: m.Version}
	var strangers []zkconfig.Server
	for _, s := range m.Servers {
		switch g, ordinal, ours := memberOf(e, domain, s); {
		case ours && g == plan.Voters:
			known.Voters = known.Voters.With(ordinal)
		case ours:
			known.Observers = known.Observers.With(ordinal)
		default:
			strangers = append(strangers, s)
			known.Foreign = true
			if s.Role != zkconfig.Observer {
				known.ForeignVoters++
			}
		}
	}
	return known, strangers
}

// memberOf returns the group and ordinal of a server, and whether it belongs to the ensemble: its role must
// match its ID, and all of its addresses must use its Pod's host name.
func memberOf(e *v1alpha1.ZooKeeperEnsemble, domain string, s zkconfig.Server) (plan.Group, int32, bool) {
	g := plan.Voters
	if s.Role == zkconfig.Observer {
		g = plan.Observers
	}
	at := s.ID - idOf(e, g, 0)
	if at < 0 || at >= int64(workload.MaxReplicas(g == plan.Observers)) || len(s.Addresses) == 0 {
		return g, 0, false
	}
	ordinal := int32(at)
	host := podName(e, g, ordinal) + "." + workload.HostSuffix(workload.Input{Ensemble: e, ClusterDomain: domain})
	return g, ordinal, !slices.ContainsFunc(s.Addresses, func(a zkconfig.Address) bool { return a.Host != host })
}

// noteCommitted stores the committed configuration in the snapshot.
func (seen *observed) noteCommitted(committed zkconfig.Membership) {
	seen.committed = committed
	seen.facts.Committed, seen.foreignServers = seen.membershipOf(committed)
}

// membershipOf calls [membership] for a committed configuration. It uses the recorded cluster domain, which
// may differ from the one that this operator is configured with.
func (seen *observed) membershipOf(committed zkconfig.Membership) (*plan.Membership, []zkconfig.Server) {
	e := seen.ensemble
	return membership(e, cmp.Or(workload.DomainOf(e, seen.recorded), workload.DomainOf(e, committed)), committed)
}

// describeServers formats the ID, role and hosts of non-member servers.
func describeServers(strangers []zkconfig.Server) string {
	said := make([]string, 0, len(strangers))
	for _, s := range strangers {
		hosts := make([]string, 0, len(s.Addresses))
		for _, a := range s.Addresses {
			hosts = append(hosts, a.Host)
		}
		said = append(said, fmt.Sprintf("server %d (%s, %s)", s.ID, s.Role, strings.Join(hosts, "|")))
	}
	return strings.Join(said, ", ")
}

// idList formats server IDs as the comma-separated list that reconfig accepts.
func idList(servers []zkconfig.Server) string {
	ids := make([]string, 0, len(servers))
	for _, s := range servers {
		ids = append(ids, strconv.FormatInt(s.ID, 10))
	}
	return strings.Join(ids, ",")
}
