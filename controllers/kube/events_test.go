package kube

import (
	"slices"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

func TestNewestBreaksTiesByResourceVersion(t *testing.T) {
	t.Parallel()
	second := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	event := func(name, version string, after time.Duration) corev1.Event {
		return corev1.Event{
			ObjectMeta:    metav1.ObjectMeta{Name: name, ResourceVersion: version, CreationTimestamp: metav1.NewTime(second.Add(-time.Minute))},
			LastTimestamp: metav1.NewTime(second.Add(after)),
		}
	}
	for want, events := range map[string][]corev1.Event{
		"written later": {event("first", "999", 0), event("written later", "1000", 0)},
		"a second on":   {event("written later", "1000", 0), event("a second on", "999", time.Second)},
		"same second":   {event("same second", "1001", 0), event("whole", "1000", 900*time.Millisecond)},
	} {
		for range 2 {
			if got := Newest(events, func(*corev1.Event) bool { return true }); got.Name != want {
				t.Errorf("got %q, want %q", got.Name, want)
			}
			slices.Reverse(events)
		}
	}
}
