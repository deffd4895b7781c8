package releases

import (
	"io/fs"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

// TestReleasedManifestsAreAccepted offers the examples of the baseline to a real API server
// that has today's CRDs.
func TestReleasedManifestsAreAccepted(t *testing.T) {
	t.Parallel()
	prereq.Envtest(t)
	manifests := examples(t, Baseline().Tree(t, root))
	if len(manifests) < 2 {
		t.Fatalf("found only %d manifests", len(manifests))
	}
	environment := &envtest.Environment{CRDDirectoryPaths: []string{filepath.Join(root, crdDir)}, ErrorIfCRDPathMissing: true}
	config, err := environment.Start()
	if err != nil {
		t.Fatalf("start the API server: %v", err)
	}
	t.Cleanup(func() {
		if err := environment.Stop(); err != nil {
			t.Error(err)
		}
	})
	server, err := client.New(config, client.Options{})
	if err != nil {
		t.Fatal(err)
	}
	for manifest, path := range manifests {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(manifest), object); err != nil {
			t.Fatalf("%s: %v", path, err)
		}
		object.SetNamespace("default")
		if err := server.Create(t.Context(), object, client.DryRunAll, client.FieldValidation("Strict")); err != nil {
			t.Errorf("the released %s is rejected: %v", path, err)
		}
	}
}

var (
	// boundary separates the documents of a YAML file and the code blocks of a page.
	boundary = regexp.MustCompile("(?m)^(---|```.*)$")
	ours     = regexp.MustCompile(`^(#.*\n|\n)*apiVersion: zkensemble\.dev/`)
)

// examples maps each custom resource in the documentation of a tree to its file.
func examples(t *testing.T, tree string) map[string]string {
	t.Helper()
	found := map[string]string{}
	err := fs.WalkDir(os.DirFS(tree), ".", func(path string, _ fs.DirEntry, err error) error {
		if strings.HasSuffix(path, ".md") || (strings.HasPrefix(path, "docs/") && strings.HasSuffix(path, ".yaml")) {
			for _, part := range boundary.Split(read(t, filepath.Join(tree, path)), -1) {
				if ours.MatchString(part) {
					found[part] = path
				}
			}
		}
		return err
	})
	if err != nil {
		t.Fatal(err)
	}
	return found
}
