package plan

import "github.com/zkensemble/zookeeper-operator/zkconfig"

// volumeTooSmall expands the volumes of one member at a time, whatever the
// health of the ensemble: a full disk may be the cause of its failure, and a volume is
// expanded while it is used. Only members that may serve wait for one another, because
// an expansion may never finish without a running Pod.
func volumeTooSmall(o *Observation) (Decision, bool) {
	mayServe := func(m *Member) bool { return m.Health != Down && m.Health != Electing }
	growing := o.count(func(m *Member) bool { return m.Volumes == VolumesGrowing && mayServe(m) }) > 0
	small := o.highest(func(m *Member) bool {
		return m.Volumes == VolumesTooSmall && !o.Groups[m.Group].ExpansionRefused.Has(m.Ordinal) && (!growing || !mayServe(m))
	})
	if small == nil {
		return Decision{}, false
	}
	d := o.decide(ExpandVolumes, VolumeTooSmall)
	d.Group, d.Ordinal = small.Group, small.Ordinal
	return d, true
}

// volumesSmall reports volumes that are not as specified. Nobody suffers from
// them, so it comes after everything else.
func volumesSmall(o *Observation) (Decision, bool) {
	if o.count(func(m *Member) bool { return m.Volumes == VolumesGrowing }) > 0 {
		return o.decide(Wait, VolumeExpanding), true
	}
	return o.stalled(VolumeNotExpandable), o.count(func(m *Member) bool { return m.Volumes == VolumesFixed }) > 0
}

// volumesUnwanted deletes the volumes of a member that left, where the spec does
// not retain them. That it left was read from the servers in this pass.
//
// While a life begins, the servers name nobody but its founder, and any volume may have the
// best data of the life before. So none is deleted until the voters have the new data.
func volumesUnwanted(o *Observation) (Decision, bool) {
	if o.FromBackup {
		return Decision{}, false
	}
	for _, g := range []Group{Voters, Observers} {
		gone := o.Groups[g].ToDelete & from(max(o.Groups[g].Desired, o.Groups[g].Live)) &^ o.Listed(g) &^ o.Groups[g].DeletionRefused
		if gone == 0 {
			continue
		}
		if !o.certain() {
			return o.decide(Wait, MembershipUnread), true
		}
		d := o.decide(DeleteVolumes, DeletingDepartedVolumes)
		d.Group, d.Ordinal = g, gone.Span()-1
		return d, true
	}
	return Decision{}, false
}

// dataAtRisk reports whether the volume claims of so many of the given voters are being
// deleted that the others are no quorum: once the Pods are gone which keep them, those
// that are left could never serve again. While the formation record is open there is
// none yet.
func (o *Observation) dataAtRisk(voters Set) bool {
	going := voters & o.Groups[Voters].Terminating
	return o.Formation != Open && going != 0 && (voters&^going).Len() < zkconfig.Majority(voters.Len())
}

// holdsLastData reports whether the Pod of a server is left as it is, because it is
// what keeps one of the last volumes with the data. A server without a vote may have
// a copy of what the voters lose.
func (o *Observation) holdsLastData(m *Member) bool {
	return m.Group == Voters && o.Groups[Voters].Terminating.Has(m.Ordinal) && o.dataAtRisk(o.Voters())
}

// deletesLastData reports whether the Pod of a member that is down is not replaced, because
// its volume goes with it and may be needed. Without a quorum that holds for each
// voter: its new volume would have no vote, and of the others one may be new already.
func (o *Observation) deletesLastData(m *Member) bool {
	alone := o.Voter(m) && o.Groups[Voters].Terminating.Has(m.Ordinal) && o.Formation != Open && o.QuorumMissing() != ""
	return alone || o.holdsLastData(m)
}

// repairDeletesData tells of members that are down and would be given a new Pod, were
// it not for the volumes that go with the old one.
func repairDeletesData(o *Observation) (Decision, bool) {
	return o.stalled(VolumesTerminating), o.count(func(m *Member) bool {
		return o.Wanted(m) && o.holdsLastData(m) && (o.replaceIsFree(m) || o.extra(m))
	}) > 0
}

// LastVolumesTerminating reports whether the voters whose PVCs are not being deleted are no majority.
func (o *Observation) LastVolumesTerminating() bool { return o.dataAtRisk(o.Voters()) }
