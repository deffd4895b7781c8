package plugin

import (
	"encoding/binary"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/google/go-cmp/cmp"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/input"
	"github.com/zkensemble/zookeeper-operator/internal/testing/golden"
)

const (
	threeServers  = "tickTime=2000\ndataDir=/data\nclientPort=2181\nserver.1=a:2888:3888\nserver.2=b:2888:3888\nserver.3=c:2888:3888\n"
	pravegaHead   = "apiVersion: zookeeper.pravega.io/v1beta1\nkind: ZookeeperCluster\nmetadata: {name: old}\n"
	stackableHead = "apiVersion: zookeeper.stackable.tech/v1alpha1\nkind: ZookeeperCluster\nmetadata: {name: old}\nspec:\n  servers: {roleGroups: {default: {replicas: 3}}}\n"
)

func configMapWith(name, zooCfg string) string {
	return fmt.Sprintf("apiVersion: v1\nkind: ConfigMap\nmetadata: {name: %s}\ndata:\n  zoo.cfg: %q\n", name, zooCfg)
}

// convertSamples returns the text of each sample by its path.
func convertSamples(t *testing.T) map[string]string {
	t.Helper()
	paths, err := filepath.Glob("testdata/convert/*.[cy]*")
	if err != nil || len(paths) == 0 {
		t.Fatalf("no samples: %v", err)
	}
	samples := map[string]string{}
	for _, path := range paths {
		text, err := os.ReadFile(path)
		if err != nil {
			t.Fatal(err)
		}
		samples[path] = string(text)
	}
	return samples
}

// mustConvert converts a text, and checks that lint accepts the result and that no password is printed.
func mustConvert(t *testing.T, text string, flags ...string) result {
	t.Helper()
	got := runWith(text, append([]string{"convert", "-f", "-"}, flags...)...)
	if got.code != exitOK || strings.Contains(got.out+got.err, "sesame") {
		t.Fatalf("got %+v", got)
	}
	if linted := runWith(got.out, "lint", "-f", "-"); linted.code != exitOK {
		t.Errorf("lint rejects the manifest:\n%s%s%s", got.out, linted.out, linted.err)
	}
	return got
}

func TestConvert_GoldenOutput(t *testing.T) {
	t.Parallel()
	for path, text := range convertSamples(t) {
		got := mustConvert(t, text)
		golden.Compare(t, strings.TrimSuffix(path, filepath.Ext(path))+".txt", got.err+got.out)
	}
}

func inUTF16(text string, order binary.AppendByteOrder) string {
	var encoded []byte
	for _, unit := range utf16.Encode([]rune(text)) {
		encoded = order.AppendUint16(encoded, unit)
	}
	return string(encoded)
}

func TestConvert_SameResultInEveryEncoding(t *testing.T) {
	t.Parallel()
	for path, text := range convertSamples(t) {
		want, windows := mustConvert(t, text), strings.ReplaceAll(text, "\n", "\r\n")
		for name, encoded := range map[string]string{
			"UTF-8 with BOM": input.BOM + windows, "Latin-1": "# gr\xf6\xdfer\n" + text,
			"UTF-16LE": inUTF16(input.BOM+windows, binary.LittleEndian), "UTF-16BE without BOM": inUTF16(text, binary.BigEndian),
		} {
			if diff := cmp.Diff(want, runWith(encoded, "convert", "-f", "-"), cmp.AllowUnexported(result{})); diff != "" {
				t.Errorf("%s in %s (- want, + got)\n%s", path, name, diff)
			}
		}
	}
}

