package migrate

import (
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/data"
	"github.com/zkensemble/zookeeper-operator/zkfiles"
)

func TestBeforeCopy(t *testing.T) {
	t.Parallel()
	for name, tt := range map[string]struct {
		changes      []change
		copy, dryRun bool // whether each runs
	}{
		"no ensemble":        {nil, false, true},
		"ensemble starts":    {[]change{applied, scaledDown, podsDeleted}, false, false},
		"source runs":        {[]change{applied, awaiting}, false, true},
		"Pods terminate":     {[]change{applied, awaiting, scaledDown, func(f *facts) { f.servers = nil }}, false, false},
		"Pods about to come": {[]change{applied, awaiting, podsDeleted}, false, false},
		"source stopped":     {[]change{applied, awaiting, scaledDown, podsDeleted}, true, true},
		"restored":           {[]change{applied, awaiting, copied}, false, false},
	} {
		for dryRun, want := range map[bool]bool{false: tt.copy, true: tt.dryRun} {
			f := bitnami(3)
			f.copy, f.dryRun = true, dryRun
			if r, target := apply(f, tt.changes...).beforeCopy(); (target != nil) != want {
				t.Errorf("%s, dry run %t: copies is %t: %+v", name, dryRun, !want, r)
			}
		}
	}
}

func TestChooseCopy(t *testing.T) {
	t.Parallel()
	of := func(pod string, epoch int64, zxid zkfiles.Zxid) serverCopy {
		return serverCopy{pod: pod, state: data.CopyState{CurrentEpoch: epoch, LastZxid: zxid}}
	}
	empty := serverCopy{empty: true}
	for name, tt := range map[string]struct {
		copies []serverCopy
		want   string
	}{
		"lagging voter":         {[]serverCopy{of("a", 2, 0x200000001), of("b", 2, 0x200000009), of("c", 2, 0x200000008)}, "b"},
		"uncommitted proposals": {[]serverCopy{of("a", 2, 0x200000009), of("b", 3, 0x200000005), of("c", 2, 0x200000005)}, "b"},
		"one empty":             {[]serverCopy{empty, of("b", 1, 1), of("c", 1, 2)}, "c"},
		"majority empty":        {[]serverCopy{empty, empty, of("c", 1, 2)}, ""},
		"half empty":            {[]serverCopy{empty, of("b", 1, 2)}, ""},
		"standalone":            {[]serverCopy{of("a", 0, 5)}, "a"},
	} {
		if got, err := chooseCopy(tt.copies, false); got.pod != tt.want || (err != nil) != (tt.want == "") {
			t.Errorf("%s: %q, %v", name, got.pod, err)
		}
	}
	weighted := apply(bitnami(3), configure("group.1=1:2:3\nweight.1=5"), applied).record.Weighted
	if got, err := chooseCopy([]serverCopy{empty, of("b", 1, 1), of("c", 1, 2)}, weighted); err == nil {
		t.Errorf("%s was chosen, although the empty voter was a quorum", got.pod)
	}
}

func TestNeededFiles(t *testing.T) {
	t.Parallel()
	for all, want := range map[string]string{
		"log.1 log.9 lost+found":                    "log.1 log.9",
		"snapshot.a log.1 log.9 log.b currentEpoch": "snapshot.a currentEpoch log.1 log.9 log.b",
		"snapshot.0 snapshot.100 snapshot.20.gz snapshot.f0 snapshot.200.tmp log.1 log.1e log.21 log.101": "snapshot.20.gz snapshot.f0 snapshot.100 log.1e log.21 log.101",
	} {
		got, oldest := neededSnapshots(strings.Fields(all))
		if diff := cmp.Diff(strings.Fields(want), append(got, neededLogs(strings.Fields(all), oldest)...)); diff != "" {
			t.Errorf("%s: %s", all, diff)
		}
	}
}

func TestCheckLimits(t *testing.T) {
	t.Parallel()
	plain := bitnami(3).plan().ensemble
	raised := apply(bitnami(3), flags("-Djute.maxbuffer=50000000", "-Dzookeeper.extendedTypesEnabled=true")).plan().ensemble
	for _, state := range []data.CopyState{{LargestZnodeBytes: 40_000_000}, {TTLZnodes: 1}} {
		if refused, accepted := checkLimits(state, plain), checkLimits(state, raised); refused == nil || accepted != nil {
			t.Errorf("%+v: %v with the defaults, %v with the source's flags", state, refused, accepted)
		}
	}
}

func TestCopiesThatDifferAtOneZxid(t *testing.T) {
	t.Parallel()
	copies := []serverCopy{
		{pod: "lagging", state: data.CopyState{CurrentEpoch: 1, LastZxid: 4, Znodes: 9}},
		{pod: "incomplete", state: data.CopyState{CurrentEpoch: 2, LastZxid: 5, Znodes: 7}},
		{pod: "complete", state: data.CopyState{CurrentEpoch: 1, LastZxid: 5, Znodes: 8}},
	}
	if lagging, differing := checkZnodeCounts(copies[:2]), checkZnodeCounts(copies); lagging != nil || differing == nil {
		t.Errorf("with a lagging server: %v; with lost znodes: %v", lagging, differing)
	}
	if got := must(chooseCopy(copies, false)); got.pod != "complete" {
		t.Errorf("the %s copy was chosen", got.pod)
	}
}
