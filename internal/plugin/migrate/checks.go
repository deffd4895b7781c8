package migrate

import (
	"fmt"
	"path"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// manualCopy is the alternative for a source that neither path can migrate.
const manualCopy = "copy the data by hand, as described in docs/operations/coming-from.md"

// healthProblems returns why the inspected servers are not one complete, serving ensemble. The other checks
// assume that there are none.
func (f *facts) healthProblems() []string {
	switch {
	case len(f.servers) == 0:
		return []string{fmt.Sprintf("statefulset/%s has no Pods, and only a running source can be inspected. Start it, or %s.", f.source, manualCopy)}
	case f.set != nil && len(f.servers) != int(f.replicas()):
		return []string{fmt.Sprintf("statefulset/%s has %d of %d Pods. Wait until it has all of them.", f.source, len(f.servers), f.replicas())}
	}
	var problems []string
	for i := range f.servers {
		switch s := &f.servers[i]; {
		case s.err != nil:
			problems = append(problems, fmt.Sprintf("%s cannot be inspected: %v. Every server must run and serve clients. Repair it, or %s.", s.pod.Name, s.err, manualCopy))
		case !isReady(s.pod) || s.mode == "read-only":
			problems = append(problems, fmt.Sprintf("%s is not ready or not part of the quorum. Wait for it, or repair it.", s.pod.Name))
		}
	}
	if len(problems) > 0 {
		return problems
	}
	return f.membershipProblems()
}

func voterIDs(m zkconfig.Membership) []int64 {
	ids := make([]int64, 0, len(m.Servers))
	for _, s := range m.Voters() {
		ids = append(ids, s.ID)
	}
	return ids
}

// membershipProblems checks that every voter is exactly one of the Pods.
func (f *facts) membershipProblems() []string {
	first := &f.servers[0]
	if first.standalone() && len(f.servers) == 1 {
		return nil
	}
	voters, pods := voterIDs(first.membership()), map[int64]int{}
	for i := range f.servers {
		switch s := &f.servers[i]; {
		case s.standalone():
			return []string{fmt.Sprintf("%s is a standalone server, so the Pods do not share their data. Choose the server to migrate, and %s.", s.pod.Name, manualCopy)}
		case !slices.Equal(voterIDs(s.membership()), voters):
			return []string{fmt.Sprintf("%s has the voters %v, but %s has %v. Finish or undo the change of the source's size.",
				first.pod.Name, voters, s.pod.Name, voterIDs(s.membership()))}
		default:
			pods[s.settings.ServerID]++
		}
	}
	if len(voters) == 0 {
		return []string{fmt.Sprintf("The server list of %s cannot be read. Check it with kubectl zk lint, or %s.", first.pod.Name, manualCopy)}
	}
	var problems []string
	for _, id := range voters {
		if pods[id] != 1 {
			problems = append(problems, fmt.Sprintf("The voter with the ID %d runs in %s of statefulset/%s instead of one. "+
				"Restore its Pod or remove it from the source's configuration, or %s.", id, cli.Plural(pods[id], "Pod"), f.source, manualCopy))
		}
	}
	return problems
}

// failing returns one sentence for each check that a server fails, about the first such server.
func (f *facts) failing(checks func(*server) []check) []string {
	var sentences []string
	reported := map[int]bool{}
	for i := range f.servers {
		for n, c := range checks(&f.servers[i]) {
			if c.fails && !reported[n] {
				reported[n] = true
				sentences = append(sentences, f.servers[i].pod.Name+" "+c.sentence)
			}
		}
	}
	return sentences
}

// check is a condition, and the sentence about a Pod that fails it, without the Pod's name.
type check struct {
	fails    bool
	sentence string
}

const hidesConfig = "does not let everyone read /zookeeper/config, which the operator needs. As the source's superuser, run: setAcl /zookeeper/config world:anyone:r"

// dataProblems returns why the ensemble could not serve the source's data, whatever the path.
func (f *facts) dataProblems(target string) []string {
	to, _ := zkconfig.ParseVersion(target) // validated by the API server
	upgrade := "Upgrade the operator and this plugin."
	if f.ensemble != nil {
		upgrade = "Raise spec.version to at least the source's version."
	}
	return f.failing(func(s *server) []check {
		algorithm := s.property("DigestAuthenticationProvider.digestAlg")
		return []check{
			{s.mode != "" && s.version.Before(firstOffline), fmt.Sprintf("runs ZooKeeper %s. Upgrade the source to 3.4 or later.", s.version)},
			{to.Before(s.version), fmt.Sprintf("runs ZooKeeper %s, which is newer than the ensemble's %s. %s", s.version, target, upgrade)},
			{
				!slices.Contains([]string{"", "SHA", "SHA1", "SHA-1"}, strings.ToUpper(algorithm)),
				fmt.Sprintf("hashes digest passwords with %s. The ensemble uses SHA1, so digest ACLs would lock their owners out. "+
					"Change the source and its ACLs to SHA1 first.", algorithm),
			},
			{s.configHidden, hidesConfig},
			{
				s.property("skipACL") == "yes" && !f.enforceACLs && f.ensemble == nil,
				"runs with skipACL=yes, but the ensemble enforces ACLs, so clients may lose access to znodes. " +
					"Check that the ACLs admit your clients, and add --enforce-acls.",
			},
		}
	})
}

const reconfigDisabled = "runs without reconfigEnabled=true."

// liveObstacles returns why the source cannot be migrated live.
func (f *facts) liveObstacles() []string {
	list := f.servers[0].membership()
	if voters := list.Count(zkconfig.Participant); voters < 3 {
		return []string{fmt.Sprintf("The source has %s, and a live migration needs at least 3.", cli.Plural(max(voters, 1), "voter"))}
	}
	obstacles := f.failing(func(s *server) []check {
		return []check{
			{s.mode != "" && s.version.Before(firstLive), fmt.Sprintf("runs ZooKeeper %s, and a live migration needs %s or later.", s.version, firstLive)},
			{!s.settings.ReconfigEnabled, reconfigDisabled},
			{s.settings.ReconfigEnabled && len(s.committed.Servers) > 0 && s.committed.Version == 0, "has not committed a configuration. Restart the source's leader to commit one."},
			{!s.remembersReconfig(), fmt.Sprintf("would forget the cutover in a container restart, because %s is not a writable directory on a volume.", path.Dir(s.configFile))},
			{s.usesTLS() || s.mode == "", "uses TLS."},
			{s.settings.QuorumSASL, "authenticates its peers with SASL."},
			{s.requiresLogin(), "requires clients to authenticate."},
			{s.settings.LocalSessions, "uses local sessions."},
			{s.weighted(), "uses groups or weights."},
			{s.settings.MultiAddress || s.systemProperty("zookeeper.multiAddress.enabled") == "true", "uses multiAddress.enabled."},
			{!s.votes(), "is not a voter."},
			{s.membership().Lines() != list.Lines(), fmt.Sprintf("has other server lines than %s.", f.servers[0].pod.Name)},
			{s.votes() && !s.hasStableHost(), fmt.Sprintf("is not listed by its full host name, %sDOMAIN.", s.hostPrefix())},
		}
	})
	if n := list.Count(zkconfig.Observer); n > 0 {
		obstacles = append(obstacles, fmt.Sprintf("The source has %s.", cli.Plural(n, "observer")))
	}
	if firstServerID(list) == 0 {
		obstacles = append(obstacles, fmt.Sprintf("The source's server IDs leave no room for the members, whose first ID can be at most %d.", maxFirstServerID))
	}
	return obstacles
}

// hostPrefix is the Pod's name in cluster DNS, without the cluster domain.
func (s *server) hostPrefix() string {
	return fmt.Sprintf("%s.%s.%s.svc.", s.pod.Name, s.pod.Spec.Subdomain, s.pod.Namespace)
}

func (s *server) hasStableHost() bool {
	own, _ := s.membership().Server(s.settings.ServerID)
	return len(own.Addresses) == 1 && strings.HasPrefix(own.Addresses[0].Host, s.hostPrefix())
}

const maxFirstServerID = 100

// firstServerID returns an ID such as 21 that is at least ten above the source's, or 0 if there is none.
func firstServerID(source zkconfig.Membership) int32 {
	highest := int64(1)
	for _, s := range source.Servers {
		highest = max(highest, s.ID)
	}
	if highest > maxFirstServerID-10 {
		return 0
	}
	return int32(min((highest+18)/10*10+1, maxFirstServerID))
}

// offlineProblems returns why the source's data would not be there to copy after it is scaled to zero.
func (f *facts) offlineProblems() []string {
	problems := f.failing(func(s *server) []check {
		missing := s.dataDir
		if s.locate(missing).Claim != "" {
			missing = s.logDir
		}
		return []check{{
			s.votes() && s.locate(missing).Claim == "",
			fmt.Sprintf("does not keep %s on a PersistentVolumeClaim that another Pod can mount, so the data cannot be copied after the source stops. "+
				"Do not stop it: stop its clients, and %s.", missing, manualCopy),
		}}
	})
	if f.set == nil {
		return problems
	}
	if policy := f.set.Spec.PersistentVolumeClaimRetentionPolicy; policy != nil && policy.WhenScaled == appsv1.DeletePersistentVolumeClaimRetentionPolicyType {
		problems = append(problems, fmt.Sprintf("statefulset/%s deletes its PVCs when it is scaled down. Set spec.persistentVolumeClaimRetentionPolicy.whenScaled to Retain.", f.source))
	}
	return problems
}

// voters returns where the files of the source's voters are.
func (f *facts) voters() []voter {
	var voters []voter
	for i := range f.servers {
		if s := &f.servers[i]; s.votes() {
			voters = append(voters, voter{Pod: s.pod.Name, Data: s.locate(s.dataDir), Log: s.locate(s.logDir), WrittenBy34: s.is34()})
		}
	}
	return voters
}

// sourceProblems returns why the StatefulSet cannot be the source of a new migration.
func (f *facts) sourceProblems() []string {
	switch {
	case f.set == nil && len(f.pods) > 0 && len(f.pods[0].OwnerReferences) > 0 && f.pods[0].OwnerReferences[0].Kind != "StatefulSet":
		owner := f.pods[0].OwnerReferences[0]
		return []string{fmt.Sprintf("%s belongs to the %s %s, and only a StatefulSet is supported as the source. Instead, %s.", f.pods[0].Name, owner.Kind, owner.Name, manualCopy)}
	case f.set == nil && len(f.pods) > 0:
		return []string{fmt.Sprintf("statefulset/%s does not exist, although its Pods do. Recreate it from its chart or manifest.", f.source)}
	case f.set == nil:
		return []string{fmt.Sprintf("statefulset/%s does not exist in the namespace %s. Check --from and --namespace.", f.source, f.namespace)}
	case f.set.Labels[v1alpha1.LabelEnsemble] != "":
		return []string{fmt.Sprintf("statefulset/%s already belongs to a ZooKeeperEnsemble. To move its data, use kubectl zk backup and kubectl zk restore.", f.source)}
	}
	if problems := f.otherMigration(); len(problems) > 0 {
		return problems
	}
	return f.healthProblems()
}

// otherMigration reports an ensemble that migrates from the source, when the requested one does not exist.
func (f *facts) otherMigration() []string {
	for i := range f.ensembles {
		other := &f.ensembles[i]
		if r, _ := recordOf(other); r.Source == f.source && (r.Path == offlinePath || other.Migrating()) {
			return []string{fmt.Sprintf("zookeeperensemble/%s already migrates from statefulset/%s. Run this command with that name to continue or to roll back.", other.Name, f.source)}
		}
	}
	return nil
}
