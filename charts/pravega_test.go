package charts

import (
	"slices"
	"strings"
	"testing"

	"github.com/google/go-cmp/cmp"
	apiextensionsv1 "k8s.io/apiextensions-apiserver/pkg/apis/apiextensions/v1"
)

const pravegaCRD = "zookeeperclusters.zookeeper.pravega.io"

func TestPravegaObjectsAreOptIn(t *testing.T) {
	t.Parallel()
	const role = chart + "-pravega"
	for values, want := range map[string][]string{
		"rbac.create=true": {},
		"pravega=null":     {},
		"pravega.namespaces={a},rbac.create=false": {},
		"pravega.namespaces={a,b}": {
			"ClusterRole/" + role + "-finalizer", "ClusterRoleBinding/" + role + "-finalizer", "a/Role/" + role, "a/RoleBinding/" + role, "b/Role/" + role, "b/RoleBinding/" + role,
		},
		"pravega.namespaces={a},watchNamespaces={a}":            {"a/Role/" + role, "a/RoleBinding/" + role},
		"pravega.namespaces={a},pravega.namespaceSelector=solr": {"ClusterRole/" + role, "ClusterRoleBinding/" + role},
		"pravega.installCRD=true":                               {"CustomResourceDefinition/" + pravegaCRD},
	} {
		got := slices.DeleteFunc(kinds(render(t, values)), func(name string) bool { return !strings.Contains(name, "pravega") })
		if diff := cmp.Diff(want, got); diff != "" {
			t.Errorf("%s (-want +got):\n%s", values, diff)
		}
	}
}

func TestPravegaCRDKeepsEveryFieldAndSurvivesUninstall(t *testing.T) {
	t.Parallel()
	objects := render(t, "pravega.installCRD=true,crds.keep=false,crds.annotations.note=x,"+`crds.annotations.argocd\.argoproj\.io/sync-options=Replace=true`)
	crd := find[apiextensionsv1.CustomResourceDefinition](t, objects, "CustomResourceDefinition", pravegaCRD)
	annotations := map[string]string{
		"helm.sh/resource-policy": "keep", "kustomize.toolkit.fluxcd.io/prune": "disabled",
		"argocd.argoproj.io/sync-options": "Replace=true,Prune=false,Delete=false", "note": "x",
	}
	if diff := cmp.Diff(annotations, crd.Annotations); diff != "" {
		t.Errorf("annotations (-want +got):\n%s", diff)
	}
	open := apiextensionsv1.JSONSchemaProps{Type: "object", XPreserveUnknownFields: new(true)}
	want := map[string]apiextensionsv1.JSONSchemaProps{"spec": open, "status": open}
	if diff := cmp.Diff(want, crd.Spec.Versions[0].Schema.OpenAPIV3Schema.Properties); diff != "" {
		t.Errorf("schema (-want +got):\n%s", diff)
	}
}
