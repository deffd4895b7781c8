package ensemble

import (
	"context"
	"fmt"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
)

// +kubebuilder:rbac:groups="",resources=podtemplates,verbs=create

// The first Kubernetes versions with a behavior that the operator must work around on older versions.
const (
	validatesPodTemplates kube.Version = 34 // in a StatefulSet
	hasPreferSameZone     kube.Version = 34
)

// dryRunPodTemplate validates the Pod template of a StatefulSet on an API server that would store it
// unchecked. A rolling update would otherwise delete a member whose new Pod cannot be created.
func (r *observerT) dryRunPodTemplate(ctx context.Context, set setOf) error {
	if !r.Settings.Kubernetes.Before(validatesPodTemplates) {
		return nil
	}
	template, err := workload.PodTemplateOf(set.wanted)
	if err != nil {
		return err
	}
	return r.Create(ctx, template, client.DryRunAll)
}

// notValidatedWarning returns the warning for a Pod template that is rolled out although its dry run failed.
func notValidatedWarning(set string, cause error) string {
	return fmt.Sprintf("The Pod template of StatefulSet %s was not validated, so an invalid one stops the rolling update with one member down. "+
		"Fix: Let the operator create podtemplates as a dry run; its current chart does. Cause: %v", set, cause)
}
