//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
	"unicode"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/e2e/history"
)

// The mntr response must exceed this size, to show that large responses are read.
const mebibyte = 1 << 20

var _ = Describe("An ensemble among hostile clients", Ordered, ContinueOnFailure, func() {
	// Top-level znodes make mntr expensive, and the watcher sends it twice a second. A server also processes abandoned requests,
	// so with too little CPU it never catches up and fails its liveness probe.
	zk := Running("besieged", CPU("250m"))

	It("stays ready and updates with 5,000 top-level znodes", Label("hostile"), func(ctx SpecContext) {
		before, from := zk.pods(ctx), time.Now()
		// Batches keep each exec within its timeout on a slow machine.
		for first := 0; first < 5000; first += 500 {
			got(zk.askProbe(ctx, "crowd", zk.clientOf(zk.Member(zk.Follower())), strconv.Itoa(first), "500"))
		}
		for _, ordinal := range zk.Ordinals() {
			Expect(zk.mntrSize(ctx, ordinal)).To(BeNumerically(">", mebibyte), "the mntr response size of %s", zk.Member(ordinal))
		}
		// Long enough for a readiness probe to fail and the status to show it.
		Hold(ctx, 30*time.Second, "no member is restarted", zk.allUntouched(before))
		zk.expectAlwaysReady(from)
		zk.expectRoll(ctx, func() error { return zk.Change(ctx, CPU("260m")) })
	}, NodeTimeout(10*time.Minute))

	It("stays ready under a flood on every open port", Label("hostile"), func(ctx SpecContext) {
		before, from := zk.pods(ctx), time.Now()
		floods := []struct {
			name string
			each int
			port int32
		}{
			{"flood-clients", 120, v1alpha1.ClientPort}, // more than a server takes from one address
			{"flood-agents", 540, v1alpha1.AgentPort},   // more than an agent keeps
			{"flood-metrics", 540, v1alpha1.MetricsPort},
			{"flood-quorum", 20, v1alpha1.QuorumPort}, // which the leader alone has open
			{"flood-elections", 20, v1alpha1.ElectionPort},
		}
		for _, flood := range floods {
			args := []string{"flood", strconv.Itoa(int(floodLength.Seconds())), strconv.Itoa(flood.each)}
			must(zk.startVisitor(ctx, flood.name, append(args, zk.everyPort(flood.port)...)...))
		}
		for _, flood := range floods {
			for _, tide := range zk.awaitFlood(ctx, flood.name) {
				logf("%+v", tide)
				// Only the ports for clients and metrics are open on a network that enforces policies.
				if flood.port == v1alpha1.ClientPort || flood.port == v1alpha1.MetricsPort || tide.Opened > 0 {
					Expect(tide.Opened).To(BeNumerically(">=", flood.each), "connections to %s", tide.Address)
				}
			}
		}
		must(zk.allUntouched(before)(ctx))
		zk.expectAlwaysReady(from)
		zk.expectWritesWentOn(from)
	}, NodeTimeout(6*time.Minute))
})

// The spec is Serial because its five ensembles use all processors.
var _ = Describe("An ensemble among hostile neighbours", Ordered, Serial, func() {
	zk := Running("honest")

	It("is still reconciled while other ensembles send malformed responses", Label("hostile"), func(ctx SpecContext) {
		image := strings.TrimSpace(got(script(ctx, "lib/hostile-image.sh", nil)))
		before, from := zk.pods(ctx), time.Now()
		var neighbours []*Ensemble
		for kind := range neverTrue {
			neighbour := Unwatched(NewNamespace(ctx, "liars"), kind, Image(image), Hostile(kind))
			must(neighbour.Create(ctx))
			neighbours = append(neighbours, neighbour)
		}
		var peak int64
		triggered := map[string]time.Time{}
		Await(ctx, 5*time.Minute, "the operator has received every malformed response", func(ctx context.Context) error {
			var unsent error
			for _, neighbour := range neighbours {
				must(errors.Join(neighbour.isNot(ctx, neverTrue[neighbour.Name]...), neighbour.hasPrintableMessages(ctx)))
				err := neighbour.sentAllResponses(ctx)
				// The operator backs off to one session a minute, which is too few to get every answer.
				if err != nil && time.Since(triggered[neighbour.Name]) > 5*time.Second {
					triggered[neighbour.Name] = time.Now()
					err = errors.Join(err, neighbour.nudge(ctx, 0))
				}
				unsent = errors.Join(unsent, err)
			}
			used, limit := zk.cluster.operatorMemory(ctx)
			peak = max(peak, used)
			Expect(used).To(BeNumerically("<", limit), "memory of the operator")
			return unsent
		})
		AddReportEntry("most memory of the operator", fmt.Sprintf("%d MiB", peak>>20), ReportEntryVisibilityAlways)
		Expect(zk.operatorGone(ctx)).To(BeEmpty())
		must(zk.allUntouched(before)(ctx))
		zk.expectAlwaysReady(from)
		zk.expectRoll(ctx, func() error { return zk.Change(ctx, CPU("60m")) })
	}, NodeTimeout(10*time.Minute))
})

