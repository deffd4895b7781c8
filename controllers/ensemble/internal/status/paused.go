package status

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// wasReady begins the message of a paused ensemble that is Ready again once all members serve.
const wasReady = "Ready before the pause, but not now. "

// readyWhilePaused keeps the value from before the pause, except that it is true only while clients are served
// and no member is down.
func readyWhilePaused(ready, previous, available metav1.Condition, down string) metav1.Condition {
	ready.Status, ready.ObservedGeneration = previous.Status, previous.ObservedGeneration
	if previous.Status != metav1.ConditionTrue && !strings.HasPrefix(previous.Message, wasReady) {
		return ready
	}
	if ready.Status = available.Status; ready.Status == metav1.ConditionTrue && down != "" {
		ready.Status = metav1.ConditionFalse
	}
	if ready.Status != metav1.ConditionTrue {
		ready.Message = wasReady + ready.Message + labelled("; not serving: ", down)
	}
	return ready
}
