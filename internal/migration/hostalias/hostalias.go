// Package hostalias defines how a headless Service asks the operator to point host names below it, such as
// old-0.old-headless, at the members of an ensemble.
//
// A Service with the [Label] and the annotations gets one ClusterIP Service per host, and an EndpointSlice with their
// addresses. DNS ignores these endpoints until the Service has the [Selector], so a source can still use the names.
package hostalias

import (
	"cmp"
	"fmt"
	"maps"
	"slices"
	"strconv"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	discoveryv1 "k8s.io/api/discovery/v1"
	"k8s.io/apimachinery/pkg/util/validation"
)

const (
	// Label names the ensemble, in the Service's namespace.
	Label = "zkensemble.dev/alias-of"
	// AnnotationHosts lists the host names in the order of the members, such as "old-0,old-1,old-2".
	AnnotationHosts = "zkensemble.dev/alias-hosts"
	// AnnotationPorts maps the ports that clients dial to those of the members. It defaults to [DefaultPorts].
	AnnotationPorts = "zkensemble.dev/alias-ports"
	// DefaultPorts keeps the members' own port numbers.
	DefaultPorts = "2181=client,2281=client-tls"

	// AnnotationTrial asks for only [TrialHost], with an address that is reserved for documentation. It shows whether
	// the cluster's DNS can serve aliases, even before the ensemble has data.
	AnnotationTrial = "zkensemble.dev/alias-trial"
	// TrialHost is the name that [AnnotationTrial] asks for.
	TrialHost = "trial"

	// AnnotationSwitched holds the time at which the plugin last changed the selector, in RFC 3339.
	AnnotationSwitched = "zkensemble.dev/migration-switched"
	// CacheLifetime covers the 30 seconds for which the cluster DNS keeps an address, and those of a JVM after it.
	CacheLifetime = 65 * time.Second

	// maxHosts limits the ClusterIPs that one Service can use.
	maxHosts = 64
)

// Request is what a Service asks for.
type Request struct {
	Ensemble string
	Hosts    []string
	// Ports maps a port that clients dial to "client" or "client-tls".
	Ports map[int32]string
}

// Annotations returns the annotations that state the request.
func (r Request) Annotations() map[string]string {
	annotations := map[string]string{AnnotationHosts: strings.Join(r.Hosts, ",")}
	pairs := make([]string, 0, len(r.Ports))
	for _, port := range slices.Sorted(maps.Keys(r.Ports)) {
		pairs = append(pairs, fmt.Sprintf("%d=%s", port, r.Ports[port]))
	}
	if len(pairs) > 0 {
		annotations[AnnotationPorts] = strings.Join(pairs, ",")
	}
	return annotations
}

// Parse reads the request of a Service that has the [Label].
func Parse(service *corev1.Service) (Request, error) {
	r := Request{Ensemble: service.Labels[Label], Ports: map[int32]string{}}
	if service.Spec.ClusterIP != corev1.ClusterIPNone {
		return r, fmt.Errorf("only a headless Service has host names; remove the label %s", Label)
	}
	for host := range strings.SplitSeq(service.Annotations[AnnotationHosts], ",") {
		host = strings.TrimSpace(host)
		if len(validation.IsDNS1123Label(host)) > 0 || slices.Contains(r.Hosts, host) || len(r.Hosts) == maxHosts {
			return r, fmt.Errorf("the annotation %s has %q; list up to %d different names without dots, such as old-0,old-1,old-2", AnnotationHosts, host, maxHosts)
		}
		r.Hosts = append(r.Hosts, host)
	}
	for pair := range strings.SplitSeq(cmp.Or(service.Annotations[AnnotationPorts], DefaultPorts), ",") {
		number, target, _ := strings.Cut(strings.TrimSpace(pair), "=")
		port, err := strconv.ParseUint(number, 10, 16)
		if err != nil || port == 0 || r.Ports[int32(port)] != "" || (target != "client" && target != "client-tls") {
			return r, fmt.Errorf("the annotation %s has %q; list each port once, as in %s", AnnotationPorts, pair, DefaultPorts)
		}
		r.Ports[int32(port)] = target
	}
	return r, nil
}

// Selector returns the selector that activates the aliases. It matches no Pod, so Kubernetes removes the Service's
// earlier endpoints. It would keep them if the selector were removed.
func Selector(ensemble string) map[string]string { return map[string]string{Label: ensemble} }

// Active reports whether a Service has the [Label] and the matching [Selector].
func Active(service *corev1.Service) bool {
	ensemble := service.Labels[Label]
	return ensemble != "" && maps.Equal(service.Spec.Selector, Selector(ensemble))
}

// SliceName returns the name of the EndpointSlice that the operator writes for a Service. It exists once the ensemble
// has its client Service, and only if the operator has the chart value hostAliases.enabled.
func SliceName(service string) string { return service + "-aliases" }

// Addresses returns the ClusterIP of each host name in that EndpointSlice, whether or not it is active.
func Addresses(slice *discoveryv1.EndpointSlice) map[string]string {
	addresses := map[string]string{}
	for _, endpoint := range slice.Endpoints {
		if endpoint.Hostname != nil && len(endpoint.Addresses) > 0 {
			addresses[*endpoint.Hostname] = endpoint.Addresses[0]
		}
	}
	return addresses
}
