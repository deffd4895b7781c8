package convert

import (
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
)

// stackable holds the role "servers" and its role groups. The ensemble has one configuration for all voters,
// and takes that of the largest group.
type stackable struct {
	role, group values
	name        string
}

// readStackable reads the spec of Stackable's ZookeeperCluster, with the defaults of that operator.
func readStackable(v values, name string) {
	t := v.t
	version := v.first("image.productVersion", "version")
	t.setVersion(v.name(version), v.text(version))
	v.pullPolicy("image.pullPolicy")
	v.pullSecrets("image.pullSecrets")
	s := stackable{role: v.child("servers"), name: name}
	groups := s.role.child("roleGroups")
	var total, largest int32
	for _, key := range groups.keys() {
		replicas := groups.child(key).number("replicas", 1)
		if total += replicas; replicas > largest {
			s.group, largest = groups.child(key), replicas
		}
	}
	t.setReplicas(s.role.name("roleGroups"), int(total))
	if largest == 0 {
		return
	}
	if total > largest {
		t.note(s.role.name("roleGroups"), "All groups become one set of voters, with the settings of "+strings.TrimSuffix(s.group.prefix, ".")+" and consecutive IDs.")
	}
	stackableSecurity(v)
	s.zooCfg()
	s.resources()
	s.overrides()
	s.logging()
	for _, path := range []string{"clusterConfig.listenerClass", "servers.roleConfig.listenerClass"} {
		if class := v.text(path); class != "" && class != "cluster-internal" {
			t.omit(v.name(path), exposureNote)
		}
	}
	for _, path := range []string{"clusterOperation.stopped", "clusterOperation.reconciliationPaused"} {
		if v.is(path, false) {
			v.drop(path)
		}
	}
	for _, key := range groups.keys() {
		if other := groups.child(key); other.prefix != s.group.prefix {
			other.omitRest([]reason{because(`\w+\..+`, "All voters have the settings of the largest role group.")})
			groups.drop(key)
		}
	}
	v.omitRest(stackableReasons)
}

// stackableSecurity sets the properties that Stackable's operator derives. It always encrypts the quorum, and
// serves TLS and plaintext on one port unless serverSecretClass is null.
func stackableSecurity(v values) {
	const serverClass = "clusterConfig.tls.serverSecretClass"
	t := v.t
	t.properties["sslQuorum"] = setting{"true", v.name("clusterConfig.tls.quorumSecretClass")}
	isNull := func(path string) bool {
		parent, key := v.locate(path)
		value, present := parent.fields[key]
		return present && value == nil
	}
	authentication := v.first("clusterConfig.authentication", "config.clientAuthentication")
	auth := setting{"none", v.name(authentication)}
	if v.has(authentication) {
		auth.value = "need"
		v.drop(authentication)
	} else if isNull(serverClass) || isNull("clusterConfig.tls") || isNull("config.tls") {
		return
	}
	t.properties["client.portUnification"], t.properties["ssl.clientAuth"] = setting{"true", v.name(serverClass)}, auth
	t.properties["clientPort"] = setting{"2282", v.name(serverClass)}
	v.drop(serverClass)
}

// pick returns where a setting takes effect: in the group if it is set there, and otherwise in the role.
func (s stackable) pick(path string) (values, string) {
	if s.group.has(path) {
		s.role.drop(path)
		return s.group, path
	}
	return s.role, path
}

func (s stackable) zooCfg() {
	t := s.role.t
	for key, value := range map[string]string{"tickTime": "3000", "initLimit": "5", "syncLimit": "2"} {
		t.setDefault(key, value)
		v, path := s.pick("config." + key)
		v.property(path, key)
	}
	v, path := s.pick("config.myidOffset")
	t.setFirstID(v.name(path), v.number(path, 1))
}

