package chaos

import (
	"slices"
	"testing"
	"time"

	"github.com/google/go-cmp/cmp"
)

func allCases(rounds []Round) []Case {
	var cases []Case
	for _, round := range rounds {
		cases = append(cases, round.Cases...)
	}
	return cases
}

func TestTheSeedDeterminesTheCases(t *testing.T) {
	all := allCases(Schedule(7, 100, 2))
	for count := 1; count <= 100; count++ {
		if diff := cmp.Diff(all[:count], allCases(Schedule(7, count, 2))); diff != "" {
			t.Fatalf("%d cases are not a prefix of 100:\n%s", count, diff)
		}
	}
	if cmp.Equal(all, allCases(Schedule(8, 100, 2))) {
		t.Error("two seeds give the same cases")
	}
	for i, c := range all {
		if c.Number != i+1 {
			t.Errorf("case %d has number %d", i+1, c.Number)
		}
	}
}

func TestEveryFaultAndOperationOccursIn100Cases(t *testing.T) {
	for ensembles := 1; ensembles <= 4; ensembles++ {
		for seed := range uint64(300) {
			faults := slices.Concat(memberFaults, clusterFaults)
			operations := []Operation{Backup, AddObserver, RemoveObserver, ScaleUp, ScaleDown, RollingUpdate, DisableTLS}
			if ensembles <= 2 { // with more, each ensemble changes TLS only once
				operations = append(operations, EnableTLS)
			}
			for _, round := range Schedule(seed, 100, ensembles) {
				operations = slices.DeleteFunc(operations, func(o Operation) bool { return o == round.Operation })
				for _, c := range round.Cases {
					faults = slices.DeleteFunc(faults, func(f Fault) bool { return f == c.Fault })
				}
			}
			if len(faults)+len(operations) > 0 {
				t.Fatalf("seed %d with %d ensembles lacks %v and %v", seed, ensembles, faults, operations)
			}
		}
	}
}

func TestRoundsAreConsistent(t *testing.T) {
	for seed := range uint64(100) {
		shape := Shape{Voters: 3, TLS: true}
		for _, round := range Schedule(seed, 200, 2) {
			changes := round.Operation != Backup && round.Operation != RollingUpdate
			if round.Before != shape || (round.Before != round.After) != changes {
				t.Fatalf("seed %d: after %+v comes %+v", seed, shape, round)
			}
			shape = round.After
			for _, c := range round.Cases {
				if slices.Contains(clusterFaults, c.Fault) != round.ClusterWide {
					t.Fatalf("seed %d: %s is in %+v", seed, c.Fault, round)
				}
				if short := c.Length >= 5*time.Second && c.Length <= 15*time.Second; short != slices.Contains(lastingFaults, c.Fault) {
					t.Fatalf("seed %d: %s lasts %s", seed, c.Fault, c.Length)
				}
			}
			for i, second := range round.CasesOf(1) {
				if first := round.CasesOf(0)[i]; round.ClusterWide && (first.Fault != second.Fault || first.Length != second.Length) {
					t.Fatalf("seed %d: the ensembles get different cluster-wide faults: %+v", seed, round)
				}
			}
		}
	}
}

func TestSingleRepeatsOneCase(t *testing.T) {
	rounds := Schedule(3, 100, 2)
	for _, round := range rounds {
		for _, c := range round.Cases {
			want := round
			c.Ensemble = 0
			want.Cases = []Case{c}
			if got, ok := Single(rounds, c.Number); !ok || !cmp.Equal(got, want) {
				t.Errorf("case %d: got %+v, want %+v", c.Number, got, want)
			}
		}
	}
	if _, ok := Single(rounds, 101); ok {
		t.Error("found case 101 of 100")
	}
}
