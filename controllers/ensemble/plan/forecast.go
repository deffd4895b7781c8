package plan

import "slices"

// Step is a decision that is still to come, and what it meets.
type Step struct {
	Decision
	// Voters is how many voters there are when it is taken.
	Voters int
	// Leader says that it restarts the leader, or takes it out.
	Leader bool
}

// Forecast returns the steps that follow from an observation when each of them
// succeeds, every member comes up and nobody changes anything meanwhile. The last
// decision is [Done], or the [Wait] that only a person, or a repair from outside, ends.
// Where deletes is true, the volumes of members that leave are deleted. As many further
// templates follow as rolls says, each once all members run the one before.
//
// The steps are those of [Next]. Only what comes of them is assumed, and always the
// best: a forecast permits nothing and promises nothing.
func Forecast(from *Observation, deletes bool, rolls int) (steps []Step, last Decision) {
	f := forecast{Observation: *from, deletes: deletes}
	f.Members = slices.Clone(from.Members)
	waited := Decision{}
	for range longestForecast {
		d := Next(&f.Observation)
		switch d.Action {
		case Done:
			if f.Groups[Voters].Hold.Changes || f.Groups[Observers].Hold.Changes {
				f.apply(d)
				break
			}
			if rolls--; rolls < 0 {
				return steps, d
			}
			for g := range f.Groups {
				f.Groups[g].Hold.Changes = f.Groups[g].Hold.Exists
			}
		case Prove:
			f.Proved |= d.Members
			continue
		case Wait:
			if d.Stalled || d == waited {
				return steps, d // more of the same changes nothing
			}
			waited = d
			f.apply(d)
			f.settle()
		default:
			steps, waited = append(steps, f.step(d)), Decision{}
			f.apply(d)
			f.take(d)
		}
		f.Proved, f.Unproved = 0, 0
		f.agree()
	}
	return steps, Next(&f.Observation)
}

// longestForecast bounds a forecast. No change of fifteen servers and as many observers
// takes so many passes.
const longestForecast = 1000

// forecast is an observation of what is still to come.
type forecast struct {
	Observation
	deletes bool
}

// step tells what a decision meets.
func (f *forecast) step(d Decision) Step {
	s := Step{Decision: d, Voters: f.Voters().Len()}
	if leader := f.highest(leads); leader != nil && d.Group == Voters {
		restarts := d.Action == RestartMember || d.Action == ReplacePod
		s.Leader = restarts && d.Ordinal == leader.Ordinal || d.Action == RemoveMembers && d.Members.Has(leader.Ordinal)
	}
	return s
}

// apply brings the StatefulSets up to date, as every pass does that may.
func (f *forecast) apply(d Decision) {
	if !d.Apply {
		return
	}
	for g, size := range [2]int32{Voters: d.Replicas, Observers: d.ObserverReplicas} {
		of, group := &f.Groups[g], Group(g)
		if of.Hold.Changes {
			of.Hold, f.Update.Approved = Hold{Exists: true}, false // an approval is for one revision
			f.each(group, func(m *Member) { m.Ran, m.Revision = m.Revision == Current || m.Ran, Outdated })
		}
		of.Hold.Exists = of.Hold.Exists || size > 0
		of.Hold.Open = d.Open[g]
		for ordinal := of.Live; ordinal < size; ordinal++ {
			f.create(group, ordinal)
		}
		of.Live = max(of.Live, size)
	}
}

// create adds a member that has yet to come up.
func (f *forecast) create(g Group, ordinal int32) {
	hold := &f.Groups[g].Hold
	m := Member{Group: g, Ordinal: ordinal, Pod: Present, Health: Electing, Revision: Current, Granted: f.Formation == Open}
	if !slices.ContainsFunc(f.Members, func(m Member) bool { return m.Group == g }) {
		hold.RolledOut = true // nobody runs another revision
	}
	if !hold.RolledOut && !hold.Open {
		m.Revision, m.Ran = Outdated, true
	}
	f.Members = slices.DeleteFunc(f.Members, func(old Member) bool { return old.Group == g && old.Ordinal == ordinal })
	f.Members = append(f.Members, m)
}

// settle lets everything come about that is being waited for.
func (f *forecast) settle() {
	for i := range f.Members {
		m := &f.Members[i]
		switch {
		case m.Pod != Present && m.Ordinal >= f.Groups[m.Group].Live:
			m.Pod = NoPod
			continue
		case m.Volumes == VolumesGrowing:
			m.Volumes = VolumesFit
		}
		if m.Pod = Present; !m.Health.Serves() {
			m.Health = f.inSync(m.Group)
		}
	}
	for g := range f.Groups {
		hold, all := &f.Groups[g].Hold, true
		hold.Lags = false
		f.each(Group(g), func(m *Member) {
			if m.Revision == UnknownRevision {
				m.Revision = Current
			}
			all = all && m.Revision == Current
		})
		if hold.RolledOut = hold.RolledOut || all; all {
			hold.Open = false
		}
	}
	f.Update.Settling, f.Update.BudgetExhausted, f.Update.Overdue = false, [2]bool{}, false
	if f.Record == nil && f.Committed == nil && f.Formation != Missing {
		f.Committed = &Membership{Version: 1, Voters: f.Voters()}
	}
}

