package e2e

import (
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"time"

	"github.com/onsi/ginkgo/v2"
	"github.com/prometheus/common/model"
	"sigs.k8s.io/yaml"
)

// alertHorizon is how far the current state is extrapolated. It exceeds the pending period of all but informational alerts.
const alertHorizon = 45 * time.Minute

// alertFilter excludes disk alerts, because kind's volumes share the host's disk with other programs.
const alertFilter = `alertname!~"ZooKeeperVolumeFilling|ZooKeeperDiskPressure"`

// ExpectAlerts checks that exactly the wanted alerts have fired since from, or would fire if the current state persisted. To
// avoid waiting, promtool evaluates the rules on the scraped data with the last samples repeated.
func (p *Prometheus) ExpectAlerts(ctx context.Context, from time.Time, want ...string) {
	ginkgo.GinkgoHelper()
	// Prometheus marks a deleted Pod as stale only after two more intervals. Before that, a failed last scrape would be extrapolated.
	p.Await(ctx, "Prometheus has scraped the operator and every member again, and knows no other", fmt.Sprintf(
		`sum(up{ensemble="$ensemble"}) == %d and count(up{ensemble="$ensemble"}) == %[1]d and `+
			`count(zookeeper_ensemble_info{namespace="$namespace"}) and min(timestamp(up)) > %[2]d`,
		len(p.ensemble.pods(ctx)), time.Now().Unix()+1))
	now := time.Now().Truncate(time.Millisecond)
	from = now.Add(-now.Sub(from).Truncate(scrapeInterval)) // so that the last sample is that of now

	for series, failures := range p.ensemble.cluster.metrics(ctx, p.namespace, prometheusPod, "9090") {
		if strings.HasPrefix(series, "prometheus_rule_evaluation_failures_total") && failures > 0 {
			ginkgo.Fail("Prometheus could not evaluate a rule: " + series)
		}
	}
	fired := p.alerts(ctx, "firing", from, now)
	if slices.ContainsFunc(fired, func(alert string) bool { return !slices.Contains(want, alert) }) {
		ginkgo.Fail(fmt.Sprintf("Prometheus fired %v, want %v", fired, want))
	}
	p.replay(ctx, from, now, want)
	ginkgo.AddReportEntry("alerts", fmt.Sprintf("pending %v, fired %v, within %s more %v", p.alerts(ctx, "pending", from, now), fired, alertHorizon, want))
}

// alerts returns the ensemble's and the operator's alerts that were in a state during a time range.
func (p *Prometheus) alerts(ctx context.Context, state string, from, to time.Time) (names []string) {
	for _, series := range p.between(ctx, fmt.Sprintf(`count by (alertname) (ALERTS{%s, alertstate=%q, namespace=~"$namespace|", ensemble=~"$ensemble|"})`, alertFilter, state), from, to) {
		names = append(names, string(series.Metric[model.AlertNameLabel]))
	}
	return names
}

// replay uses promtool to check which alerts fire during a time range and the following alertHorizon.
func (p *Prometheus) replay(ctx context.Context, from, to time.Time, want []string) {
	ginkgo.GinkgoHelper()
	var input, alerts []map[string]any
	for _, selector := range []string{`{__name__=~"up|zookeeper_.+", namespace="$namespace", ensemble="$ensemble"}`, `controller_runtime_active_workers`} {
		for _, series := range p.between(ctx, selector, from, to) {
			input = append(input, map[string]any{"series": series.Metric.String(), "values": extrapolate(series, from, to)})
		}
	}
	for _, alert := range want {
		alerts = append(alerts, map[string]any{"labels": fmt.Sprintf("{alertname=%q}", alert), "value": 1})
	}
	length := (to.Sub(from) + alertHorizon).String()
	text := got(yaml.Marshal(map[string]any{
		"rule_files":          []string{chartFile("alerts.yaml")},
		"evaluation_interval": scrapeInterval.String(),
		"tests": []map[string]any{{"interval": scrapeInterval.String(), "input_series": input, "promql_expr_test": []map[string]any{{
			"expr":      `max by (alertname) (max_over_time(ALERTS{` + alertFilter + `, alertstate="firing"}[` + length + `]))`,
			"eval_time": length, "exp_samples": alerts,
		}}}},
	}))
	file := filepath.Join(ginkgo.GinkgoT().TempDir(), "replay.yaml")
	must(os.WriteFile(file, text, 0o600))
	if out, err := exec.CommandContext(ctx, tool(ctx, "promtool"), "test", "rules", file).CombinedOutput(); err != nil {
		ginkgo.Fail(fmt.Sprintf("other alerts would fire: %v\n%s", err, out))
	}
}

// extrapolate formats a series for promtool, repeating its last value for alertHorizon.
func extrapolate(series *model.SampleStream, from, to time.Time) string {
	name := string(series.Metric[model.MetricNameLabel])
	values := slices.Repeat([]string{"stale"}, int(to.Sub(from)/scrapeInterval)+1)
	for _, sample := range series.Values {
		if strings.HasSuffix(name, "_timestamp_seconds") || strings.HasSuffix(name, "_time_seconds") {
			sample.Value -= model.SampleValue(from.Unix()) // promtool's clock begins at 0
		}
		values[sample.Timestamp.Time().Sub(from).Round(scrapeInterval)/scrapeInterval] = sample.Value.String()
	}
	return strings.Join(values, " ") + strings.Repeat(" "+values[len(values)-1], int(alertHorizon/scrapeInterval))
}