// convertCases have the JSON of fields below spec, with null for a field that must be absent.
var convertCases = map[string]struct {
	text     string
	flags    []string
	fields   map[string]string
	warnings []string
}{
	"minimal values": {text: "replicaCount: 5\nheapSize: 2048\n", fields: map[string]string{"replicas": "5", "jvm.heapMiB": "2048", "pod.resources.requests.memory": `"3Gi"`}},
	"values in JSON": {text: `{"replicaCount":3,"tickTime":4000}`, fields: map[string]string{"replicas": "3", "config.tickTime": `"4000"`}},
	"a password in a variable": {
		text:   "heapSize: 512\nextraEnvVars: [{name: KEYSTORE_PASSWORD, value: hidden}]\n",
		fields: map[string]string{"pod.env": "null"}, warnings: []string{"KEYSTORE_PASSWORD"},
	},
	"a plaintext port in a server line beside TLS": {
		text:   "heapSize: 512\nconfiguration: |\n  secureClientPort=3181\n  server.1=a:2888:3888;2181\n",
		fields: map[string]string{"tls.client.mode": `"Optional"`},
	},
	"TLS in a variable beside the chart's plaintext port": {
		text:   "heapSize: 512\nextraEnvVars: [{name: ZOO_CFG_secureClientPort, value: '3181'}]\n",
		fields: map[string]string{"tls.client.mode": `"Optional"`},
	},
	"global values of an umbrella chart": {
		text:   "global: {imageRegistry: registry.example}\nzookeeper: {replicaCount: 3}\n",
		fields: map[string]string{"replicas": "3"}, warnings: []string{"global.imageRegistry"},
	},
	"values with merge keys and duplicates": {
		text:   "replicaCount: 1\nreplicaCount: 3\nresources:\n  limits: &all {cpu: 2, memory: 2Gi}\n  requests: {<<: *all, cpu: 1}\n",
		fields: map[string]string{"replicas": "3", "pod.resources.requests": `{"cpu":"1","memory":"2Gi"}`},
	},
	"a preset that is smaller than the heap": {
		text: "resourcesPreset: micro\nheapSize: 1024\n", fields: map[string]string{"pod.resources.limits.memory": `"1536Mi"`}, warnings: []string{"limits.memory is raised"},
	},
	"TLS by a variable": {
		text: "replicaCount: 3\nextraEnvVars: [{name: ZOO_TLS_QUORUM_ENABLE, value: 'yes'}]\n", fields: map[string]string{"tls.quorum.mode": `"Required"`},
	},
	"a newer patch release": {
		text: "image: {tag: 3.9.10}\nauth: {client: {enabled: true}}\n", fields: map[string]string{"version": `"3.9.10"`},
	},
	"a requested downgrade": {
		text: "replicaCount: 3\nimage: {tag: 3.10.0}\n", flags: []string{"--version", "3.9.7"}, warnings: []string{"a downgrade from 3.10.0"},
	},
	"SASL on a version that cannot have it": {
		text:   "image: {tag: 3.8.1}\nauth: {client: {enabled: true}}\n",
		fields: map[string]string{"version": `"3.9.7"`, "authentication.sasl.usersSecretName": `"zk-users"`}, warnings: []string{"does not support this with 3.8.1"},
	},
	"a custom zoo.cfg without plaintext": {
		text:   "tls: {client: {enabled: true, auth: none}}\nconfiguration: secureClientPort=2281\n",
		fields: map[string]string{"tls.client.mode": `"Required"`, "tls.client.clientCertificates": `"Required"`},
	},
	"values that the API server would reject": {
		text: "heapSize: 32\nminServerId: 200\nlogLevel: LOUD\njvmFlags: -XX:MaxRAMPercentage=70\nimage: {pullPolicy: Sometimes}\n" +
			"extraEnvVars: [{name: A, value: a}, {name: A, value: b}, {name: POD_IP, value: c}]\nhostAliases: [{hostnames: [a]}]\npersistence: {size: 20GB, accessModes: [ReadWriteMany]}\n",
		fields: map[string]string{"jvm": "null", "firstServerID": "null", "logging": "null", "pod": `{"env":[{"name":"A","value":"a"}]}`},
		warnings: []string{
			"heapSize:", "minServerId:", "logLevel:", "MaxRAMPercentage", "image.pullPolicy:", "(A):", "(POD_IP):", "hostAliases[0]:", "persistence.size:", "accessModes[0]:",
		},
	},
	"a zoo.cfg with colons": {text: strings.ReplaceAll(threeServers, "=", ": "), fields: map[string]string{"replicas": "3", "jvm": "null"}},
	"a standalone server":   {text: "dataDir=/data\nclientPort=2181\n", fields: map[string]string{"replicas": "1", "config.tickTime": `"3000"`}, warnings: []string{"lists no servers"}},
	"IDs with gaps":         {text: threeServers + "server.7=d:2888:3888\nserver.9=e:2888:3888\n", fields: map[string]string{"replicas": "5"}, warnings: []string{"server.7, server.9: The ID changes"}},
	"TTL znodes by a JVM flag": {
		text: threeServers, flags: []string{"--jvm-flags", "-Xmx512m -Dzookeeper.extendedTypesEnabled=true"},
		fields: map[string]string{"config.extendedTypesEnabled": `"true"`, "jvm": `{"heapMiB":512}`},
	},
	"JVM flags of several words": {
		text:     threeServers,
		flags:    []string{"--jvm-flags", `-XX:MaxHeapSize=512m --add-opens java.base/java.lang=ALL-UNNAMED -XX:OnError="kill -9 %p" -cp a.jar -Djute.maxbuffer='5000000'`},
		fields:   map[string]string{"jvm": `{"flags":["--add-opens=java.base/java.lang=ALL-UNNAMED"],"heapMiB":512}`},
		warnings: []string{"(-XX:OnError)", "cannot contain spaces"},
	},
	"JVM flags in one pair of quotes": {
		text: threeServers, flags: []string{"--jvm-flags", `"-Da=b -Xmx512m"`}, fields: map[string]string{"jvm": `{"flags":["-Da=b"],"heapMiB":512}`},
	},
	"a quoted JVM flag with spaces": {
		text: threeServers, flags: []string{"--jvm-flags", `"-XX:OnError=kill -9 %p" -Xmx512m`},
		fields: map[string]string{"jvm": `{"heapMiB":512}`}, warnings: []string{"(-XX:OnError)", "cannot contain spaces"},
	},
	"a closed plaintext port": {text: threeServers + "clientPort=0\nsecureClientPort=2281\n", fields: map[string]string{"tls.client.mode": `"Required"`}},
	"the output of conf": {
		text: threeServers + "secureClientPort=-1\ndataDir=/data/version-2\nserverId=1\n", fields: map[string]string{"tls": "null"}, warnings: []string{"omits SASL"},
	},
	"a size in GB": {text: "persistence: {size: 20GB}\n", warnings: []string{"like 20Gi"}},
	"TLS and required SASL": {
		text: threeServers + "secureClientPort=2281\nsslQuorum=true\nenforce.auth.enabled=true\nenforce.auth.schemes=sasl\n",
		fields: map[string]string{
			"tls": `{"client":{"mode":"Optional","secretName":"zk-tls"},"quorum":{"mode":"Required"}}`, "authentication": `{"requireAnyOf":["SASL"],"sasl":{"usersSecretName":"zk-users"}}`,
		},
		warnings: []string{"less protected", "Create the Secret zk-tls", "Create the Secret zk-users"},
	},
	"required SASL without TLS": {
		text: threeServers + "sessionRequireClientSASLAuth=true\n", fields: map[string]string{"tls.client.mode": `"Optional"`, "authentication.requireAnyOf": `["SASL"]`},
	},
	"required digest authentication": {
		text: threeServers + "enforce.auth.enabled=true\nenforce.auth.schemes=digest\n", fields: map[string]string{"authentication": "null"}, warnings: []string{"less protected"},
	},
	"plaintext on loopback only": {
		text:   threeServers + "clientPortAddress=127.0.0.1\nsecureClientPort=3181\nssl.clientAuth=want\n",
		fields: map[string]string{"tls.client.mode": `"Required"`, "tls.client.clientCertificates": `"Optional"`}, warnings: []string{"port 2281 instead of 3181"},
	},
	"SASL between servers": {text: threeServers + "quorum.auth.enableSasl=true\n", fields: map[string]string{"tls.quorum.mode": `"Required"`}, warnings: []string{"instead of SASL"}},
	"a ConfigMap":          {text: configMapWith("a", threeServers+"snapCount=9000\n"), fields: map[string]string{"replicas": "3", "config.snapCount": `"9000"`}},
	"a ConfigMap with the dynamic file": {
		text: configMapWith("a", "dataDir=/d\ndynamicConfigFile=/d/m\n") + "  zoo.cfg.dynamic: server.4=a:2888:3888\n", fields: map[string]string{"firstServerID": "4"},
	},
	"Pravega's defaults": {text: pravegaHead, fields: map[string]string{"replicas": "3", "storage.data.size": `"20Gi"`}, warnings: []string{"ACLs are enforced"}},
	"Stackable's defaults": {
		text: stackableHead, fields: map[string]string{"replicas": "3", "tls": `{"client":{"mode":"Optional","secretName":"zk-tls"},"quorum":{"mode":"Required"}}`},
	},
	"Stackable without client TLS": {text: stackableHead + "  clusterConfig: {tls: {serverSecretClass: null}}\n", fields: map[string]string{"tls": `{"quorum":{"mode":"Required"}}`}},
}