// resources takes the resources and the volume. Stackable's operator gives the heap 80 percent of the memory.
func (s stackable) resources() {
	t := s.role.t
	list := func(cpuPath, cpuDefault string) corev1.ResourceList {
		v, path := s.pick(cpuPath)
		return corev1.ResourceList{corev1.ResourceCPU: v.quantity(path, cpuDefault)}
	}
	r := corev1.ResourceRequirements{Requests: list("config.resources.cpu.min", "200m"), Limits: list("config.resources.cpu.max", "800m")}
	v, path := s.pick("config.resources.memory.limit")
	memory := v.quantity(path, "512Mi")
	r.Requests[corev1.ResourceMemory], r.Limits[corev1.ResourceMemory] = memory, memory
	if t.set(v.name("config.resources"), func(s *spec) { s.Pod.Resources = r }) {
		t.heapMiB, t.heapOrigin = int32(memory.Value()>>20*80/100), v.name(path)
	}
	v, path = s.pick("config.resources.storage.data.capacity")
	size := v.quantity(path, "1Gi")
	t.set(v.name(path), func(s *spec) { s.Storage.Data.Size = size })
	v, path = s.pick("config.resources.storage.data.storageClass")
	carry(v, path, func(s *spec, class string) { s.Storage.Data.StorageClassName = &class })
}

// overrides takes the settings in which the group adds to the role.
func (s stackable) overrides() {
	for _, v := range []values{s.role, s.group} {
		v.child("configOverrides").child("zoo.cfg").properties()
		carryMap(v, "config.affinity.nodeSelector", nodeSelector)
		carryMap(v, "podOverrides.metadata.labels", podLabels)
		carryMap(v, "podOverrides.metadata.annotations", podAnnotations)
		v.at("podOverrides.spec").podSettings(s.name)
		v.at("config.affinity").affinity(s.name)
		flags, _ := take[[]string](v, "jvmArgumentOverrides.add")
		v.t.addFlags(v.name("jvmArgumentOverrides.add"), flags)
	}
	for _, name := range slices.Compact(slices.Sorted(slices.Values(append(s.role.child("envOverrides").keys(), s.group.child("envOverrides").keys()...)))) {
		v, path := s.pick("envOverrides." + name)
		v.t.addVariable(v.name("envOverrides"), corev1.EnvVar{Name: name, Value: v.text(path)})
	}
}

func (s stackable) logging() {
	for _, v := range []values{s.role, s.group} {
		if v.is("config.logging.enableVectorAgent", false) {
			v.drop("config.logging.enableVectorAgent")
		}
		container := v.at("config.logging.containers.zookeeper")
		loggers := container.child("loggers")
		if level, _ := container.peek("console.level").(string); !loggers.has("ROOT") && (level == "WARN" || level == "ERROR") {
			container.logLevel("console.level", "")
		}
		loggers.logLevel("ROOT.level", "")
		for _, name := range loggers.keys() {
			loggers.child(name).logLevel("level", name)
		}
	}
}

// anyGroup matches the path of the role or of one of its groups.
const anyGroup = `servers\.(roleGroups\.[^.]+\.)?`

var stackableReasons = []reason{
	because(`image`, imageNote),
	because(`clusterConfig\.tls\.quorumSecretClass|config\.quorumTlsSecretClass`, quorumStoreNote),
	because(`config\.tls|`+anyGroup+`config\.requestedSecretLifetime`, clientStoreNote),
	because(`clusterOperation`, "Use spec.mode: Stop or Pause."),
	because(`servers\.roleConfig\.podDisruptionBudget`, budgetNote),
	because(anyGroup+`config\.gracefulShutdownTimeout`, lifecycleNote),
	because(`clusterConfig\.vectorAggregatorConfigMapName|`+anyGroup+`config\.logging`, "Members log to standard output, as spec.logging configures. They run no Vector sidecar."),
	because(anyGroup+`podOverrides\.spec\.(containers|initContainers)`, "Containers cannot be added or patched. Use spec.pod for resources, variables and volumes."),
}
