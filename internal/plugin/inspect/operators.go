package inspect

import (
	"context"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// operatorContainer is the name of the container in the operator's Pods.
const operatorContainer = "operator"

// listAll lists objects in all namespaces, or in the current namespace if that is forbidden.
func listAll(ctx context.Context, c *kube.Cluster, list client.ObjectList, options ...client.ListOption) (all bool, err error) {
	err = c.List(ctx, list, options...)
	if apierrors.IsForbidden(err) && c.List(ctx, list, append(options, client.InNamespace(c.Namespace))...) == nil {
		return false, nil
	}
	return err == nil, err
}

// listOperators returns the visible Deployments of this operator. Charts of other projects use the same
// label, so it also checks the container name.
func listOperators(ctx context.Context, c *kube.Cluster) (operators []appsv1.Deployment, all bool, err error) {
	var list appsv1.DeploymentList
	all, err = listAll(ctx, c, &list, kube.OperatorLabels)
	return slices.DeleteFunc(list.Items, func(o appsv1.Deployment) bool {
		return !slices.ContainsFunc(o.Spec.Template.Spec.Containers, func(c corev1.Container) bool { return c.Name == operatorContainer })
	}), all, err
}
