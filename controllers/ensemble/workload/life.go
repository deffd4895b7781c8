package workload

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// LifeOf is the life for which a Pod, or a template, was made. What cannot be read is the first one.
func LifeOf(spec *corev1.PodSpec) agentapi.Life {
	life, _ := agentapi.ParseLife(argument(spec, agentapi.FlagLife))
	return life
}

// LifeOfClaim is the life that a volume claim was last seen in. It outlasts the ensemble's other objects.
func LifeOfClaim(claim *metav1.ObjectMeta) agentapi.Life {
	life, _ := agentapi.ParseLife(claim.Annotations[v1alpha1.AnnotationLife])
	return life
}

// SetLifeOfClaim notes a life on a volume claim.
func SetLifeOfClaim(claim *metav1.ObjectMeta, life agentapi.Life) {
	if delete(claim.Annotations, v1alpha1.AnnotationLife); life > 0 {
		metav1.SetMetaDataAnnotation(claim, v1alpha1.AnnotationLife, life.String())
	}
}

// InLife returns a record that says of which life it is. One of the first life says nothing.
func InLife(record *corev1.ConfigMap, life agentapi.Life) *corev1.ConfigMap {
	if life > 0 {
		record.Data[agentapi.LifeKey] = life.String()
	}
	return record
}

// LifeRecord is the formation record with which in.Life begins, with one voter. survivor is the zxid at
// which its disk ends, or empty where it is given a backup.
func LifeRecord(in Input, founder int32, survivor string) *corev1.ConfigMap {
	in.Replicas = founder + 1
	list := FormationMembership(in)
	list.Servers = list.Servers[founder:]
	record := FormationRecord(in.Ensemble, agentapi.FormationClosed, list)
	record.Data[agentapi.FormationDataKey] = agentapi.FormationBackup
	if survivor != "" {
		record.Data[agentapi.FormationSurvivorKey] = survivor
	}
	return InLife(record, in.Life)
}
