package main

import (
	"context"
	"fmt"
	"io"
	"log"
	"math"
	"math/rand/v2"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// Agent flags for ZooKeeper without the launcher, and for the defaults of a new ensemble.
const (
	plainServer   = "--" + agentapi.FlagReplayProtection + "=false"
	defaultServer = "--" + agentapi.FlagElectionSnapshot + "=false"
)

// samples are times without writes.
type samples []time.Duration

func (s samples) median() float64 { return slices.Sorted(slices.Values(s))[len(s)/2].Seconds() }

// String returns the median and the range.
func (s samples) String() string {
	return fmt.Sprintf("%.2f s (%.2f–%.2f)", s.median(), slices.Min(s).Seconds(), slices.Max(s).Seconds())
}

// plot is a Mermaid bar chart. Its arguments are the labels, the end of the axis and the values.
const plot = "\n```mermaid" + `
xychart-beta horizontal
    title "Time without writes in a rolling update"
    x-axis [%s]
    y-axis "Seconds (median)" 0 --> %.0f
    bar [%s]
` + "```\n"

// compareElections alternates between the two kinds of server, with the same random leader in each pair.
func compareElections(ctx context.Context, out io.Writer, o *options, sizes []int) error {
	fmt.Fprint(out, "| Znodes | Update, plain | Update, operator | Crash, plain | Crash, operator |\n| --- | --- | --- | --- | --- |\n")
	var labels, bars []string
	longest := 0.0
	for _, znodes := range sizes {
		var updates, crashes [2]samples
		for range o.rolls {
			leader := rand.N(3)
			for i, flag := range []string{plainServer, defaultServer} {
				update, crash, err := measureElections(ctx, o, znodes, leader, flag)
				if err != nil {
					return fmt.Errorf("%d znodes with %s: %w", znodes, flag, err)
				}
				log.Printf("%d znodes, leader zk-%d, %s: update %v, crash %v", znodes, leader, flag, update, crash)
				updates[i], crashes[i] = append(updates[i], update), append(crashes[i], crash)
			}
		}
		fmt.Fprintf(out, "| %d | %s | %s | %s | %s |\n", znodes, updates[0], updates[1], crashes[0], crashes[1])
		for i, kind := range []string{"plain", "operator"} {
			labels, bars = append(labels, fmt.Sprintf(`"%d znodes, %s"`, znodes, kind)), append(bars, fmt.Sprintf("%.2f", updates[i].median()))
			longest = max(longest, updates[i].median())
		}
	}
	fmt.Fprintf(out, plot, strings.Join(labels, ", "), math.Ceil(longest), strings.Join(bars, ", "))
	return nil
}

// measureElections returns the time without writes in a rolling update of a new ensemble, and after its leader's crash.
func measureElections(ctx context.Context, o *options, znodes, leader int, flag string) (update, crash time.Duration, err error) {
	folder, err := os.MkdirTemp("", "sizing-")
	if err != nil {
		return 0, 0, err
	}
	e, err := newEnsemble(o, folder, o.heapMiB(znodes), flag)
	if err != nil {
		return 0, 0, err
	}
	var r result
	if _, err = e.form(ctx, znodes, o.dataBytes, leader); err == nil {
		err = r.measureRoll(ctx, e)
	}
	if err == nil {
		crash, err = e.timeWithoutWrites(ctx, "/crash-", func(order []*member) error { return order[len(order)-1].killServer() })
	}
	if e.stop(); err != nil {
		return 0, 0, fmt.Errorf("%w; the members' logs are in %s", err, folder)
	}
	return r.noWrites, crash, os.RemoveAll(folder)
}
