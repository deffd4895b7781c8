package observe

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

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
)

// ObserveZones warns if the loss of one zone would lose the quorum, regardless of the spec, and about
// StorageClasses that place volumes without regard to Pod scheduling.
func (ob *Observer) ObserveZones(ctx context.Context, snap *state.Snapshot) error {
	singleZoneRisk := false
	if zones := snap.VoterZones(); len(zones) >= 3 { // fewer voters cannot survive any loss
		c := state.FaultToleranceOf("zone", zones)
		if singleZoneRisk = c.Status == metav1.ConditionFalse; singleZoneRisk {
			snap.Warnings = append(snap.Warnings, c.Message+". Fix: Provide nodes in three zones and set spec.placement.zoneSpread to Required. "+
				"A volume cannot leave its zone, so then replace the PVCs of one member at a time; see docs/platforms.md.")
		}
	}
	var classes []string
	for i := range snap.PVCs {
		c := &snap.PVCs[i]
		m, class := snap.Member(c.Group, c.Ordinal), c.Spec.StorageClassName
		if m != nil && class != nil && *class != "" && (singleZoneRisk && c.Group == plan.Voters || awaitsNodeOfVolume(m.LivePod)) {
			classes = append(classes, *class)
		}
	}
	slices.Sort(classes)
	for _, class := range slices.Compact(classes) {
		if ob.bindingModes.isImmediate(ctx, ob.Live, class) {
			snap.Warnings = append(snap.Warnings, fmt.Sprintf("StorageClass %s has volumeBindingMode Immediate, so a zonal volume gets its zone "+
				"before the Pod is scheduled, regardless of spec.placement. Fix: Recreate the class with volumeBindingMode WaitForFirstConsumer "+
				"before you replace a PVC.", class))
		}
	}
	return nil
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
	if known, ok := cached.(bindingMode); ok && time.Since(known.at) < ZoneTTL {
		return known.immediate
	}
	class := &storagev1.StorageClass{}
	err := reader.Get(ctx, client.ObjectKey{Name: name}, class)
	immediate := err == nil && class.VolumeBindingMode != nil && *class.VolumeBindingMode == storagev1.VolumeBindingImmediate
	b.byClass.Store(name, bindingMode{immediate, time.Now()})
	return immediate
}
