package preview

import (
	"context"
	"fmt"
	"slices"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/backup/backupspec"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// isCertificate reports whether a reference is to the Secret without which a rolling update waits.
func isCertificate(r backupspec.Reference) bool { return r.Field == "tls.client" }

// missingReferences returns the objects of a spec that do not exist, as far as the user may read them.
func missingReferences(ctx context.Context, c *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble) (missing []backupspec.Reference) {
	for _, r := range backupspec.References(&e.Spec) {
		r.Keys = "" // one warning for all keys of an object
		if r.MarkedOptional || slices.Contains(missing, r) {
			continue
		}
		into := &metav1.PartialObjectMetadata{TypeMeta: metav1.TypeMeta{APIVersion: r.APIVersion, Kind: r.Kind}}
		if exists, err := c.GetIfExists(ctx, e.Namespace, r.Name, into); err == nil && !exists {
			missing = append(missing, r)
		}
	}
	return missing
}

func missingWarning(r backupspec.Reference) string {
	return fmt.Sprintf("spec.%s: %s %s does not exist. Fix: Correct the name, or create it before you apply the manifest.", r.Field, r.Kind, r.Name)
}
