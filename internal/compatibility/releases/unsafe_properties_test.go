package releases

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/poll"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

func TestUnsafePropertiesAreRejectedUnlessTheyAreAlreadyStored(t *testing.T) {
	t.Parallel()
	prereq.Envtest(t)
	environment := &envtest.Environment{CRDDirectoryPaths: []string{filepath.Join(Baseline().Tree(t, root), crdDir)}, ErrorIfCRDPathMissing: true}
	config, err := environment.Start()
	require.NoError(t, err)
	t.Cleanup(func() { require.NoError(t, environment.Stop()) })
	server, err := client.New(config, client.Options{})
	require.NoError(t, err)
	ensemble := func(name, key, value string) *unstructured.Unstructured {
		e := &unstructured.Unstructured{}
		require.NoError(t, e.UnmarshalJSON(fmt.Appendf(nil, `{"apiVersion": %q, "kind": %q, "metadata": {"namespace": "default", "name": %q},
			"spec": {"version": "3.9.7", "config": {%q: %q}}}`, v1alpha1.GroupVersion, v1alpha1.Kind, name, key, value)))
		return e
	}
	stored := ensemble("stored", "digest.enabled", "false")
	require.NoError(t, server.Create(t.Context(), stored))

	_, err = envtest.InstallCRDs(config, envtest.CRDInstallOptions{Paths: []string{filepath.Join(root, crdDir)}})
	require.NoError(t, err)
	for key, value := range map[string]string{
		"digest.enabled": "false", "closeSessionTxn.enabled": "no", "forceSnapshotSync": "TRUE",
		"follower.skipLearnerRequestToNextProcessor": "true", "forward_learner_requests_to_commit_processor_disabled": "true",
	} {
		// The API server loads a changed CRD in the background.
		require.NoError(t, poll.Until(t.Context(), 20*time.Millisecond, 20*time.Second, func(ctx context.Context) error {
			if err := server.Create(ctx, ensemble("new", key, value), client.DryRunAll); err == nil || !strings.Contains(err.Error(), key+" is unsafe") {
				return errors.Join(fmt.Errorf("%s=%s is not rejected as unsafe", key, value), err)
			}
			return nil
		}))
	}

	merge := func(text string) client.Patch { return client.RawPatch(types.MergePatchType, []byte(text)) }
	require.NoError(t, server.Status().Patch(t.Context(), stored, merge(`{"status": {"observedGeneration": 1}}`)))
	for _, step := range []struct {
		spec     string
		accepted bool
	}{
		{`{"replicas": 5}`, true},
		{`{"config": {"snapCount": "5000"}}`, true},
		{`{"config": {"forceSnapshotSync": "true"}}`, false},
		{`{"config": {"digest.enabled": "True"}}`, true},
		{`{"config": {"digest.enabled": "false"}}`, false},
	} {
		if err := server.Patch(t.Context(), stored, merge(`{"spec": `+step.spec+`}`)); (err == nil) != step.accepted {
			t.Errorf("%s: got %v, want accepted: %t", step.spec, err, step.accepted)
		}
	}
}
