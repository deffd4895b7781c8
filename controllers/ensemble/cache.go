package ensemble

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// Cached are the kinds of which a cache needs to hold only what bears the operator's label,
// however large the cluster. Of disruption budgets it holds all: they are few, and one that
// is not ours but selects our Pods matters too.
func Cached() map[client.Object]cache.ByObject {
	ours := cache.ByObject{Label: labels.SelectorFromSet(workload.ManagedLabels())}
	return map[client.Object]cache.ByObject{
		&appsv1.StatefulSet{}:           ours,
		&corev1.Service{}:               ours,
		&corev1.ConfigMap{}:             ours,
		&corev1.Pod{}:                   {Label: ours.Label, Transform: trimPod},
		&corev1.PersistentVolumeClaim{}: ours,
		&networkingv1.NetworkPolicy{}:   ours,
	}
}

// trimPod drops the parts of a Pod that no pass reads. Whole Pods would be most of the operator's
// memory. Nothing is lost by it, since the operator never writes a Pod.
func trimPod(o any) (any, error) {
	pod, is := o.(*corev1.Pod)
	if !is {
		return o, nil
	}
	pod.ManagedFields = nil
	pod.Spec = corev1.PodSpec{
		NodeName: pod.Spec.NodeName, InitContainers: pod.Spec.InitContainers, Containers: pod.Spec.Containers,
		Volumes: slices.Clone(slices.DeleteFunc(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.ConfigMap == nil })),
	}
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i, c := range containers {
			containers[i] = corev1.Container{Name: c.Name, Image: c.Image, Command: c.Command}
		}
	}
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			statuses[i].VolumeMounts, statuses[i].Resources, statuses[i].AllocatedResources = nil, nil, nil
		}
	}
	return pod, nil
}

// isSeen reports whether an object bears the label by which a cache holds it.
func isSeen(o client.Object) bool {
	return labels.SelectorFromSet(workload.ManagedLabels()).Matches(labels.Set(o.GetLabels()))
}
