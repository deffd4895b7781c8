package charts

import (
	"slices"
	"strings"
	"testing"

	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
)

// mainRole is the name of the main role and its binding in a new installation.
const mainRole = chart + ".zkensemble.dev"

func TestInstallationLeavesPravegasRoleAndKeepsItsOwn(t *testing.T) {
	t.Parallel()
	i := newInstallation(t)
	role := &rbacv1.ClusterRole{ObjectMeta: metav1.ObjectMeta{Name: chart}, Rules: []rbacv1.PolicyRule{
		{APIGroups: []string{"zookeeper.pravega.io"}, Resources: []string{"*"}, Verbs: []string{"*"}},
	}}
	require.NoError(t, i.Create(t.Context(), role))
	install := []string{"upgrade", "--install", chart, chart, "--reset-values", "--set", "crds.enabled=false"}
	i.mustHelm(append(install, "--take-ownership")...)
	require.NoError(t, i.Get(t.Context(), client.ObjectKey{Name: mainRole}, &rbacv1.ClusterRole{}))
	if err := i.Delete(t.Context(), role, client.Preconditions{ResourceVersion: &role.ResourceVersion}); err != nil {
		t.Fatalf("the installation changed Pravega's role: %v", err)
	}

	i.mustHelm(append(install, "--set", "fullnameOverride="+chart)...) // the names of earlier releases
	i.mustHelm(install...)
	binding := &rbacv1.ClusterRoleBinding{}
	if err := i.Get(t.Context(), client.ObjectKey{Name: chart}, binding); err != nil || binding.RoleRef.Name != chart {
		t.Errorf("an upgrade renamed the role to %q: %v", binding.RoleRef.Name, err)
	}
}

func TestEndpointSlicesAreGrantedOnlyOnRequest(t *testing.T) {
	t.Parallel()
	for values, want := range map[string][]string{
		"hostAliases=null,pravega=null":                   nil,
		"hostAliases.enabled=true":                        {"ClusterRole/"},
		"hostAliases.enabled=true,watchNamespaces={a,b}":  {"Role/a", "Role/b"},
		"pravega.namespaces={a}":                          {"Role/a"},
		"hostAliases.enabled=true,pravega.namespaces={a}": {"ClusterRole/"},
	} {
		var got []string
		for _, o := range render(t, values) {
			text, err := o.MarshalJSON()
			require.NoError(t, err)
			if strings.Contains(string(text), `"endpointslices"`) {
				got = append(got, o.GetKind()+"/"+o.GetNamespace())
			}
		}
		if !slices.Equal(got, want) {
			t.Errorf("%s: granted by %v, want %v", values, got, want)
		}
	}
	if _, err := helmTemplate(t, "watchNamespaces={a}", "pravega.namespaces={b}"); err == nil || !strings.Contains(err.Error(), "add it to watchNamespaces") {
		t.Errorf("a namespace that is not watched: %v", err)
	}
}
