package observe

import (
	"context"
	"fmt"
	"slices"
	"sync"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// ObserveNodes reads the node state of each unresponsive member and the zone of each voter. An unreadable
// node is recorded in the snapshot and is not an error.
func (ob *Observer) ObserveNodes(ctx context.Context, snap *state.Snapshot) error {
	var forbidden error // after one Forbidden error, skip the remaining nodes
	for i := range snap.Members {
		m := &snap.Members[i]
		if m.LivePod == nil || m.LivePod.Spec.NodeName == "" {
			continue
		}
		if !m.Responded() {
			m.NodeState = readNode(ctx, ob.Live, m.LivePod.Spec.NodeName)
		}
		if m.Group == plan.Observers {
			continue
		}
		if !state.SpreadOverZones(snap.Ensemble) {
			m.Zone = ob.zones.ifKnown(ctx, ob.Live, m.LivePod.Spec.NodeName)
			continue
		}
		if m.ZoneErr = forbidden; forbidden == nil {
			m.Zone, m.ZoneErr = ob.zones.Of(ctx, ob.Live, m.LivePod.Spec.NodeName)
		}
		if apierrors.IsForbidden(m.ZoneErr) {
			forbidden = m.ZoneErr
		}
	}
	return nil
}

// ZoneCache caches the zone of each node. Entries expire because a label can be corrected and a node can be
// recreated with the same name.
type ZoneCache struct {
	ByNode  sync.Map
	unknown sync.Map // node name → when its zone was last found missing or unreadable
}

// CachedZone is the cached zone of a node and the time at which it was read.
type CachedZone struct {
	Name string
	At   time.Time
}

// ZoneTTL is how long a node's zone or a StorageClass's binding mode is cached.
const ZoneTTL = time.Minute

// Of returns the zone of a node. Nodes are read individually because the operator may lack permission to list
// them.
func (z *ZoneCache) Of(ctx context.Context, reader client.Reader, node string) (string, error) {
	if known, ok := z.ByNode.Load(node); ok {
		if zone, ok := known.(CachedZone); ok && time.Since(zone.At) < ZoneTTL {
			return zone.Name, nil
		}
	}
	meta := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: "v1", Kind: "Node"}}
	if err := reader.Get(ctx, client.ObjectKey{Name: node}, meta); err != nil {
		return "", err
	}
	name := meta.Labels[corev1.LabelTopologyZone]
	if name == "" {
		return "", fmt.Errorf("node %s has no label %s", node, corev1.LabelTopologyZone)
	}
	z.ByNode.Store(node, CachedZone{name, time.Now()})
	return name, nil
}

// ifKnown returns the zone of a node, or "". It also caches a negative result, so that a cluster without
// zones is not queried on every reconcile.
func (z *ZoneCache) ifKnown(ctx context.Context, reader client.Reader, node string) string {
	cached, _ := z.unknown.Load(node)
	if at, ok := cached.(time.Time); ok && time.Since(at) < ZoneTTL {
		return ""
	}
	name, err := z.Of(ctx, reader, node)
	if err != nil {
		z.unknown.Store(node, time.Now())
	}
	return name
}

// readNode reads one node directly from the API server, because the operator may lack permission to list
// nodes.
func readNode(ctx context.Context, reader client.Reader, name string) state.NodeState {
	n := &corev1.Node{}
	switch err := reader.Get(ctx, client.ObjectKey{Name: name}, n); {
	case apierrors.IsNotFound(err):
		return state.NodeGone
	case apierrors.IsForbidden(err):
		return state.NodeForbidden
	case err != nil:
		return state.NodeUnknown
	case slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService }):
		return state.NodeGone
	}
	for _, c := range n.Status.Conditions {
		switch {
		case c.Type != corev1.NodeReady:
		case c.Status == corev1.ConditionTrue:
			return state.NodeReady
		case c.Status == corev1.ConditionUnknown:
			return state.NodeLost
		}
	}
	return state.NodeNotReady
}

// podStatusTrusted reports whether the container status of a Pod can be trusted. The status from a lost node is
// stale, and the container may be running again.
//
// If nodes may not be read, the status is trusted unless the Pod shows that its node was lost, or the leader
// counts more voters than responded, which means that an unresponsive voter is still following it.
func podStatusTrusted(m *state.Member, hiddenFollower bool) bool {
	switch {
	case m.LivePod.Spec.NodeName == "", m.NodeState == state.NodeReady, m.NodeState == state.NodeGone:
		return true
	case m.NodeState == state.NodeForbidden:
		return !hiddenFollower && m.LivePod.Status.Reason != reasonNodeLost && conditionStatus(m.LivePod, corev1.DisruptionTarget) != corev1.ConditionTrue
	default:
		return false
	}
}

// reasonNodeLost is the status reason of a Pod on a lost node.
const reasonNodeLost = "NodeLost"

// conditionStatus returns the status of a Pod condition, or Unknown if the condition is absent.
func conditionStatus(pod *corev1.Pod, kind corev1.PodConditionType) corev1.ConditionStatus {
	for _, c := range pod.Status.Conditions {
		if c.Type == kind {
			return c.Status
		}
	}
	return corev1.ConditionUnknown
}

// hasUnreachableFollower reports whether a leader counts more synced voters than have reported that they are serving.
func hasUnreachableFollower(snap *state.Snapshot) bool {
	serving, synced := 0, 0
	for i := range snap.Members {
		m := &snap.Members[i]
		if m.Report.Serving && snap.Facts.Voter(&m.Member) {
			serving++
		}
		if m.Report.Role == zkclient.Leader {
			synced = max(synced, m.Report.SyncedVoters())
		}
	}
	return synced > serving
}
