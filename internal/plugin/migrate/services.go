package migrate

import (
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/util/intstr"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// clientService is a Service through which clients reach the source, as it was before the migration.
type clientService struct {
	Name     string               `json:"name"`
	Selector map[string]string    `json:"selector"`
	Ports    []corev1.ServicePort `json:"ports"`
	// Targets maps each client port of the Service to the name of the members' port.
	Targets map[int32]string `json:"targets"`
	// PublishesNotReady is spec.publishNotReadyAddresses.
	PublishesNotReady bool `json:"publishesNotReady,omitempty"`
}

// findClientServices returns the Services that lead to the client port of the inspected servers. Headless
// Services are left alone, because they hold the source's quorum addresses.
func (f *facts) findClientServices() []clientService {
	if len(f.servers) == 0 || f.servers[0].err != nil {
		return nil
	}
	s := &f.servers[0]
	var found []clientService
	for i := range f.services {
		service := &f.services[i]
		if service.Spec.ClusterIP == corev1.ClusterIPNone || len(f.selected(selectorOf(service))) == 0 {
			continue
		}
		targets := map[int32]string{}
		for _, port := range service.Spec.Ports {
			switch target := s.resolvePort(port.TargetPort); target {
			case 0:
			case s.settings.ClientPort:
				targets[port.Port] = "client"
			case s.settings.SecureClientPort:
				targets[port.Port] = "client-tls"
			}
		}
		if len(targets) > 0 {
			found = append(found, clientService{
				Name: service.Name, Selector: service.Spec.Selector, Ports: service.Spec.Ports, Targets: targets,
				PublishesNotReady: service.Spec.PublishNotReadyAddresses,
			})
		}
	}
	return found
}

// clientServices returns the existing client Services that lead to the source, and those that lead to the members.
func (f *facts) clientServices() (pending, moved []clientService) {
	known := f.findClientServices()
	for _, recorded := range f.record.Services {
		if !slices.ContainsFunc(known, func(s clientService) bool { return s.Name == recorded.Name }) {
			known = append(known, recorded)
		}
	}
	for _, s := range known {
		switch current := named(f.services, s.Name); {
		case current == nil:
		case selects(selectorOf(current), f.memberLabels()):
			moved = append(moved, s)
		default:
			pending = append(pending, s)
		}
	}
	return pending, moved
}

// patchService returns the command that replaces the selector and the ports of a Service. A merge patch would
// keep the old selector's labels, and a new Service would get another ClusterIP.
func (f *facts) patchService(s clientService) string {
	selectorJSON, _ := json.Marshal(s.Selector) // cannot fail for these types
	portsJSON, _ := json.Marshal(s.Ports)
	publish := ""
	if f.publishingDiffers(s) {
		publish = fmt.Sprintf(`,{"op":"add","path":"/spec/publishNotReadyAddresses","value":%t}`, s.PublishesNotReady)
	}
	return f.kubectl("patch", "service", s.Name, "--type=json", "-p",
		fmt.Sprintf(`[{"op":"replace","path":"/spec/selector","value":%s},{"op":"replace","path":"/spec/ports","value":%s}%s]`, selectorJSON, portsJSON, publish))
}

func (f *facts) publishingDiffers(s clientService) bool {
	return named(f.services, s.Name).Spec.PublishNotReadyAddresses != s.PublishesNotReady
}

// moveClients returns the step that points Services at the members.
func (f *facts) moveClients(services []clientService) []step {
	commands := make([]string, 0, len(services))
	for _, s := range services {
		var ports []corev1.ServicePort
		for _, port := range s.Ports {
			if target, ok := s.Targets[port.Port]; ok {
				port.TargetPort = intstr.FromString(target)
				ports = append(ports, port)
			}
		}
		s.Selector, s.Ports, s.PublishesNotReady = workload.EnsembleSelector(f.name), ports, false
		commands = append(commands, f.patchService(s))
	}
	return stepIf("Point the old Service at the members. It keeps its name and ClusterIP. If no client needs it, you can delete it instead:", commands)
}

// moveClientsBack returns the inverse of [facts.moveClients].
func (f *facts) moveClientsBack(services []clientService) []step {
	commands := make([]string, 0, len(services))
	for _, s := range services {
		commands = append(commands, f.patchService(s))
	}
	return stepIf("Restore the old Service, so that it leads to the source:", commands)
}

// moveClientsAhead returns the step that points Services at the source before it gets the votes back. A leader that
// a reconfig removes accepts clients for up to one tickTime, but commits nothing. Its followers reject clients at
// first, so a Service that selected the members would send every reconnecting client to that leader.
func (f *facts) moveClientsAhead(services []clientService) []step {
	// A Pod that was created after the cutover may belong to a second ensemble.
	unusable := func(pod corev1.Pod) bool {
		return pod.DeletionTimestamp != nil || !pod.CreationTimestamp.Before(&f.formedAt)
	}
	if f.set != nil || len(f.pods) < int(f.record.Replicas) || slices.ContainsFunc(f.pods, unusable) {
		return nil
	}
	stillRuns := f.kubectl("wait", f.object(), forReason(v1alpha1.ConditionMigrated, v1alpha1.ReasonSourceRunning), "--timeout=1m")
	commands := make([]string, 0, len(services))
	for _, s := range services {
		s.PublishesNotReady = true // servers may fail their readiness probe while they have no vote
		commands = append(commands, chain(stillRuns, f.patchService(s)))
	}
	return stepIf("Point the old Service at the source first, which shortens the pause in writes:", commands)
}

// changedServices returns the client Services that a rollback has yet to restore.
func (f *facts) changedServices() []clientService {
	pending, moved := f.clientServices()
	return append(moved, slices.DeleteFunc(pending, func(s clientService) bool { return !f.publishingDiffers(s) })...)
}

// publishAddresses returns the step that keeps the source's host names in DNS. Servers may fail their
// readiness probe once they have no vote, and a rollback needs their names.
func (f *facts) publishAddresses() []step {
	if len(f.pods) == 0 {
		return nil
	}
	headless := named(f.services, f.pods[0].Spec.Subdomain)
	if headless == nil || headless.Spec.PublishNotReadyAddresses {
		return nil
	}
	return []step{{
		"Keep the source's host names in DNS while its Pods are not ready:",
		[]string{f.kubectl("patch", "service", headless.Name, "--type=merge", "-p", `{"spec":{"publishNotReadyAddresses":true}}`)},
	}}
}

// releaseServices returns the step that keeps Services from being deleted with the source's custom resource.
func (f *facts) releaseServices(services []clientService) []step {
	var commands []string
	for _, s := range services {
		if len(named(f.services, s.Name).OwnerReferences) > 0 {
			commands = append(commands, f.kubectl("patch", "service", s.Name, "--type=merge", "-p", `{"metadata":{"ownerReferences":null}}`))
		}
	}
	return stepIf("Keep the old Service from being deleted with its owner:", commands)
}

// ownerNotes warns of what uninstalling the source would delete.
func (f *facts) ownerNotes(services []clientService) []string {
	var notes []string
	for _, s := range services {
		if service := named(f.services, s.Name); service.Annotations["meta.helm.sh/release-name"] != "" && service.Annotations["helm.sh/resource-policy"] != "keep" {
			notes = append(notes, fmt.Sprintf("helm uninstall would delete service/%s. Before you begin, upgrade the release %s with the annotation "+
				"helm.sh/resource-policy: keep on that Service.", s.Name, service.Annotations["meta.helm.sh/release-name"]))
		}
	}
	if owner := metav1.GetControllerOf(f.set); owner != nil {
		notes = append(notes, fmt.Sprintf("Deleting the %s %s may delete the source's PVCs. Check its reclaim policy first.", owner.Kind, owner.Name))
	}
	if len(services) == 0 {
		notes = append(notes, fmt.Sprintf("No Service with a ClusterIP leads to the source's client port, so every client must be changed to use port %d of service/%s.", v1alpha1.ClientPort, f.name))
	}
	return notes
}
