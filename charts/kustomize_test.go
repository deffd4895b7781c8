package charts

import (
	"os"
	"os/exec"
	"path/filepath"
	"strings"
	"testing"

	"github.com/zkensemble/zookeeper-operator/internal/testing/prereq"
)

func TestKustomizeOverridesRegistryAndNamespace(t *testing.T) {
	t.Parallel()
	manifest, err := exec.CommandContext(t.Context(), helm(t), "template", chart, chart, "--no-hooks", "--kube-version", "1.36.0",
		"--namespace", "zookeeper-operator-system", "--set", "image.digest=sha256:"+strings.Repeat("a", 64)).Output()
	if err != nil {
		t.Fatal(err)
	}
	shipped, err := os.ReadFile("../hack/release/kustomization.yaml")
	if err != nil {
		t.Fatal(err)
	}
	own := strings.NewReplacer("newName: ghcr.io/zkensemble", "newName: registry.example/team", "zookeeper-operator-system", "elsewhere")
	folder := t.TempDir()
	for name, text := range map[string]string{"install.yaml": string(manifest), "kustomization.yaml": own.Replace(string(shipped))} {
		if err := os.WriteFile(filepath.Join(folder, name), []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	kubectl := prereq.Tool(t, "kubectl")
	built, err := exec.CommandContext(t.Context(), kubectl, "kustomize", folder).CombinedOutput()
	if err != nil {
		t.Fatalf("%v: %s", err, built)
	}
	image := "registry.example/team/zookeeper-operator@sha256:" + strings.Repeat("a", 64)
	for text, want := range map[string]bool{
		"image: " + image: true, "- --agent-image=" + image: true, "namespace: elsewhere": true,
		"ghcr.io": false, "zookeeper-operator-system": false,
	} {
		if got := strings.Contains(string(built), text); got != want {
			t.Errorf("%q is in what kustomize builds: %t, want %t", text, got, want)
		}
	}
}