func parseObject(t *testing.T, text string) *unstructured.Unstructured {
	t.Helper()
	object := &unstructured.Unstructured{}
	if err := yaml.Unmarshal([]byte(text), object); err != nil {
		t.Fatal(err)
	}
	return object
}

func TestConvert_Settings(t *testing.T) {
	t.Parallel()
	for name, test := range convertCases {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			got := mustConvert(t, test.text, test.flags...)
			for path, want := range test.fields {
				value, _, _ := unstructured.NestedFieldNoCopy(parseObject(t, got.out).Object, strings.Split("spec."+path, ".")...)
				if text, err := json.Marshal(value); err != nil || string(text) != want {
					t.Errorf("spec.%s is %s, want %s (%v)", path, text, want, err)
				}
			}
			for _, want := range test.warnings {
				if !strings.Contains(got.err, want) {
					t.Errorf("no warning with %q in\n%s", want, got.err)
				}
			}
		})
	}
}

// Lint does not evaluate the CEL rules of the CRD.
func TestConvert_APIServerAcceptsTheOutput(t *testing.T) {
	c := useAPIServer(t)
	create := func(name, text string, flags ...string) {
		object := parseObject(t, mustConvert(t, text, flags...).out)
		object.SetNamespace("default")
		if err := c.Create(t.Context(), object, client.DryRunAll, client.FieldValidation("Strict")); err != nil {
			t.Errorf("%s: %v", name, err)
		}
	}
	for path, text := range convertSamples(t) {
		create(path, text)
	}
	for name, test := range convertCases {
		create(name, test.text, test.flags...)
	}
}

