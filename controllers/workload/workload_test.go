package workload

import "testing"

func TestServerIDs(t *testing.T) {
	t.Parallel()
	if voter, observer := VoterID(2), ObserverID(2); voter != 3 || observer != 103 {
		t.Errorf("the ids of ordinal 2 are %d and %d, want 3 and 103", voter, observer)
	}
}
