package inspect

import (
	"context"
	"errors"
	"fmt"
	"strings"
	"text/tabwriter"
	"time"

	"github.com/spf13/cobra"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// NewTopCommand returns the top command.
func NewTopCommand(s cli.Streams, connect kube.Connector) *cobra.Command {
	watch, interval := false, 2*time.Second
	command := &cobra.Command{
		Use:   "top NAME",
		Short: "Show the load by member, client or path",
		Long: "Show for each member the reads and writes per second, their mean latency, the fsync time of the transaction log, " +
			"outstanding requests, connections and the usage of the fullest volume. The command samples the metrics twice, --interval " +
			"apart.\n\nWith --by=client or --by=path, show the writes, their data bytes and the new znodes per second during --interval.",
		Example: "  kubectl zk top zk\n  kubectl zk top zk --watch --interval=10s\n  kubectl zk top zk --by client\n  kubectl zk top zk --by path --sort-by bytes",
		Args:    cobra.ExactArgs(1),
	}
	command.Flags().BoolVarP(&watch, "watch", "w", false, "refresh until you press Ctrl-C")
	command.Flags().DurationVar(&interval, "interval", interval, "time between samples")
	by := command.Flags().String("by", "member", "what each row shows: member, client or path")
	depth := command.Flags().Int("depth", 3, "number of path components to group by")
	writes := newRanking(command, agentapi.QueryWrites, []rankingColumn{
		{name: "writes", value: func(l agentapi.Load) int64 { return l.Writes }},
		{name: "bytes", value: func(l agentapi.Load) int64 { return l.Bytes }},
		{name: "znodes", value: func(l agentapi.Load) int64 { return l.Znodes }},
	})
	return kube.WithCluster(command, connect, func(ctx context.Context, c *kube.Cluster, arguments []string) error {
		s := s.For(c.Target)
		if interval <= 0 {
			return fmt.Errorf("--interval=%s: use a positive duration, such as 2s", interval)
		}
		if err := checkGrouping(command, *by, *depth); err != nil {
			return err
		}
		if *by == "member" {
			return topMembers(ctx, s, c, arguments[0], interval, watch)
		}
		writes.query.Interval = interval
		if *by == "path" {
			writes.query.Depth = *depth
		}
		show := func(s cli.Streams) error { return writes.show(ctx, s, c, arguments[0]) }
		if watch {
			return s.Watch(ctx, 0, show) // each query lasts one interval
		}
		return show(s)
	})
}

func checkGrouping(command *cobra.Command, by string, depth int) error {
	switch changed := command.Flags().Changed; {
	case by != "member" && by != "client" && by != "path":
		return fmt.Errorf("--by=%s: use member, client or path", by)
	case by == "member" && (changed("sort-by") || changed("limit")):
		return errors.New("--sort-by and --limit need --by=client or --by=path")
	case by != "path" && changed("depth"):
		return errors.New("--depth needs --by=path")
	case depth < 1:
		return fmt.Errorf("--depth=%d: use a positive number", depth)
	}
	return nil
}

func topMembers(ctx context.Context, s cli.Streams, c *kube.Cluster, name string, interval time.Duration, watch bool) error {
	before, err := sampleLoad(ctx, s, c, name)
	if err != nil {
		return err
	}
	if err := cli.Sleep(ctx, interval); err != nil {
		return err
	}
	show := func(s cli.Streams) error {
		now, err := sampleLoad(ctx, s, c, name)
		if err != nil {
			return err
		}
		defer func() { before = now }()
		return writeLoad(s, before, now)
	}
	if watch {
		return s.Watch(ctx, interval, show)
	}
	return show(s)
}

// loadSample holds the metrics of all members at one time.
type loadSample struct {
	ensemble *v1alpha1.ZooKeeperEnsemble
	at       time.Time
	members  []kube.Reply[memberMetrics]
}

func sampleLoad(ctx context.Context, s cli.Streams, c *kube.Cluster, name string) (*loadSample, error) {
	e, err := c.GetEnsembleWithMembers(ctx, name)
	if err != nil {
		return nil, err
	}
	return &loadSample{e, s.Now(), kube.QueryMembers(ctx, c, e, v1alpha1.MetricsPort, scrape)}, nil
}

func writeLoad(s cli.Streams, before, now *loadSample) error {
	interval := now.at.Sub(before.at).Seconds()
	var b strings.Builder
	fmt.Fprintf(&b, "%s   %s\n\n", cli.Painter(s.Colour).Paint(cli.Bold, now.ensemble.Namespace+"/"+now.ensemble.Name), now.summary())
	table := tabwriter.NewWriter(&b, 0, 8, 2, ' ', 0)
	fmt.Fprintln(table, "MEMBER\tSTATE\tREAD/S\tLATENCY\tWRITE/S\tLATENCY\tFSYNC\tQUEUE\tCONNS\tDISK")
	earlier := map[string]memberMetrics{}
	for _, r := range before.members {
		earlier[r.Pod] = r.Value
	}
	for _, r := range now.members {
		was, m := earlier[r.Pod], r.Value
		switch {
		case r.Err != nil:
			fmt.Fprintf(table, "%s\t-\n", r.Pod)
			continue
		case m["zookeeper_server_connections"] == nil: // it is not part of a quorum
			fmt.Fprintf(table, "%s\t%s\t-\t-\t-\t-\t-\t-\t-\t%.0f%%\n", r.Pod, m.state(), 100*m.diskUsage())
			continue
		}
		fmt.Fprintf(table, "%s\t%s", r.Pod, m.state())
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
	if _, err := fmt.Fprint(s.Out, b.String()); err != nil {
		return err
	}
	return reportFailedMembers(s, now.members)
}

// summary returns the ensemble-wide figures that the leader reports.
func (l *loadSample) summary() string {
	for _, r := range l.members {
		if m := r.Value; m["zookeeper_server_synced_followers"] != nil {
			return fmt.Sprintf("%.0f znodes (%s), %.0f sessions, %.0f followers in sync", m.number("zookeeper_server_znodes"),
				cli.ByteSize(int64(m.number("zookeeper_server_data_bytes"))), m.number("zookeeper_server_sessions"), m.number("zookeeper_server_synced_followers"))
		}
	}
	return "no leader"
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
