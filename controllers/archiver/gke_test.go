package archiver_test

import (
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

func TestWorkloadIdentitySkipsTheDetectionOfGKE(t *testing.T) {
	t.Parallel()
	const name = "GCE_METADATA_HOST"
	for _, c := range []struct {
		secret string
		env    []corev1.EnvVar
		want   string
	}{{"", nil, "169.254.169.254"}, {"key", nil, ""}, {"", []corev1.EnvVar{{Name: name, Value: "custom"}}, "custom"}} {
		in := input(nil)
		in.Ensemble.Spec.Backup.Store = v1alpha1.Store{GCS: &v1alpha1.GCSStore{Bucket: "backups", CredentialsSecret: c.secret}}
		in.Ensemble.Spec.Backup.Pod = &v1alpha1.BackupPod{Env: c.env}
		for component, pod := range templates(t, in) {
			var got []string
			for _, v := range slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers)[0].Env {
				if v.Name == name {
					got = append(got, v.Value)
				}
			}
			if strings.Join(got, ",") != c.want {
				t.Errorf("%s has %s=%q, want %q", component, name, got, c.want)
			}
		}
	}
}
