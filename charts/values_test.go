package charts

import (
	"fmt"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/client-go/util/jsonpath"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// extended are values that customize the operator's Pod and restrict access to its ports.
var extended = []string{
	"strategy.type=Recreate", "revisionHistoryLimit=0", "runtimeClassName=gvisor", "hostUsers=false",
	"podSecurityContext.runAsUser=null", "securityContext.appArmorProfile.type=RuntimeDefault",
	"extraArgs={--pprof-bind-address=:6060}", "extraEnv[0].name=TZ", "extraEnv[0].value=UTC",
	"volumes[0].name=own", "volumes[0].configMap.name=own", "volumeMounts[0].name=own", "volumeMounts[0].mountPath=/own",
	"metrics.tls.secretName=scraped", "metrics.tls.requireClientCertificate=true", "serviceAccount.labels.team=a", "crds.annotations.note=x",
	"networkPolicy.enabled=true", "networkPolicy.metricsFrom[0].ipBlock.cidr=10.1.0.0/16", "networkPolicy.apiServerTo[0].ipBlock.cidr=10.2.0.0/16",
	"watchNamespaces={a}", "metrics.service.enabled=true", "livenessProbe.timeoutSeconds=5",
}

func TestValuesReachTheirObjects(t *testing.T) {
	t.Parallel()
	objects := render(t, slices.Concat(extended, []string{
		"certManager.enabled=true", "metrics.podMonitor.enabled=true", "metrics.podMonitor.tlsConfig.serverName=operator",
		"metrics.podMonitor.relabelings[0].targetLabel=site", "metrics.podMonitor.metricRelabelings[0].action=drop",
		"metrics.prometheusRule.enabled=true", "metrics.prometheusRule.disabled={ZooKeeperOperatorAbsent}",
		"metrics.podMonitor.namespace=monitoring", "imagePullSecrets[0].name=own", "global.imagePullSecrets[0]=own", "global.imagePullSecrets[1].name=all",
		"global.commonLabels.team=all", "global.commonLabels.site=all", "commonLabels.team=own", "global.ofAnotherChart=x",
	})...)
	for _, c := range []struct{ kind, name, path, want string }{
		{"Deployment", chart, "{..strategy.type} {..revisionHistoryLimit} {..runtimeClassName} {..hostUsers}", "Recreate 0 gvisor false"},
		{"Deployment", chart, "{..args[-3:]}", "--metrics-cert-dir=/metrics-tls --metrics-client-ca=/metrics-tls/ca.crt --pprof-bind-address=:6060"},
		{"Deployment", chart, "{..env[-1].name} {..mountPath} {..secretName} {..configMap.name}", "TZ /metrics-tls /own scraped own"},
		{"Deployment", chart, "{..runAsUser}{..runAsNonRoot} {..appArmorProfile.type}", "true RuntimeDefault"},
		{"Pod", chart + "-test", "{..runAsUser}{..runAsNonRoot} {..appArmorProfile.type}", "true RuntimeDefault"},
		{"Deployment", chart, "{..imagePullSecrets[*].name} {..livenessProbe.timeoutSeconds} {..livenessProbe.periodSeconds}", "own all 5 20"},
		{"Deployment", chart, "{.metadata.labels.team} {.metadata.labels.site} {..template..team} {..template..site}", "own all own all"},
		{"Pod", chart + "-test", "{..imagePullSecrets[*].name}", "own all"},
		{"Service", chart + "-metrics", `{..port} {..targetPort} {..selector.app\.kubernetes\.io/instance}`, "8080 metrics " + chart},
		{"PodMonitor", chart, "{.metadata.namespace} {..matchNames[*]}", "monitoring " + namespace},
		{"Role", mainRole, "{.rules[-1].apiGroups[*]} {.rules[-1].resources[*]} {.rules[-1].verbs[*]}", "cert-manager.io certificates get create patch delete"},
		{"ServiceAccount", chart, "{.metadata.labels.team}", "a"},
		{"CustomResourceDefinition", "zookeeperensembles.zkensemble.dev", `{.metadata.annotations.note} {.metadata.annotations.helm\.sh/resource-policy}`, "x keep"},
		{"NetworkPolicy", chart, "{..ingress..port} {..ingress..cidr}", "8080 10.1.0.0/16"},
		{"NetworkPolicy", chart, "{..egress[1]..port} {..egress[1]..cidr}", "443 6443 8443 10.2.0.0/16"},
		{"NetworkPolicy", chart, "{..egress[2]..port}", fmt.Sprint(v1alpha1.ClientPort, v1alpha1.TunnelPort, v1alpha1.AgentPort)},
		{"NetworkPolicy", chart, "{..egress[2]..podSelector..key} {..namespaceSelector..values[*]}", v1alpha1.LabelEnsemble + " " + v1alpha1.LabelArchiveOf + " a a"},
		{"PodMonitor", chart, "{..scheme} {..serverName} {..targetLabel} {..action}", "https operator site drop"},
		{"PodMonitor", chart + "-ensembles", "{..scheme}{..targetLabel} {..action}", "ensemble site drop"},
		{"PrometheusRule", chart, `{..rules[?(@.alert=="ZooKeeperOperatorAbsent")].alert}{..rules[?(@.alert=="ZooKeeperQuorumLost")].alert}`, "ZooKeeperQuorumLost"},
	} {
		path := jsonpath.New(c.kind).AllowMissingKeys(true)
		if err := path.Parse(c.path); err != nil {
			t.Fatal(err)
		}
		var got strings.Builder
		if err := path.Execute(&got, find[unstructured.Unstructured](t, objects, c.kind, c.name).Object); err != nil || got.String() != c.want {
			t.Errorf("%s of %s %s is %q, want %q: %v", c.path, c.kind, c.name, got.String(), c.want, err)
		}
	}
}

func TestGlobalRegistryReplacesOnlyARegistry(t *testing.T) {
	t.Parallel()
	for _, repository := range []string{"ghcr.io/team/operator", "registry:5000/team/operator", "localhost/team/operator", "team/operator"} {
		container := deployment(t, "global.imageRegistry=mirror.example/all/", "image.tag=t", "image.repository="+repository).Spec.Template.Spec.Containers[0]
		if want := "mirror.example/all/team/operator:t"; container.Image != want || !slices.Contains(container.Args, "--agent-image="+want) {
			t.Errorf("%s becomes %s with %v, want %s", repository, container.Image, container.Args, want)
		}
	}
}

func TestEveryValueHasAnEffect(t *testing.T) {
	t.Parallel()
	everything := []string{
		"podDisruptionBudget.enabled=true", "networkPolicy.enabled=true", "test.ensemble.enabled=true", "metrics.service.enabled=true",
		"metrics.podMonitor.enabled=true", "metrics.prometheusRule.enabled=true", "metrics.dashboard.enabled=true", "serviceAccount.name=mine",
		"metrics.tls.secretName=mine", "metrics.podMonitor.tlsConfig.serverName=mine",
	}
	byType := map[string][]string{
		"boolean": {"=true", "=false"}, "integer": {"=7"}, "string": {"=other"}, "object": {".other=x"}, "array": {"[0].name=other"},
	}
	// These need specific test values.
	others := map[string]string{
		"image.digest": "sha256:" + strings.Repeat("a", 64), "image.pullPolicy": "Always", "podDisruptionBudget.maxUnavailable": "2",
		"log.level": "debug", "log.encoding": "console", "goMemoryLimit": "1GiB", "metrics.podMonitor.interval": "1m",
		"watchNamespaces": "{a}", "extraArgs": "{--other}", "networkPolicy.apiServerPorts": "{1}",
		"metrics.prometheusRule.disabled": "{ZooKeeperOperatorAbsent}", "pravega.namespaces": "{a}",
	}
	byType[""] = byType["array"] // a list with item constraints declares its type among them
	before, err := helmTemplate(t, everything...)
	if err != nil {
		t.Fatal(err)
	}
	for name, value := range valuesOf("", valuesSchema(t)) {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			changes := byType[value.Type]
			if other, ok := others[name]; ok {
				changes = []string{"=" + other}
			}
			for _, change := range changes {
				after, err := helmTemplate(t, append(slices.Clone(everything), name+change)...)
				if err != nil {
					t.Fatal(err)
				}
				if after != before {
					return
				}
			}
			t.Errorf("%v changes nothing", changes)
		})
	}
}

