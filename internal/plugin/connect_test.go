package plugin

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/cli-runtime/pkg/genericclioptions"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

func TestConnect_ReportsADeadlineAsATimeout(t *testing.T) {
	useAPIServer(t)
	kubeconfig := filepath.Join(t.TempDir(), "kubeconfig")
	if err := os.WriteFile(kubeconfig, sharedServer.env.KubeConfig, 0o600); err != nil {
		t.Fatal(err)
	}
	c, err := kube.Connect(&genericclioptions.ConfigFlags{KubeConfig: &kubeconfig})
	if err != nil {
		t.Fatal(err)
	}
	ctx, cancel := context.WithTimeout(t.Context(), 500*time.Millisecond)
	defer cancel()
	for err == nil {
		err = c.List(ctx, &corev1.PodList{})
	}
	if !errors.Is(err, context.DeadlineExceeded) {
		t.Errorf("the requests ended with %q, want a timeout", err)
	}
}