func TestConvert_Rejects(t *testing.T) {
	t.Parallel()
	var many strings.Builder
	for i := range 16 {
		fmt.Fprintf(&many, "server.%d=zk-%d:2888:3888\n", i+1, i+1)
	}
	const dynamic = "dataDir=/data\ndynamicConfigFile=/conf/members\n"
	for name, test := range map[string]struct {
		text, want string
		flags      []string
	}{
		"an empty file":               {want: "is empty"},
		"prose":                       {text: "Set the properties\nlike this one\ntickTime=2000\n", want: "neither a ZooKeeper configuration"},
		"properties of Kafka":         {text: "broker.id=1\nzookeeper.connect=a:2181\nssl.protocol=TLS\ngroup.id=a\n", want: "neither a ZooKeeper configuration"},
		"upper-case keys":             {text: "TICKTIME=2000\nDATADIR=/data\n", want: "case-sensitive"},
		"an upper-case server":        {text: threeServers + "Server.4=d:2888:3888\n", want: `"Server.4"`},
		"a template":                  {text: threeServers + "syncLimit=${SYNC}\n", want: "is a template"},
		"a malformed server":          {text: threeServers + "server.4=d:2888\n", want: "server.4: "},
		"too many voters":             {text: many.String(), want: "16 voters"},
		"no dynamic file":             {text: dynamic, want: "add --dynamic /conf/members"},
		"an empty dynamic file":       {text: dynamic, flags: []string{"--dynamic", writeFile(t, "members", "")}, want: "is empty"},
		"a dynamic file without list": {text: dynamic, flags: []string{"--dynamic", writeFile(t, "members", dynamic)}, want: "lists no servers"},
		"two files":                   {text: threeServers, flags: []string{"-f", "other"}, want: "one file"},
		"values of another image":     {text: "replicaCount: 2\nimage: {repository: bitnami/nginx}\n", want: "because of image.repository"},
		"values of another chart":     {text: "replicaCount: 2\ningress: {enabled: true}\n", want: "because of ingress.enabled"},
		"values of Pravega's chart":   {text: "replicas: 3\nimage: {repository: pravega/zookeeper}\n", want: "because of replicas"},
		"values of Confluent's chart": {text: "servers: 3\nimage: confluentinc/cp-zookeeper\ntickTime: 2000\n", want: "because of servers"},
		"a disabled subchart":         {text: "zookeeper: {enabled: false}\n", want: "runs no ZooKeeper"},
		"invalid YAML":                {text: "replicaCount: 3\ntickTime: 2000\nauth:\n\tenabled: true\n", want: "YAML that cannot be read"},
		"several values documents":    {text: "replicaCount: 1\n---\nreplicaCount: 3\n", want: "several YAML documents"},
		"a malformed count":           {text: "replicaCount: three\n", want: "replicaCount: the value is not an integer"},
		"a malformed switch":          {text: "tls: {quorum: {enabled: maybe}}\n", want: "neither true nor false"},
		"SASL on a fixed version":     {text: "auth: {client: {enabled: true}}\n", flags: []string{"--version", "3.8.4"}, want: "use 3.9.3 or later"},
		"a newer minor version":       {text: "replicaCount: 3\nimage: {tag: 3.10.0}\n", want: "3.10.0 is newer"},
		"a newer major version":       {text: "replicaCount: 3\nimage: {tag: 4.0.0}\n", want: "4.0.0 is newer"},
		"a StatefulSet":               {text: "apiVersion: apps/v1\nkind: StatefulSet\n", want: "copy zoo.cfg"},
		"two ConfigMaps":              {text: configMapWith("a", threeServers) + "---\n" + configMapWith("b", threeServers), want: "several configurations"},
		"an ensemble":                 {text: "apiVersion: zkensemble.dev/v1alpha1\nkind: ZooKeeperEnsemble\n", want: "already contains"},
	} {
		got := runWith(test.text, append([]string{"convert", "-f", "-"}, test.flags...)...)
		if got.code != exitFailed || got.out != "" || !strings.Contains(got.err, test.want) || strings.Count(got.err, "\n") != 1 {
			t.Errorf("%s: got %+v, want one line with %q", name, got, test.want)
		}
	}
}

