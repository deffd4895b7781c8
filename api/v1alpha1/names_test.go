package v1alpha1_test

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"
	"time"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/util/wait"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// reservedName is the validation message for a name that conflicts with another ensemble's objects.
const reservedName = "metadata.name ends with -observers or -servers"

// A suffix is reserved if it could give two ensembles an object of the same kind and name.
func TestName_RejectsReservedSuffixes(t *testing.T) {
	for name, refused := range map[string]string{
		"zk-observers": reservedName,
		"zk-servers":   reservedName,
		"a-b-servers":  reservedName,
		"zk-0-client":  "ends with -<word>-client",
		"zk-a1-client": "ends with -<word>-client",

		"observers": "", "servers": "", "zkobservers": "", "zk-observers-0": "", "zk-servers-1": "", "zk-observer": "", "zk-server": "",
		"zk-superuser": "", "zk-formation": "", "zk-members": "", "zk-config": "", "zk-config-0123456789": "", "zk-0": "", "data-zk": "", "log-zk-0": "",
	} {
		t.Run(name, func(t *testing.T) {
			expectRefusal(t, server.Client(t).Create(t.Context(), ensemble(named(name)), client.DryRunAll), refused)
		})
	}
}

// An ensemble that was created before the rule existed still accepts status and spec updates.
func TestName_ExistingReservedNameStaysWritable(t *testing.T) {
	e := ensemble(named("zk-observers"))
	storeDespite(t, e, reservedName)

	e.Status.Activity = "As specified"
	expectRefusal(t, server.Client(t).Status().Update(t.Context(), e), "")
	patched := e.DeepCopy()
	patched.Status.Activity = "Waiting"
	expectRefusal(t, server.Client(t).Status().Patch(t.Context(), patched, client.MergeFrom(e)), "")
	patched.Spec.Replicas = 5
	expectRefusal(t, server.Client(t).Update(t.Context(), patched), "")
	patched.Labels = map[string]string{"team": "storage"}
	expectRefusal(t, server.Client(t).Update(t.Context(), patched), "")
	expectRefusal(t, server.Client(t).Delete(t.Context(), patched), "")
	expectRefusal(t, server.Client(t).Create(t.Context(), ensemble(named("zk-observers")), client.DryRunAll), reservedName)
}

// A property that the operator now manages must not block status updates, a pause or its own removal.
func TestConfig_ExistingManagedPropertyStaysWritable(t *testing.T) {
	const refused = "dataDir is managed by the operator"
	e := ensemble(named("stored"), config("dataDir", "/x"))
	storeDespite(t, e, refused, "spec", "config")

	if !serverBefore(t, "1.33") { // older servers also apply new rules to an unchanged spec when the status is written
		before := e.DeepCopy()
		e.Status.Activity = "Stalled"
		expectRefusal(t, server.Client(t).Status().Patch(t.Context(), e, client.MergeFrom(before)), "")
	}
	e.Spec.Replicas, e.Spec.Mode = 5, v1alpha1.ModePause
	expectRefusal(t, server.Client(t).Update(t.Context(), e), "")
	e.Spec.Config["snapCount"] = "50000"
	expectRefusal(t, server.Client(t).Update(t.Context(), e), "spec.config: Forbidden: "+refused+"; use spec.storage.data")
	delete(e.Spec.Config, "dataDir")
	expectRefusal(t, server.Client(t).Update(t.Context(), e), "")
}

// storeDespite creates an ensemble while the CRD lacks the rule with a message. fields is the path to that rule.
func storeDespite(t *testing.T, e *v1alpha1.ZooKeeperEnsemble, message string, fields ...string) {
	t.Helper()
	crd := &unstructured.Unstructured{}
	crd.SetAPIVersion("apiextensions.k8s.io/v1")
	crd.SetKind("CustomResourceDefinition")
	if err := server.Client(t).Get(t.Context(), client.ObjectKey{Name: "zookeeperensembles.zkensemble.dev"}, crd); err != nil {
		t.Fatal(err)
	}
	probe := e.DeepCopy()
	probe.Name = "probe-" + e.Name
	const key = "x-kubernetes-validations"
	rules := schemaOf(crd, fields)[key].([]any)
	schemaOf(crd, fields)[key] = slices.DeleteFunc(slices.Clone(rules), func(rule any) bool { return strings.Contains(fmt.Sprint(rule), message) })
	install(t, crd, probe, "")
	expectRefusal(t, server.Client(t).Create(t.Context(), e), "")
	schemaOf(crd, fields)[key] = rules
	install(t, crd, probe, message)
}

// schemaOf is the schema of a field inside a CRD, not a copy.
func schemaOf(crd *unstructured.Unstructured, fields []string) map[string]any {
	version := crd.Object["spec"].(map[string]any)["versions"].([]any)[0].(map[string]any)
	schema := version["schema"].(map[string]any)["openAPIV3Schema"].(map[string]any)
	for _, field := range fields {
		schema = schema["properties"].(map[string]any)[field].(map[string]any)
	}
	return schema
}

// install writes a CRD, and waits until the API server validates a probe object with it.
func install(t *testing.T, crd *unstructured.Unstructured, probe *v1alpha1.ZooKeeperEnsemble, refused string) {
	t.Helper()
	if err := server.Client(t).Update(t.Context(), crd); err != nil {
		t.Fatal(err)
	}
	var last error
	err := wait.PollUntilContextTimeout(t.Context(), 50*time.Millisecond, time.Minute, true, func(ctx context.Context) (bool, error) {
		last = server.Client(t).Create(ctx, probe.DeepCopy(), client.DryRunAll)
		return (last == nil) == (refused == ""), nil
	})
	if err != nil {
		t.Fatalf("the API server does not take up the rules: %v", errors.Join(err, last))
	}
}
