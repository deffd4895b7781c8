package preview

import (
	"context"
	"errors"
	"fmt"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/types"
	"k8s.io/apimachinery/pkg/util/jsonmergepatch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	kjson "sigs.k8s.io/json"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/kubernetes/manifest"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// parseManifests returns the ensembles in a YAML or JSON text, as they would be sent to the API server.
func parseManifests(text string) ([]*unstructured.Unstructured, error) {
	nodes, err := manifest.FindEnsembles(text)
	if err != nil {
		return nil, err
	}
	if len(nodes) == 0 {
		return nil, errors.New("it contains no ZooKeeperEnsemble")
	}
	manifests := make([]*unstructured.Unstructured, 0, len(nodes))
	for _, node := range nodes {
		text, err := manifest.ToJSON(node)
		if err != nil {
			return nil, err
		}
		unknown, err := kjson.UnmarshalStrict(text, &v1alpha1.ZooKeeperEnsemble{})
		if err := errors.Join(append(unknown, err)...); err != nil {
			return nil, fmt.Errorf("%w: %w", errInvalid, err)
		}
		manifest := &unstructured.Unstructured{}
		if err := manifest.UnmarshalJSON(text); err != nil {
			return nil, err
		}
		if manifest.GetName() == "" {
			return nil, errors.New("metadata.name is missing")
		}
		// Drop the server-managed fields that the output of "kubectl get -o yaml" contains.
		for _, field := range [][]string{{"status"}, {"metadata", "resourceVersion"}, {"metadata", "uid"}, {"metadata", "managedFields"}} {
			unstructured.RemoveNestedField(manifest.Object, field...)
		}
		manifests = append(manifests, manifest)
	}
	return manifests, nil
}

// dryRunApply returns an ensemble before and after a dry run of applying a manifest. It uses server-side
// apply if the ensemble was last applied that way, and the patch of "kubectl apply" otherwise. current is
// nil if the ensemble does not exist yet.
func dryRunApply(ctx context.Context, c *kube.Cluster, manifest *unstructured.Unstructured) (current, next *v1alpha1.ZooKeeperEnsemble, err error) {
	live, result := &unstructured.Unstructured{}, manifest.DeepCopy()
	live.SetGroupVersionKind(manifest.GroupVersionKind())
	err = c.Get(ctx, client.ObjectKeyFromObject(manifest), live)
	isNew := apierrors.IsNotFound(err)
	last := live.GetAnnotations()[corev1.LastAppliedConfigAnnotation]
	switch manager := serverSideApplyManager(live); {
	case isNew:
		err = c.Create(ctx, result, client.DryRunAll, client.FieldOwner(kube.FieldOwner))
	case err != nil:
	case last == "" && manager != "":
		err = c.Apply(ctx, client.ApplyConfigurationFromUnstructured(result), client.DryRunAll, client.ForceOwnership, client.FieldOwner(manager))
	default:
		var patch []byte
		if patch, err = mergePatch(last, manifest, live); err == nil {
			result = live.DeepCopy()
			err = c.Patch(ctx, result, client.RawPatch(types.MergePatchType, patch), client.DryRunAll, client.FieldOwner(kube.FieldOwner))
		}
	}
	if err != nil {
		return nil, nil, err
	}
	if next, err = toEnsemble(result); err != nil || isNew {
		return nil, next, err
	}
	current, err = toEnsemble(live)
	return current, next, err
}

// serverSideApplyManager returns the field manager, other than the operator, that used server-side apply on
// o.
func serverSideApplyManager(o *unstructured.Unstructured) string {
	for _, entry := range o.GetManagedFields() {
		if entry.Operation == metav1.ManagedFieldsOperationApply && entry.Subresource == "" && entry.Manager != v1alpha1.FieldOwner {
			return entry.Manager
		}
	}
	return ""
}

// mergePatch returns the three-way patch of "kubectl apply". It removes the fields that were dropped from
// the last applied manifest, and keeps the fields that others set.
func mergePatch(lastApplied string, manifest, live *unstructured.Unstructured) ([]byte, error) {
	modified, err := manifest.MarshalJSON()
	if err != nil {
		return nil, err
	}
	current, err := live.MarshalJSON()
	if err != nil {
		return nil, err
	}
	patch, err := jsonmergepatch.CreateThreeWayJSONMergePatch([]byte(lastApplied), modified, current)
	if err != nil {
		return nil, fmt.Errorf("compare the manifest with the ensemble: %w", err)
	}
	return patch, nil
}

func toEnsemble(o *unstructured.Unstructured) (*v1alpha1.ZooKeeperEnsemble, error) {
	e := &v1alpha1.ZooKeeperEnsemble{}
	return e, runtime.DefaultUnstructuredConverter.FromUnstructured(o.Object, e)
}
