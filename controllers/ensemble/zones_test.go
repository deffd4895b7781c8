package ensemble

import (
	"fmt"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// inZones returns voters on one node each, and the objects of their cluster. The zone "-" is none.
func inZones(zones string, mode storagev1.VolumeBindingMode) (*observed, []client.Object) {
	seen := &observed{ensemble: &v1alpha1.ZooKeeperEnsemble{}, statefulSet: &appsv1.StatefulSet{}, facts: plan.Observation{VolumeSpan: int32(len(zones))}}
	objects := []client.Object{&storagev1.StorageClass{ObjectMeta: metav1.ObjectMeta{Name: "disks"}, VolumeBindingMode: &mode}}
	for i, zone := range zones {
		node := &corev1.Node{ObjectMeta: metav1.ObjectMeta{Name: fmt.Sprint("node-", i)}}
		if zone != '-' {
			node.Labels = map[string]string{corev1.LabelTopologyZone: string(zone)}
		}
		objects = append(objects, node)
		pod := &corev1.Pod{Spec: corev1.PodSpec{NodeName: node.Name}}
		seen.members = append(seen.members, observedMember{Member: plan.Member{Ordinal: int32(i), Pod: plan.Present}, pod: pod})
		pvc := &corev1.PersistentVolumeClaim{Spec: corev1.PersistentVolumeClaimSpec{StorageClassName: new("disks")}}
		seen.claims = append(seen.claims, claim{PersistentVolumeClaim: pvc, ordinal: int32(i)})
	}
	return seen, objects
}

func TestAQuorumInOneZoneIsReported(t *testing.T) {
	t.Parallel()
	const late, early = storagev1.VolumeBindingWaitForFirstConsumer, storagev1.VolumeBindingImmediate
	const crowded, class = `Losing the zone "a"`, "StorageClass disks"
	byDefault := func(s *observed) {
		s.statefulSet.Spec.Template.Spec.TopologySpreadConstraints = []corev1.TopologySpreadConstraint{{TopologyKey: corev1.LabelTopologyZone}}
	}
	required := func(s *observed) { s.ensemble.Spec.Placement.ZoneSpread = v1alpha1.ZoneSpreadRequired }
	stranded := func(s *observed) {
		s.members[2].pod = &corev1.Pod{Status: corev1.PodStatus{Conditions: []corev1.PodCondition{{
			Type: corev1.PodScheduled, Status: corev1.ConditionFalse, Message: "0/3 nodes are available: 2 node(s) didn't match PersistentVolume's node affinity.",
		}}}}
	}
	for name, c := range map[string]struct {
		zones    string
		mode     storagev1.VolumeBindingMode
		change   func(*observed)
		tolerant metav1.ConditionStatus
		warnings []string
	}{
		"three zones":                {"abc", early, byDefault, metav1.ConditionTrue, nil},
		"nodes without zones":        {"---", early, byDefault, metav1.ConditionTrue, nil},
		"required, without zones":    {"---", late, required, metav1.ConditionUnknown, nil},
		"a majority in one zone":     {"aab", late, byDefault, metav1.ConditionFalse, []string{crowded}},
		"the same without a spread":  {"aab", late, func(*observed) {}, metav1.ConditionTrue, []string{crowded}},
		"the same with Immediate":    {"aaa", early, byDefault, metav1.ConditionFalse, []string{crowded, class}},
		"five voters in three zones": {"aabbc", early, required, metav1.ConditionTrue, nil},
		"a single voter":             {"a", early, byDefault, metav1.ConditionFalse, nil},
		"a Pod away from its volume": {"abc", early, stranded, metav1.ConditionUnknown, []string{class}},
	} {
		seen, objects := inZones(c.zones, c.mode)
		c.change(seen)
		r := &observerT{observeMemory: &observeMemory{}, Client: &kube.Client{Live: fake.NewClientBuilder().WithObjects(objects...).Build()}}
		if err := kube.Join(r.observeNodes(t.Context(), seen), r.observeZones(t.Context(), seen)); err != nil {
			t.Fatal(err)
		}
		if got := faultTolerance(seen); got.Status != c.tolerant {
			t.Errorf("%s: FaultTolerant is %s: %s", name, got.Status, got.Message)
		}
		if len(seen.warnings) != len(c.warnings) {
			t.Fatalf("%s: got the warnings %q, want %q", name, seen.warnings, c.warnings)
		}
		for i, want := range c.warnings {
			if !strings.HasPrefix(seen.warnings[i], want) {
				t.Errorf("%s: got the warning %q, want %q", name, seen.warnings[i], want)
			}
		}
	}
}
