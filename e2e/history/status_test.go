package history

import (
	"testing"
	"time"
)

func TestWrongStatusIsFound(t *testing.T) {
	const rule = "a true status"
	lost := viewOf(Waiting, Silent, Silent)
	founder := viewOf(Following, Following, Leading)
	alone := founder["zk-2"]
	alone.QuorumSize = 1
	founder["zk-2"] = alone
	forming := func(r *Resource) {
		r.Conditions["Available"], r.Reasons = "False", map[string]string{"Available": "Forming"}
	}
	tests := []struct {
		name   string
		view   View
		status func(*Resource)
		writes bool
		rules  []string
	}{
		{name: "all is well and said so", view: healthy(), writes: true},
		{name: "a lost quorum is called available", view: lost, status: func(r *Resource) {
			r.Conditions["Ready"] = "False"
			r.Members = nil
		}, rules: []string{rule}},
		{name: "a lost quorum is called unknown", view: lost, status: func(r *Resource) {
			unavailable(r)
			r.Conditions["Available"] = "Unknown"
		}},
		{name: "a serving ensemble is called unavailable", view: healthy(), writes: true, status: func(r *Resource) {
			r.Conditions["Available"] = "False"
		}, rules: []string{rule}},
		{name: "a serving ensemble is called unknown", view: healthy(), writes: true, status: func(r *Resource) {
			r.Conditions["Available"] = "Unknown"
		}, rules: []string{rule}},
		{name: "a serving ensemble is said to be forming", view: healthy(), writes: true, status: forming, rules: []string{rule}},
		{name: "the only voter of a new life is said to be forming", view: founder, writes: true, status: forming},
		{name: "a leader that commits nothing is called unavailable", view: healthy(), status: func(r *Resource) {
			r.Conditions["Available"] = "False"
		}},
		{name: "another leader is named", view: healthy(), writes: true, status: func(r *Resource) { r.Leader = "zk-0" }, rules: []string{rule}},
		{name: "a missing member is called ready", view: viewOf(Following, Gone, Leading), writes: true, status: func(r *Resource) {
			r.Members["zk-1"] = "Down"
		}, rules: []string{rule}},
		{name: "a missing member is called serving", view: viewOf(Following, Gone, Leading), writes: true, status: func(r *Resource) {
			r.Conditions["Ready"] = "False"
		}, rules: []string{rule}},
		{name: "a missing member is known", view: viewOf(Following, Gone, Leading), writes: true, status: unready("zk-1")},
		{name: "a serving member is called down", view: healthy(), writes: true, status: unready("zk-1"), rules: []string{rule}},
		{name: "a stopped ensemble is called ready", view: lost, status: stopped},
		{name: "a serving ensemble is called stopped", view: healthy(), writes: true, status: func(r *Resource) {
			r.Reasons = map[string]string{"Ready": "Stopped"}
		}, rules: []string{rule, rule, rule}},
		{name: "the resource is gone", view: lost, status: func(r *Resource) { r.Absent = true }},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) {
			for _, length := range []struct {
				seconds int
				rules   []string
			}{{14, nil}, {30, tt.rules}} {
				s := newScenario().calm(5, healthy(), nil)
				if !tt.writes {
					s.pass(6)
				}
				if tt.writes {
					s.calm(length.seconds, tt.view, tt.status)
				} else {
					s.dark(length.seconds, tt.view, tt.status)
				}
				s.wants(t, length.rules...)
			}
		})
	}
}

func TestStatusMayBeWrongAgainAndAgainForAShortTime(t *testing.T) {
	s := newScenario()
	for range 5 {
		s.calm(10, healthy(), unready("zk-1")).calm(2, healthy(), nil)
	}
	s.wants(t)
}

func TestStatusIsNotJudgedWhileTheOperatorIsDown(t *testing.T) {
	newScenario().calm(5, healthy(), nil).
		add(Entry{Kind: Fault, Text: "operator killed", Members: []string{Operator}}).
		calm(30, healthy(), unready("zk-1")).
		add(Entry{Kind: Healed, Text: "operator killed"}).
		calm(10, healthy(), unready("zk-1")).
		calm(5, healthy(), nil).wants(t)
}

