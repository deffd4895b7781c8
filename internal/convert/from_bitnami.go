package convert

import (
	"cmp"
	"fmt"
	"maps"
	"path"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/input"
	"github.com/zkensemble/zookeeper-operator/internal/manifest"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// readHelmValues reads the values of Bitnami's ZooKeeper chart, or of a chart that depends on it. It accepts
// the older names of values too.
func (t *translation) readHelmValues(file input.File) error {
	v, err := t.parseValues([]byte(file.Text))
	if err != nil {
		return fmt.Errorf("%s is YAML that cannot be read: %w", file.Name, err)
	}
	if documents, _ := manifest.Objects(file.Text); len(documents) > 1 { // Objects fails only where parseValues has
		return fmt.Errorf("%s has several YAML documents: to merge Helm values, pass the output of helm get values", file.Name)
	}
	global := v.child("global")
	if subchart := v.child("zookeeper"); subchart.fields != nil {
		if !subchart.flag("enabled", true) {
			return fmt.Errorf("%s has zookeeper.enabled: false, so the release runs no ZooKeeper servers", file.Name)
		}
		t.note("zookeeper", "Only the values under this key, and those under global, are converted.")
		v = subchart
	} else if !slices.ContainsFunc(v.keys(), v.has) {
		return fmt.Errorf("%s has no values: pass the output of helm get values --all", file.Name)
	}
	certain, foreign := identifyChart(v)
	bitnami{v, global}.translate()
	if v.prefix != "" {
		values{t: t, fields: map[string]any{"global": global.fields}}.omitRest(bitnamiReasons)
	}
	if unknown := v.omitRest(bitnamiReasons); !certain && len(unknown) > 0 {
		foreign = cmp.Or(foreign, unknown[0])
	}
	if foreign != "" {
		return fmt.Errorf("%s does not look like values of Bitnami's ZooKeeper chart, because of %s. If it is, pass the output of helm get values --all; for another chart, %s",
			file.Name, foreign, CopyZooCfg)
	}
	return nil
}

// identifyChart reports whether values are recognizably those of Bitnami's chart, or else names one that
// belongs to another chart. Values such as replicaCount alone show neither.
func identifyChart(v values) (certain bool, foreign string) {
	repository, _ := v.peek("image.repository").(string)
	switch {
	case strings.Contains(repository, "bitnami") && strings.Contains(repository, "zookeeper"), v.has("fourlwCommandsWhitelist"):
		return true, ""
	case repository != "" && !zooKeeperName.MatchString(path.Base(repository)):
		return false, v.name("image.repository")
	case v.has("replicas") && !v.has("replicaCount"):
		return false, v.name("replicas")
	case v.has("servers") && !v.has("replicaCount"):
		return false, v.name("servers")
	default:
		return slices.ContainsFunc([]string{
			"minServerId", "listenOnAllIPs", "allowAnonymousLogin", "heapSize", "autopurge", "tickTime", "maxClientCnxns",
			"auth.client", "auth.quorum", "auth.serverUsers", "tls.quorum",
		}, v.has), ""
	}
}

// bitnami holds the values of the chart, and the global values of the release.
type bitnami struct {
	values

	global values
}

func (b bitnami) translate() {
	var variables []corev1.EnvVar
	items(b.values, "extraEnvVars", func(_ string, variable corev1.EnvVar) {
		if !b.override(variable) {
			variables = append(variables, variable)
		}
	})
	b.t.setVersion(b.name("image.tag"), b.text("image.tag"))
	if !b.has("replicaCount") {
		b.t.note(b.name("replicaCount"), "It is not set, so spec.replicas is 1, the default of Bitnami's chart.")
	}
	b.t.setReplicas(b.name("replicaCount"), int(b.number("replicaCount", 1)))
	b.t.setFirstID(b.name("minServerId"), b.number("minServerId", 1))
	b.zooCfg()
	b.security()
	b.storage()
	b.pod()
	b.network()
	b.heap()
	b.t.addFlags(b.name("jvmFlags"), splitFlags(b.text("jvmFlags")))
	for _, variable := range variables {
		if key, isProperty := strings.CutPrefix(variable.Name, "ZOO_CFG_"); isProperty && variable.ValueFrom == nil {
			b.t.addProperty(strings.ReplaceAll(key, "_", "."), setting{variable.Value, variable.Name})
		} else {
			b.t.addVariable(b.name("extraEnvVars"), variable)
		}
	}
	b.drop("common") // helm get values --all lists the values of this library chart
	for _, feature := range []string{"diagnosticMode", "volumePermissions", "metrics", "startupProbe"} {
		if b.is(feature+".enabled", false) {
			b.drop(feature)
		}
	}
}

// bitnamiVariables maps the variables of Bitnami's image to the values that set them.
var bitnamiVariables = map[string]string{
	"ZOO_TICK_TIME": "tickTime", "ZOO_INIT_LIMIT": "initLimit", "ZOO_SYNC_LIMIT": "syncLimit",
	"ZOO_PRE_ALLOC_SIZE": "preAllocSize", "ZOO_SNAPCOUNT": "snapCount", "ZOO_MAX_SESSION_TIMEOUT": "maxSessionTimeout",
	"ZOO_MAX_CNXNS": "maxCnxns", "ZOO_MAX_CLIENT_CNXNS": "maxClientCnxns", "ZOO_4LW_COMMANDS_WHITELIST": "fourlwCommandsWhitelist",
	"ZOO_AUTOPURGE_INTERVAL": "autopurge.purgeInterval", "ZOO_AUTOPURGE_RETAIN_COUNT": "autopurge.snapRetainCount",
	"ZOO_HEAP_SIZE": "heapSize", "ZOO_LOG_LEVEL": "logLevel", "ZOO_DATA_LOG_DIR": "dataLogDir",
	"ZOO_ENABLE_AUTH": "auth.client.enabled", "ZOO_ENABLE_QUORUM_AUTH": "auth.quorum.enabled",
	"ZOO_TLS_CLIENT_ENABLE": "tls.client.enabled", "ZOO_TLS_CLIENT_AUTH": "tls.client.auth", "ZOO_TLS_QUORUM_ENABLE": "tls.quorum.enabled",
}

// override replaces a value by the variable that overrides it in the container, and reports whether it did.
func (b bitnami) override(variable corev1.EnvVar) bool {
	path := bitnamiVariables[variable.Name]
	if path == "" || variable.ValueFrom != nil {
		return false
	}
	fields, keys := b.fields, strings.Split(path, ".")
	for _, key := range keys[:len(keys)-1] {
		child, isMapping := fields[key].(map[string]any)
		if !isMapping {
			child = map[string]any{}
			fields[key] = child
		}
		fields = child
	}
	fields[keys[len(keys)-1]] = variable.Value
	return true
}

// zooCfg takes the properties. A custom zoo.cfg replaces the one that the image would generate.
func (b bitnami) zooCfg() {
	paths := map[string]string{whitelistKey: "fourlwCommandsWhitelist", "quorumListenOnAllIPs": "listenOnAllIPs"}
	for _, key := range []string{
		"tickTime", "initLimit", "syncLimit", "preAllocSize", "snapCount", "maxCnxns", "maxClientCnxns", "maxSessionTimeout",
		"autopurge.snapRetainCount", "autopurge.purgeInterval",
	} {
		paths[key] = key
	}
	custom := b.first("configuration", "config")
	text := b.text(custom)
	for _, key := range slices.Sorted(maps.Keys(paths)) {
		if text == "" {
			b.property(paths[key], key)
		} else if b.text(paths[key]) != "" {
			b.t.omit(b.name(paths[key]), "The chart ignores it, because "+custom+" replaces zoo.cfg.")
		}
	}
	properties, err := zkconfig.Parse(text)
	if err != nil {
		b.t.fail(b.name(custom), err.Error())
	}
	for _, p := range properties {
		if server, err := zkconfig.ParseServer(p.Key, p.Value); err == nil {
			b.t.readPlaintext(server)
		}
		if p.Key != "dataDir" && p.Key != "dataLogDir" { // the chart's volumes decide
			b.t.addProperty(p.Key, setting{strings.TrimSpace(p.Value), b.name(custom) + ": " + p.Key})
		}
	}
	if text != "" {
		b.t.setDefault("tickTime", "3000") // the server's default
	} else {
		b.t.setDefault("clientPort", fmt.Sprint(v1alpha1.ClientPort))
	}
}

// security takes TLS and SASL, as the properties that the image derives from them.
func (b bitnami) security() {
	if on := b.enabled("tls.quorum", "tls.quorum.enabled", "service.tls.quorum_enable"); on != "" {
		b.t.properties["sslQuorum"] = setting{"true", on}
	}
	if on := b.enabled("auth.quorum", "auth.quorum.enabled"); on != "" {
		b.t.properties["quorum.auth.enableSasl"] = setting{"true", on}
	}
	if on := b.enabled("auth.client", "auth.client.enabled", "auth.enabled"); on != "" {
		b.t.properties["authProvider.sasl"] = setting{saslProvider, on}
	}
	if !b.flag("allowAnonymousLogin", true) {
		b.t.omit(b.name("allowAnonymousLogin"), "It does not make ZooKeeper reject anonymous clients. To reject them, set spec.authentication.requireAnyOf.")
	}
	plainPort := b.first("service.ports.client", "service.port")
	b.t.checkPort(b.name(plainPort), b.text(plainPort), v1alpha1.ClientPort, "Clients")
	tlsPort := b.text(b.first("service.ports.tls", "service.tlsClientPort", "service.tls.client_port"))
	tlsOnly := b.flag(b.first("service.disableBaseClientPort", "service.tls.disable_base_client_port"), false)
	on := b.enabled("tls.client", "tls.client.enabled", "service.tls.client_enable")
	if on != "" && !b.t.properties["secureClientPort"].isSet() { // otherwise a custom zoo.cfg configures TLS
		b.t.properties["secureClientPort"] = setting{cmp.Or(tlsPort, "3181"), on}
		b.t.properties["ssl.clientAuth"] = setting{cmp.Or(b.text("tls.client.auth"), "none"), b.name("tls.client.auth")}
		b.t.setDefault("clientPort", fmt.Sprint(v1alpha1.ClientPort))
	}
	if tlsOnly {
		b.t.take("clientPort")
		b.t.plaintext = false
	}
}

// enabled returns the name of a switch that is on. If none is, it drops the values of the feature.
func (b bitnami) enabled(feature string, switches ...string) (name string) {
	for _, path := range switches {
		if b.flag(path, false) {
			name = b.name(path)
		}
	}
	if name == "" {
		b.drop(feature)
	}
	return name
}

// heap takes the heap size. The chart's default applies unless it exceeds the memory limit.
func (b bitnami) heap() {
	const defaultMiB = 1024
	limit := b.t.ensemble.Spec.Pod.Resources.Limits.Memory()
	if b.has("heapSize") || limit.IsZero() || limit.Value()>>20 > defaultMiB {
		b.t.heapMiB, b.t.heapOrigin = b.number("heapSize", defaultMiB), b.name("heapSize")
	}
}

var bitnamiReasons = []reason{
	because(`tls\.client|service\.tls\.client_\w+`, clientStoreNote),
	because(`tls\.quorum|service\.tls\.quorum_\w+`, quorumStoreNote),
	because(`auth\.quorum`, quorumSASLNote),
	because(`auth\.(client|clientUser|clientPassword|serverUsers|serverPasswords|existingSecret)|usePasswordFiles`,
		"SASL users come from the Secret in spec.authentication.sasl.usersSecretName."),
	because(`existingConfigmap|extraEnvVars(CM|Secret)`, "The object is not read, and can enable TLS, SASL or TTL znodes. Convert the zoo.cfg of a running server too, and compare."),
	because(`image|global\.(imageRegistry|security)`, imageNote),
	because(`(liveness|readiness|startup)Probe|custom\w+Probe`, probesNote),
	because(`sidecars|initContainers|command|args|lifecycleHooks|diagnosticMode|tls\.resources\w*`, containersNote),
	because(`volumePermissions`, "The fsGroup of spec.pod.securityContext makes the volumes writable."),
	because(`containerSecurityContext|global\.compatibility`, "The container's security context is fixed. Set the user in spec.pod.securityContext."),
	because(`pdb|podDisruptionBudget`, budgetNote),
	because(`updateStrategy|rollingUpdatePartition|podManagementPolicy|revisionHistoryLimit|terminationGracePeriodSeconds|minReadySeconds`, lifecycleNote),
	because(`metrics`, metricsNote),
	because(`clusterDomain`, domainNote),
	because(`nameOverride|fullnameOverride`, "Set the name of the ensemble with --name. It must differ from the source's name."),
	because(`persistence\.(dataLogDir\.)?(existingClaim|selector)`, volumeNote),
	because(`containerPorts|\w*[cC]ontainerPort|service\.(ports|\w+Port|extraPorts|nodePorts)`, "The ensemble's ports are fixed."),
	because(`service\.(sessionAffinity\w*|clusterIP|loadBalancer\w+|externalTrafficPolicy|publishNotReadyAddresses|headless)`, "See spec.services for what can be set."),
	because(`networkPolicy`, "The operator maintains a NetworkPolicy. Restrict clients with spec.network.clients."),
	because(`serviceAccount|automountServiceAccountToken`, "The operator creates no ServiceAccount and mounts no token."),
	because(`persistentVolumeClaimRetentionPolicy`, "Use spec.storage.retention."),
	because(`zooServers`, "spec.replicas determines the members."),
	because(`extraDeploy|kubeVersion|enableServiceLinks|dnsPolicy|podAffinityPreset|global\.\w+`, "The ensemble has no equivalent."),
}
