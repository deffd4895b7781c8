package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/state"
	"github.com/zkensemble/zookeeper-operator/internal/ensemble/plan"
)

// ObserveZones warns if the loss of one zone would lose the quorum, regardless of the spec, and about
// StorageClasses that place volumes without regard to Pod scheduling.
func (ob *Observer) ObserveZones(ctx context.Context, snap *state.Snapshot) error {
	singleZoneRisk := false
	if zones := snap.VoterZones(); len(zones) >= 3 { // fewer voters cannot survive any loss
		c := state.FaultToleranceOf("zone", zones)
		if singleZoneRisk = c.Status == metav1.ConditionFalse; singleZoneRisk {
			snap.SuggestReplacement(c.Message, "Provide nodes in three zones and enforce the spread, with a zone constraint or, for three voters, with spec.placement.zoneSpread: Required. "+
				"A volume cannot leave its zone, so then move one member at a time with kubectl zk replace-member; see docs/operations/scheduling.md.")
		}
	}
	var classes []string
	for i := range snap.PVCs {
		c := &snap.PVCs[i]
		m, class := snap.Member(c.Group, c.Ordinal), c.Spec.StorageClassName
		if m != nil && class != nil && *class != "" && ((singleZoneRisk && c.Group == plan.Voters) || awaitsNodeOfVolume(m.LivePod)) {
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
// elsewhere.
func awaitsNodeOfVolume(pod *corev1.Pod) bool {
	return pod != nil && slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
		return c.Type == corev1.PodScheduled && c.Status == corev1.ConditionFalse &&
			slices.ContainsFunc(volumeElsewhere, func(text string) bool { return strings.Contains(c.Message, text) })
	})
}

// volumeElsewhere are the scheduler's messages for that. Some versions give the last two for a local volume on a deleted node.
var volumeElsewhere = []string{"volume node affinity conflict", "PersistentVolume's node affinity", "[VolumeBinding]", "nodeinfo not found"}

// topologyTTL is how long a node's zone or a StorageClass's binding mode is cached. A label can be corrected, and
// either object can be recreated with the same name.
const topologyTTL = time.Minute

// zoneCache caches the zone of each node.
type zoneCache struct {
	byNode  ttlCache[string, string]
	unknown ttlCache[string, struct{}] // nodes whose zone is missing or unreadable
}

// lookup returns the zone of a node. Nodes are read individually because the operator may lack permission to list
// them.
func (z *zoneCache) lookup(ctx context.Context, reader client.Reader, node string) (string, error) {
	if zone, ok := z.byNode.get(node); ok {
		return zone, nil
	}
	meta := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Node"}}
	if err := reader.Get(ctx, client.ObjectKey{Name: node}, meta); err != nil {
		return "", err
	}
	zone := meta.Labels[corev1.LabelTopologyZone]
	if zone == "" {
		return "", fmt.Errorf("node %s has no label %s", node, corev1.LabelTopologyZone)
	}
	z.byNode.set(node, zone, topologyTTL)
	return zone, nil
}

// lookupOptional returns the zone of a node, or "". It also caches a negative result, so that a cluster without
// zones is not queried on every reconcile.
func (z *zoneCache) lookupOptional(ctx context.Context, reader client.Reader, node string) string {
	if _, unknown := z.unknown.get(node); unknown {
		return ""
	}
	zone, err := z.lookup(ctx, reader, node)
	if err != nil {
		z.unknown.set(node, struct{}{}, topologyTTL)
	}
	return zone
}

// bindingModes caches whether each StorageClass binds immediately. The operator may not watch StorageClasses.
type bindingModes struct{ immediate ttlCache[string, bool] }

// isImmediate reports whether a StorageClass has volumeBindingMode Immediate. It returns false if the class
// cannot be read, because the result only affects a warning.
func (b *bindingModes) isImmediate(ctx context.Context, reader client.Reader, name string) bool {
	if immediate, ok := b.immediate.get(name); ok {
		return immediate
	}
	class := &storagev1.StorageClass{}
	err := reader.Get(ctx, client.ObjectKey{Name: name}, class)
	immediate := err == nil && class.VolumeBindingMode != nil && *class.VolumeBindingMode == storagev1.VolumeBindingImmediate
	b.immediate.set(name, immediate, topologyTTL)
	return immediate
}
