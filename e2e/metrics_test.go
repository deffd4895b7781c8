//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var _ = Describe("Prometheus", Ordered, ContinueOnFailure, func() {
	zk := Watched("measured").Knowing(5, 0)
	var prometheus *Prometheus

	BeforeAll(func(ctx SpecContext) { prometheus = zk.StartPrometheus(ctx) }, NodeTimeout(beginTimeout))

	It("has no alert about a new ensemble", Label("metrics"), func(ctx SpecContext) {
		from := time.Now()
		must(zk.Create(ctx))
		zk.AwaitHealthy(ctx, beginTimeout)
		prometheus.ExpectAlerts(ctx, from)
	}, NodeTimeout(2*beginTimeout))

	It("scrapes accurate metrics", Label("metrics"), func(ctx SpecContext) {
		for _, ordinal := range zk.Ordinals() {
			name, does := zk.Member(ordinal), "following"
			if ordinal == zk.Leader() {
				does = "leading"
			}
			samples := zk.cluster.metrics(ctx, zk.Namespace, name, fmt.Sprint(v1alpha1.MetricsPort))
			for series, want := range map[string]float64{
				fmt.Sprintf("zookeeper_member_state{state=%q}", does):              1,
				fmt.Sprintf("zookeeper_member_info{version=%q}", zookeeperVersion): 1,
				"zookeeper_member_voting{}":                                        1, "zookeeper_server_voters{}": 3,
			} {
				Expect(samples).To(HaveKeyWithValue(series, want), "%s", name)
			}
			Expect(samples[`zookeeper_member_volume_available_bytes{volume="data"}`]).To(BeNumerically(">", mebibyte), "%s", name)
			Expect(samples[`zookeeper_jvm_heap_max_bytes{generation="old"}`]).To(BeNumerically(">", mebibyte), "%s", name)
			Expect(samples["zookeeper_server_packets_received_total{}"]).To(BeNumerically(">", 0), "%s", name)
		}
		operator := got(zk.cluster.Operator(ctx))
		samples := zk.cluster.metrics(ctx, operator.Namespace, operator.Name, "8080")
		for labels, want := range map[string]float64{
			"condition=\"Available\",ensemble=%q,namespace=%q,status=\"true\"":  1,
			"condition=\"Available\",ensemble=%q,namespace=%q,status=\"false\"": 0,
		} {
			Expect(samples).To(HaveKeyWithValue("zookeeper_ensemble_condition{"+fmt.Sprintf(labels, zk.Name, zk.Namespace)+"}", want))
		}
		prometheus.Await(ctx, "the operator exports its build information", `go_build_info{path=~".+/zookeeper-operator"}`)
		// Available requires health checks and a successful write check.
		for _, did := range []string{
			"zookeeper_ensemble_asking_duration_seconds_count{ensemble=%q,namespace=%q}",
			"zookeeper_ensemble_proofs_total{ensemble=%q,namespace=%q,result=\"committed\"}",
		} {
			Expect(samples[fmt.Sprintf(did, zk.Name, zk.Namespace)]).To(BeNumerically(">", 0), did)
		}
	}, NodeTimeout(time.Minute))

	for _, event := range []struct {
		name string
		make func(context.Context)
	}{
		{"a roll", func(ctx context.Context) { zk.expectRoll(ctx, func() error { return zk.Change(ctx, CPU("60m")) }) }},
		{"a scale from 3 to 5 and back", func(ctx context.Context) {
			for _, size := range []int32{5, 3} {
				must(zk.Scale(ctx, size))
				zk.AwaitHealthy(ctx, scaleTimeout)
			}
		}},
		{"a stop and a start", func(ctx context.Context) {
			over := zk.Disturb("stop the ensemble", zk.Ordinals()...)
			must(zk.Change(ctx, InMode(v1alpha1.ModeStop)))
			Await(ctx, time.Minute, "it is stopped", func(ctx context.Context) error {
				return zk.saysWhy(ctx, v1alpha1.ConditionAvailable, "False", v1alpha1.ReasonStopped)
			})
			prometheus.Await(ctx, "Prometheus sees it", `zookeeper_ensemble_condition_timestamp_seconds{namespace="$namespace", reason="Stopped"}`)
			must(zk.Change(ctx, InMode(v1alpha1.ModeRun)))
			zk.AwaitHealthy(ctx, scaleTimeout)
			over()
		}},
	} {
		It("has no alert about "+event.name, Label("metrics"), func(ctx SpecContext) {
			from := time.Now()
			event.make(ctx)
			prometheus.ExpectAlerts(ctx, from)
		}, NodeTimeout(3*scaleTimeout))
	}

	It("has data for every dashboard query", Label("metrics"), func(ctx SpecContext) {
		prometheus.ExpectDashboard(ctx)
	}, NodeTimeout(time.Minute))

	It("fires two alerts for a member that stays down", Label("metrics"), func(ctx SpecContext) {
		from, victim := time.Now(), zk.Follower()
		over := zk.Disturb("keep a member away", victim)
		must(zk.RefusePods(ctx))
		must(zk.DeletePod(ctx, victim))
		Await(ctx, time.Minute, "the status reports the member", func(ctx context.Context) error {
			return zk.saysWhy(ctx, v1alpha1.ConditionReady, "False", v1alpha1.ReasonMembersNotServing)
		})
		prometheus.Await(ctx, "the first alert is pending", `ALERTS{alertname="ZooKeeperMemberNotServing", namespace="$namespace"}`)
		prometheus.ExpectAlerts(ctx, from, "ZooKeeperEnsembleNotReady", "ZooKeeperMemberNotServing")
		zk.AdmitPods(ctx, zk.Leader(), time.Minute)
		zk.AwaitHealthy(ctx, healTimeout)
		over()
	}, NodeTimeout(5*time.Minute))
})
