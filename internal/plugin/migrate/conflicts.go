package migrate

import (
	"fmt"
	"maps"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// memberLabels returns the labels of the ensemble's voters.
func (f *facts) memberLabels() map[string]string {
	set := workload.Labels(f.name)
	maps.Copy(set, workload.Selector(f.name))
	return set
}

// selects reports whether a selector matches labels. A nil selector matches nothing.
func selects(selector *metav1.LabelSelector, set map[string]string) bool {
	parsed, err := metav1.LabelSelectorAsSelector(selector)
	return err == nil && parsed.Matches(labels.Set(set))
}

// selectorOf returns the selector of a Service, where an empty one matches nothing.
func selectorOf(service *corev1.Service) *metav1.LabelSelector {
	if len(service.Spec.Selector) == 0 {
		return nil
	}
	return &metav1.LabelSelector{MatchLabels: service.Spec.Selector}
}

// selected returns the names of the source's Pods that a selector matches.
func (f *facts) selected(selector *metav1.LabelSelector) []string {
	var names []string
	for i := range f.pods {
		if selects(selector, f.pods[i].Labels) {
			names = append(names, f.pods[i].Name)
		}
	}
	return names
}

// takenNames returns the objects that have a name that the ensemble needs.
func (f *facts) takenNames() []string {
	var taken []string
	add := func(exists bool, kind, name string) {
		if exists {
			taken = append(taken, kind+"/"+name)
		}
	}
	for _, name := range []string{f.name, workload.ObserversName(f.name)} {
		add(named(f.sets, name) != nil, "statefulset", name)
		add(named(f.budgets, name) != nil, "poddisruptionbudget", name)
	}
	for _, name := range []string{f.name, workload.ServersServiceName(f.name)} {
		add(named(f.services, name) != nil, "service", name)
	}
	add(named(f.policies, f.name) != nil, "networkpolicy", f.name)
	for _, name := range f.configMaps {
		add(true, "configmap", name)
	}
	for i := range f.claims {
		_, needed := workload.ParseClaimName(f.name, f.claims[i].Name)
		add(needed, "persistentvolumeclaim", f.claims[i].Name)
	}
	return taken
}

func (f *facts) nameConflicts() []string {
	taken := f.takenNames()
	if len(taken) == 0 {
		return nil
	}
	return []string{fmt.Sprintf("The ensemble needs the names of %s. Use another name than %s, or delete these objects if they are left from an abandoned migration.",
		strings.Join(taken, ", "), f.name)}
}

// selectorConflicts reports the source's selectors that would also match the members.
func (f *facts) selectorConflicts() []string {
	var problems []string
	add := func(object string, selector *metav1.LabelSelector, fix string) {
		if selects(selector, f.memberLabels()) && len(f.selected(selector)) > 0 {
			problems = append(problems, fmt.Sprintf("The selector of %s (%s) would also match the members. %s.", object, metav1.FormatLabelSelector(selector), fix))
		}
	}
	const narrow = "Add a label to it that only the source's Pods have"
	add("statefulset/"+f.source, f.set.Spec.Selector, "Recreate the StatefulSet with a more specific selector, or "+manualCopy)
	for i := range f.services {
		add("service/"+f.services[i].Name, selectorOf(&f.services[i]), narrow)
	}
	for i := range f.budgets {
		add("poddisruptionbudget/"+f.budgets[i].Name, f.budgets[i].Spec.Selector, narrow)
	}
	return problems
}
