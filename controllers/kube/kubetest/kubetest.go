// Package kubetest lets controller tests run with the permissions that the chart gives to the
// operator, on an API server that checks owner references as OpenShift's does.
package kubetest

import (
	"bytes"
	"context"
	"errors"
	"fmt"
	"io"
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"time"

	authorizationv1 "k8s.io/api/authorization/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"k8s.io/apimachinery/pkg/util/yaml"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// namespace is that of the operator's service account.
const namespace = "default"

// EnforceOwnerReferences enables the admission plugin OwnerReferencesPermissionEnforcement in an API
// server that has not started yet.
func EnforceOwnerReferences(env *envtest.Environment) {
	env.ControlPlane.GetAPIServer().Configure().Append("enable-admission-plugins", "OwnerReferencesPermissionEnforcement")
}

// Operator creates the roles of a release of the operator's chart, and returns a configuration that
// acts as its service account. values are arguments of helm's --set. The working directory must be
// that of a controller's package, and the test must first ask [prereq.Tool] for helm.
func Operator(ctx context.Context, admin *rest.Config, release string, values ...string) (*rest.Config, error) {
	manifests, err := renderRoles(ctx, release, values)
	if err != nil {
		return nil, err
	}
	c, err := client.New(admin, client.Options{})
	if err != nil {
		return nil, err
	}
	for decoder := yaml.NewYAMLToJSONDecoder(bytes.NewReader(manifests)); ; {
		object := &unstructured.Unstructured{}
		if err := decoder.Decode(object); errors.Is(err, io.EOF) {
			break
		} else if err != nil {
			return nil, fmt.Errorf("decode the chart's roles: %w", err)
		}
		if err := c.Create(ctx, object); err != nil {
			return nil, fmt.Errorf("create %s %s: %w", object.GetKind(), object.GetName(), err)
		}
	}
	operator := rest.CopyConfig(admin)
	operator.Impersonate.UserName = "system:serviceaccount:" + namespace + ":" + release
	return operator, awaitPermissions(ctx, operator)
}

func renderRoles(ctx context.Context, release string, values []string) ([]byte, error) {
	return output(ctx, prereq.ToolPath("helm"), "template", release, filepath.Join("..", "..", "charts", "zookeeper-operator"),
		"--namespace", namespace, "--show-only", "templates/rbac.yaml",
		"--set", strings.Join(append([]string{"fullnameOverride=" + release}, values...), ","))
}

func output(ctx context.Context, program string, arguments ...string) ([]byte, error) {
	command := exec.CommandContext(ctx, program, arguments...)
	command.Stderr = os.Stderr
	text, err := command.Output()
	if err != nil {
		return nil, fmt.Errorf("run %s: %w", program, err)
	}
	return text, nil
}

// awaitPermissions waits until the authorizer has seen the roles, and the admission plugin the CRD.
func awaitPermissions(ctx context.Context, operator *rest.Config) error {
	c, err := client.New(operator, client.Options{})
	if err != nil {
		return err
	}
	owner := metav1.NewControllerRef(&metav1.ObjectMeta{Name: "zk", UID: "zk"}, v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
	var last error
	err = wait.PollUntilContextTimeout(ctx, 50*time.Millisecond, 2*time.Minute, true, func(ctx context.Context) (bool, error) {
		owned := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "owned", OwnerReferences: []metav1.OwnerReference{*owner}}}
		nodes := &authorizationv1.SelfSubjectAccessReview{Spec: authorizationv1.SelfSubjectAccessReviewSpec{
			ResourceAttributes: &authorizationv1.ResourceAttributes{Verb: "get", Resource: "nodes"},
		}}
		last = errors.Join(c.Create(ctx, owned, client.DryRunAll), c.Create(ctx, nodes))
		return last == nil && nodes.Status.Allowed, nil
	})
	return errors.Join(err, last)
}
