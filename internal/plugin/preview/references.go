package preview

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	storagev1 "k8s.io/api/storage/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// certificateField names the Secret without which a rolling update waits.
const certificateField = "spec.tls.client.secretName"

// reference is an object that a field of the spec names.
type reference struct {
	field, kind, name string
}

func referencesOf(s *v1alpha1.ZooKeeperEnsembleSpec) []reference {
	all := []reference{{"spec.pod.serviceAccountName", "ServiceAccount", s.Pod.ServiceAccountName}}
	for _, secret := range s.Pod.ImagePullSecrets {
		all = append(all, reference{"spec.pod.imagePullSecrets", "Secret", secret.Name})
	}
	if class := s.Storage.Data.StorageClassName; class != nil {
		all = append(all, reference{"spec.storage.data.storageClassName", "StorageClass", *class})
	}
	if log := s.Storage.Log; log != nil && log.StorageClassName != nil {
		all = append(all, reference{"spec.storage.log.storageClassName", "StorageClass", *log.StorageClassName})
	}
	if tls := s.TLS.Client; tls != nil && tls.Mode != v1alpha1.ClientTLSDisabled {
		all = append(all, reference{certificateField, "Secret", tls.SecretName})
		if tls.ClientCAs != nil {
			all = append(all, reference{"spec.tls.client.clientCAs", cmp.Or(string(tls.ClientCAs.Kind), "ConfigMap"), tls.ClientCAs.Name})
		}
	}
	if sasl := s.Authentication.SASL; sasl != nil {
		all = append(all, reference{"spec.authentication.sasl.usersSecretName", "Secret", sasl.UsersSecretName})
		if k := sasl.Kerberos; k != nil {
			all = append(all, reference{"spec.authentication.sasl.kerberos.keytabSecretName", "Secret", k.KeytabSecretName},
				reference{"spec.authentication.sasl.kerberos.krb5ConfigMapName", "ConfigMap", k.Krb5ConfigMapName})
		}
	}
	return all
}

// missingReferences returns the objects of a spec that do not exist, as far as the user may read them.
func missingReferences(ctx context.Context, c *kube.Cluster, e *v1alpha1.ZooKeeperEnsemble) (missing []reference) {
	for _, r := range referencesOf(&e.Spec) {
		if r.name == "" {
			continue
		}
		into := map[string]client.Object{
			"Secret": &corev1.Secret{}, "ConfigMap": &corev1.ConfigMap{}, "ServiceAccount": &corev1.ServiceAccount{}, "StorageClass": &storagev1.StorageClass{},
		}[r.kind]
		if exists, err := c.GetIfExists(ctx, e.Namespace, r.name, into); err == nil && !exists {
			missing = append(missing, r)
		}
	}
	return missing
}

func (r reference) warning() string {
	return fmt.Sprintf("%s: %s %s does not exist. Fix: Correct the name, or create it before you apply the manifest.", r.field, r.kind, r.name)
}
