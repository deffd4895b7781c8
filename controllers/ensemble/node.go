package ensemble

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

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/internal/zkclient"
)

// node is the state of a Pod's node, which determines whether the kubelet's container status can be trusted.
// With the zero value it is not trusted.
type node int

// Node states.
const (
	// nodeUnread means that the node could not be read.
	nodeUnread node = iota
	// nodeForbidden means that the operator may not read nodes: the chart value rbac.nodes is false.
	nodeForbidden
	// nodeLost means that the control plane has marked the node as unreachable.
	nodeLost
	// nodeNotReady means that the node is reachable but cannot run containers properly.
	nodeNotReady
	// nodeReady means that the kubelet is healthy and reporting.
	nodeReady
	// nodeGone means that the node was deleted or that the user marked it as out of service. Nothing runs on
	// it anymore.
	nodeGone
)

// observeNodes reads the node state of each unresponsive member and the zone of each voter. An unreadable
// node is recorded in the snapshot and is not an error.
func (r *observerT) observeNodes(ctx context.Context, seen *observed) error {
	var forbidden error // after one Forbidden error, skip the remaining nodes
	for i := range seen.members {
		m := &seen.members[i]
		if m.pod == nil || m.pod.Spec.NodeName == "" {
			continue
		}
		if !m.answers() {
			m.node = readNode(ctx, r.Live, m.pod.Spec.NodeName)
		}
		if m.Group == plan.Observers {
			continue
		}
		if !spreadOverZones(seen.ensemble) {
			m.zone = r.zones.ifKnown(ctx, r.Live, m.pod.Spec.NodeName)
			continue
		}
		if m.zoneUnread = forbidden; forbidden == nil {
			m.zone, m.zoneUnread = r.zones.of(ctx, r.Live, m.pod.Spec.NodeName)
		}
		if apierrors.IsForbidden(m.zoneUnread) {
			forbidden = m.zoneUnread
		}
	}
	return nil
}

// zones caches the zone of each node. Entries expire because a label can be corrected and a node can be
// recreated with the same name.
type zones struct {
	byNode  sync.Map
	unknown sync.Map // node name → when its zone was last found missing or unreadable
}

// zone is the cached zone of a node and the time at which it was read.
type zone struct {
	name string
	at   time.Time
}

// zoneLasts is how long a node's zone or a StorageClass's binding mode is cached.
const zoneLasts = time.Minute

// of returns the zone of a node. Nodes are read individually because the operator may lack permission to list
// them.
func (z *zones) of(ctx context.Context, reader client.Reader, node string) (string, error) {
	if known, ok := z.byNode.Load(node); ok {
		if zone, ok := known.(zone); ok && time.Since(zone.at) < zoneLasts {
			return zone.name, nil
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
	z.byNode.Store(node, zone{name, time.Now()})
	return name, nil
}

// ifKnown returns the zone of a node, or "". It also caches a negative result, so that a cluster without
// zones is not queried on every reconcile.
func (z *zones) ifKnown(ctx context.Context, reader client.Reader, node string) string {
	cached, _ := z.unknown.Load(node)
	if at, ok := cached.(time.Time); ok && time.Since(at) < zoneLasts {
		return ""
	}
	name, err := z.of(ctx, reader, node)
	if err != nil {
		z.unknown.Store(node, time.Now())
	}
	return name
}

// readNode reads one node directly from the API server, because the operator may lack permission to list
// nodes.
func readNode(ctx context.Context, reader client.Reader, name string) node {
	n := &corev1.Node{}
	switch err := reader.Get(ctx, client.ObjectKey{Name: name}, n); {
	case apierrors.IsNotFound(err):
		return nodeGone
	case apierrors.IsForbidden(err):
		return nodeForbidden
	case err != nil:
		return nodeUnread
	case slices.ContainsFunc(n.Spec.Taints, func(t corev1.Taint) bool { return t.Key == corev1.TaintNodeOutOfService }):
		return nodeGone
	}
	for _, c := range n.Status.Conditions {
		switch {
		case c.Type != corev1.NodeReady:
		case c.Status == corev1.ConditionTrue:
			return nodeReady
		case c.Status == corev1.ConditionUnknown:
			return nodeLost
		}
	}
	return nodeNotReady
}

// believed reports whether the container status of a Pod can be trusted. The status from a lost node is
// stale, and the container may be running again.
//
// If nodes may not be read, the status is trusted unless the Pod shows that its node was lost, or the leader
// counts more voters than responded, which means that an unresponsive voter is still following it.
func (m *observedMember) believed(followed bool) bool {
	switch {
	case m.pod.Spec.NodeName == "", m.node == nodeReady, m.node == nodeGone:
		return true
	case m.node == nodeForbidden:
		return !followed && m.pod.Status.Reason != lostPod && conditionStatus(m.pod, corev1.DisruptionTarget) != corev1.ConditionTrue
	default:
		return false
	}
}

// lostPod is the status reason of a Pod on a lost node.
const lostPod = "NodeLost"

// conditionStatus returns the status of a Pod condition, or Unknown if the condition is absent.
func conditionStatus(pod *corev1.Pod, kind corev1.PodConditionType) corev1.ConditionStatus {
	for _, c := range pod.Status.Conditions {
		if c.Type == kind {
			return c.Status
		}
	}
	return corev1.ConditionUnknown
}

// silentFollower reports whether a leader counts more synced voters than have reported that they are serving.
func silentFollower(seen *observed) bool {
	serve, synced := 0, 0
	for i := range seen.members {
		m := &seen.members[i]
		if m.report.Serving && seen.facts.Voter(&m.Member) {
			serve++
		}
		if m.report.Role == zkclient.Leader {
			synced = max(synced, m.report.SyncedVoters())
		}
	}
	return synced > serve
}
