package migrate

import (
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"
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

// knownClients returns the recorded client Services, and those that the inspection has found since.
func (f *facts) knownClients() []clientService {
	var known []clientService
	for _, s := range slices.Concat(f.state.Clients, f.findClientServices(), f.record.Services) {
		if !slices.ContainsFunc(known, func(other clientService) bool { return other.Name == s.Name }) {
			known = append(known, s)
		}
	}
	return known
}

// clientServices returns the existing client Services that lead to the source, and those that lead to the members.
func (f *facts) clientServices() (pending, moved []clientService) {
	for _, s := range f.knownClients() {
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

// pointService replaces the selector and the ports of a Service. A new Service would get another ClusterIP.
func (f *facts) pointService(s clientService, target string) write {
	return write{fmt.Sprintf("pointed service/%s at %s", s.Name, target), edit(named(f.services, s.Name), func(service *corev1.Service) {
		service.Spec.Selector, service.Spec.Ports, service.Spec.PublishNotReadyAddresses = s.Selector, s.Ports, s.PublishesNotReady
	})}
}

// moveClients returns the step that points the client Services at the members.
func (f *facts) moveClients() []step {
	pending, _ := f.clientServices()
	writes := make([]write, 0, len(pending))
	for _, s := range pending {
		var ports []corev1.ServicePort
		for _, port := range s.Ports {
			if target, ok := s.Targets[port.Port]; ok {
				port.TargetPort = intstr.FromString(target)
				ports = append(ports, port)
			}
		}
		s.Selector, s.Ports, s.PublishesNotReady = workload.EnsembleSelector(f.name), ports, false
		writes = append(writes, f.pointService(s, "the members"))
	}
	return f.act("Point the old Service at the members. It keeps its name and ClusterIP:", action{name: "move-clients", check: f.checkEgress, writes: writes})
}

// moveClientsBack is the inverse of [facts.moveClients].
func (f *facts) moveClientsBack(services []clientService) []write {
	writes := make([]write, 0, len(services))
	for _, s := range services {
		writes = append(writes, f.pointService(s, "the source"))
	}
	return writes
}

// moveClientsAhead points Services at the source before it gets the votes back. A leader that
// a reconfig removes accepts clients for up to one tickTime, but commits nothing. Its followers reject clients at
// first, so a Service that selected the members would send every reconnecting client to that leader.
func (f *facts) moveClientsAhead(services []clientService) []write {
	writes := make([]write, 0, len(services))
	for _, s := range services {
		s.PublishesNotReady = true // servers may fail their readiness probe while they have no vote
		writes = append(writes, f.pointService(s, "the source, including Pods that are not ready"))
	}
	return writes
}

// changedServices returns the client Services that a rollback has yet to restore.
func (f *facts) changedServices() []clientService {
	pending, moved := f.clientServices()
	return append(moved, slices.DeleteFunc(pending, func(s clientService) bool {
		spec := &named(f.services, s.Name).Spec
		return spec.PublishNotReadyAddresses == s.PublishesNotReady && spec.Selector[v1alpha1.LabelEnsemble] == ""
	})...)
}
