package plugin

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"strings"
	"text/tabwriter"
	"time"

	dto "github.com/prometheus/client_model/go"
	"github.com/prometheus/common/expfmt"
	"github.com/prometheus/common/model"
	"github.com/spf13/cobra"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

func newTopCommand(s streams, connect connector) *cobra.Command {
	watch, interval := false, 2*time.Second
	command := &cobra.Command{
		Use:   "top NAME",
		Short: "Show what the members do at this moment",
		Long: "Show what the members do at this moment: the reads and writes of their clients per second and how long one takes on average, how " +
			"long the transaction log takes to reach the disk, requests that wait, connections, and how full the fullest volume is. " +
			"Rates and times are those of an interval, which the command waits for.",
		Example: "  kubectl zk top zk\n  kubectl zk top zk --watch --interval=10s",
		Args:    cobra.ExactArgs(1),
	}
	command.Flags().BoolVarP(&watch, "watch", "w", false, "go on, until you press Ctrl-C")
	command.Flags().DurationVar(&interval, "interval", interval, "the time that rates are taken over")
	return withCluster(command, connect, func(ctx context.Context, c *cluster, arguments []string) error {
		if interval <= 0 {
			return fmt.Errorf("--interval=%s: write a time above zero, such as 2s", interval)
		}
		before, err := s.sampleLoad(ctx, c, arguments[0])
		if err != nil {
			return err
		}
		if err := sleep(ctx, interval); err != nil {
			return err
		}
		show := func(s streams) error {
			now, err := s.sampleLoad(ctx, c, arguments[0])
			if err != nil {
				return err
			}
			defer func() { before = now }()
			return s.writeLoad(before, now)
		}
		if watch {
			return s.watch(ctx, interval, show)
		}
		return show(s)
	})
}

// loadSample holds the metrics of all members at one time.
type loadSample struct {
	ensemble *v1alpha1.ZooKeeperEnsemble
	at       time.Time
	members  []reply[memberMetrics]
}

func (s streams) sampleLoad(ctx context.Context, c *cluster, name string) (*loadSample, error) {
	e, err := c.getEnsembleWithMembers(ctx, name)
	if err != nil {
		return nil, err
	}
	return &loadSample{e, s.now(), queryMembers(ctx, c, e, v1alpha1.MetricsPort, scrape)}, nil
}

// memberMetrics are the metrics of a member by their names, see docs/reference/metrics.md.
type memberMetrics map[string]*dto.MetricFamily

func scrape(ctx context.Context, addr string) (memberMetrics, error) {
	text, err := metricsText(ctx, addr)
	if err != nil {
		return nil, err
	}
	parser := expfmt.NewTextParser(model.UTF8Validation)
	return parser.TextToMetricFamilies(strings.NewReader(text))
}

// maxResponseBytes limits an HTTP response from a Pod. A member's metrics are a few kilobytes.
const maxResponseBytes = 4 << 20

// httpClient does not follow redirects, so that a member cannot send requests elsewhere.
var httpClient = http.Client{CheckRedirect: func(*http.Request, []*http.Request) error { return http.ErrUseLastResponse }}

// metricsText returns a member's metrics in the Prometheus text format.
func metricsText(ctx context.Context, addr string) (string, error) {
	return httpGet(ctx, "http://"+addr+"/metrics")
}

// httpGet returns the body of a response from a forwarded port.
func httpGet(ctx context.Context, url string) (string, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, http.NoBody)
	if err != nil {
		return "", err
	}
	response, err := httpClient.Do(request)
	if err != nil {
		return "", errNoResponse
	}
	defer func() { _ = response.Body.Close() }()
	if response.StatusCode != http.StatusOK {
		return "", fmt.Errorf("it answers %s", printable(response.Status))
	}
	text, err := io.ReadAll(io.LimitReader(response.Body, maxResponseBytes))
	return string(text), err
}

// number returns the value of a metric without labels, or 0 if it is absent.
func (m memberMetrics) number(name string) float64 {
	for _, metric := range m[name].GetMetric() {
		return metric.GetGauge().GetValue() + metric.GetCounter().GetValue()
	}
	return 0
}

// labelOf is the value of the only label that a metric has.
func labelOf(metric *dto.Metric) string {
	for _, label := range metric.GetLabel() {
		return label.GetValue()
	}
	return ""
}

// state returns the member's state, such as leading or following.
func (m memberMetrics) state() string {
	for _, metric := range m["zookeeper_member_state"].GetMetric() {
		if metric.GetGauge().GetValue() == 1 {
			return printable(labelOf(metric))
		}
	}
	return ""
}

