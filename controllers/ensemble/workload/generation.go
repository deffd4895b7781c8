package workload

import (
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// LifeOf returns the data generation of a Pod or template, or 0 if it is missing or invalid.
func LifeOf(spec *corev1.PodSpec) agentapi.Life {
	generation, _ := agentapi.ParseLife(argument(spec, agentapi.FlagLife))
	return generation
}

// LifeOfClaim returns the data generation recorded on a PVC, which outlives the ensemble's other objects.
func LifeOfClaim(claim *metav1.ObjectMeta) agentapi.Life {
	generation, _ := agentapi.ParseLife(claim.Annotations[v1alpha1.AnnotationLife])
	return generation
}

// SetLifeOfClaim records a data generation on a PVC.
func SetLifeOfClaim(claim *metav1.ObjectMeta, generation agentapi.Life) {
	if delete(claim.Annotations, v1alpha1.AnnotationLife); generation > 0 {
		metav1.SetMetaDataAnnotation(claim, v1alpha1.AnnotationLife, generation.String())
	}
}

// InLife adds a data generation to a record and returns the record. Generation 0 is omitted.
func InLife(record *corev1.ConfigMap, generation agentapi.Life) *corev1.ConfigMap {
	if generation > 0 {
		record.Data[agentapi.LifeKey] = generation.String()
	}
	return record
}

// LifeRecord builds the formation record that starts data generation in.Life with a single voter. survivor is the last zxid
// on that voter's disk, or empty if it receives a backup.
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
