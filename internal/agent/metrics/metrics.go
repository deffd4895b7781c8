// Package metrics exports the agent's and the server's metrics to Prometheus.
//
// The server's metrics come from mntr, which adds no overhead. ZooKeeper's own Prometheus provider costs a fifth of the
// write throughput, reports nothing without a quorum, and uses different names in each release line.
package metrics

import (
	"bytes"
	"net/http"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/common/expfmt"

	"github.com/zkensemble/zookeeper-operator/internal/agent/cached"
	"github.com/zkensemble/zookeeper-operator/internal/agent/probe"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
)

// fresh is how long a response is cached.
const fresh = time.Second

// Source is where the metrics come from.
type Source struct {
	// Member provides the member's state and the server's measurements.
	Member *probe.Member
	// DataDir and LogDir are the volumes, the same directory if there is one.
	DataDir, LogDir string
	// PID returns the server's process ID, or 0 before it runs. Without it there are no JVM metrics.
	PID func() int
	// Purged returns the number and size of the purged files. Without it, the metrics of the purge are absent.
	Purged func() (files, bytes int64)
}

// answer is a response in the Prometheus format, or an error.
type answer struct {
	text []byte
	err  error
}

// Handler serves /metrics. Concurrent scrapes share one response, so they add no load to the server.
func (s Source) Handler() http.Handler {
	registry := prometheus.NewPedanticRegistry()
	registry.MustRegister(collector{Source: s, started: time.Now()})
	shared := &cached.Answer[answer]{Keep: fresh, Ask: func() answer {
		text, err := render(registry)
		return answer{text, err}
	}}
	mux := http.NewServeMux()
	mux.HandleFunc("GET "+agentapi.MetricsPath, func(w http.ResponseWriter, _ *http.Request) {
		got := shared.Get()
		if got.err != nil {
			http.Error(w, got.err.Error(), http.StatusInternalServerError)
			return
		}
		w.Header().Set("Content-Type", string(format))
		// This fails only if the client has disconnected.
		_, _ = w.Write(got.text)
	})
	return mux
}

// format is the text exposition format.
var format = expfmt.NewFormat(expfmt.TypeTextPlain)

func render(from prometheus.Gatherer) ([]byte, error) {
	families, err := from.Gather()
	if err != nil {
		return nil, err
	}
	var text bytes.Buffer
	encoder := expfmt.NewEncoder(&text, format)
	for _, family := range families {
		if err := encoder.Encode(family); err != nil {
			return nil, err
		}
	}
	return text.Bytes(), nil
}