func TestAWriteWhileSettledIsFound(t *testing.T) {
	const rule = "settled means silent"
	write := Entry{Kind: Wrote, Text: "patch statefulsets zk"}
	tests := []struct {
		name     string
		scenario *scenario
		rules    []string
	}{
		{"nothing happened for long", newScenario().calm(20, healthy(), nil).add(write).calm(20, healthy(), nil), []string{rule}},
		{"the ensemble has just become ready", newScenario().calm(10, healthy(), nil).add(write).calm(20, healthy(), nil), nil},
		{"a member is away", newScenario().calm(20, viewOf(Following, Gone, Leading), unready("zk-1")).add(write).calm(20, healthy(), nil), nil},
		{"the status changes with it", newScenario().calm(20, healthy(), nil).add(write).calm(20, healthy(), func(r *Resource) { r.Activity = "x" }), nil},
		{"the test disturbs", newScenario().calm(20, healthy(), nil).add(Entry{Kind: Fault, Text: "x"}).pass(1).add(write).calm(9, healthy(), nil), nil},
		{"a Pod changed before", newScenario().calm(20, healthy(), nil).add(Entry{Kind: Pod, Member: "zk-1", PodState: &PodState{}}).calm(5, healthy(), nil).add(write).calm(9, healthy(), nil), nil},
	}
	for _, tt := range tests {
		t.Run(tt.name, func(t *testing.T) { tt.scenario.wants(t, tt.rules...) })
	}
}

func TestSummary(t *testing.T) {
	s := newScenario().calm(5, healthy(), nil)
	from := s.at
	s.calm(3, healthy(), nil).dark(4, viewOf(Waiting, Waiting, Gone), nil).calm(3, viewOf(Leading, Following, Gone), nil)
	got := Summarise(s.entries, from, s.at)
	want := Summary{Acked: 6, LongestGap: 5 * time.Second, LeaderChanges: 1, NoLeader: 4 * time.Second}
	if got != want {
		t.Errorf("summary: got %+v, want %+v", got, want)
	}
}

func TestReadyWithAnUnreadyPodIsFound(t *testing.T) {
	asSpecified := func(r *Resource) { r.Reasons = map[string]string{"Ready": "AsSpecified"} }
	for ready, rules := range map[bool][]string{true: nil, false: {"a true status"}} {
		pod := Entry{Kind: Pod, Member: "zk-1", PodState: &PodState{UID: "zk-1", Phase: "Running", Ready: ready}}
		newScenario().add(pod).calm(20, healthy(), asSpecified).wants(t, rules...)
	}
}

func TestOnlyADisturbedMemberMayReportNoProgress(t *testing.T) {
	stalled := func(r *Resource) {
		unready("zk-2")(r)
		r.Leader, r.NoProgress = "", []string{"zk-2"}
	}
	for disturbed, rules := range map[string][]string{"zk-2": nil, "zk-0": {"a true status", "a true status"}} {
		newScenario().add(Entry{Kind: Fault, Text: "stop a thread", Members: []string{disturbed}}).calm(30, healthy(), stalled).wants(t, rules...)
	}
}

func TestSilentMemberServesOnlyIfCommitsNeedIt(t *testing.T) {
	needed := viewOf(Silent, Gone, Leading)
	needed["zk-2"] = Member{State: Leading, QuorumSize: 3, Synced: 1}
	disturbed := func() *scenario {
		return newScenario().add(Entry{Kind: Fault, Text: "fill the heap", Members: members})
	}
	unreadyOnly := func(r *Resource) { r.Conditions["Ready"] = "False" }
	disturbed().calm(30, needed, unready("zk-1")).wants(t)
	disturbed().dark(30, needed, unready("zk-1")).wants(t, "a true status")
	disturbed().calm(30, viewOf(Silent, Following, Leading), unreadyOnly).wants(t, "a true status")
	disturbed().commits(members[1:], "zk-0").calm(30, needed, unready("zk-1")).wants(t, "a true status")
}

func TestWritesResumeAfterTheLastPause(t *testing.T) {
	s := newScenario().ack().pass(30)
	from := s.at
	s.pass(1).ack().pass(20).ack().pass(4).ack().pass(1).ack()
	for length, want := range map[time.Duration]time.Duration{3 * time.Second: 25 * time.Second, 5 * time.Second: 21 * time.Second, 25 * time.Second: 0} {
		if got := WritesResumed(s.entries, from, length); got != want {
			t.Errorf("pauses of %s: got %s, want %s", length, got, want)
		}
	}
}
