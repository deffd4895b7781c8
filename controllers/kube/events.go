package kube

import (
	"context"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/fields"
	"k8s.io/apimachinery/pkg/util/resourceversion"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// NewestEvent returns the newest matching event about an object, or nil if there is none or listing fails.
func (c *Client) NewestEvent(ctx context.Context, about client.Object, wanted func(*corev1.Event) bool) *corev1.Event {
	return Newest(c.Events(ctx, about), wanted)
}

// Events lists the events about an object. It returns nil on error.
func (c *Client) Events(ctx context.Context, about client.Object) []corev1.Event {
	list := &corev1.EventList{}
	err := c.Live.List(ctx, list, client.InNamespace(about.GetNamespace()),
		client.MatchingFieldsSelector{Selector: fields.OneTermEqualSelector("involvedObject.uid", string(about.GetUID()))})
	if err != nil {
		return nil
	}
	return list.Items
}

// Newest returns the newest matching event, or nil.
func Newest(events []corev1.Event, wanted func(*corev1.Event) bool) *corev1.Event {
	var newest *corev1.Event
	for i := range events {
		e := &events[i]
		if !wanted(e) {
			continue
		}
		if newest == nil || isNewer(e, newest) {
			newest = e
		}
	}
	return newest
}

// isNewer reports whether e was last seen after other. Many timestamps have only seconds, so the resource version breaks ties.
func isNewer(e, other *corev1.Event) bool {
	seen, before := lastSeen(e).Truncate(time.Second), lastSeen(other).Truncate(time.Second)
	if !seen.Equal(before) {
		return seen.After(before)
	}
	order, err := resourceversion.CompareResourceVersion(e.ResourceVersion, other.ResourceVersion)
	return err == nil && order > 0
}

// lastSeen is when an event was seen last, whichever component recorded it.
func lastSeen(e *corev1.Event) time.Time {
	seen := e.CreationTimestamp.Time
	for _, at := range []time.Time{e.LastTimestamp.Time, e.EventTime.Time} {
		if at.After(seen) {
			seen = at
		}
	}
	if e.Series != nil && e.Series.LastObservedTime.After(seen) {
		seen = e.Series.LastObservedTime.Time
	}
	return seen
}
