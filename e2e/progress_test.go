//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/e2e/history"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
)

// The limits for a member that was serving, with the default timeouts.
const (
	detectionLimit = 35 * time.Second
	recoveryLimit  = time.Minute
)

var _ = Describe("A server that runs and makes no progress", Ordered, ContinueOnFailure, Label("progress"), func() {
	zk := Running("stuck")

	It("is restarted if it leads, and its followers are not", func(ctx SpecContext) {
		before, leader := zk.pods(ctx), zk.Leader()
		member, over := got(zk.hosted(ctx, leader)), zk.Disturb("stop the leader's ProcessThread", zk.Ordinals()...)
		got(member.run(ctx, "stop-thread=ProcessThread"))
		from := time.Now()
		awaitSince(ctx, from, detectionLimit, "the status is right", func(ctx context.Context) error {
			return errors.Join(zk.hasReason(ctx, leader, "NoProgress"), zk.says(ctx, v1alpha1.ConditionAvailable, "False"))
		})
		awaitSince(ctx, from, recoveryLimit, "writes resume", zk.acknowledgedAfter(time.Now()))
		zk.AwaitHealthy(ctx, healTimeout)
		over()
		must(errors.Join(zk.compare(ctx, member.pod, restartedOnce), zk.allUntouched(before, member.pod.Name)(ctx)))
		Expect(zk.Run(ctx, leader, "cat /run/zookeeper-agent/thread-dump.txt")).To(ContainSubstring(`"ProcessThread`))
	}, NodeTimeout(4*time.Minute))

	It("is unready without the operator, so that no healthy voter is evicted", func(ctx SpecContext) {
		before, followers := zk.pods(ctx), zk.Followers()
		if serverStatus(got(zk.Pod(ctx, followers[0]))).RestartCount > 0 { // its restart would wait for the back-off
			followers[0], followers[1] = followers[1], followers[0]
		}
		member, over := got(zk.hosted(ctx, followers[0])), zk.Disturb("stop a follower's QuorumPeer thread", followers[0])
		resumed := zk.DisturbOperator("pause")
		must(zk.Change(ctx, InMode(v1alpha1.ModePause)))
		got(member.run(ctx, "stop-thread=QuorumPeer["))
		from := time.Now()
		awaitSince(ctx, from, detectionLimit, "it is named and unready", func(ctx context.Context) error {
			if podReady(got(zk.Pod(ctx, followers[0]))) {
				return errors.New("the Pod is Ready")
			}
			return zk.hasReason(ctx, followers[0], "NoProgress")
		})
		Hold(ctx, 2*time.Second, "it keeps running", zk.allUntouched(before))
		Expect(zk.Evict(ctx, followers[1])).To(MatchError(apierrors.IsTooManyRequests, "a refusal"))
		must(zk.Change(ctx, InMode(v1alpha1.ModeRun)))
		zk.AwaitHealthy(ctx, healTimeout)
		resumed()
		over()
		must(errors.Join(zk.compare(ctx, member.pod, restartedOnce), zk.allUntouched(before, member.pod.Name)(ctx)))
		Expect(zk.Since(from).LeaderChanges).To(BeZero())
	}, NodeTimeout(4*time.Minute))
})

var _ = Describe("A stuck leader without clients", Label("progress"), func() {
	It("is named and restarted", func(ctx SpecContext) {
		zk := Unwatched(NewNamespace(ctx, "idle"), "idle")
		must(zk.Create(ctx))
		zk.AwaitReady(ctx)
		before, leader := zk.pods(ctx), zk.ordinal(got(zk.Get(ctx)).Status.Leader)
		member := got(zk.hosted(ctx, leader))
		got(member.run(ctx, "stop-thread=ProcessThread"))
		from := time.Now()
		awaitSince(ctx, from, detectionLimit, "the status is right", func(ctx context.Context) error {
			return errors.Join(zk.hasReason(ctx, leader, "NoProgress"), zk.says(ctx, v1alpha1.ConditionAvailable, "False"))
		})
		awaitSince(ctx, from, recoveryLimit, "it is available again", func(ctx context.Context) error {
			return zk.says(ctx, v1alpha1.ConditionAvailable, "True")
		})
		zk.AwaitReady(ctx)
		must(errors.Join(zk.compare(ctx, member.pod, restartedOnce), zk.allUntouched(before, member.pod.Name)(ctx)))
	}, NodeTimeout(6*time.Minute))
})

var _ = Describe("A stuck leader that keeps a follower out", Ordered, Label("progress"), func() {
	zk := Running("ignored")

	It("is restarted", func(ctx SpecContext) {
		leader, follower := got(zk.hosted(ctx, zk.Leader())), got(zk.hosted(ctx, zk.Follower()))
		over := zk.Disturb("stop the leader's acceptor and kill a follower", zk.Ordinals()...)
		got(leader.run(ctx, "stop-threads=LearnerCnxAcceptorHandler"))
		got(follower.run(ctx, "kill"))
		awaitSince(ctx, time.Now(), recoveryLimit, "the leader is restarted", func(ctx context.Context) error { return zk.compare(ctx, leader.pod, restartedOnce) })
		zk.AwaitHealthy(ctx, healTimeout)
		over()
	}, NodeTimeout(4*time.Minute))
})

