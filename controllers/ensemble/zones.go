package ensemble

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// observeZones warns if the loss of one zone would lose the quorum, regardless of the spec, and about
// StorageClasses that place volumes without regard to Pod scheduling.
func (r *observerT) observeZones(ctx context.Context, seen *observed) error {
	crowded := false
	if zones := seen.voterZones(); len(zones) >= 3 { // fewer voters cannot survive any loss
		c := tolerates("zone", zones)
		if crowded = c.Status == metav1.ConditionFalse; crowded {
			seen.warnings = append(seen.warnings, c.Message+". Fix: Provide nodes in three zones and set spec.placement.zoneSpread to Required. "+
				"A volume cannot leave its zone, so then replace the PVCs of one member at a time; see docs/platforms.md.")
		}
	}
	var classes []string
	for i := range seen.claims {
		c := &seen.claims[i]
		m, class := seen.member(c.group, c.ordinal), c.Spec.StorageClassName
		if m != nil && class != nil && *class != "" && (crowded && c.group == plan.Voters || awaitsNodeOfVolume(m.pod)) {
			classes = append(classes, *class)
		}
	}
	slices.Sort(classes)
	for _, class := range slices.Compact(classes) {
		if r.bindingModes.isImmediate(ctx, r.Live, class) {
			seen.warnings = append(seen.warnings, fmt.Sprintf("StorageClass %s has volumeBindingMode Immediate, so a zonal volume gets its zone "+
				"before the Pod is scheduled, regardless of spec.placement. Fix: Recreate the class with volumeBindingMode WaitForFirstConsumer "+
				"before you replace a PVC.", class))
		}
	}
	return nil
}

// voterZones returns the zone of each voter, or nil unless all of them are known.
func (seen *observed) voterZones() (zones []string) {
	for i := range seen.members {
		if m := &seen.members[i]; seen.facts.Voter(&m.Member) && m.zone != "" {
			zones = append(zones, m.zone)
		}
	}
	if len(zones) < max(seen.facts.Voters().Len(), seen.facts.Electorate()) {
		return nil
	}
	return zones
}

// spreadByTemplate reports whether the voters' Pod template spreads them over zones, as the
// default of a new ensemble does.
func (seen *observed) spreadByTemplate() bool {
	return seen.statefulSet != nil && slices.ContainsFunc(seen.statefulSet.Spec.Template.Spec.TopologySpreadConstraints,
		func(c corev1.TopologySpreadConstraint) bool { return c.TopologyKey == corev1.LabelTopologyZone })
}

// awaitsNodeOfVolume reports whether the scheduler rejects nodes for a Pod because its volume is
// elsewhere. Kubernetes has used two wordings for that.
func awaitsNodeOfVolume(pod *corev1.Pod) bool {
	return pod != nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse &&
			(strings.Contains(c.Message, "volume node affinity conflict") || strings.Contains(c.Message, "PersistentVolume's node affinity"))
	})
}

// bindingModes caches the volumeBindingMode of StorageClasses, which the operator may not watch.
type bindingModes struct{ byClass sync.Map }

// bindingMode is the cached binding mode of a StorageClass and the time at which it was read.
type bindingMode struct {
	immediate bool
	at        time.Time
}

// isImmediate reports whether a StorageClass has volumeBindingMode Immediate. It returns false if the class
// cannot be read, because the result only affects a warning.
func (b *bindingModes) isImmediate(ctx context.Context, reader client.Reader, name string) bool {
	cached, _ := b.byClass.Load(name)
	if known, ok := cached.(bindingMode); ok && time.Since(known.at) < zoneLasts {
		return known.immediate
	}
	class := &storagev1.StorageClass{}
	err := reader.Get(ctx, client.ObjectKey{Name: name}, class)
	immediate := err == nil && class.VolumeBindingMode != nil && *class.VolumeBindingMode == storagev1.VolumeBindingImmediate
	b.byClass.Store(name, bindingMode{immediate, time.Now()})
	return immediate
}
