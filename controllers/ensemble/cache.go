package ensemble

import (
	"slices"

	appsv1 "k8s.io/api/apps/v1"
	batchv1 "k8s.io/api/batch/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/labels"
	"sigs.k8s.io/controller-runtime/pkg/cache"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// CacheOptions restricts the cache to objects with the operator's label, so that its size does not depend on
// the size of the cluster. All PodDisruptionBudgets are cached: there are few of them, and an unmanaged one
// that selects member Pods also matters.
func CacheOptions() cache.Options {
	ours := cache.ByObject{Label: labels.SelectorFromSet(workload.ManagedLabels())}
	return cache.Options{DefaultTransform: trim, ByObject: map[client.Object]cache.ByObject{
		&appsv1.StatefulSet{}:           ours,
		&appsv1.Deployment{}:            ours,
		&batchv1.Job{}:                  ours,
		&corev1.Service{}:               ours,
		&corev1.ConfigMap{}:             ours,
		&corev1.Pod{}:                   ours,
		&corev1.PersistentVolumeClaim{}: ours,
		&networkingv1.NetworkPolicy{}:   ours,
	}}
}

// trim removes the fields that the reconciler never reads from the cache.
func trim(o any) (any, error) {
	switch o := o.(type) {
	case *corev1.Pod:
		trimPod(o)
	case *corev1.PersistentVolumeClaim:
		o.ManagedFields = nil // only needed before bootstrap, when PVCs are read uncached
	case *v1alpha1.ZooKeeperEnsemble:
		o.ManagedFields = nil
	}
	return o, nil
}

// trimPod removes the Pod fields that the reconciler never reads. Full Pods would account for most of the
// operator's memory. This is safe because the operator never writes a Pod.
func trimPod(pod *corev1.Pod) {
	pod.ManagedFields = nil
	pod.Spec = corev1.PodSpec{
		NodeName: pod.Spec.NodeName, InitContainers: pod.Spec.InitContainers, Containers: pod.Spec.Containers,
		Volumes: only(pod.Spec.Volumes, func(v corev1.Volume) bool { return v.ConfigMap != nil || v.Projected != nil }),
	}
	for _, containers := range [][]corev1.Container{pod.Spec.InitContainers, pod.Spec.Containers} {
		for i, c := range containers {
			ports := only(c.Ports, func(p corev1.ContainerPort) bool { return p.ContainerPort == v1alpha1.ClientPort })
			containers[i] = corev1.Container{
				Name: c.Name, Image: c.Image, Command: c.Command, Ports: ports, Env: only(c.Env, workload.SetsMaxBuffer), Resources: onlyMemory(&c),
			}
		}
	}
	for _, statuses := range [][]corev1.ContainerStatus{pod.Status.InitContainerStatuses, pod.Status.ContainerStatuses} {
		for i := range statuses {
			statuses[i].VolumeMounts, statuses[i].Resources, statuses[i].AllocatedResources = nil, nil, nil
		}
	}
}

// only filters a slice and copies the result, so that the original backing array can be freed.
func only[T any](all []T, keep func(T) bool) []T {
	return slices.Clone(slices.DeleteFunc(all, func(one T) bool { return !keep(one) }))
}

// isSeen reports whether an object has the label that the cache selects on.
func isSeen(o client.Object) bool {
	return labels.SelectorFromSet(workload.ManagedLabels()).Matches(labels.Set(o.GetLabels()))
}
