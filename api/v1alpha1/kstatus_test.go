package v1alpha1_test

import (
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/cli-utils/pkg/kstatus/status"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// kstatus, which Helm and Flux use, counts a resource without a status as ready.
func TestAResourceThatNoOperatorHasSeenIsInProgress(t *testing.T) {
	t.Parallel()
	for kind, spec := range map[string]string{
		"ZooKeeperEnsemble": "{version: 3.9.7, storage: {data: {size: 1Gi}}}",
		"ZooKeeperZnode":    "{ensemble: zk, path: /a, acl: [{scheme: World, permissions: cdrwa}]}",
		"ZooKeeperBackup":   "{ensemble: zk}",
		"ZooKeeperRestore":  "{ensemble: zk, confirm: zk, from: Backup}",
	} {
		o := &unstructured.Unstructured{}
		require.NoError(t, yaml.Unmarshal([]byte("{apiVersion: zkensemble.dev/v1alpha1, kind: "+kind+", metadata: {namespace: default, name: unseen}, spec: "+spec+"}"), o))
		require.NoError(t, server.Client(t).Create(t.Context(), o))
		if got, err := status.Compute(o); err != nil || got.Status != status.InProgressStatus {
			t.Errorf("%s: %+v, %v", kind, got, err)
		}
	}
}
