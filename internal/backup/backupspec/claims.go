package backupspec

import (
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/backup/archive/contract"
)

// AnnotationAllowUnprotected also lets an ensemble start on PVCs that record more protections than it has.
const AnnotationAllowUnprotected = contract.AnnotationAllowUnprotected

// RecordOnClaim records an ensemble's protections on one of its PVCs, which may outlive it.
func RecordOnClaim(e *v1alpha1.ZooKeeperEnsemble, claim *metav1.ObjectMeta) {
	metav1.SetMetaDataAnnotation(claim, v1alpha1.AnnotationProtections, strings.Join(protections(&e.Spec, true), ","))
}

// DroppedFromClaim returns the protections that a PVC records and that are [Unprotected] in an ensemble.
func DroppedFromClaim(e *v1alpha1.ZooKeeperEnsemble, claim *metav1.ObjectMeta) []string {
	recorded := strings.Split(claim.Annotations[v1alpha1.AnnotationProtections], ",")
	return slices.DeleteFunc(Unprotected(e), func(p string) bool { return !slices.Contains(recorded, p) })
}
