package ensemble

import (
	"fmt"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/utils/ptr"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// nextToModify returns the name of the next PVC whose VolumeAttributesClass should change. While the driver
// is still modifying another PVC it returns a warning instead, because a volume may be slow during
// modification.
func (all claims) nextToModify(e *v1alpha1.ZooKeeperEnsemble) (name, warning string) {
	for _, c := range all {
		switch class := workload.AttributesClass(e, c.volume); {
		case class == "" || c.Status.Phase != corev1.ClaimBound || c.DeletionTimestamp != nil || c.left():
		case !ptr.Equal(c.Spec.VolumeAttributesClassName, &class):
			if name == "" {
				name = c.Name
			}
		case !ptr.Equal(c.Status.CurrentVolumeAttributesClassName, &class):
			return "", fmt.Sprintf("spec.storage.%s.volumeAttributesClassName: The volume of %s does not have the class %s yet, and other claims wait for it. "+
				"Fix: If this lasts, see kubectl describe pvc %[2]s.", c.volume, c.Name, class)
		}
	}
	return name, ""
}
