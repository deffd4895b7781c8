package status

import (
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
)

// wasReady begins the message of a paused ensemble that is Ready again once it is Available.
const wasReady = "Ready before the pause, but not Available now. "

// readyWhilePaused keeps the value from before the pause, except that it is true only while clients are served.
func readyWhilePaused(ready, previous, available metav1.Condition) metav1.Condition {
	ready.Status, ready.ObservedGeneration = previous.Status, previous.ObservedGeneration
	if previous.Status == metav1.ConditionTrue || strings.HasPrefix(previous.Message, wasReady) {
		if ready.Status = available.Status; ready.Status != metav1.ConditionTrue {
			ready.Message = wasReady + ready.Message
		}
	}
	return ready
}
