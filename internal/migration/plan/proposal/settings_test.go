package proposal_test

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/migration/plan/proposal"
)

func TestPlan_CarriesPlacement(t *testing.T) {
	t.Parallel()
	f, servers := bitnami(3), &metav1.LabelSelector{MatchLabels: sourceLabels}
	f.Source.Set.Spec.Template.Annotations = map[string]string{"example.com/team": "data"}
	f.Source.Set.Spec.Template.Spec = corev1.PodSpec{
		Affinity: &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
			{TopologyKey: corev1.LabelHostname, LabelSelector: servers},
			{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: map[string]string{"app": "kafka"}}},
		}}},
		TopologySpreadConstraints: []corev1.TopologySpreadConstraint{{MaxSkew: 1, TopologyKey: "rack", WhenUnsatisfiable: corev1.DoNotSchedule, LabelSelector: servers}},
		ImagePullSecrets:          []corev1.LocalObjectReference{{Name: "registry"}},
		SecurityContext:           &corev1.PodSecurityContext{FSGroup: new(int64(1001))},
	}
	p := proposal.New(f)
	if got := p.Ensemble.Spec.Placement; got.AntiAffinity != v1alpha1.AntiAffinityRequired || len(got.TopologySpreadConstraints) != 1 ||
		len(got.PodAntiAffinity.RequiredDuringSchedulingIgnoredDuringExecution) != 1 {
		t.Errorf("the placement is %+v", got)
	}
	expectOne(t, "notes", []string{strings.Join(p.Notes, " ")}, "securityContext, the annotation example.com/team")
}

func TestPlan_CarriesLabelsThatSelectNothing(t *testing.T) {
	t.Parallel()
	f := bitnami(3)
	template := &f.Source.Set.Spec.Template
	template.Labels = labels.Merge(sourceLabels, labels.Set{"team": "search", "tier": "coordination", "technology": "zookeeper", "helm.sh/chart": "zookeeper-1"})
	template.Spec.Affinity = &corev1.Affinity{PodAntiAffinity: &corev1.PodAntiAffinity{RequiredDuringSchedulingIgnoredDuringExecution: []corev1.PodAffinityTerm{
		{TopologyKey: corev1.LabelHostname, LabelSelector: &metav1.LabelSelector{MatchLabels: labels.Set{"technology": "zookeeper"}}},
	}}}
	for i := range f.Source.Pods {
		f.Source.Pods[i].Labels = template.Labels
	}
	f.Services = append(f.Services, corev1.Service{Spec: corev1.ServiceSpec{Selector: labels.Set{"tier": "coordination"}}})
	p := proposal.New(f)
	if got := labels.Set(p.Ensemble.Spec.Pod.Labels).String(); got != "team=search" {
		t.Errorf("the labels are %s", got)
	}
	expectOne(t, "notes", []string{strings.Join(p.Notes, " ")}, "helm.sh/chart, tier")
}
