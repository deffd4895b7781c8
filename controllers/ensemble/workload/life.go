package workload

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/member"
)

// LifeOf is the life for which a Pod, or a template, was made. What cannot be read is the first one.
func LifeOf(spec *corev1.PodSpec) member.Life {
	life, _ := member.ParseLife(argument(spec, member.FlagLife))
	return life
}

// LifeOfClaim is the life that a volume claim was last seen in. It outlasts the ensemble's other objects.
func LifeOfClaim(claim *metav1.ObjectMeta) member.Life {
	life, _ := member.ParseLife(claim.Annotations[v1alpha1.AnnotationLife])
	return life
}

// SetLifeOfClaim notes a life on a volume claim.
func SetLifeOfClaim(claim *metav1.ObjectMeta, life member.Life) {
	if delete(claim.Annotations, v1alpha1.AnnotationLife); life > 0 {
		metav1.SetMetaDataAnnotation(claim, v1alpha1.AnnotationLife, life.String())
	}
}

// InLife returns a record that says of which life it is. One of the first life says nothing.
func InLife(record *corev1.ConfigMap, life member.Life) *corev1.ConfigMap {
	if life > 0 {
		record.Data[member.LifeKey] = life.String()
	}
	return record
}

// LifeRecord is the formation record with which in.Life begins, with one voter. survivor is the zxid at
// which its disk ends, or empty where it is given a backup.
func LifeRecord(in Input, founder int32, survivor string) *corev1.ConfigMap {
	in.Replicas = founder + 1
	list := FormationMembership(in)
	list.Servers = list.Servers[founder:]
	record := FormationRecord(in.Ensemble, member.FormationClosed, list)
	record.Data[member.FormationDataKey] = member.FormationBackup
	if survivor != "" {
		record.Data[member.FormationSurvivorKey] = survivor
	}
	return InLife(record, in.Life)
}
