// Package mesh knows the Pod labels and annotations by which Istio and Linkerd enroll a Pod.
package mesh

import (
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// Keys that enroll a Pod in a mesh or opt it out.
const (
	IstioInject   = "sidecar.istio.io/inject"
	IstioMode     = "istio.io/dataplane-mode"
	LinkerdInject = "linkerd.io/inject"
	istioRevision = "istio.io/rev"
)

const ambient = "ambient"

// AmbientPort is the port through which Istio's ambient mode tunnels all traffic to a Pod.
const AmbientPort = 15008

// AmbientProbeSources returns the addresses from which kubelet probes arrive in ambient mode.
func AmbientProbeSources() []string {
	return []string{"169.254.7.127/32", "fd16:9254:7127:1337:ffff:ffff:ffff:ffff/128"}
}

// Only returns those labels or annotations that belong to a mesh.
func Only(all map[string]string) map[string]string {
	kept := maps.Clone(all)
	maps.DeleteFunc(kept, func(key, _ string) bool { return !inDomain(key, "istio.io") && !inDomain(key, "linkerd.io") })
	return kept
}

// IsAmbient reports whether a spec enrolls its Pods in Istio's ambient mode.
func IsAmbient(pod *v1alpha1.PodTemplate) bool {
	if mode, set := pod.Labels[IstioMode]; set {
		return mode == ambient
	}
	return pod.ServiceMesh == v1alpha1.ServiceMeshAmbient
}

// HasProxy reports whether a running Pod has a mesh's sidecar, or is redirected to Istio's node proxy.
func HasProxy(pod *corev1.Pod) bool {
	isProxy := func(c corev1.Container) bool { return c.Name == "istio-proxy" || c.Name == "linkerd-proxy" }
	return pod.Annotations["ambient.istio.io/redirection"] == "enabled" || slices.ContainsFunc(slices.Concat(pod.Spec.InitContainers, pod.Spec.Containers), isProxy)
}

// Metadata returns the labels and annotations for spec.pod.serviceMesh. It leaves out each key
// that the spec sets itself. An empty serviceMesh opts out of every mesh except one
// whose sidecar the spec configures.
func Metadata(pod *v1alpha1.PodTemplate) (labels, annotations map[string]string) {
	labels, annotations = map[string]string{}, map[string]string{}
	own := slices.AppendSeq(slices.Collect(maps.Keys(pod.Labels)), maps.Keys(pod.Annotations))
	// Istio also reads its key as an annotation, which a label would override.
	add := func(to map[string]string, key, value string, configured func(string) bool) {
		sidecar := pod.ServiceMesh == v1alpha1.ServiceMeshSidecar || (pod.ServiceMesh == "" && slices.ContainsFunc(own, configured))
		if !sidecar && !slices.Contains(own, key) {
			to[key] = value
		}
	}
	add(labels, IstioInject, "false", configuresIstio)
	add(annotations, LinkerdInject, "disabled", func(key string) bool { return inDomain(key, "linkerd.io") })
	if _, set := pod.Labels[IstioMode]; !set {
		labels[IstioMode] = "none"
		if IsAmbient(pod) {
			labels[IstioMode] = ambient
		}
	}
	return labels, annotations
}

// OptsOutByDefault reports whether a spec opts out of every mesh only because it has no mesh settings.
func OptsOutByDefault(pod *v1alpha1.PodTemplate) bool {
	labels, annotations := Metadata(pod)
	return pod.ServiceMesh == "" && labels[IstioInject] != "" && labels[IstioMode] != "" && annotations[LinkerdInject] != ""
}

func configuresIstio(key string) bool {
	return key == istioRevision || inDomain(key, "sidecar.istio.io") || inDomain(key, "proxy.istio.io")
}

// inDomain reports whether the prefix of a key is a domain or one of its subdomains.
func inDomain(key, domain string) bool {
	prefix, _, qualified := strings.Cut(key, "/")
	return qualified && strings.HasSuffix("."+prefix, "."+domain)
}