// neverTrue lists the conditions that must not be true in each hostile mode. Servers that only forge the membership still
// commit writes, so they count as available.
var neverTrue = map[string][]string{
	"words":    {v1alpha1.ConditionReady, v1alpha1.ConditionAvailable},
	"sessions": {v1alpha1.ConditionReady, v1alpha1.ConditionAvailable},
	"silence":  {v1alpha1.ConditionReady, v1alpha1.ConditionAvailable},
	"members":  {v1alpha1.ConditionReady},
}

// floodLength exceeds the allowed status lag, and twice the time for a readiness probe to fail.
const floodLength = 40 * time.Second

// Hostile selects the hostile image's mode, and small resources.
func Hostile(kind string) Change {
	return func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		s.Pod.Env = []corev1.EnvVar{{Name: "HOSTILE", Value: kind}}
		// These servers make no progress. A restart after the default 20 s would reset their responses and their logs.
		s.Config = map[string]string{"syncLimit": "150"}
		small := corev1.ResourceList{corev1.ResourceCPU: resource.MustParse("10m"), corev1.ResourceMemory: resource.MustParse("32Mi")}
		s.Pod.Resources = corev1.ResourceRequirements{Requests: small, Limits: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("128Mi")}}
	}
}

// mntrSize returns the length of a server's mntr response.
func (e *Ensemble) mntrSize(ctx context.Context, ordinal int) (int, error) {
	const ask = `exec bash -c 'exec 3<>/dev/tcp/127.0.0.1/2181 && printf mntr >&3 && wc -c <&3'`
	out, err := e.Run(ctx, ordinal, ask)
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(out)
}

// everyPort returns every member's address for a port.
func (e *Ensemble) everyPort(port int32) []string {
	var out []string
	for _, name := range e.Members() {
		out = append(out, fmt.Sprintf("%s.:%d", e.hostOf(name), port))
	}
	return out
}

// awaitFlood waits for a flood to finish and returns its results.
func (e *Ensemble) awaitFlood(ctx context.Context, name string) []history.Tide {
	GinkgoHelper()
	Await(ctx, floodLength+time.Minute, name+" is over", func(ctx context.Context) error {
		pod, err := e.podNamed(ctx, name)
		if err == nil && pod.Status.Phase != corev1.PodSucceeded {
			err = fmt.Errorf("it is %s", pod.Status.Phase)
		}
		return err
	})
	printed := got(e.cluster.Kube.CoreV1().Pods(e.Namespace).GetLogs(name, &corev1.PodLogOptions{}).DoRaw(ctx))
	return got(decodeAll[history.Tide](printed))
}

// expectAlwaysReady checks that all Pods and the ensemble have stayed ready since from.
func (e *Ensemble) expectAlwaysReady(from time.Time) {
	GinkgoHelper()
	for _, entry := range e.Log.Entries() {
		switch {
		case entry.At.Before(from):
		case entry.Kind == history.Pod:
			Expect(entry.PodState.Ready).To(BeTrue(), "%s is ready at %s", entry.Member, entry.At)
		case entry.Kind == history.Status:
			for _, condition := range []string{v1alpha1.ConditionAvailable, v1alpha1.ConditionReady} {
				Expect(entry.Status.Conditions).To(HaveKeyWithValue(condition, "True"), "at %s: %s", entry.At, entry.Status.Activity)
			}
		default:
		}
	}
	Expect(e.Since(from).LeaderChanges).To(BeZero())
}

// hasPrintableMessages returns nil if all messages about an ensemble are short and printable.
func (e *Ensemble) hasPrintableMessages(ctx context.Context) error {
	live, err := e.Get(ctx)
	if err != nil {
		return err
	}
	texts := append([]string{live.Status.Activity, live.Status.Version, live.Status.Leader}, live.Status.Warnings...)
	for _, c := range live.Status.Conditions {
		texts = append(texts, c.Reason, c.Message)
	}
	var events corev1.EventList
	if err := e.cluster.Client.List(ctx, &events, client.InNamespace(e.Namespace)); err != nil {
		return err
	}
	for _, event := range events.Items {
		if event.InvolvedObject.Kind == "ZooKeeperEnsemble" {
			texts = append(texts, event.Reason, event.Message)
		}
	}
	for _, text := range texts {
		unprintable := func(r rune) bool { return !unicode.IsPrint(r) || r == unicode.ReplacementChar }
		if len(text) > 1024 || strings.ContainsFunc(text, unprintable) {
			return fmt.Errorf("%s has the message %q", e.Name, text)
		}
	}
	return nil
}

// sentAllResponses returns nil once the hostile members have sent every response to a remote client, which can only be the operator.
func (e *Ensemble) sentAllResponses(ctx context.Context) error {
	known, sent := map[string]bool{}, map[string]bool{}
	for _, ordinal := range e.Ordinals() {
		log, err := e.serverLog(ctx, ordinal)
		if err != nil {
			return err
		}
		for line := range strings.Lines(log) {
			line = strings.TrimSpace(line)
			if name, ok := strings.CutPrefix(line, "hostile: knows: "); ok {
				known[name] = true
			}
			if name, ok := strings.CutPrefix(line, "hostile: told: "); ok {
				sent[name] = true
			}
		}
	}
	var unsent []string
	for name := range known {
		if !sent[name] {
			unsent = append(unsent, name)
		}
	}
	if len(known) == 0 || len(unsent) > 0 {
		slices.Sort(unsent)
		return fmt.Errorf("%s: sent %d responses, but not %q", e.Name, len(sent), unsent)
	}
	return nil
}