// This depends on a schema comment in values.yaml, which is easily forgotten.
func TestValuesSchemaRejectsUnknownKeys(t *testing.T) {
	t.Parallel()
	var check func(name string, section valueSchema)
	check = func(name string, section valueSchema) {
		if open, isSet := section.AdditionalProperties.(bool); len(section.Properties) > 0 && (open || !isSet) && name != "global" {
			t.Errorf("a misspelled key in %q is accepted", name)
		}
		for name, value := range section.Properties {
			check(name, value)
		}
	}
	check("", valuesSchema(t))
}

// valueSchema is the JSON schema of a chart value or section.
type valueSchema struct {
	Type                 string                 `json:"type"`
	Properties           map[string]valueSchema `json:"properties"`
	AdditionalProperties any                    `json:"additionalProperties"`
}

func valuesSchema(t *testing.T) (schema valueSchema) {
	t.Helper()
	text, err := os.ReadFile(filepath.Join(chart, "values.schema.json"))
	if err != nil {
		t.Fatal(err)
	}
	if err := yaml.Unmarshal(text, &schema); err != nil || len(schema.Properties) == 0 {
		t.Fatalf("the schema has no values: %v", err)
	}
	return schema
}

// valuesOf returns all values of a section by their full names.
func valuesOf(name string, section valueSchema) map[string]valueSchema {
	if len(section.Properties) == 0 {
		return map[string]valueSchema{strings.TrimPrefix(name, "."): section}
	}
	all := map[string]valueSchema{}
	for key, value := range section.Properties {
		maps.Copy(all, valuesOf(name+"."+key, value))
	}
	return all
}
