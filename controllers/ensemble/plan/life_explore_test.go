package plan

import (
	"fmt"
	"slices"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// lives are observations in which a life ends, begins, or is waited for.
func lives() []Observation {
	lost := whole(3)
	lost.Commits, lost.Synced = false, 0
	lost.Life = Life{Told: [2]Set{UpTo(3)}, Newest: [2]Set{SetOf(0)}, Empty: SetOf(1, 2)}
	recovers, restores, ends := lost, lost, lost
	recovers.Life.Recovery, restores.Life.Restore, ends.Life.Ends = &Recovery{GivenUp: SetOf(1, 2)}, true, true
	return []Observation{lost, recovers, restores, ends}
}

// lifeDisk is the data of a member: of which life, and up to which transaction of it. A blank disk has none.
type lifeDisk struct{ life, last int8 }

func (d lifeDisk) zxid() int { return int(d.life)*10 + int(d.last) }

const (
	podless   = -1
	mostLives = 5
)

// lifeWorld is the true state of three members, their StatefulSet and their records.
type lifeWorld struct {
	disks [3]lifeDisk
	pods  [3]int8 // the life of each
	cut   Set     // cannot be reached from the operator, and run all the same

	replicas          int32
	template, current int8 // the life of the newest template, and of the one with which Pods are made

	life      int8
	founder   int32
	survivor  lifeDisk // zero where the life begins with a backup
	spreads   bool
	recorded  Set // the voters on record in this life
	committed [mostLives]Set

	faults int8 // that may still happen
}

// votes reports whether a member's agent starts a server with data.
func (w *lifeWorld) votes(i int32) bool {
	return w.pods[i] != podless && w.disks[i].last > 0 && w.disks[i].life == w.pods[i]
}

// quorum is who serves in a life, nobody without a majority.
func (w *lifeWorld) quorum(life int8) (serving Set) {
	for i := range int32(3) {
		if w.votes(i) && w.pods[i] == life {
			serving = serving.With(i)
		}
	}
	if voters := w.committed[life]; voters == 0 || (serving&voters).Len() < zkconfig.Majority(voters.Len()) {
		return 0
	}
	return serving
}

func (w *lifeWorld) observe() *Observation {
	o := &Observation{Founders: 3, VolumeSpan: 3, FromBackup: w.spreads, Proved: UpTo(3)}
	o.Groups[Voters] = GroupState{Live: w.replicas, Desired: 3, Hold: Hold{Exists: true, Changes: w.template < w.life, RolledOut: w.template == w.current}}
	if w.spreads {
		o.Founders, o.Life.Founder = 1, w.founder
	}
	if w.recorded != 0 {
		o.Record = &Membership{Version: uint64(w.recorded.Len()), Voters: w.recorded}
	} else {
		o.Life.Ends = w.template < w.life || w.replicas == 0 && w.template != w.current
	}
	for i := range int32(3) {
		o.Life.Ends = o.Life.Ends || w.recorded == 0 && w.pods[i] != podless && w.pods[i] < w.life
		o.Members = append(o.Members, w.observeMember(o, i))
	}
	return o
}

func (w *lifeWorld) observeMember(o *Observation, i int32) Member {
	m, life := Member{Ordinal: i, Pod: Present, Revision: Current, Health: Electing}, w.pods[i]
	switch {
	case life == podless:
		return Member{Ordinal: i, Revision: Current}
	case i >= w.replicas:
		m.Pod = Terminating
	}
	serving, voters := w.quorum(life), w.committed[life]
	switch {
	case w.cut.Has(i):
		m.Health = Unknown
	case serving.Has(i) && (serving&voters).first() == i:
		m.Health, o.Commits, o.Synced, o.QuorumSize = Leading, true, (serving & voters).Len(), voters.Len()
		o.Committed = &Membership{Version: uint64(voters.Len()), Voters: voters}
	case serving.Has(i):
		m.Health = Following
	default:
		w.tellDisk(&o.Life, i)
		o.BackupAwaited = o.BackupAwaited || w.awaits(i) && w.survivor == lifeDisk{}
	}
	return m
}

func (w *lifeWorld) tellDisk(l *Life, i int32) {
	l.Told[Voters] = l.Told[Voters].With(i)
	switch d := w.disks[i]; {
	case d.last == 0:
		l.Empty = l.Empty.With(i)
		return
	case d.life < w.pods[i]:
		l.Earlier = l.Earlier.With(i)
	case w.committed[d.life].Has(i):
		l.Lists = append(l.Lists, Membership{Version: uint64(w.committed[d.life].Len()), Voters: w.committed[d.life]})
	}
	switch {
	case l.Newest[Voters] == 0 || w.disks[i].zxid() > w.disks[l.Newest[Voters].first()].zxid():
		l.Newest[Voters] = SetOf(i)
	case w.disks[i].zxid() == w.disks[l.Newest[Voters].first()].zxid():
		l.Newest[Voters] = l.Newest[Voters].With(i)
	}
}

// awaits reports whether a member is the first one of a life, and has no data of it.
func (w *lifeWorld) awaits(i int32) bool {
	return w.spreads && w.recorded == 0 && i == w.founder && w.pods[i] == w.life && !w.votes(i)
}

// carryOut is what the controller does.
func (w lifeWorld) carryOut(d Decision) lifeWorld {
	if d.Apply {
		w.replicas, w.template = d.Replicas, w.life
	}
	switch d.Action {
	case Shrink:
		w.replicas = d.Size
	case BeginLife:
		w.life, w.founder, w.survivor, w.spreads, w.recorded = w.life+1, d.Ordinal, lifeDisk{}, true, 0
		if d.Reason == RecoveryBegins {
			w.survivor = w.disks[d.Ordinal]
		}
	case RecordMembers:
		w.recorded = w.committed[w.life]
	case AddMembers:
		w.committed[w.life] |= d.Members
	case CloseFormation:
		w.spreads = false
	default:
	}
	return w
}

// progress is all that Kubernetes, the agents and a person with a backup may do next.
func (w lifeWorld) progress() (next []lifeWorld) {
	if w.replicas == 0 && w.pods == [3]int8{podless, podless, podless} && w.current != w.template {
		seen := w
		seen.current = w.template
		next = append(next, seen)
	}
	for i := range int32(3) {
		n := w
		switch {
		case w.pods[i] == podless && i < w.replicas:
			n.pods[i] = w.current
		case w.pods[i] == podless:
			continue
		case i >= w.replicas:
			n.pods[i] = podless
		case w.awaits(i) && (w.survivor == lifeDisk{} || w.survivor == w.disks[i]):
			n.disks[i], n.committed[w.life] = lifeDisk{w.life, 1}, SetOf(i)
		case w.quorum(w.pods[i]) != 0 && !w.votes(i):
			n.disks[i] = w.disks[w.quorum(w.pods[i]).first()]
		default:
			continue
		}
		next = append(next, n)
	}
	return next
}

// mishaps are the faults: a disk is lost, one of the first life returns, a member cannot be reached.
func (w lifeWorld) mishaps() (next []lifeWorld) {
	if w.faults--; w.faults < 0 {
		return nil
	}
	for i := range int32(3) {
		lost, back, cut := w, w, w
		lost.disks[i], back.disks[i], cut.cut = lifeDisk{}, lifeDisk{0, 2}, w.cut^SetOf(i)
		next = append(next, lost, back, cut)
	}
	return next
}

// wishes are all that a person can ask for, right or wrong.
func wishes() []Life {
	all := []Life{{}, {Restore: true}}
	for from := range int32(3) {
		for givenUp := range Set(8) {
			all = append(all, Life{Recovery: &Recovery{From: from, GivenUp: givenUp}}, Life{Recovery: &Recovery{From: from, GivenUp: givenUp, Moved: true}})
		}
	}
	return all
}

// judge returns the promise that a state breaks, or a decision in it, and else "".
func (w *lifeWorld) judge(wish Life, d Decision) string {
	for i := range w.pods {
		if other := w.pods[(i+1)%3]; w.pods[i] != podless && other != podless && w.pods[i] != other {
			return "Pods of two lives never exist together"
		}
	}
	switch {
	case d.Action == RecordMembers && w.quorum(w.life) == 0:
		return "no voters of an earlier life are recorded"
	case d.Action == CloseFormation && w.recorded != UpTo(3):
		return "clients come when all voters have the data"
	case d.Action == ReplacePod || d.Action == RestartMember || d.Action == OpenFormation:
		return "nothing else is done to a member"
	case d.Action == BeginLife && !wish.Restore:
		return w.judgeRecovery(wish.Recovery, d)
	case d.Reason == MajorityLost && w.mayServe():
		return "a majority is not called lost that has its data"
	}
	return ""
}

// mayServe reports whether the disks of this life are a majority.
func (w *lifeWorld) mayServe() bool {
	var hold Set
	for i, d := range w.disks {
		if d.last > 0 && d.life == w.life {
			hold = hold.With(int32(i))
		}
	}
	voters := w.committed[w.life]
	return voters != 0 && (hold&voters).Len() >= zkconfig.Majority(voters.Len())
}

func (w *lifeWorld) judgeRecovery(asked *Recovery, d Decision) string {
	switch {
	case asked == nil || asked.From != d.Ordinal || asked.Moved || w.disks[d.Ordinal].last == 0:
		return "a life begins only with the disk and the zxid that a person names"
	case w.mayServe():
		return "no life begins while the disks of this one are a majority"
	case w.cut != 0:
		return "unreachable is never lost"
	}
	for i, disk := range w.disks {
		if disk.last > 0 && disk.zxid() > w.disks[d.Ordinal].zxid() || (disk.last == 0) != asked.GivenUp.Has(int32(i)) {
			return "no disk holds more, and those that are lost are given up by name"
		}
	}
	return ""
}

// heals reports whether the ensemble comes to be as specified, with a person who does what the status says.
func (w lifeWorld) heals() bool {
	w.cut = 0
	for range 100 {
		if next := w.progress(); len(next) > 0 {
			w = next[0]
			continue
		}
		o := w.observe()
		if o.MajorityLost() {
			if o.Life.Restore = o.Life.Newest[Voters] == 0; !o.Life.Restore {
				o.Life.Recovery = &Recovery{From: o.Life.Newest[Voters].first(), GivenUp: o.Life.Empty}
			}
		} else if w.spreads && w.recorded == 0 && !o.Life.Ends && w.replicas > 0 && w.quorum(w.life) == 0 {
			o.Life.Restore = true // every disk was lost while the life began
		}
		d := Next(o)
		if d.Action == Done {
			return w.quorum(w.life) == UpTo(3)
		}
		w = w.carryOut(d)
	}
	return false
}

// TestLives explores three members of which disks are lost and return, and that cannot be reached,
// at any moment of up to two restores or recoveries, which a person asks for in every way.
func TestLives(t *testing.T) {
	t.Parallel()
	prereq.Slow(t, "searches with up to four faults")
	start := lifeWorld{disks: [3]lifeDisk{{0, 1}, {0, 2}, {0, 2}}, replicas: 3, recorded: UpTo(3), committed: [mostLives]Set{UpTo(3)}, faults: 4}
	known, open, asks := map[lifeWorld]bool{start: true}, []lifeWorld{start}, wishes()
	begun := map[string]int{}
	for len(open) > 0 {
		w := open[len(open)-1]
		open = open[:len(open)-1]
		next, o := append(w.progress(), w.mishaps()...), w.observe()
		for _, wish := range asks {
			o.Life.Restore, o.Life.Recovery = wish.Restore, wish.Recovery
			d := Next(o)
			if broken := w.judge(wish, d); broken != "" {
				t.Fatalf("%+v\nasked: %+v\n%s", w, wish.Recovery, counterexample(broken, o))
			}
			if d.Action == BeginLife {
				begun[fmt.Sprintf("%s with %d", d.Reason, d.Ordinal)]++
			}
			if (d.Action != BeginLife || w.life < 2) && (wish.Recovery == nil || d.Action == BeginLife) {
				next = append(next, w.carryOut(d))
			}
		}
		if !w.heals() {
			t.Fatalf("there is no way to a whole ensemble from %+v", w)
		}
		for _, n := range next {
			if !known[n] {
				known[n], open = true, append(open, n)
			}
		}
	}
	if t.Logf("%d states; lives begun: %v", len(known), begun); len(begun) != 4 {
		t.Errorf("a life begins with a backup, and with each disk: %v", begun)
	}
}

// What stands in the way of one kind of life stands in the way of both.
func TestWhatKeepsALifeFromBeginning(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		change            func(*Observation)
		recovery, restore Obstacle
	}{
		"nothing":          {func(*Observation) {}, NoObstacle, NoObstacle},
		"an open record":   {func(o *Observation) { o.Formation = Open }, MajorityMayReturn, RecordsNotReady},
		"a spoiled record": {func(o *Observation) { o.Record, o.Unreadable = nil, true }, MajorityMayReturn, RecordsNotReady},
		"a paused update":  {func(o *Observation) { o.Update.Withheld = true }, TemplateWithheld, TemplateWithheld},
		"a canary":         {func(o *Observation) { o.Update.Canary, o.Groups[Voters].Hold = 1, Hold{Exists: true} }, TemplateWithheld, TemplateWithheld},
		"a canary to come": {func(o *Observation) {
			o.Update.Canary, o.Update.Approved, o.Groups[Voters].Hold = 1, true, Hold{Exists: true, RolledOut: true, Changes: true}
		}, TemplateWithheld, TemplateWithheld},
		"no node for another": {func(o *Observation) { o.Members[2].Stranded = true }, NoObstacle, NoObstacle},
		"the same while clients are served": {func(o *Observation) {
			o.Members[0].Health, o.Members[2].Stranded = Leading, true
		}, MajorityMayReturn, VotersCannotRun},
		"a refused write":   {func(o *Observation) { o.Life.Refused = true }, WritesRefused, WritesRefused},
		"a claim that goes": {func(o *Observation) { o.Groups[Voters].Terminating = SetOf(0) }, VolumesGo, VolumesGo},
		"a Pod that goes":   {func(o *Observation) { o.Members[2].Pod = Terminating }, MembersUnknown, MembersUnknown},
		"a foreign claim":   {func(o *Observation) { o.Groups[Voters].Blocked = SetOf(2) }, VotersCannotRun, VotersCannotRun},
		"no node":           {func(o *Observation) { o.Members[0].Stranded = true }, VotersCannotRun, VotersCannotRun},
		"a large backup":    {func(o *Observation) { o.Life.TooLarge = true }, NoObstacle, NoRoom},
		"a list of one":     {func(o *Observation) { o.Life.Lists = []Membership{{Voters: SetOf(0)}} }, MajorityMayReturn, NoObstacle},
		"foreign voters":    {func(o *Observation) { o.Life.Lists = []Membership{{Voters: UpTo(3), ForeignVoters: 2}} }, MajorityMayReturn, NoObstacle},
		"an observer ahead": {func(o *Observation) { o.Life.Newest = [2]Set{Observers: SetOf(0)} }, DiskNotNewest, NoObstacle},
		"an observer serves": {func(o *Observation) {
			o.Members = append(o.Members, Member{Group: Observers, Pod: Present, Health: Observing})
		}, MajorityMayReturn, NoObstacle},
		"a silent observer": {func(o *Observation) { o.Members = append(o.Members, Member{Group: Observers, Pod: Present}) }, DisksUnknown, MembersUnknown},
	} {
		o := lives()[0]
		for ordinal := range int32(3) {
			o.Members = append(o.Members, Member{Ordinal: ordinal, Pod: Present, Health: Electing, Revision: Current})
		}
		c.change(&o)
		recovers, restores := o, o
		recovers.Life.Recovery, restores.Life.Restore = &Recovery{GivenUp: SetOf(1, 2)}, true
		if got := o.RecoveryObstacle(*recovers.Life.Recovery); got != c.recovery || (Next(&recovers).Action == BeginLife) != (got == NoObstacle) {
			t.Errorf("%s: the obstacle of a recovery is %d, want %d: %+v", name, got, c.recovery, Next(&recovers))
		}
		if got := o.RestoreObstacle(); got != c.restore || (Next(&restores).Action == BeginLife) != (got == NoObstacle) {
			t.Errorf("%s: the obstacle of a restore is %d, want %d: %+v", name, got, c.restore, Next(&restores))
		}
	}
}

