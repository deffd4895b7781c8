// Command cost measures the cost of a feature to a real ZooKeeper ensemble, by the throughput
// and the latency of clients that write and read as fast as they can: ZooKeeper's metrics
// provider, or TLS. Ensembles with each subject and one without any take turns, another one
// going first in each round, so that all have the same noise. With -reconnects it measures
// instead how long many clients take to reconnect to one server at once.
//
// Three servers run as plain processes, with the operator's own properties. The operator is not involved.
package main

import (
	"context"
	"errors"
	"flag"
	"fmt"
	"io"
	"log"
	"maps"
	"os"
	"os/signal"
	"slices"
	"strings"
	"syscall"
	"time"

	"github.com/zkensemble/zookeeper-operator/e2e/bench/loopback"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// options holds the command-line flags.
type options struct {
	loopback.Options
	of             string
	pairs, clients int
	reconnects     int
	warmUp, window time.Duration
}

func main() {
	o := options{}
	flag.StringVar(&o.of, "of", "", "`subjects` to measure, with commas: "+strings.Join(slices.Sorted(maps.Keys(subjects)), ", "))
	flag.StringVar(&o.Java, "java", "java", "the `program` that runs the servers")
	flag.StringVar(&o.Jars, "jars", "", "`folder` with the server and its libraries")
	flag.StringVar(&o.Logging, "logging", "hack/lib/zookeeper/conf/logback.xml", "the servers' logback `file`")
	flag.IntVar(&o.HeapMiB, "heap", 614, "heap of a server in `MiB`; 614 is the operator's default, 60 % of 1 GiB")
	flag.IntVar(&o.pairs, "pairs", 5, "`number` of runs with each subject, and without")
	flag.IntVar(&o.clients, "clients", 8, "`number` of requests that are under way at each server")
	flag.IntVar(&o.reconnects, "reconnects", 0, "measure how long this `number` of clients takes to reconnect, and no requests")
	flag.DurationVar(&o.warmUp, "warm-up", 10*time.Second, "how long the servers work before they are measured")
	flag.DurationVar(&o.window, "window", 10*time.Second, "how long writes are measured, and reads")
	flag.Parse()
	ctx, stop := signal.NotifyContext(context.Background(), syscall.SIGINT, syscall.SIGTERM) //nolint:forbidigo // The root of all contexts.
	err := compare(ctx, os.Stdout, &o)
	stop()
	if err != nil {
		log.Fatal(err)
	}
}

// compare measures all pairs and prints each run when it is over.
func compare(ctx context.Context, out io.Writer, o *options) error {
	turns := append([]string{nothing}, strings.Split(o.of, ",")...)
	for _, subject := range turns[1:] {
		if subjects[subject] == nil || subject == nothing {
			return fmt.Errorf("-of %q is no subject: see -help", subject)
		}
	}
	if o.reconnects > 0 {
		return compareReconnects(ctx, out, o, turns)
	}
	fmt.Fprintf(out, "Heap of %d MiB, %d requests under way at each server, %v of each kind after %v.\n\n", o.HeapMiB, o.clients, o.window, o.warmUp)
	printHeader(out)
	pairs := map[string][]pair{}
	for n := range o.pairs {
		round := map[string]run{}
		for turn := range turns {
			subject := turns[(turn+n)%len(turns)]
			r, err := measure(ctx, o, subject)
			if err != nil {
				return fmt.Errorf("round %d, %s: %w", n+1, subject, err)
			}
			printRun(out, n+1, subject, r)
			round[subject] = r
		}
		for subject, r := range round {
			pairs[subject] = append(pairs[subject], pair{round[nothing], r})
		}
	}
	for _, subject := range turns[1:] {
		printSummary(out, subject, pairs[subject])
	}
	return nil
}

// withServers runs three servers with a subject's properties while use runs. securePort is empty without client TLS.
func withServers(ctx context.Context, o *options, with subject, use func(ctx context.Context, e *loopback.Ensemble, securePort string) error) (err error) {
	ctx, cancel := context.WithCancel(ctx)
	defer cancel()
	folder, err := os.MkdirTemp("", "cost-")
	if err != nil {
		return err
	}
	defer os.RemoveAll(folder)
	servers := o.Options
	if servers.Set, err = with(folder); err != nil {
		return err
	}
	e, err := loopback.New(servers)
	if err != nil {
		return err
	}
	defer func() { err = errors.Join(err, e.Remove()) }()
	defer e.KillAll()
	if err := e.StartAll(ctx); err != nil {
		return err
	}
	securePort, _ := servers.Set.Get("secureClientPort")
	return use(ctx, e, securePort)
}

// measure drives three servers, with or without what is measured.
func measure(ctx context.Context, o *options, subject string) (r run, err error) {
	err = withServers(ctx, o, subjects[subject], func(ctx context.Context, e *loopback.Ensemble, securePort string) error {
		clients, err := connect(ctx, e, o.clients, securePort)
		if err != nil {
			return err
		}
		if subject == metrics {
			go scrape(ctx, e)
		}
		for _, phase := range []struct {
			request func(*client) error
			length  time.Duration
			into    *rate
		}{{(*client).write, o.warmUp / 2, &rate{}}, {(*client).read, o.warmUp / 2, &rate{}}, {(*client).write, o.window, &r.writes}, {(*client).read, o.window, &r.reads}} {
			if *phase.into, err = drive(ctx, clients, phase.length, phase.request); err != nil {
				return err
			}
		}
		return nil
	})
	return r, err
}

// What can be measured.
const (
	metrics = "metrics"
	nothing = "nothing"
)

// subject returns the properties that a server needs for what is measured, given a folder for files.
type subject func(folder string) (zkconfig.Properties, error)

var subjects = map[string]subject{
	nothing:              func(string) (zkconfig.Properties, error) { return nil, nil },
	metrics:              providerProperties,
	"quorum-tls":         quorumTLS,
	"quorum-aes128":      both(quorumTLS, setting("ssl.quorum.ciphersuites", "TLS_AES_128_GCM_SHA256")),
	"client-tls":         clientTLS,
	"client-openssl":     both(clientTLS, setting("ssl.sslProvider", "OPENSSL")),
	"client-no-provider": without(clientTLS, "ssl.authProvider"),
	"both-tls":           both(quorumTLS, clientTLS),
}

func both(a, b subject) subject {
	return func(folder string) (zkconfig.Properties, error) {
		first, firstErr := a(folder)
		second, secondErr := b(folder)
		return append(first, second...), errors.Join(firstErr, secondErr)
	}
}

func without(all subject, key string) subject {
	return func(folder string) (zkconfig.Properties, error) {
		properties, err := all(folder)
		if _, set := properties.Get(key); err == nil && !set {
			err = fmt.Errorf("the operator does not set %s", key)
		}
		return slices.DeleteFunc(properties, func(p zkconfig.Property) bool { return p.Key == key }), err
	}
}

func setting(key, value string) subject {
	return func(string) (zkconfig.Properties, error) { return zkconfig.Properties{{Key: key, Value: value}}, nil }
}

// providerProperties are what a server needs to export its metrics.
func providerProperties(string) (zkconfig.Properties, error) {
	return zkconfig.PropertiesOf(map[string]string{
		"metricsProvider.className": "org.apache.zookeeper.metrics.prometheus.PrometheusMetricsProvider",
		"metricsProvider.httpHost":  "127.0.0.1",
		"metricsProvider.httpPort":  fmt.Sprint(metricsPort),
		// The default queue of a million samples takes 100 MB of the heap.
		"metricsProvider.maxQueueSize": "100000",
	}), nil
}

const metricsPort = 7000
