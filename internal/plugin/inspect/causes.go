package inspect

import (
	"fmt"
	"strings"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
)

// problemsOf returns the conditions that report a problem which the reason of Ready may not show.
func problemsOf(e *v1alpha1.ZooKeeperEnsemble) (problems []metav1.Condition) {
	bad := map[string]metav1.ConditionStatus{
		v1alpha1.ConditionConsistent:       metav1.ConditionFalse,
		v1alpha1.ConditionResourcePressure: metav1.ConditionTrue,
		v1alpha1.ConditionBackedUp:         metav1.ConditionFalse,
	}
	for _, c := range e.Status.Conditions {
		if status, listed := bad[c.Type]; listed && c.Status == status {
			problems = append(problems, c)
		}
	}
	return problems
}

// memberNotes returns a paragraph for each member's message and for each last failure.
func memberNotes(s cli.Streams, e *v1alpha1.ZooKeeperEnsemble) (notes []string) {
	for _, m := range e.Status.Members {
		switch {
		case m.Reason != "":
			notes = append(notes, fmt.Sprintf("%s: %s: %s", m.Pod, m.Reason, m.Message))
		case m.Message != "":
			notes = append(notes, m.Pod+": "+m.Message)
		}
		if f := m.LastFailure; f.Reason != "" && f.Reason != m.Reason {
			notes = append(notes, fmt.Sprintf("%s last failed %s ago (%s): %s: %s", m.Pod, s.Age(f.Time), f.Time.UTC().Format(time.RFC3339), f.Reason, f.Message))
		}
	}
	return notes
}

// wrapNote wraps a note. A command at its end gets a line of its own and is not wrapped, so that it can be copied.
func wrapNote(s cli.Streams, note string) string {
	text, command, found := strings.Cut(s.Target.Qualify(note), ": kubectl ")
	if !found || strings.Contains(command, ". ") || strings.Contains(command, "; ") || strings.Contains(command, ", ") {
		return s.Wrap(note, "  ")
	}
	return s.Wrap(text+":", "  ") + "\n    kubectl " + command
}