// A restore that waits must not begin for a moment in which less is known, as an election or a restart. This
// tries all that three voters with data can be seen as.
func TestARestoreStopsAServiceOnlyWhereAllVotersComeBack(t *testing.T) {
	t.Parallel()
	all := []Observation{whole(3)}
	all[0].Life.Restore = true
	for ordinal := range int32(3) {
		vary(&all, func(o *Observation, m Member) {
			m.Ordinal, m.Revision = ordinal, Current
			o.Members = append(slices.Clone(o.Members), m)
		}, Member{Health: Down}, Member{Pod: Present, Health: Down}, Member{Pod: Present, Health: Down, Lasting: true}, Member{Pod: Present},
			Member{Pod: Present, Health: Electing}, Member{Pod: Present, Health: Electing, Stranded: true}, Member{Pod: Present, Health: Following})
	}
	vary(&all, func(o *Observation, v Set) { o.Life.Silent = v }, 0, SetOf(1))
	vary(&all, func(o *Observation, v Hold) { o.Groups[Voters].Hold = v },
		Hold{Exists: true, RolledOut: true}, Hold{Exists: true}, Hold{Exists: true, RolledOut: true, Changes: true})
	vary(&all, func(o *Observation, v bool) { o.Life.Outage = v && o.count(serves) == 0 }, false, true)
	begun := map[bool]int{}
	for _, o := range all {
		begins, run := Next(&o).Action == BeginLife, o.count(func(m *Member) bool { return m.Health >= Electing })
		sure := run == 3 && o.count((*Member).CannotRun) == 0 && o.Life.Silent == 0 && o.Groups[Voters].Hold == Hold{Exists: true, RolledOut: true}
		switch {
		case begins && !o.Life.Outage && !sure:
			t.Fatal(counterexample("a service is stopped only where all voters run the template and tell their room", &o))
		case !begins && o.Life.Outage && o.count((*Member).MayNotEnd) == 0 && !o.Members[0].CannotRun():
			t.Fatal(counterexample("after a long outage a restore needs nobody but the first member", &o))
		case !begins:
			continue
		}
		begun[sure]++
	}
	if len(begun) != 2 {
		t.Errorf("a restore begins where all is well, and after a long outage: %v", begun)
	}
}

