package migrate

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"reflect"
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"

	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

const (
	stateSuffix = "-migration"
	stateKey    = "state.json"
)

// state is the source as it was, and the decisions that no other object shows. It is in a ConfigMap without an owner,
// because a rollback needs it after the ensemble is deleted.
type state struct {
	Ensemble types.UID           `json:"ensemble"`
	Source   string              `json:"source"`
	Set      *appsv1.StatefulSet `json:"statefulSet,omitempty"`
	// Services are the client Services and the headless one.
	Services []corev1.Service `json:"services,omitempty"`
	Clients  []clientService  `json:"clients,omitempty"`

	// Headless names the Service of the Hosts. Ports maps the source's client ports to the names of the members' ports.
	Headless string           `json:"headless,omitempty"`
	Hosts    []string         `json:"hosts,omitempty"`
	Ports    map[int32]string `json:"ports,omitempty"`

	Phase phase `json:"phase,omitempty"`
}

type phase string

const (
	phaseAccepted    phase = "Accepted"    // clients may write to an offline copy
	phaseRollingBack phase = "RollingBack" // of an offline migration
	phaseDiscarding  phase = "Discarding"  // the source has taken over again
)

// readState ignores the state of an earlier ensemble with the same name.
func (f *facts) readState(ctx context.Context, c *kube.Cluster) error {
	configMap := &corev1.ConfigMap{}
	if exists, err := c.GetIfExists(ctx, f.namespace, f.name+stateSuffix, configMap); !exists {
		return err
	}
	var s state
	if err := json.Unmarshal([]byte(configMap.Data[stateKey]), &s); err != nil {
		return fmt.Errorf("configmap/%s has no valid %s; restore it, or use another name for a new ensemble: %w", configMap.Name, stateKey, err)
	}
	f.stateMap = configMap
	if s.Source == f.source && (f.ensemble == nil || f.ensemble.UID == s.Ensemble) {
		f.state = s
	}
	return nil
}

// currentState adds to the state what it lacks of the running source.
func (f *facts) currentState() state {
	s := f.state
	if f.set != nil && revision(f.set) != revision(s.Set) {
		s.Set = &appsv1.StatefulSet{ObjectMeta: f.set.ObjectMeta, Spec: f.set.Spec}
		s.Set.ManagedFields = nil
	}
	if f.state.Set == nil && s.Headless == "" {
		s.Headless, s.Hosts, s.Ports = f.sourceNames()
		if slices.ContainsFunc(f.otherPods, func(pod corev1.Pod) bool { return pod.Spec.Subdomain == s.Headless }) {
			s.Hosts = nil // aliases would remove the names of those Pods
		}
	}
	s.Source, s.Clients = f.source, f.knownClients()
	for _, service := range f.keptServices(s) {
		if named(s.Services, service.Name) == nil {
			service.ManagedFields = nil
			s.Services = append(slices.Clip(s.Services), service)
		}
	}
	return s
}

// sourceNames returns the source's headless Service, the host names below it, and their client ports.
func (f *facts) sourceNames() (headless string, hosts []string, ports map[int32]string) {
	switch {
	case len(f.pods) > 0:
		return f.pods[0].Spec.Subdomain, f.podNames(), f.clientPorts()
	case f.set == nil:
		return "", nil, nil
	}
	first := cmp.Or(f.set.Spec.Ordinals, &appsv1.StatefulSetOrdinals{}).Start
	for i := range f.record.Replicas {
		hosts = append(hosts, fmt.Sprintf("%s-%d", f.source, first+i))
	}
	return f.set.Spec.ServiceName, hosts, f.recordedPorts()
}

func (f *facts) saveState(done string, s state) write {
	s.Ensemble, s.Source = f.ensemble.UID, f.source
	text, _ := json.Marshal(s) // cannot fail for this type
	content := map[string]string{stateKey: string(text)}
	if f.stateMap == nil {
		return write{done, create(&corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: f.namespace, Name: f.name + stateSuffix}, Data: content})}
	}
	return write{done, edit(f.stateMap, func(c *corev1.ConfigMap) { c.Data = content })}
}

func (f *facts) enter(p phase) []write {
	s := f.state
	if s.Phase == p {
		return nil
	}
	s.Phase = p
	return []write{f.saveState(fmt.Sprintf("recorded the phase %s in configmap/%s%s", p, f.name, stateSuffix), s)}
}

// prepare returns the step that must precede every change to the source.
func (f *facts) prepare() []step {
	s, where := f.currentState(), "the source's StatefulSet and Services in configmap/"+f.name+stateSuffix
	var writes []write
	if !reflect.DeepEqual(s, f.state) {
		writes = []write{f.saveState("saved "+where, s)}
	}
	return f.act("Save "+where+", protect the Services from pruning and from their owners, and request host aliases:",
		action{name: "prepare", writes: slices.Concat(writes, f.protectServices(s))})
}

// prepareLate is [facts.prepare] for a source that was stopped without that step.
func (f *facts) prepareLate() []step {
	if f.set == nil || f.handedOver() || f.state.Set != nil && len(f.protectServices(f.state)) == 0 {
		return nil
	}
	steps := f.prepare()
	if f.accepted() { // otherwise accept-copy waits for the aliases
		steps[0].action.verify = awaitAliases
	}
	return steps
}
