package convert

import (
	"cmp"
	"errors"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// Pravega converts the JSON of one ZookeeperCluster of Pravega's operator. Fields that have Pravega's default
// get no note. The ensemble has the resource's namespace and name, even if that is too long for an ensemble.
// spec.version is [NewestVersion] unless the image's tag has a version of ZooKeeper. The caller applies [PravegaHeapMiB].
func Pravega(resource []byte) (*v1alpha1.ZooKeeperEnsemble, []Note, error) {
	t := newTranslation("zk", NewestVersion)
	t.literal, t.tagIsRequest = true, true
	v, err := t.parseValues(resource)
	if err != nil {
		return nil, nil, fmt.Errorf("parse the ZookeeperCluster: %w", err)
	}
	if v.has("spec") && v.child("spec").fields == nil {
		return nil, nil, errors.New("spec is not a mapping")
	}
	name := v.text("metadata.name")
	t.secretPrefix, t.ensemble.Namespace = name, v.text("metadata.namespace")
	readPravega(v.child("spec"), name)
	t.repelling = nil // the ensemble is the resource's servers, and does not run beside them
	if t.heap.Default {
		t.heapOrigin = ""
	}
	if err := t.finish(); err != nil {
		return nil, nil, err
	}
	for i := range t.notes {
		t.notes[i].Text = strings.Replace(t.notes[i].Text, asOption, asVariable, 1)
	}
	t.ensemble.Name = name
	return t.ensemble, t.notes, nil
}

// dropPravegaDefaults removes the fields without an equivalent that have the value which Pravega fills in.
func dropPravegaDefaults(v values, name string) {
	v.dropIf("replicas", "0")
	v.dropIf("image.repository", "pravega/zookeeper", "docker.io/pravega/zookeeper")
	v.dropIf("maxUnavailableReplicas", "0", "1")
	v.dropIf("kubernetesClusterDomain", "cluster.local")
	v.dropIf("triggerRollingRestart", "false")
	v.dropIf("adminServerService.external", "false")
	v.dropIf("pod.terminationGracePeriodSeconds", "0", "30")
	v.dropIf("persistence.spec.volumeMode", "Filesystem")
	v.dropIf("persistence.spec.resources.requests.storage", "0")
	for _, path := range []string{"labels.app", "labels.release", "pod.labels.app", "pod.labels.release"} {
		v.dropIf(path, name)
	}
	for _, probe := range []values{v.at("probes.readinessProbe"), v.at("probes.livenessProbe")} {
		probe.dropIf("initialDelaySeconds", "10")
		probe.dropIf("periodSeconds", "10")
		probe.dropIf("timeoutSeconds", "10")
		probe.dropIf("failureThreshold", "3")
		probe.dropIf("successThreshold", "0", "1")
	}
}

func pravegaVersion(v values) {
	key, tag := v.name("image.tag"), v.text("image.tag")
	if version, isRelease := ParsePravegaTag(tag); !isRelease {
		v.t.setVersion(key, cmp.Or(version, tag))
	}
}

// readPravega reads the spec of Pravega's ZookeeperCluster, with the defaults of that operator.
func readPravega(v values, name string) {
	const defaultReplicas, adminPort = 3, 8080
	t := v.t
	dropPravegaDefaults(v, name)
	t.setReplicas(v.name("replicas"), int(v.number("replicas", defaultReplicas)))
	pravegaVersion(v)
	v.pullPolicy("image.pullPolicy")
	pravegaConfig(v.child("config"))
	items(v, "ports", func(key string, port corev1.ContainerPort) {
		fixed := map[string]int32{"client": v1alpha1.ClientPort, "quorum": v1alpha1.QuorumPort, "leader-election": v1alpha1.ElectionPort, "metrics": v1alpha1.MetricsPort}
		switch want, known := fixed[port.Name]; {
		case port.Name == "admin-server" && port.ContainerPort == adminPort:
		case !known:
			t.omit(key+" ("+port.Name+")", "Members have no such port.")
		case port.Name == "client":
			t.checkPort(key, fmt.Sprint(port.ContainerPort), want, "Clients")
		default:
			t.checkPort(key, fmt.Sprint(port.ContainerPort), want, "Members")
		}
	})
	pravegaStorage(v)
	pravegaPod(v, name)
	carryMap(v, "clientService.annotations", clientAnnotations)
	carryMap(v, "headlessService.annotations", headlessAnnotations)
	v.omitRest(pravegaReasons)
}

// pravegaConfig takes the properties. Pravega's operator writes additionalConfig first and then all its own
// properties, so these take precedence even if they have their defaults.
func pravegaConfig(config values) {
	t := config.t
	renamed := map[string]string{"autoPurgeSnapRetainCount": "autopurge.snapRetainCount", "autoPurgePurgeInterval": "autopurge.purgeInterval"}
	for _, field := range config.keys() {
		config.dropIf(field, "0") // Pravega's operator takes 0 for unset
	}
	tick, _ := strconv.Atoi(config.look("tickTime")) // a malformed value gets a note later
	tick = cmp.Or(tick, 2000)
	own := map[string]string{
		"initLimit": "10", "syncLimit": "2", "snapCount": "10000", "autopurge.purgeInterval": "1", whitelistKey: "cons,envi,conf,crst,srvr,stat,mntr,ruok",
	}
	t.implied = map[string]string{
		"tickTime": "2000", "globalOutstandingLimit": "1000", "preAllocSize": "65536", "commitLogCount": "500", "snapSizeLimitInKb": "4194304",
		"maxCnxns": "0", "maxClientCnxns": "60", "minSessionTimeout": strconv.Itoa(2 * tick), "maxSessionTimeout": strconv.Itoa(20 * tick),
		"autopurge.snapRetainCount": "3", "quorumListenOnAllIPs": "false", "metricsProvider.exportJvmInfo": "true", "skipACL": "yes",
	}
	for _, field := range config.keys() {
		if key := cmp.Or(renamed[field], field); own[key]+t.implied[key] != "" {
			config.property(field, key)
		}
	}
	for key, value := range own {
		t.setDefault(key, value)
	}
	additional := config.child("additionalConfig")
	for _, key := range additional.keys() {
		if effective := cmp.Or(t.properties[key].value, t.implied[key]); effective == "" {
			additional.property(key, key)
		} else if additional.text(key) != effective {
			t.omit(additional.name(key), "It has no effect, because Pravega's operator overrides it with "+effective+".")
		}
	}
	t.setDefault("clientPort", fmt.Sprint(v1alpha1.ClientPort)) // its server lines always have one
	t.note("skipACL (set by Pravega's operator)", explanation("skipACL"))
}

func pravegaStorage(v values) {
	if strings.EqualFold(v.text("storageType"), "ephemeral") {
		v.t.omit(v.name("storageType"), volumeNote)
	}
	const sizePath = "persistence.spec.resources.requests.storage"
	size := v.quantity(sizePath, "20Gi")
	v.t.set(v.name(sizePath), func(s *spec) { s.Storage.Data.Size = size })
	if v.peek("persistence.spec.storageClassName") == "" {
		v.t.ensemble.Spec.Storage.Data.StorageClassName = new("")
	}
	carry(v, "persistence.spec.storageClassName", func(s *spec, class string) { s.Storage.Data.StorageClassName = &class })
	carry(v, "persistence.spec.volumeAttributesClassName", func(s *spec, class string) { s.Storage.Data.VolumeAttributesClassName = class })
	carry(v, "persistence.reclaimPolicy", func(s *spec, r v1alpha1.Retention) { s.Storage.Retention = r })
	carryMap(v, "persistence.annotations", dataAnnotations)
	v.accessModes("persistence.spec.accessModes")
}

func pravegaPod(v values, name string) {
	pod := v.child("pod")
	pods := sourcePods{name: name, exact: true, labels: map[string]string{}}
	pods.add(v.child("labels"), pod.child("labels"))
	pods.labels["app"], pods.labels["kind"], pods.labels["release"] = name, "ZookeeperMember", cmp.Or(pod.look("labels.release"), name)
	for _, labels := range []values{v.child("labels"), pod.child("labels")} {
		for _, key := range []string{"app", "release", "kind"} {
			if labels.text(key) != "" {
				v.t.omit(labels.name(key), "Pravega's operator selects its own Pods by such labels, and must not select members.")
			}
		}
	}
	carryLabels(v, "labels")
	carryLabels(pod, "labels")
	carryMap(pod, "annotations", podAnnotations)
	pod.podSettings(pods)
	pod.podIdentity()
	v.t.addVariables(pod.variables("env"))
	if v.t.heapOrigin == "" {
		v.t.setHeap(pod.name("resources"), Heap{MiB: PravegaHeapMiB, Default: true})
	}
	v.volumes("volumes", "volumeMounts")
}

var pravegaReasons = []reason{
	because(`config\.\w+`, "Pravega's operator has no such field, and ignores it."),
	because(`image`, imageNote),
	because(`probes`, probesNote),
	because(`containers|initContainers`, containersNote),
	because(`adminServerService`, adminServerNote),
	because(`maxUnavailableReplicas`, budgetNote),
	because(`pod\.terminationGracePeriodSeconds`, lifecycleNote),
	because(`triggerRollingRestart`, "Use kubectl zk restart."),
	because(`kubernetesClusterDomain`, domainNote),
	because(`domainName`, "Set the annotation of external-dns in spec.services.headless.annotations."),
	because(`ephemeral|persistence\.spec\.(selector|volumeName|dataSource\w*)`, volumeNote),
}
