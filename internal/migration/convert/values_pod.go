package convert

import (
	"fmt"
	"maps"
	"regexp"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// The reasons that apply to several kinds of source.
const (
	containersNote = "Members run no other containers, commands or hooks."
	probesNote     = "The operator's agent answers the probes."
	imageNote      = "The ensemble runs the official image. For a mirror of it, set the operator's chart value serverRepository, or the ensemble's spec.image."
	budgetNote     = "The operator maintains a PodDisruptionBudget that allows one eviction at a time."
	lifecycleNote  = "The operator controls how members start, stop and update."
	domainNote     = "The cluster domain is a setting of the operator."
	volumeNote     = "Every member gets a new PVC."
)

func podLabels(s *spec) *map[string]string      { return &s.Pod.Labels }
func podAnnotations(s *spec) *map[string]string { return &s.Pod.Annotations }
func nodeSelector(s *spec) *map[string]string   { return &s.Placement.NodeSelector }

func clientAnnotations(s *spec) *map[string]string   { return &s.Services.Client.Annotations }
func headlessAnnotations(s *spec) *map[string]string { return &s.Services.Headless.Annotations }
func dataAnnotations(s *spec) *map[string]string     { return &s.Storage.Data.Annotations }

// podSettings takes the settings that sources name as the Pod spec does.
func (v values) podSettings(pods sourcePods) {
	carry(v, "resources", func(s *spec, r corev1.ResourceRequirements) { s.Pod.Resources = r })
	carryMap(v, "nodeSelector", nodeSelector)
	carryItems(v, "tolerations", func(s *spec) *[]corev1.Toleration { return &s.Placement.Tolerations })
	carryItems(v, "hostAliases", func(s *spec) *[]corev1.HostAlias { return &s.Pod.HostAliases })
	carry(v, "dnsConfig", func(s *spec, c corev1.PodDNSConfig) { s.Pod.DNSConfig = &c })
	carry(v, "priorityClassName", func(s *spec, name string) { s.Placement.PriorityClassName = name })
	carry(v, "schedulerName", func(s *spec, name string) { s.Placement.SchedulerName = name })
	carry(v, "runtimeClassName", func(s *spec, name string) { s.Pod.RuntimeClassName = name })
	v.spreadConstraints(pods)
	v.at("affinity").affinity(pods)
}

// podIdentity takes the further fields of the Pod spec that operators have, and that charts name differently.
func (v values) podIdentity() {
	v.pullSecrets("imagePullSecrets")
	v.serviceAccount("serviceAccountName")
	carry(v, "securityContext", func(s *spec, c corev1.PodSecurityContext) { s.Pod.SecurityContext = &c })
}

// sourcePort matches the ports for metrics, TLS and the AdminServer that sources have and members do not.
var sourcePort = regexp.MustCompile(`(^|[\s:,"])(9141|9505|3181|2282|8080)($|[\s/,"}])`)

// scrapeValue returns the value of an annotation, adapted to the members' metrics endpoint.
func (t *translation) scrapeValue(name, key, value string) string {
	endpoint := map[string]string{"prometheus.io/port": fmt.Sprint(v1alpha1.MetricsPort), "prometheus.io/path": "/metrics", "prometheus.io/scheme": "http"}
	if want := endpoint[key]; want != "" && want != value {
		t.note(name, "The value is "+want+" instead of "+value+". "+metricsNote)
		return want
	}
	if port := sourcePort.FindStringSubmatch(value); port != nil {
		t.note(name, "It is copied, but members have no port "+port[2]+". "+metricsNote)
	}
	return value
}

// volumes takes additional volumes and their mounts.
func (v values) volumes(volumesPath, mountsPath string) {
	sources := map[string]corev1.VolumeSource{}
	items(v, volumesPath, func(_ string, volume corev1.Volume) { sources[volume.Name] = volume.VolumeSource })
	unmounted := maps.Clone(sources)
	items(v, mountsPath, func(name string, mount corev1.VolumeMount) {
		delete(unmounted, mount.Name)
		from := sources[mount.Name]
		volume := v1alpha1.PodVolume{
			Name: mount.Name, MountPath: mount.MountPath,
			ConfigMap: from.ConfigMap, Secret: from.Secret, Projected: from.Projected, CSI: from.CSI, EmptyDir: from.EmptyDir,
		}
		if volume == (v1alpha1.PodVolume{Name: mount.Name, MountPath: mount.MountPath}) || mount.SubPath+mount.SubPathExpr != "" {
			v.t.omit(name, "spec.pod.volumes supports configMap, secret, projected, csi and emptyDir, without subPath.")
			return
		}
		v.t.set(name, func(s *spec) { s.Pod.Volumes = append(s.Pod.Volumes, volume) })
	})
	for _, name := range slices.Sorted(maps.Keys(unmounted)) {
		v.t.omit(v.name(volumesPath)+" ("+name+")", "The server's container does not mount it.")
	}
}

// pullSecrets takes a list of names, or of objects with a name.
func (v values) pullSecrets(path string) {
	list, _ := v.peek(path).([]any)
	for i, item := range list {
		if name, isName := item.(string); isName {
			list[i] = map[string]any{"name": name}
		}
	}
	items(v, path, func(name string, secret corev1.LocalObjectReference) {
		if !slices.Contains(v.t.ensemble.Spec.Pod.ImagePullSecrets, secret) {
			v.t.set(name, func(s *spec) { s.Pod.ImagePullSecrets = append(s.Pod.ImagePullSecrets, secret) })
		}
	})
}

func (v values) pullPolicy(path string) {
	carry(v, path, func(s *spec, policy corev1.PullPolicy) { s.Pod.ImagePullPolicy = policy })
}

// serviceAccount takes the name of a ServiceAccount, which the source may own.
func (v values) serviceAccount(path string) {
	if name := v.text(path); name != "" && name != "default" && v.t.set(v.name(path), func(s *spec) { s.Pod.ServiceAccountName = name }) {
		v.t.note(v.name(path), "The operator does not create the ServiceAccount. Keep it when you uninstall the source.")
	}
}

// quantity takes a quantity, or returns the source's default.
func (v values) quantity(path, otherwise string) resource.Quantity {
	if size, ok := take[resource.Quantity](v, path); ok {
		return size
	}
	return resource.MustParse(otherwise)
}

// accessModes takes the access modes of the PVCs.
func (v values) accessModes(path string) {
	items(v, path, func(name string, mode v1alpha1.AccessMode) {
		if mode != v1alpha1.AccessModeReadWriteOnce {
			v.t.set(name, func(s *spec) { eachVolume(s, func(volume *v1alpha1.Volume) { volume.AccessMode = mode }) })
		}
	})
}

func eachVolume(s *spec, change func(*v1alpha1.Volume)) {
	change(&s.Storage.Data)
	if s.Storage.Log != nil {
		change(s.Storage.Log)
	}
}

// logLevel takes the level of the root logger, or of a named one.
func (v values) logLevel(path, logger string) {
	level := v1alpha1.LogLevel(strings.ToUpper(v.text(path)))
	if level == "" {
		return
	}
	if slices.Contains([]v1alpha1.LogLevel{"FATAL", "OFF", "NONE"}, level) {
		v.t.note(v.name(path), "The level is ERROR instead of "+string(level)+", which spec.logging does not have.")
		level = "ERROR"
	}
	v.t.set(v.name(path), func(s *spec) {
		if logger == "" {
			s.Logging.Level = level
			return
		}
		s.Logging.Loggers = append(slices.DeleteFunc(s.Logging.Loggers, func(l v1alpha1.Logger) bool { return l.Name == logger }), v1alpha1.Logger{Name: logger, Level: level})
	})
}
