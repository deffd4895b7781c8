package convert

import (
	"cmp"
	"slices"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

const (
	requiredTerms  = "requiredDuringSchedulingIgnoredDuringExecution"
	preferredTerms = "preferredDuringSchedulingIgnoredDuringExecution"
)

// spreadConstraints takes the constraints that count the source's servers. The operator makes them count members.
func (v values) spreadConstraints(pods sourcePods) {
	items(v, "topologySpreadConstraints", func(name string, c corev1.TopologySpreadConstraint) {
		selected := pods.evaluate(c.LabelSelector)
		if c.LabelSelector != nil && !selected.servers && !pods.maySelect(c.LabelSelector) {
			v.t.omit(name, "Its labelSelector does not select the source's servers, and spec.placement.topologySpreadConstraints counts only members.")
			return
		}
		same := selected == selection{servers: true} && len(c.MatchLabelKeys) == 0
		c.LabelSelector, c.MatchLabelKeys = nil, nil
		if v.t.set(name, func(s *spec) {
			s.Placement.TopologySpreadConstraints = append(s.Placement.TopologySpreadConstraints, c)
		}) && !same {
			v.t.note(name, "The constraint counts all voters and no other Pods, which can differ from its labelSelector and matchLabelKeys.")
		}
	})
}

// affinity takes the fields of a Kubernetes Affinity. Members have other labels than the source's servers, so
// terms that select those servers cannot be copied.
func (v values) affinity(pods sourcePods) {
	carry(v, "nodeAffinity", func(s *spec, a corev1.NodeAffinity) { s.Placement.NodeAffinity = &a })
	for _, kind := range []string{"podAffinity", "podAntiAffinity"} {
		anti := kind == "podAntiAffinity"
		items(v.child(kind), preferredTerms, func(name string, term corev1.WeightedPodAffinityTerm) {
			v.t.addTerm(name, affinityTerm{term, anti, false}, pods)
		})
		items(v.child(kind), requiredTerms, func(name string, term corev1.PodAffinityTerm) {
			v.t.addTerm(name, affinityTerm{corev1.WeightedPodAffinityTerm{PodAffinityTerm: term}, anti, true}, pods)
		})
	}
}

// affinityTerm is a term of any of the four lists of Pod affinity and anti-affinity.
type affinityTerm struct {
	corev1.WeightedPodAffinityTerm

	anti, required bool
}

func (a *affinityTerm) addTo(s *spec) {
	var terms *corev1.PodAffinity
	if p := &s.Placement; a.anti {
		p.PodAntiAffinity = cmp.Or(p.PodAntiAffinity, &corev1.PodAntiAffinity{})
		terms = (*corev1.PodAffinity)(p.PodAntiAffinity)
	} else {
		p.PodAffinity = cmp.Or(p.PodAffinity, &corev1.PodAffinity{})
		terms = p.PodAffinity
	}
	if a.required {
		terms.RequiredDuringSchedulingIgnoredDuringExecution = append(terms.RequiredDuringSchedulingIgnoredDuringExecution, a.PodAffinityTerm)
	} else {
		terms.PreferredDuringSchedulingIgnoredDuringExecution = append(terms.PreferredDuringSchedulingIgnoredDuringExecution, a.WeightedPodAffinityTerm)
	}
}

// selectionOf evaluates a term's selector, unless its other fields exclude the source's servers.
func (t *translation) selectionOf(term *corev1.PodAffinityTerm, pods sourcePods) selection {
	namespace := t.ensemble.Namespace
	elsewhere := namespace != "" && len(term.Namespaces) > 0 && term.NamespaceSelector == nil && !slices.Contains(term.Namespaces, namespace)
	if elsewhere || len(term.MismatchLabelKeys) > 0 {
		return selection{others: term.LabelSelector}
	}
	s := pods.evaluate(term.LabelSelector)
	s.assumed = s.assumed || t.spansNamespaces(term)
	return s
}

// spansNamespaces reports whether a term can select Pods outside the source's namespace.
func (t *translation) spansNamespaces(term *corev1.PodAffinityTerm) bool {
	return term.NamespaceSelector != nil || slices.ContainsFunc(term.Namespaces, func(n string) bool { return n != t.ensemble.Namespace })
}

func (t *translation) addTerm(name string, a affinityTerm, pods sourcePods) {
	term := &a.PodAffinityTerm
	selected := t.selectionOf(term, pods)
	if a.anti && a.required && selected.servers {
		t.repelling = append(t.repelling, repellingTerm{name, term.LabelSelector})
	}
	switch {
	case term.LabelSelector == nil:
		t.omit(name, "It has no labelSelector, so it selects no Pods.")
	case selected.servers && !a.anti:
		t.omit(name, "It selects the source's servers, so members would depend on them. Write a term for the members in spec.placement.podAffinity.")
		return
	case selected.servers && t.spread(name, term.TopologyKey, a.required) && (a.required || selected.assumed):
		text := "The term is taken to select the source's servers. In its place, spec.placement keeps only the members of this ensemble apart."
		if t.spansNamespaces(term) {
			text += " To avoid servers in other namespaces too, add a term to spec.placement.podAntiAffinity."
		}
		t.note(name, text)
	}
	if term.LabelSelector = selected.others; selected.others == nil || !t.set(name, a.addTo) {
		return
	}
	text := "The term is copied for the Pods with " + metav1.FormatLabelSelector(term.LabelSelector) + ". "
	if a.anti {
		t.note(name, text+"If the source's servers are among them, members avoid them and can stay Pending. To keep members apart, use spec.placement.antiAffinity: Required.")
	} else {
		t.note(name, text+"Check that such Pods remain when the source is removed.")
	}
}

// spread keeps members apart, and reports whether it can. A preference for nodes is the operator's default, and
// so is one for zones unless there are spread constraints.
func (t *translation) spread(name, topologyKey string, required bool) bool {
	isZone := topologyKey == corev1.LabelTopologyZone || topologyKey == corev1.LabelFailureDomainBetaZone
	switch placement := &t.ensemble.Spec.Placement; {
	case !isZone && topologyKey != corev1.LabelHostname:
		t.omit(name, "Spread members over "+topologyKey+" with spec.placement.topologySpreadConstraints.")
		if required { // servers in different domains were also on different nodes
			t.spread(name, corev1.LabelHostname, true)
		}
		return false
	case required && isZone:
		return t.set(name, func(s *spec) { s.Placement.ZoneSpread = v1alpha1.ZoneSpreadRequired })
	case required:
		return t.set(name, func(s *spec) { s.Placement.AntiAffinity = v1alpha1.AntiAffinityRequired })
	case isZone && placement.ZoneSpread == "" && len(placement.TopologySpreadConstraints) > 0:
		return t.set(name, func(s *spec) { s.Placement.ZoneSpread = v1alpha1.ZoneSpreadPreferred })
	default:
		return true
	}
}
