package workload

import (
	"maps"
	"slices"
	"strings"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// Annotations of a volume claim that list the keys which came from the spec. Only these keys are
// ever removed: Kubernetes and other controllers keep theirs on the same claim.
const (
	addedLabelsAnnotation      = "zkensemble.dev/added-labels"
	addedAnnotationsAnnotation = "zkensemble.dev/added-annotations"
)

// SetClaimMetadata gives a claim of a volume, data or log, the labels and annotations of the spec,
// and removes those of an earlier spec. The StatefulSet cannot do that: its templates never change.
func SetClaimMetadata(e *v1alpha1.ZooKeeperEnsemble, volume string, claim *metav1.ObjectMeta) {
	replace := func(list string, has, wants map[string]string, set func(*metav1.ObjectMeta, string, string)) {
		for key := range strings.SplitSeq(claim.Annotations[list], ",") {
			if !strings.HasPrefix(key, v1alpha1.GroupVersion.Group+"/") && key != managedByLabel { // anybody may have edited the list
				delete(has, key)
			}
		}
		delete(claim.Annotations, list)
		for key, value := range wants {
			set(claim, key, value)
		}
		if len(wants) > 0 {
			metav1.SetMetaDataAnnotation(claim, list, strings.Join(slices.Sorted(maps.Keys(wants)), ","))
		}
	}
	spec := specOfVolume(e, volume)
	replace(addedLabelsAnnotation, claim.Labels, spec.Labels, metav1.SetMetaDataLabel)
	replace(addedAnnotationsAnnotation, claim.Annotations, spec.Annotations, metav1.SetMetaDataAnnotation)
}
