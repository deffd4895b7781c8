package status

import (
	"fmt"
	"slices"
	"testing"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// People see plain lines, and how much was left out.
func TestWhatIsLeftOutIsTold(t *testing.T) {
	t.Parallel()
	var many []string
	for i := range 40 {
		many = append(many, fmt.Sprintf("warning %d", i))
	}
	got := Bounded(v1alpha1.ZooKeeperEnsembleStatus{Warnings: many, Activity: "one\ntwo \x1b[31mred", Members: []v1alpha1.MemberStatus{
		{ID: 101, Ordinal: 100, Role: v1alpha1.MemberRoleNonVoter}, {ID: 101, Role: v1alpha1.MemberRoleObserver}, {ID: 301, Ordinal: 300},
	}})
	if len(got.Warnings) != maxWarnings || got.Warnings[30] != "warning 30" || got.Warnings[31] != "… and 9 more" {
		t.Errorf("of 40 warnings 31 are told and the rest is counted: %q", got.Warnings)
	}
	if want := "one; two  [31mred"; got.Activity != want {
		t.Errorf("the line is %q, want %q", got.Activity, want)
	}
	if want := []v1alpha1.MemberStatus{{ID: 101, Role: v1alpha1.MemberRoleObserver}}; !slices.Equal(got.Members, want) {
		t.Errorf("of two members with one id the listed one is told, and one that no server can be is not: %v", got.Members)
	}
}
