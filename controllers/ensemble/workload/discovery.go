package workload

import (
	"fmt"
	"strings"

	corev1ac "k8s.io/client-go/applyconfigurations/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// discovery builds the ConfigMap with connection settings, whose keys are valid environment variable names. Scaling changes
// only the voter lists.
func discovery(in Input) *corev1ac.ConfigMapApplyConfiguration {
	e := in.Ensemble
	host := fmt.Sprintf("%s.%s.svc", e.Name, e.Namespace)
	client := fmt.Sprintf("%s:%d", host, in.ClientPort())
	data := map[string]string{
		"ZOOKEEPER":              client,
		"ZOOKEEPER_HOSTS":        host,
		"ZOOKEEPER_HOST_PORT":    client,
		"ZOOKEEPER_MEMBERS_FQDN": qualifiedMembers(in, in.ClientPort()),
		"ZOOKEEPER_CLIENT_PORT":  fmt.Sprint(in.ClientPort()),
		"ZOOKEEPER_CHROOT":       "/",
		"ZOOKEEPER_MEMBERS":      ConnectString(e, in.ClientPort()),
	}
	if in.offersTLS() {
		data["ZOOKEEPER_TLS"] = fmt.Sprintf("%s:%d", host, v1alpha1.SecurePort)
		data["ZOOKEEPER_TLS_MEMBERS"] = ConnectString(e, v1alpha1.SecurePort)
		data["ZOOKEEPER_TLS_MEMBERS_FQDN"] = qualifiedMembers(in, v1alpha1.SecurePort)
	}
	return corev1ac.ConfigMap(DiscoveryName(e.Name), e.Namespace).
		WithLabels(Labels(e.Name)).
		WithOwnerReferences(ownerReference(e)).
		WithData(data)
}

// qualifiedMembers names the voters exactly as their server lines do. Solr compares the two as text.
func qualifiedMembers(in Input, port int32) string {
	hosts := make([]string, 0, in.Ensemble.Spec.Replicas)
	for ordinal := range in.Ensemble.Spec.Replicas {
		hosts = append(hosts, fmt.Sprintf("%s.%s:%d", PodName(in.Ensemble.Name, ordinal), HostSuffix(in), port))
	}
	return strings.Join(hosts, ",")
}