// diskUsage returns the used fraction of the fullest volume.
func (m memberMetrics) diskUsage() (fullest float64) {
	available := map[string]float64{}
	for _, metric := range m["zookeeper_member_volume_available_bytes"].GetMetric() {
		available[labelOf(metric)] = metric.GetGauge().GetValue()
	}
	for _, metric := range m["zookeeper_member_volume_capacity_bytes"].GetMetric() {
		if capacity := metric.GetGauge().GetValue(); capacity > 0 {
			fullest = max(fullest, 1-available[labelOf(metric)]/capacity)
		}
	}
	return fullest
}

// delta returns the increase of a summary's count and sum since an earlier sample. After a server restart
// it counts from zero. Without an earlier sample it returns zero.
func (m memberMetrics) delta(before memberMetrics, name string) (count float64, total time.Duration) {
	if before[name] == nil {
		return 0, 0
	}
	of := func(m memberMetrics) (float64, float64) {
		for _, metric := range m[name].GetMetric() {
			return float64(metric.GetSummary().GetSampleCount()), metric.GetSummary().GetSampleSum()
		}
		return 0, 0
	}
	count, seconds := of(m)
	if earlier, earlierSeconds := of(before); earlier <= count {
		count, seconds = count-earlier, seconds-earlierSeconds
	}
	return count, time.Duration(seconds * float64(time.Second))
}

func (s streams) writeLoad(before, now *loadSample) error {
	interval := now.at.Sub(before.at).Seconds()
	var b strings.Builder
	fmt.Fprintf(&b, "%s   %s\n\n", painter(s.colour).paint(bold, now.ensemble.Namespace+"/"+now.ensemble.Name), now.summary())
	table := tabwriter.NewWriter(&b, 0, 8, 2, ' ', 0)
	fmt.Fprintln(table, "MEMBER\tSTATE\tREAD/S\tTAKES\tWRITE/S\tTAKES\tFSYNC\tQUEUE\tCONNS\tDISK")
	earlier := map[string]memberMetrics{}
	for _, r := range before.members {
		earlier[r.pod] = r.value
	}
	for _, r := range now.members {
		was, m := earlier[r.pod], r.value
		switch {
		case r.err != nil:
			fmt.Fprintf(table, "%s\t-\n", r.pod)
			continue
		case m["zookeeper_server_connections"] == nil: // it is not part of a quorum
			fmt.Fprintf(table, "%s\t%s\t-\t-\t-\t-\t-\t-\t-\t%.0f%%\n", r.pod, m.state(), 100*m.diskUsage())
			continue
		}
		fmt.Fprintf(table, "%s\t%s", r.pod, m.state())
		for _, kind := range []string{"read", "write"} {
			name := "zookeeper_server_" + kind + "_duration_seconds"
			count, total := m.delta(was, name)
			rate := "-"
			if was[name] != nil {
				rate = fmt.Sprintf("%.0f", count/interval)
			}
			fmt.Fprintf(table, "\t%s\t%s", rate, formatMean(count, total))
		}
		fmt.Fprintf(table, "\t%s\t%.0f\t%.0f\t%.0f%%\n", formatMean(m.delta(was, "zookeeper_server_fsync_duration_seconds")),
			m.number("zookeeper_server_outstanding_requests"), m.number("zookeeper_server_connections"), 100*m.diskUsage())
	}
	_ = table.Flush() // a strings.Builder cannot fail
	if _, err := fmt.Fprint(s.out, b.String()); err != nil {
		return err
	}
	return reportFailedMembers(s, now.members)
}

// summary returns the ensemble-wide figures that the leader reports.
func (l *loadSample) summary() string {
	for _, r := range l.members {
		if m := r.value; m["zookeeper_server_synced_followers"] != nil {
			return fmt.Sprintf("%.0f znodes of %s, %.0f sessions, %.0f followers in sync", m.number("zookeeper_server_znodes"),
				byteSize(int64(m.number("zookeeper_server_data_bytes"))), m.number("zookeeper_server_sessions"), m.number("zookeeper_server_synced_followers"))
		}
	}
	return "no member leads"
}

// formatMean formats the mean duration, or "-" if count is zero.
func formatMean(count float64, total time.Duration) string {
	if count == 0 {
		return "-"
	}
	one := time.Duration(float64(total) / count)
	switch {
	case one < 10*time.Millisecond:
		return one.Round(100 * time.Microsecond).String()
	case one < time.Second:
		return one.Round(time.Millisecond).String()
	default:
		return one.Round(100 * time.Millisecond).String()
	}
}
