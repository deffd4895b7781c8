package kube

import (
	"context"
	"fmt"
	"reflect"
	"slices"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/labels"
	"k8s.io/apimachinery/pkg/util/intstr"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/internal/kubernetes/policylabels"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/treecompare"
)

// admit creates the policies that let the job reach the servers. It ignores errors, because the existing
// policies may admit the job anyway, and the job reports if they do not.
func (j *comparisonJob) admit(ctx context.Context) {
	var existing networkingv1.NetworkPolicyList
	_ = j.cluster.List(ctx, &existing, client.InNamespace(j.pod.Namespace))
	for _, policy := range j.policies(existing.Items) {
		_ = j.cluster.Create(ctx, &policy)
	}
}

// removeUnusedPolicies deletes the policies of this job, and of those whose Pod is gone.
func (j *comparisonJob) removeUnusedPolicies(ctx context.Context) {
	var policies networkingv1.NetworkPolicyList
	_ = j.cluster.List(ctx, &policies, client.InNamespace(j.pod.Namespace), client.HasLabels{treecompare.JobLabel})
	for i := range policies.Items {
		pod := comparisonPrefix + policies.Items[i].Labels[treecompare.JobLabel]
		exists, err := j.cluster.GetIfExists(ctx, j.pod.Namespace, pod, &corev1.Pod{})
		if gone := err == nil && !exists; gone || pod == j.pod.Name {
			_ = j.cluster.Delete(ctx, &policies.Items[i])
		}
	}
}

func (j *comparisonJob) selector() *metav1.LabelSelector {
	return &metav1.LabelSelector{MatchLabels: map[string]string{treecompare.JobLabel: j.pod.Labels[treecompare.JobLabel]}}
}

// policies select only Pods that are already isolated, because the first policy to select a Pod would block its clients.
// For the same reason, each is owned by the isolating policy, which it must not outlast if this command is killed.
func (j *comparisonJob) policies(existing []networkingv1.NetworkPolicy) (added []networkingv1.NetworkPolicy) {
	add := func(owner *networkingv1.NetworkPolicy, spec networkingv1.NetworkPolicySpec) {
		if slices.ContainsFunc(added, func(other networkingv1.NetworkPolicy) bool { return reflect.DeepEqual(spec, other.Spec) }) {
			return
		}
		added = append(added, networkingv1.NetworkPolicy{Spec: spec, ObjectMeta: metav1.ObjectMeta{
			Namespace: j.pod.Namespace, Name: fmt.Sprint(j.pod.Name, "-", len(added)), Labels: j.selector().MatchLabels,
			OwnerReferences: []metav1.OwnerReference{{APIVersion: networkingv1.SchemeGroupVersion.String(), Kind: "NetworkPolicy", Name: owner.Name, UID: owner.UID}},
		}})
	}
	for _, server := range j.servers {
		shared, ports := policylabels.Shared(server.pod.Labels), []networkingv1.NetworkPolicyPort{{Port: new(intstr.FromInt32(server.port))}}
		if owner := isolatedBy(existing, server.pod, networkingv1.PolicyTypeIngress); owner != nil {
			isolated := owner.Spec.PodSelector
			isolated.MatchLabels = labels.Merge(isolated.MatchLabels, shared)
			add(owner, networkingv1.NetworkPolicySpec{
				PodSelector: isolated, PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeIngress},
				Ingress: []networkingv1.NetworkPolicyIngressRule{{From: []networkingv1.NetworkPolicyPeer{{PodSelector: j.selector()}}, Ports: ports}},
			})
		}
		if owner := isolatedBy(existing, j.pod, networkingv1.PolicyTypeEgress); owner != nil {
			add(owner, networkingv1.NetworkPolicySpec{
				PodSelector: *j.selector(), PolicyTypes: []networkingv1.PolicyType{networkingv1.PolicyTypeEgress},
				Egress: []networkingv1.NetworkPolicyEgressRule{{To: []networkingv1.NetworkPolicyPeer{{PodSelector: &metav1.LabelSelector{MatchLabels: shared}}}, Ports: ports}},
			})
		}
	}
	return added
}

// isolatedBy returns a lasting policy that restricts one direction of a Pod's traffic, or nil.
func isolatedBy(policies []networkingv1.NetworkPolicy, pod *corev1.Pod, direction networkingv1.PolicyType) *networkingv1.NetworkPolicy {
	for i := range policies {
		spec, temporary := &policies[i].Spec, policies[i].Labels[treecompare.JobLabel] != ""
		selector, err := metav1.LabelSelectorAsSelector(&spec.PodSelector)
		if err == nil && !temporary && slices.Contains(spec.PolicyTypes, direction) && selector.Matches(labels.Set(pod.Labels)) {
			return &policies[i]
		}
	}
	return nil
}