func TestObserversAreStartedToTellTheirDisks(t *testing.T) {
	t.Parallel()
	o := lives()[0]
	o.Record = &Membership{Voters: UpTo(3), Observers: UpTo(2)}
	if d := Next(&o); d.ObserverReplicas != 2 {
		t.Errorf("nobody learns what the observers hold: %+v", d)
	}
	if o.Stop = true; Next(&o).ObserverReplicas != 0 {
		t.Errorf("they are started in an ensemble that is stopped: %+v", Next(&o))
	}
}

func TestOneCopyOfARecoveryLetsClientsIn(t *testing.T) {
	t.Parallel()
	o := whole(3)
	o.FromBackup, o.Founders, o.Life.Founder, o.Synced, o.QuorumSize = true, 1, 2, 1, 1
	o.Record = &Membership{Voters: SetOf(2)}
	o.Committed = o.Record
	o.Members = []Member{{Pod: Present, Health: Down, Revision: Current, Stranded: true}, {Ordinal: 2, Pod: Present, Health: Leading, Revision: Current}}
	if d := Next(&o); d.Reason != JoinersNotReady {
		t.Errorf("with three voters specified: %+v", d)
	}
	if o.Groups[Voters].Desired = 1; Next(&o).Action != CloseFormation {
		t.Errorf("with one voter specified: %+v", Next(&o))
	}
}