var _ = Describe("A server with a stuck TLS port", Label("progress", "tls"), func() {
	It("is restarted, and the check of the others logs no error", func(ctx SpecContext) {
		zk := Unwatched(NewNamespace(ctx, "stucktls"), "stucktls", offerTLS, func(s *v1alpha1.ZooKeeperEnsembleSpec) {
			s.TLS.Client.Mode, s.TLS.Client.ClientCertificates = v1alpha1.ClientTLSRequired, v1alpha1.ClientCertificatesRequired
		})
		company := got(certs.New("company"))
		must(zk.storeCertificate(ctx, got(company.Issue("zookeeper", time.Hour, zk.hosts()...)), company.PEM))
		must(zk.Create(ctx))
		zk.AwaitReady(ctx)
		before, leader := zk.pods(ctx), zk.ordinal(got(zk.Get(ctx)).Status.Leader)
		follower := (leader + 1) % len(before)
		member := got(zk.hosted(ctx, follower))
		got(member.run(ctx, "stop-acceptor=2281"))
		from, logged := time.Now(), got(zk.serverLog(ctx, leader))
		awaitSince(ctx, from, detectionLimit, "it is named", func(ctx context.Context) error { return zk.hasReason(ctx, follower, "NoProgress") })
		awaitSince(ctx, from, recoveryLimit, "it is restarted", func(ctx context.Context) error { return zk.compare(ctx, member.pod, restartedOnce) })
		zk.AwaitReady(ctx)
		must(zk.allUntouched(before, member.pod.Name)(ctx))
		// The operator may open a session at any time. ZooKeeper warns about its Go client on a Netty thread.
		ownSession := regexp.MustCompile(`.*Connection request from old client /127\.0\.0\.1:.*`)
		since := strings.TrimPrefix(got(zk.serverLog(ctx, leader)), logged)
		Expect(ownSession.ReplaceAllString(since, "")).NotTo(MatchRegexp(`(WARN|ERROR).*Netty`))
	}, NodeTimeout(6*time.Minute))
})

var _ = Describe("Blocked election connections", Ordered, ContinueOnFailure, Label("progress"), func() {
	zk := Running("blocked")

	It("hold a rolling update", func(ctx SpecContext) {
		before, leader := zk.pods(ctx), got(zk.Pod(ctx, zk.Leader()))
		dropPackets(ctx, leader, "--protocol tcp --syn --dport 3888 --destination "+leader.Status.PodIP)
		must(zk.Change(ctx, CPU("60m")))
		Await(ctx, time.Minute, "the status gives the reason", func(ctx context.Context) error {
			return zk.saysWhy(ctx, v1alpha1.ConditionReady, "False", v1alpha1.ReasonPeerUnreachable)
		})
		Expect(got(zk.Get(ctx)).Status.Activity).To(ContainSubstring(leader.Name + " at port 3888"))
		Hold(ctx, 5*time.Second, "no member restarts", zk.allUntouched(before))
		must(zk.Change(ctx, CPU("50m")))
	}, NodeTimeout(3*time.Minute))

	It("are replaced when the leader is lost", func(ctx SpecContext) {
		leader, followers := zk.Leader(), zk.Followers()
		zk.restartMember(ctx, followers[1])                                              // the bootstrap can close all election connections
		server, client := got(zk.Pod(ctx, followers[0])), got(zk.Pod(ctx, followers[1])) // the higher ID connects
		ports := strings.Fields(got(zk.Run(ctx, followers[1], `cat /proc/net/tcp* | sed -nE 's/.*:(....) \w+:0F30 01 .*/\1/p'`)))
		Expect(ports).NotTo(BeEmpty(), "connections to port 3888")
		for _, hex := range ports {
			port := got(strconv.ParseUint(hex, 16, 16))
			dropPackets(ctx, server, fmt.Sprintf("--protocol tcp --source %s --sport %d", client.Status.PodIP, port),
				fmt.Sprintf("--protocol tcp --destination %s --dport %d", client.Status.PodIP, port))
		}
		over := zk.Disturb("lose the leader", zk.Ordinals()...)
		must(errors.Join(zk.RefusePods(ctx), zk.DeletePod(ctx, leader)))
		from := time.Now()
		awaitSince(ctx, from, recoveryLimit, "writes resume", func(ctx context.Context) error {
			if now := zk.Leader(); now < 0 || now == leader {
				return errors.New("there is no new leader")
			}
			return zk.acknowledgedAfter(time.Now().Add(-2 * time.Second))(ctx)
		})
		zk.AdmitPods(ctx, followers[0], time.Minute)
		zk.AwaitHealthy(ctx, healTimeout)
		over()
	}, NodeTimeout(5*time.Minute))
})

// awaitSince is Await with a limit that counts from a fault. It reports the time.
func awaitSince(ctx context.Context, fault time.Time, limit time.Duration, what string, check func(context.Context) error) {
	GinkgoHelper()
	Await(ctx, limit-time.Since(fault), what, check)
	AddReportEntry(what, time.Since(fault).Round(time.Second).String())
}

func (e *Ensemble) acknowledgedAfter(at time.Time) func(context.Context) error {
	return func(context.Context) error {
		if last, _ := e.Log.Last(history.Acked); !last.At.After(at) {
			return errors.New("no write was acknowledged")
		}
		return nil
	}
}

// dropPackets applies iptables expressions on a Pod's node until the spec ends.
func dropPackets(ctx context.Context, pod *corev1.Pod, matches ...string) {
	GinkgoHelper()
	DeferCleanup(func() { cluster.node(ctx, "unblock", pod.Spec.NodeName, pod.Name) })
	cluster.node(ctx, "block", pod.Spec.NodeName, append([]string{pod.Name}, matches...)...)
}
