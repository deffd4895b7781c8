package v1alpha1_test

import (
	"os"
	"path/filepath"
	"testing"

	utilruntime "k8s.io/apimachinery/pkg/util/runtime"
	utilversion "k8s.io/apimachinery/pkg/util/version"
	"k8s.io/client-go/discovery"
	"k8s.io/client-go/kubernetes/scheme"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/apiserver"
)

// server is a real API server that holds the CRDs of the chart.
var server = &apiserver.Shared{Environment: envtest.Environment{
	CRDDirectoryPaths:     []string{filepath.Join("..", "..", "charts", "zookeeper-operator", "files", "crds")},
	ErrorIfCRDPathMissing: true,
}}

// serverBefore reports whether the API server is older than a version such as 1.33.
func serverBefore(t *testing.T, minor string) bool {
	t.Helper()
	info, err := discovery.NewDiscoveryClientForConfigOrDie(server.Config(t)).ServerVersion()
	if err != nil {
		t.Fatal(err)
	}
	return utilversion.MustParseGeneric(info.GitVersion).LessThan(utilversion.MustParseGeneric(minor))
}

func TestMain(m *testing.M) {
	utilruntime.Must(v1alpha1.AddToScheme(scheme.Scheme))
	os.Exit(server.Run(m))
}
