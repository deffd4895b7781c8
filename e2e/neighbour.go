package e2e

import (
	"context"
	"fmt"
	"time"

	"github.com/onsi/ginkgo/v2"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/rand"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/e2e/history"
)

// createNamespace creates a namespace with a random suffix that enforces the restricted Pod Security Standard.
func (c *Cluster) createNamespace(ctx context.Context, name string) (string, error) {
	name = "e2e-" + name + "-" + rand.String(5)
	return name, c.createNamespaceOf(ctx, name)
}

func (c *Cluster) createNamespaceOf(ctx context.Context, name string) error {
	_, err := c.Kube.CoreV1().Namespaces().Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{
		Name: name,
		Labels: map[string]string{
			namespaceLabel:                       "true",
			"pod-security.kubernetes.io/enforce": "restricted",
			"pod-security.kubernetes.io/warn":    "restricted",
		},
	}}, metav1.CreateOptions{})
	if err != nil {
		return err
	}
	// The API server rejects Pods until a controller has created their ServiceAccount.
	return poll(ctx, time.Minute, "the default ServiceAccount exists", func(ctx context.Context) error {
		_, err := c.Kube.CoreV1().ServiceAccounts(name).Get(ctx, "default", metav1.GetOptions{})
		return err
	})
}

// NewNamespace creates a namespace that is deleted after the spec.
func NewNamespace(ctx context.Context, name string) string {
	ginkgo.GinkgoHelper()
	namespace := got(cluster.createNamespace(ctx, name))
	logf("namespace %s", namespace)
	ginkgo.DeferCleanup(func(ctx ginkgo.SpecContext) {
		if keep && ginkgo.CurrentSpecReport().Failed() {
			logf("namespace %s is kept", namespace)
			return
		}
		err := cluster.Kube.CoreV1().Namespaces().Delete(ctx, namespace, metav1.DeleteOptions{})
		must(client.IgnoreNotFound(err))
	})
	return namespace
}

// Unwatched defines an ensemble without a probe, and does not create it yet. It is dumped if the spec fails.
func Unwatched(namespace, name string, changes ...Change) *Ensemble {
	e := &Ensemble{Name: name, Namespace: namespace, Log: &history.Log{}, cluster: cluster, spec: newSpec(changes...)}
	ginkgo.DeferCleanup(func(ctx ginkgo.SpecContext) {
		if report := ginkgo.CurrentSpecReport(); report.Failed() {
			e.dump(ctx, artifactDir(report)+"/"+namespace)
		}
	})
	return e
}

// AwaitReady waits for the Ready condition.
func (e *Ensemble) AwaitReady(ctx context.Context) {
	ginkgo.GinkgoHelper()
	Await(ctx, beginTimeout, fmt.Sprintf("%s in %s is Ready", e.Name, e.Namespace), func(ctx context.Context) error {
		return e.says(ctx, v1alpha1.ConditionReady, "True")
	})
}
