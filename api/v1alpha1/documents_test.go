package v1alpha1_test

import (
	"encoding/json"
	"fmt"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"reflect"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apivalidation "k8s.io/apimachinery/pkg/api/validation"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/strategicpatch"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// yamlBlock is a block of YAML in a document.
var yamlBlock = regexp.MustCompile("(?s)\n```yaml\n(.*?)\n```\n")

// The API server must accept every ensemble in the documentation, without unknown fields.
func TestDocumentsAreValid(t *testing.T) {
	manifests := documented(t)
	if len(manifests) < 2 {
		t.Fatalf("only %d ensembles found", len(manifests))
	}
	for where, text := range manifests {
		t.Run(where, func(t *testing.T) {
			e := manifest(t, text)
			e.SetNamespace("default")
			expectRefusal(t, server.Client(t).Create(t.Context(), e, client.DryRunAll, client.FieldValidation("Strict")), "")
		})
	}
}

// The API server must accept the other objects in the documentation, except for kinds that it does not have.
func TestManifestsOfDocumentsAreValid(t *testing.T) {
	offered := 0
	for where, text := range blocks(t) {
		object := &unstructured.Unstructured{}
		if err := yaml.Unmarshal([]byte(text), &object.Object); err != nil || !isBuiltIn(object.GroupVersionKind().Group) || object.GetKind() == "" {
			continue
		}
		offered++
		t.Run(where, func(t *testing.T) {
			if object.GetKind() != "ClusterRole" {
				object.SetNamespace("default")
			}
			expectRefusal(t, server.Client(t).Create(t.Context(), object, client.DryRunAll, client.FieldValidation("Strict")), "")
		})
	}
	if offered < 4 {
		t.Errorf("only %d manifests found", offered)
	}
}

func isBuiltIn(group string) bool {
	return !strings.Contains(group, ".") || strings.HasSuffix(group, ".k8s.io")
}

// overrides matches the Pod overrides in the quickstart's command.
var overrides = regexp.MustCompile("(?s)kubectl run zkcli .*?--overrides='(.*?)'")

// Creates the quickstart's client Pod under the restricted Pod Security Standard, which also applies to ensembles.
func TestQuickstartClient_MeetsRestrictedPodSecurity(t *testing.T) {
	page, err := os.ReadFile(filepath.Join("..", "..", "docs", "quickstart.md"))
	if err != nil {
		t.Fatal(err)
	}
	match := overrides.FindSubmatch(page)
	if match == nil {
		t.Fatal("the quickstart runs no client")
	}
	namespace := &unstructured.Unstructured{}
	namespace.SetGroupVersionKind(corev1.SchemeGroupVersion.WithKind("Namespace"))
	namespace.SetName("restricted")
	namespace.SetLabels(map[string]string{"pod-security.kubernetes.io/enforce": "restricted"})
	if err := server.Client(t).Create(t.Context(), namespace); err != nil {
		t.Fatal(err)
	}
	for name, change := range map[string]struct {
		patch   string
		refused string
	}{
		"as written":            {string(match[1]), ""},
		"without the overrides": {"{}", "violates PodSecurity"},
	} {
		t.Run(name, func(t *testing.T) {
			pod := `{"apiVersion": "v1", "kind": "Pod", "metadata": {"name": "zkcli"}, "spec": {"restartPolicy": "Never", "containers":
				[{"name": "zkcli", "image": "zookeeper", "stdin": true, "stdinOnce": true, "tty": true, "command": ["zkCli.sh"]}]}}`
			patched, err := strategicpatch.StrategicMergePatch([]byte(pod), []byte(change.patch), &corev1.Pod{})
			if err != nil {
				t.Fatal(err)
			}
			object := &unstructured.Unstructured{}
			if err := json.Unmarshal(patched, &object.Object); err != nil {
				t.Fatal(err)
			}
			object.SetNamespace(namespace.GetName())
			expectRefusal(t, server.Client(t).Create(t.Context(), object, client.DryRunAll, client.FieldValidation("Strict")), change.refused)
		})
	}
}

// documented returns the ensembles in the documentation by location.
func documented(t *testing.T) map[string]string {
	t.Helper()
	manifests := blocks(t)
	maps.DeleteFunc(manifests, func(_, text string) bool {
		return !strings.Contains(text, "apiVersion: "+v1alpha1.GroupVersion.String()+"\nkind: "+v1alpha1.Kind+"\n")
	})
	return manifests
}

// blocks returns the YAML blocks in the documentation and the chart's README by location.
func blocks(t *testing.T) map[string]string {
	t.Helper()
	found := map[string]string{}
	for _, root := range []string{filepath.Join("..", "..", "docs"), filepath.Join("..", "..", "charts", "zookeeper-operator", "README.md")} {
		err := filepath.WalkDir(root, func(path string, _ fs.DirEntry, err error) error {
			switch filepath.Ext(path) {
			case ".yaml":
				text, err := os.ReadFile(path)
				for i, object := range strings.Split(string(text), "\n---\n") {
					found[fmt.Sprintf("%s, object %d", path, i+1)] = object
				}
				return err
			case ".md":
				text, err := os.ReadFile(path)
				for i, block := range yamlBlock.FindAllStringSubmatch(string(text), -1) {
					found[fmt.Sprintf("%s, block %d", path, i+1)] = block[1]
				}
				return err
			default:
				return err
			}
		})
		if err != nil {
			t.Fatal(err)
		}
	}
	return found
}

// A client-side kubectl apply, which is also the default of Argo CD, keeps the whole object in an annotation.
// A quarter of the limit stays free for the annotations and labels that tools add, and for the next fields.
func TestCRD_FitsClientSideApply(t *testing.T) {
	files, err := filepath.Glob("../../charts/zookeeper-operator/files/crds/*.yaml")
	if err != nil || len(files) == 0 {
		t.Fatalf("found no CRD: %v", err)
	}
	for _, file := range files {
		text, err := os.ReadFile(file)
		if err == nil {
			text, err = yaml.YAMLToJSON(text)
		}
		if limit := apivalidation.TotalAnnotationSizeLimitB * 3 / 4; err != nil || len(text) > limit {
			t.Errorf("%s has %d bytes of JSON, and the limit is %d; add its largest embedded type to hack/lib/crd-descriptions.awk (error: %v)",
				filepath.Base(file), len(text), limit, err)
		}
	}
}

// TestEveryFieldIsDescribed checks that the API reference describes each field of the spec, in the
// section of its type.
func TestEveryFieldIsDescribed(t *testing.T) {
	text, err := os.ReadFile("../../docs/reference/api.md")
	if err != nil {
		t.Fatal(err)
	}
	ours := reflect.TypeFor[v1alpha1.ZooKeeperEnsembleSpec]()
	var look func(path string, of reflect.Type)
	look = func(path string, of reflect.Type) {
		for of.Kind() == reflect.Pointer || of.Kind() == reflect.Slice {
			of = of.Elem()
		}
		if of.Kind() != reflect.Struct || of.PkgPath() != ours.PkgPath() {
			return
		}
		_, section, _ := strings.Cut(string(text), "\n#### "+of.Name()+"\n")
		section, _, _ = strings.Cut(section, "\n#### ")
		for field := range of.Fields() {
			name, _, _ := strings.Cut(field.Tag.Get("json"), ",")
			row := regexp.MustCompile("(?m)^\\| `" + name + "` [^|]+\\| " + name + " ")
			if !field.Anonymous && !row.MatchString(section) {
				t.Errorf("%s.%s is not described", path, name)
			}
			look(path+"."+name, field.Type)
		}
	}
	look("spec", ours)
}
