package inspect

import (
	"context"
	"errors"
	"testing"
	"time"

	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// countingPods counts the port-forwards, which all fail.
type countingPods struct {
	kube.PodAccess

	forwards int
}

func (p *countingPods) PortForward(context.Context, client.ObjectKey, int32) (string, error) {
	p.forwards++
	return "", errors.New("unreachable")
}

func TestSummarizer_RepeatsItsQueriesOnlyWhenTheyMayBeOutdated(t *testing.T) {
	t.Parallel()
	var (
		z    summarizer
		e    v1alpha1.ZooKeeperEnsemble
		pods countingPods
		now  = time.Unix(1, 0)
	)
	for _, step := range []struct {
		name     string
		change   func()
		forwards int
	}{
		{"the first summary", func() { e.Status.Leader = "zk-0" }, 1},
		{"within its lifetime", func() { now = now.Add(summaryLifetime - time.Second) }, 1},
		{"after its lifetime", func() { now = now.Add(time.Second) }, 2},
		{"a new leader", func() { e.Status.Leader = "zk-1" }, 3},
		{"a new spec", func() { e.Generation++ }, 4},
		{"no change", func() {}, 4},
	} {
		step.change()
		got := z.summarize(t.Context(), cli.Streams{Now: func() time.Time { return now }}, &kube.Cluster{Pods: &pods}, &e)
		if want := e.Status.Leader + ": unreachable"; pods.forwards != step.forwards || got.Tree.Unknown != want {
			t.Errorf("%s: %d port-forwards and %q, want %d and %q", step.name, pods.forwards, got.Tree.Unknown, step.forwards, want)
		}
	}
}
