package ensemble

import (
	"context"
	"fmt"

	"k8s.io/apimachinery/pkg/api/meta"
	"k8s.io/apimachinery/pkg/runtime/schema"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
)

// observeOpenShift determines whether a new ensemble lets OpenShift assign its user and group IDs. The result
// is stored with the ensemble's defaults, so a failed discovery is an error rather than a negative result.
func (r *observerT) observeOpenShift(_ context.Context, seen *observed) error {
	if seen.statefulSet != nil || seen.formation != nil || !workload.NeedsPlatformIDs(seen.ensemble) {
		return nil
	}
	switch _, err := r.RESTMapper().RESTMapping(schema.GroupKind{Group: "security.openshift.io", Kind: "SecurityContextConstraints"}); {
	case err == nil:
		seen.platformDefaults = workload.DefaultPlatformIDs
	case !meta.IsNoMatchError(err):
		return fmt.Errorf("discover the API group security.openshift.io: %w", err)
	}
	return nil
}
