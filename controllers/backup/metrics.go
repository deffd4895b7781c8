package backup

import (
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// desc describes a metric of an ensemble's backups.
func desc(name, help string, labels ...string) *prometheus.Desc {
	return prometheus.NewDesc("zookeeper_backup_"+name, help, append([]string{"namespace", "ensemble"}, labels...), nil)
}

var (
	problemDesc  = desc("problem", "1 for each reason for which BackedUp is false, and 0 for the others. The condition reports only the most severe.", "reason")
	archivedDesc = desc("archived_timestamp_seconds", "Unix time of the last transaction in the store.")
	lagDesc      = desc("archive_lag_seconds", "Time for which the archive has lagged the leader: 0 if it is current, absent if no leader responds.")
	baseDesc     = desc("last_base_timestamp_seconds", "Unix time when the newest base backup in the store was taken.")
	verifiedDesc = desc("last_verified_timestamp_seconds", "Unix time of the last successful verification of a base backup that is still in the store.")
	errorsDesc   = desc("store_errors_total", "Requests to the store that failed since the archiver started.")
	bytesDesc    = desc("archived_bytes_total", "Bytes that the archiver has stored since it started.")
	gapsDesc     = desc("archive_gaps_total", "Gaps in the archive that the archiver has closed with a base backup since it started.")

	windowDesc       = desc("recovery_window_seconds", "Length of the newest period in which every transaction can be restored.")
	windowStartDesc  = desc("recovery_window_start_timestamp_seconds", "Unix time when the unbroken recovery window starts.")
	windowTargetDesc = desc("recovery_window_target_seconds", "Length below which retention does not shorten the recovery window.")
)

// Descriptions returns the descriptors of all backup metrics.
func Descriptions() []*prometheus.Desc {
	return []*prometheus.Desc{problemDesc, archivedDesc, lagDesc, baseDesc, verifiedDesc, errorsDesc, bytesDesc, gapsDesc, windowDesc, windowStartDesc, windowTargetDesc}
}

// Collector exports the results of the last reconcile of each ensemble with spec.backup. A scrape does not query archivers,
// and a standby operator exports nothing.
type Collector struct {
	Reconciler *Reconciler
}

// Describe implements [prometheus.Collector].
func (Collector) Describe(ch chan<- *prometheus.Desc) {
	for _, d := range Descriptions() {
		ch <- d
	}
}

// Collect implements [prometheus.Collector].
func (c Collector) Collect(ch chan<- prometheus.Metric) {
	for name, last := range c.Reconciler.last.Range {
		key, _ := name.(client.ObjectKey)
		summary, _ := last.(*report)
		summary.collect(func(kind prometheus.ValueType, desc *prometheus.Desc, value float64, labels ...string) {
			ch <- prometheus.MustNewConstMetric(desc, kind, value, append([]string{key.Namespace, key.Name}, labels...)...)
		})
	}
}

func (summary *report) collect(emit func(prometheus.ValueType, *prometheus.Desc, float64, ...string)) {
	timestamp := func(desc *prometheus.Desc, t time.Time) {
		if !t.IsZero() {
			emit(prometheus.GaugeValue, desc, float64(t.Unix()))
		}
	}
	for _, reason := range problemReasons {
		emit(prometheus.GaugeValue, problemDesc, float64(min(1, len(summary.problems[reason]))), reason)
	}
	timestamp(baseDesc, summary.lastBase)
	timestamp(verifiedDesc, summary.verified)
	if s := summary.state; s != nil {
		timestamp(archivedDesc, s.Time)
		emit(prometheus.CounterValue, errorsDesc, float64(s.StoreErrors))
		emit(prometheus.CounterValue, bytesDesc, float64(s.StoredBytes))
		emit(prometheus.CounterValue, gapsDesc, float64(s.Gaps))
		if w := s.Window; w != nil {
			timestamp(windowStartDesc, w.From)
			emit(prometheus.GaugeValue, windowDesc, max(0, w.To.Sub(w.From).Seconds()))
			emit(prometheus.GaugeValue, windowTargetDesc, summary.windowTarget.Seconds())
		}
		if s.LagSeconds != nil {
			emit(prometheus.GaugeValue, lagDesc, float64(*s.LagSeconds))
		}
	}
}