func TestLint_Inputs(t *testing.T) {
	t.Parallel()
	const ensemble = "apiVersion: zkensemble.dev/v1alpha1\nkind: ZooKeeperEnsemble\nmetadata: {name: zk}\nspec:\n  version: 3.9.7\n"
	for name, test := range map[string]struct {
		text, want string
		code       int
	}{
		"a manifest in UTF-16":    {inUTF16(input.BOM+ensemble, binary.LittleEndian), "no findings", exitOK},
		"a zoo.cfg in UTF-16":     {inUTF16(validConfig, binary.BigEndian), "written in UTF-16", exitFindings},
		"a zoo.cfg with a BOM":    {input.BOM + validConfig, "byte order mark", exitFindings},
		"a comment in UTF-8":      {validConfig + "snapCount=5000 # größer\n", `"5000 # größer"`, exitFindings},
		"a comment in Latin-1":    {validConfig + "snapCount=5000 # gr\xf6\xdfer\n", "\n    snapCount=5000 # größer\n", exitFindings},
		"a size in GB":            {ensemble + "  storage: {data: {size: 20GB}}\n", "Write 20Gi.", exitFindings},
		"a prefixed key":          {ensemble + "  config: {zookeeper.tickTime: '1000'}\n", "Write tickTime without the prefix.", exitFindings},
		"a key that has a field":  {ensemble + "  config: {enforce.auth.enabled: 'true'}\n", "Use spec.authentication.requireAnyOf", exitFindings},
		"an unknown release":      {strings.Replace(ensemble, "3.9.7", "3.9.99", 1) + "  config: {brandNew: '1'}\n", "the newest release that the operator knows", exitFindings},
		"Helm values":             {"replicaCount: 5\n", "run kubectl zk convert", exitFailed},
		"another operator's kind": {pravegaHead, "run kubectl zk convert", exitFailed},
		"a transaction log":       {"ZKLG\x00\x00\x00\x02", "kubectl zk txlog", exitFailed},
	} {
		if got := runWith(test.text, "lint", "-f", "-"); got.code != test.code || !strings.Contains(got.out+got.err, test.want) {
			t.Errorf("%s: got %+v, want status %d and %q", name, got, test.code, test.want)
		}
	}
	bad, good := writeFile(t, "bad.cfg", invalidConfig), writeFile(t, "good.yaml", strings.Replace(ensemble, "3.9.7", "3.9.5", 1))
	if got := runWith("", "lint", "-f", bad, "-f", good); got.code != exitFindings || !strings.Contains(got.out, "bad.cfg:5:") || !strings.Contains(got.out, "3.9.5, 3.9.7") {
		t.Errorf("two files: %+v", got)
	}
}

func TestPlan_Inputs(t *testing.T) {
	d := newFixture(t)
	text, err := os.ReadFile("testdata/plan-new.yaml")
	d.must(err)
	want := d.run("", "plan -f testdata/plan-new.yaml")
	if got := d.run("", "plan -f "+writeFile(t, "zk.yaml", inUTF16(input.BOM+string(text), binary.LittleEndian))); got != want || got.code != exitOK {
		t.Errorf("in UTF-16: got %+v, want %+v", got, want)
	}
	for other, message := range map[string]string{validConfig: "kubectl zk convert", strings.Replace(string(text), "ZooKeeperEnsemble", "ZookeeperEnsemble", 1): "write kind: ZooKeeperEnsemble"} {
		if got := d.run("", "plan -f "+writeFile(t, "other", other)+" -f testdata/plan-new.yaml"); got.code != exitFailed || !strings.Contains(got.err, message) {
			t.Errorf("got %+v, want %q", got, message)
		}
	}
}
