package inspect

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/spf13/cobra"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/controlchars"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// NewDumpCommand returns the jvm-dump command. The name dump is a four-letter word with another meaning.
func NewDumpCommand(s cli.Streams, connect kube.Connector) *cobra.Command {
	command := &cobra.Command{
		Use:   "jvm-dump NAME",
		Short: "Print a thread dump and a heap histogram of one member",
		Long: "Print a server's thread dump, and its live objects by class. The histogram pauses the server for a full garbage " +
			"collection. Without --member, the command therefore uses a follower, and only if the quorum does not need it.",
		Example: "  kubectl zk jvm-dump zk > dump.txt\n  kubectl zk jvm-dump zk --member zk-2 --threads-only",
		Args:    cobra.ExactArgs(1),
	}
	member := command.Flags().String("member", "", "Pod of the member, even if its pause delays writes (default: a follower)")
	threadsOnly := command.Flags().Bool("threads-only", false, "omit the heap histogram and its pause")
	var output string
	cli.AddOutputFlag(command, &output)
	return kube.WithCluster(command, connect, func(ctx context.Context, c *kube.Cluster, arguments []string) error {
		s := s.For(c.Target)
		q, err := newServerQuerier(ctx, c, arguments[0])
		if err != nil {
			return err
		}
		pod := *member
		if pod == "" {
			if pod, err = defaultDumpMember(ctx, q, *threadsOnly); err != nil {
				return err
			}
		} else if !slices.Contains(q.pods(), pod) {
			return fmt.Errorf("--member=%s: use one of %s", pod, strings.Join(q.pods(), ", "))
		}
		if output != cli.Text {
			return encodeDump(ctx, s, q, pod, *threadsOnly, output)
		}
		if err := writeDump(ctx, s, q, pod, agentapi.QueryThreads, "Thread dump"); err != nil || *threadsOnly {
			return err
		}
		return writeDump(ctx, s, q, pod, agentapi.QueryHistogram, "Heap histogram")
	})
}

func defaultDumpMember(ctx context.Context, q *serverQuerier, threadsOnly bool) (string, error) {
	byMode, err := q.podsByMode(ctx)
	if err != nil {
		return "", fmt.Errorf("choose a Pod with --member: %w", err)
	}
	serving := slices.Concat(byMode["follower"], byMode["leader"][:1])
	voters := len(q.pods()) - len(byMode["observer"]) // a member that does not respond may be a voter
	if !threadsOnly && len(serving)-1 <= voters/2 {
		return "", fmt.Errorf("%d of %d voters serve, so pausing one for a heap histogram would delay all writes; "+
			"use --threads-only, or accept the pause with --member=%s", len(serving), voters, serving[0])
	}
	if ready := kube.ConditionOf(q.ensemble, v1alpha1.ConditionReady); !threadsOnly && ready.Status != metav1.ConditionTrue {
		return "", fmt.Errorf("the ensemble is not ready (%s), so another member may restart during the pause; "+
			"wait, use --threads-only, or accept that with --member=%s", ready.Reason, serving[0])
	}
	return serving[0], nil
}

// dumpReport is the structured output of jvm-dump. It has the texts as the JVM prints them.
type dumpReport struct {
	Pod       string `json:"pod"`
	Threads   string `json:"threads"`
	Histogram string `json:"histogram,omitempty"`
}

// encodeDump writes the thread dump even if the histogram fails.
func encodeDump(ctx context.Context, s cli.Streams, q *serverQuerier, pod string, threadsOnly bool, output string) (err error) {
	report := dumpReport{Pod: pod}
	if report.Threads, err = readDump(ctx, q, pod, agentapi.QueryThreads); err != nil {
		return err
	}
	if !threadsOnly {
		report.Histogram, err = readDump(ctx, q, pod, agentapi.QueryHistogram)
	}
	return errors.Join(cli.Encode(s.Out, report, output), err)
}

func writeDump(ctx context.Context, s cli.Streams, q *serverQuerier, pod string, kind agentapi.QueryKind, title string) error {
	text, err := readDump(ctx, q, pod, kind)
	if err == nil {
		_, err = fmt.Fprintf(s.Out, "# %s of %s\n%s\n", title, pod, text)
	}
	return err
}

func readDump(ctx context.Context, q *serverQuerier, pod string, kind agentapi.QueryKind) (string, error) {
	result, err := q.query(ctx, pod, agentapi.Query{Kind: kind})
	if err != nil {
		return "", fmt.Errorf("%s: %w", pod, err)
	}
	return controlchars.Escape(result.Text), nil
}