func (f *forecast) inSync(g Group) Health {
	if g == Observers {
		return Observing
	}
	return Following
}

// take lets a step have its effect.
func (f *forecast) take(d Decision) {
	switch d.Action {
	case OpenFormation:
		f.Formation, f.Founders = Open, f.Groups[Voters].Desired
		if f.FromBackup {
			f.Formation, f.Founders, f.BackupAwaited = Closed, 1, true
		}
	case CloseFormation:
		f.Formation, f.FromBackup = Closed, false
	case RecordMembers, AddMembers, RemoveMembers:
		f.takeMembership(d)
	case Shrink:
		f.Groups[d.Group].Live = d.Size
		f.Members = slices.DeleteFunc(f.Members, func(m Member) bool { return m.Group == d.Group && m.Ordinal >= d.Size })
		if d.Group == Voters && !f.Stop {
			f.VolumeSpan = min(f.VolumeSpan, d.Size)
		}
	case MarkDeparted, DeleteVolumes, ExpandVolumes:
		f.takeVolumes(d)
	case UnlistClientPorts, RewriteServerLines:
		f.UnlistsPorts, f.RewritesLines = false, false
		f.commit(func(*Membership) {})
	case HandOver:
		f.Update.HandoverTried = true
		f.commit(func(*Membership) {}) // with another port for the leader
		f.change(d, func(m *Member) { m.Health = Following })
		f.elect(d.Ordinal)
	case ScheduleRepair, PermitRepair, ReplacePod, RestartMember:
		f.takeMember(d)
	case Wait, Done, Prove, Grow, ReplaceVolumes, RestartServer, BeginLife: // sizes are applied with everything else, and no specification asks for a life
	case CutOver, RollBack, CompleteMigration: // migrations are not predicted
	}
}

// takeMember lets a step have its effect on one member.
func (f *forecast) takeMember(d Decision) {
	switch d.Action { //nolint:exhaustive // The others repair and restart no member.
	case ScheduleRepair:
		f.change(d, func(m *Member) { m.Repair = RepairAtNextStart })
	case PermitRepair:
		f.change(d, func(m *Member) { m.Health, m.Repair = f.inSync(m.Group), RepairIdle })
	case ReplacePod, RestartMember:
		f.change(d, func(m *Member) {
			m.Health, m.Revision, m.Ran, m.NeedsNewPod = f.inSync(m.Group), Current, false, false
			m.Diverged, m.Repair = false, RepairIdle
			if d.PutBack {
				m.Revision, m.Ran = Outdated, true
			}
		})
		f.elect(d.Ordinal)
	}
}

// takeVolumes lets a step have its effect on volumes.
func (f *forecast) takeVolumes(d Decision) {
	unwanted := &f.Groups[d.Group].ToDelete
	switch d.Action { //nolint:exhaustive // The others change no volumes.
	case MarkDeparted:
		f.change(d, func(m *Member) { m.Departed = true })
		if f.deletes {
			*unwanted |= SetOf(d.Ordinal)
		}
	case DeleteVolumes:
		*unwanted &^= SetOf(d.Ordinal)
	case ExpandVolumes:
		f.change(d, func(m *Member) { m.Volumes = VolumesFit })
	}
}

// takeMembership lets a step have its effect on who the members are.
func (f *forecast) takeMembership(d Decision) {
	switch d.Action { //nolint:exhaustive // The others change no membership.
	case RecordMembers:
		f.Record, f.Unreadable, f.RecordSuspect = f.Committed, false, false
	case AddMembers:
		f.commit(func(m *Membership) { *m.group(d.Group) |= d.Members })
	case RemoveMembers:
		f.commit(func(m *Membership) { *m.group(d.Group) &^= d.Members })
	}
}

// group are the ordinals of a group in a membership.
func (m *Membership) group(g Group) *Set {
	if g == Observers {
		return &m.Observers
	}
	return &m.Voters
}

// commit has the servers commit another configuration, which is yet to be recorded.
func (f *forecast) commit(change func(*Membership)) {
	next := *f.Record
	next.Version++
	change(&next)
	f.Committed = &next
}

// agree has the one leader know all voters, who follow it in sync.
func (f *forecast) agree() {
	f.elect(-1)
	if f.Record != nil && (f.Committed == nil || f.Committed.Version < f.Record.Version) {
		f.Committed = f.Record
	}
	f.Commits = f.count(leads) == 1
	f.Synced, f.QuorumSize = f.count(f.votes), f.Electorate()
}

// elect has the voter with the highest ordinal lead where none does, but for one that
// was just restarted, as long as there is another.
func (f *forecast) elect(but int32) {
	if f.count(leads) > 0 {
		return
	}
	next := f.highest(func(m *Member) bool { return f.votes(m) && m.Ordinal != but })
	if next == nil {
		next = f.highest(f.votes)
	}
	if next != nil {
		next.Health = Leading
	}
}

// change changes the member that a step is about.
func (f *forecast) change(d Decision, change func(*Member)) {
	f.each(d.Group, func(m *Member) {
		if m.Ordinal == d.Ordinal {
			change(m)
		}
	})
}

func (f *forecast) each(g Group, do func(*Member)) {
	for i := range f.Members {
		if m := &f.Members[i]; m.Group == g {
			do(m)
		}
	}
}
