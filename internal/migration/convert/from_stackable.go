package convert

import (
	"slices"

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
	active := s.takeGroups(groups)
	if len(active) == 0 {
		return
	}
	s.group = active[0]
	zones := takeZones(active)
	s.checkGroups(active)
	stackableSecurity(v)
	s.zooCfg()
	s.resources()
	s.pod()
	if zones != nil {
		t.spreadOver(groups.path(), zones)
	}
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

// takeGroups sets the number of voters, and returns the groups that have any. The first is the largest.
func (s stackable) takeGroups(groups values) (active []values) {
	var total, largest int32
	for _, key := range groups.keys() {
		group := groups.child(key)
		replicas := group.number("replicas", 1)
		if total += replicas; replicas > largest {
			active, largest = slices.Insert(active, 0, group), replicas
		} else if replicas > 0 {
			active = append(active, group)
		}
	}
	s.role.t.setReplicas(groups.path(), int(total))
	if len(active) > 1 {
		s.role.t.note(groups.path(), "All groups become one set of voters, with the settings of "+active[0].path()+" and consecutive IDs.")
	}
	return active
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
	for _, key := range []string{"tickTime", "initLimit", "syncLimit"} {
		v, path := s.pick("config." + key)
		v.property(path, key)
	}
	s.role.child("configOverrides").child("zoo.cfg").properties()
	s.group.child("configOverrides").child("zoo.cfg").properties()
	for key, value := range map[string]string{"tickTime": "3000", "initLimit": "5", "syncLimit": "2"} {
		t.setDefault(key, value)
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
		t.setHeap(v.name(path), Heap{MiB: int32(memory.Value() >> 20 * 80 / 100)})
	}
	v, path = s.pick("config.resources.storage.data.capacity")
	size := v.quantity(path, "1Gi")
	t.set(v.name(path), func(s *spec) { s.Storage.Data.Size = size })
	v, path = s.pick("config.resources.storage.data.storageClass")
	carry(v, path, func(s *spec, class string) { s.Storage.Data.StorageClassName = &class })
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
}
