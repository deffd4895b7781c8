package metrics

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"k8s.io/apimachinery/pkg/api/meta"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// These metrics were released with the ensemble in the label name, so they have both labels.
var (
	availableDesc = desc("available", "Deprecated: use `zookeeper_ensemble_condition`. "+
		"1 while the condition Available is true, otherwise 0. The label `name` equals `ensemble`.", "name")
	reasonSecondsDesc = desc("reason_seconds", "Deprecated: use `zookeeper_ensemble_condition_timestamp_seconds`. "+
		"Seconds for which the condition Ready has had its status. The label `name` equals `ensemble`.", "name", "reason")
)

// collectDeprecated emits the deprecated metrics of one ensemble.
func (s *scrape) collectDeprecated(e *v1alpha1.ZooKeeperEnsemble) {
	available := meta.IsStatusConditionTrue(e.Status.Conditions, v1alpha1.ConditionAvailable)
	s.send(availableDesc, prometheus.GaugeValue, oneIf(available), e.Namespace, e.Name, e.Name)
	if ready := meta.FindStatusCondition(e.Status.Conditions, v1alpha1.ConditionReady); ready != nil {
		s.send(reasonSecondsDesc, prometheus.GaugeValue, time.Since(ready.LastTransitionTime.Time).Seconds(),
			e.Namespace, e.Name, e.Name, ready.Reason)
	}
}