// The write that takes the voters gives their template the new life. In a stop they serve the observers to the end.
func TestALifeEndsWithTheVotersAndAStopWithTheObservers(t *testing.T) {
	t.Parallel()
	ends := whole(3)
	ends.Groups[Observers].Live = 1
	stops := ends
	ends.Life.Ends, stops.Stop = true, true
	for first, o := range map[Group]Observation{Voters: ends, Observers: stops} {
		if d := Next(&o); d.Action != Shrink || d.Group != first {
			t.Errorf("group %d is to go first: %+v", first, d)
		}
	}
}

// In a new life the servers name only its founder at first. This tries each founder of five with each
// size that is specified and each set of voters and observers that has joined, and every volume without
// a Pod says that its member has left.
func TestALifeDeletesNoVolumeThatIsWantedOrMayBeNeeded(t *testing.T) {
	t.Parallel()
	all := []Observation{whole(5)}
	all[0].Founders, all[0].Proved = 1, UpTo(5)
	vary(&all, func(o *Observation, v int32) { o.Life.Founder = v }, 0, 1, 2, 3, 4)
	vary(&all, func(o *Observation, v int32) { o.Groups[Voters].Desired = v }, 1, 3, 5)
	vary(&all, func(o *Observation, v int32) { o.Groups[Voters].Live, o.VolumeSpan = max(v, o.Life.Founder+1), v }, 1, 3, 5)
	vary(&all, func(o *Observation, v int32) { o.Groups[Observers].Desired = v }, 0, 1)
	vary(&all, func(o *Observation, v int32) { o.Groups[Observers].Live = v }, 0, 1)
	vary(&all, func(o *Observation, v int32) {
		o.Record = &Membership{Version: 1, Voters: UpTo(min(v, o.Groups[Voters].Live)).With(o.Life.Founder)}
		o.Committed, o.Synced, o.QuorumSize = o.Record, o.Record.Voters.Len(), o.Record.Voters.Len()
	}, 0, 1, 3, 5)
	vary(&all, func(o *Observation, v bool) { o.SuperuserUnknown = v }, false, true) // then nobody can join
	vary(&all, func(o *Observation, v bool) { o.FromBackup = v }, false, true)
	deleted := 0
	for _, o := range all {
		for g, health := range map[Group]Health{Voters: Following, Observers: Observing} {
			o.Groups[g].ToDelete = UpTo(5) & from(o.Groups[g].Live)
			for ordinal := range o.Groups[g].Live {
				m := Member{Group: g, Ordinal: ordinal, Pod: Present, Health: health, Revision: Current}
				if g == Voters && ordinal == o.Life.Founder {
					m.Health = Leading
				}
				o.Members = append(o.Members, m)
			}
		}
		d := Next(&o)
		switch {
		case d.Action != DeleteVolumes && d.Action != MarkDeparted:
		case d.Ordinal < o.Groups[d.Group].Desired:
			t.Fatal(counterexample("a member that is specified has not left, although it has not joined yet", &o))
		case d.Action == DeleteVolumes && o.FromBackup:
			t.Fatal(counterexample("no volume is deleted until the voters have the data of the new life", &o))
		case d.Action == DeleteVolumes:
			deleted++
		}
	}
	if deleted == 0 {
		t.Error("no volume is deleted afterwards either")
	}
}
