package ensemble

import (
	"cmp"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// readFormation reads the formation record. An unreadable record is treated as closed and without initial
// voters, so that it never gives an empty volume a vote.
//
// A record that is not closed and has no owner, as after a restore, grants no votes either. It describes an
// earlier state, and the members that it lists may have lost their data since.
func (seen *observed) readFormation() {
	seen.readFounders()
	if f := &seen.facts; f.Formation != plan.Closed && isOrphan(seen.ensemble, seen.formation) {
		f.Formation = plan.Ownerless
	}
}

// isOpenRecord reports whether a formation record would allow an agent to give an empty volume a vote.
func isOpenRecord(record *corev1.ConfigMap) bool {
	return record.Data[agentapi.FormationStateKey] == string(agentapi.FormationOpen)
}

// readFounders reads the initial voters and whether they may vote.
func (seen *observed) readFounders() {
	f, data := &seen.facts, seen.formation.Data
	founders, err := zkconfig.ParseMembership(data[agentapi.FormationServersKey])
	if err != nil {
		seen.noteFormationUnreadable(agentapi.FormationServersKey, err)
		return
	}
	switch state := agentapi.FormationState(data[agentapi.FormationStateKey]); {
	case cmp.Or(data[agentapi.LifeKey], "0") != seen.life.String(), seen.life > 0 && state == agentapi.FormationOpen:
		seen.noteFormationUnreadable(agentapi.LifeKey, fmt.Errorf("the ensemble is in life %s, in which no blank volume votes", seen.life))
		return
	case state == agentapi.FormationOpen && len(founders.Voters()) == 0:
		seen.noteFormationUnreadable(agentapi.FormationServersKey, errNoVoter)
		return
	case state == agentapi.FormationOpen:
		f.Formation = plan.Open
	case state != agentapi.FormationClosed:
		seen.noteFormationUnreadable(agentapi.FormationStateKey, fmt.Errorf("%q is neither %s nor %s", state, agentapi.FormationOpen, agentapi.FormationClosed))
		return
	}
	f.Founders, f.FromBackup = int32(len(founders.Voters())), data[agentapi.FormationDataKey] == agentapi.FormationBackup
	if f.FromBackup && f.Founders == 1 {
		f.Life.Founder = int32(min(max(founders.Voters()[0].ID-workload.VoterID(seen.ensemble, 0), 0), v1alpha1.MaxReplicas-1))
	}
}

// noteFormationUnreadable records that a key of the formation record is invalid.
func (seen *observed) noteFormationUnreadable(key string, err error) {
	seen.facts.Formation, seen.formationUnreadable = plan.Unreadable, cannotRead(seen.formation, key, err)
}

// readMembers reads the members record. An unreadable record is not treated as missing: the ensemble has
// served, so its membership must be queried. A record that lists a non-member, which no operator writes, is
// also treated as unreadable.
func (seen *observed) readMembers() {
	recorded, err := zkconfig.ParseMembership(seen.record.Data[agentapi.MembershipKey])
	known, strangers := membership(seen.ensemble, workload.DomainOf(seen.ensemble, recorded), recorded)
	switch {
	case err != nil:
	case len(recorded.Voters()) == 0:
		err = errNoVoter
	case recorded.Version >= noVersion:
		err = fmt.Errorf("no server comes to version %x", recorded.Version)
	case len(strangers) > 0:
		err = fmt.Errorf("it names what is no member of this ensemble: %s", describeServers(strangers))
	}
	if err != nil {
		seen.facts.Unreadable, seen.recordUnreadable = true, cannotRead(seen.record, agentapi.MembershipKey, err)
		return
	}
	seen.recorded, seen.facts.Record = recorded, known
}

// noVersion is greater than any possible configuration version. The upper 32 bits of a version count
// elections, and reaching this value at one election per second would take 34 years.
const noVersion = 1 << 62

// errNoVoter indicates that a record lists no voter.
var errNoVoter = errors.New("it names no voter")

// cannotRead returns an error that identifies the invalid key of a record.
func cannotRead(record *corev1.ConfigMap, key string, err error) error {
	return fmt.Errorf("ConfigMap %s, key %q cannot be read: %w", record.Name, key, err)
}
