// Command sizing measures what a tree of a given number of znodes costs: heap, load time, resync
// time, time without writes in a rolling update, and the agent's memory and checks.
//
// Three members run on loopback, each a real agent with a real server and the operator's defaults.
// The command prints a Markdown table, and fails if the agent exceeds a limit or a write is lost.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"os"
	"os/signal"
	"strconv"
	"strings"
	"syscall"
)

// options holds the command-line flags.
type options struct {
	agent, jars, logging string
	sizes, baseline      string
	dataBytes, writes    int
	rolls, collectors    int
	quorumTLS            int
	operations           bool
	jvmFlags             []string
}

func main() {
	if hosts := os.Getenv(envPluginHosts); hosts != "" {
		os.Exit(runPlugin(hosts))
	}
	var o options
	flag.StringVar(&o.agent, "agent", "bin/zookeeper-agent", "the agent's `program`")
	flag.StringVar(&o.jars, "jars", "", "`folder` with the server and its libraries")
	flag.StringVar(&o.logging, "logging", "hack/lib/zookeeper/conf/logback.xml", "the servers' logback `file`")
	flag.StringVar(&o.sizes, "znodes", "200000,2000000", "`numbers` of znodes, separated by commas")
	flag.IntVar(&o.dataBytes, "data", 100, "`bytes` of data in each znode")
	flag.IntVar(&o.writes, "writes", 20_000, "`number` of transactions in the log that a restarted server replays")
	flag.IntVar(&o.rolls, "rolls", 0, "measure only leader changes with Go and Java clients, in this `number` of updates with and without the launcher")
	flag.IntVar(&o.collectors, "collectors", 0, "compare only garbage collectors and initial heaps, in this `number` of rounds")
	flag.IntVar(&o.quorumTLS, "quorum-tls", 0, "compare only writes with and without quorum TLS, in this `number` of rounds")
	flag.StringVar(&o.baseline, "baseline-agent", "", "compare only the throughput of small reads and writes with that of another agent `program`")
	flag.BoolVar(&o.operations, "operations", false, "measure the time and memory of each operation instead, while clients write")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM) //nolint:forbidigo // The root of all contexts.
	err := run(ctx, os.Stdout, &o)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

func run(ctx context.Context, out io.Writer, o *options) error {
	if o.collectors > 0 {
		return compareCollectors(ctx, out, o)
	}
	if o.quorumTLS > 0 {
		return compareQuorumTLS(ctx, out, o)
	}
	if o.baseline != "" {
		return compareWithBaseline(ctx, out, o)
	}
	var sizes []int
	for text := range strings.SplitSeq(o.sizes, ",") {
		znodes, err := strconv.Atoi(text)
		if err != nil || znodes < 1 {
			return fmt.Errorf("-znodes: %q is not a positive number", text)
		}
		sizes = append(sizes, znodes)
	}
	if o.rolls > 0 {
		return compareElections(ctx, out, o, sizes)
	}
	if o.operations {
		return measureOperations(ctx, out, o, sizes)
	}
	fmt.Fprint(out, tableHead)
	var exceeded []error
	for _, znodes := range sizes {
		r, err := measure(ctx, o, znodes)
		if err != nil {
			return fmt.Errorf("%d znodes: %w", znodes, err)
		}
		fmt.Fprintln(out, r.row())
		exceeded = append(exceeded, r.checkLimits())
	}
	return errors.Join(exceeded...)
}
