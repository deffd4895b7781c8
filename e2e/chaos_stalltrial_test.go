//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"strconv"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/e2e/chaos"
	"github.com/zkensemble/zookeeper-operator/e2e/history"
)

const (
	// stallTimeout exceeds the limits, so that the table shows by how much a case misses them.
	stallTimeout = 90 * time.Second
	// minWritePause is the shortest time without a write that counts as an interruption.
	minWritePause = 3 * time.Second
	// restartDelay is the time in which the operator would restart a member that it has named.
	restartDelay = 8 * time.Second
)

// stallTrial is one case of the table of stalls.
type stallTrial struct {
	*chaosLane
	chaos.Stall
	name   string
	result chaos.StallResult

	members  map[chaos.Role]hostedMember
	before   corev1.PodList
	epoch    int
	injected time.Time
	// restarted is the only Pod whose container must restart, or nil.
	restarted *corev1.Pod
}

func (t *stallTrial) run(ctx context.Context) error {
	if err := t.setUp(ctx); err != nil {
		return fmt.Errorf("before the fault: %w", err)
	}
	t.zk.Log.Add(history.Entry{Kind: history.Begin, Text: t.name})
	logf("%s: %s, %s %s", t.name, t.Fault, t.Role, t.victim().Name)
	err := t.inject(ctx)
	if t.injected = time.Now(); err == nil {
		err = t.awaitOutcome(ctx)
	}
	if err == nil {
		err = t.await(ctx, "writes resume", t.zk.acknowledgedAfter(time.Now()))
		t.result.Resumed = history.WritesResumed(t.zk.Log.Entries(), t.injected, minWritePause)
	}
	if err := errors.Join(err, t.undo(ctx)); err != nil {
		return err
	}
	return errors.Join(t.verify(ctx), exceeds("detection", t.result.Detected, detectionLimit), exceeds("resuming writes", t.result.Resumed, recoveryLimit))
}

func exceeds(what string, took, limit time.Duration) error {
	if took > limit {
		return fmt.Errorf("%s took %.1f s, and the limit is %s", what, took.Seconds(), limit)
	}
	return nil
}

func (t *stallTrial) victim() *corev1.Pod { return t.members[t.Role].pod }

// target is the member to which the actions apply.
func (t *stallTrial) target() hostedMember {
	if t.OnLeader {
		return t.members[chaos.Leader]
	}
	return t.members[t.Role]
}

func (t *stallTrial) setUp(ctx context.Context) (err error) {
	if err := t.prepare(ctx, chaos.Shape{Voters: 3, Observers: 1, TLS: true}); err != nil {
		return err
	}
	if err := t.replacePods(ctx); err != nil {
		return err
	}
	if err := waitFor(ctx, healTimeout, t.name+": the clients write", t.zk.acknowledgedAfter(time.Now())); err != nil {
		return err
	}
	t.members = map[chaos.Role]hostedMember{}
	for role, name := range map[chaos.Role]string{
		chaos.Leader: t.zk.Member(t.zk.Leader()), chaos.Follower: t.zk.Member(t.zk.Follower()), chaos.Observer: t.zk.Observer(0),
	} {
		if t.members[role], err = t.zk.hostedNamed(ctx, name); err != nil {
			return fmt.Errorf("find the %s: %w", role, err)
		}
	}
	t.epoch, err = t.currentEpoch(ctx)
	return errors.Join(err, t.zk.list(ctx, &t.before))
}

// replacePods keeps the kubelet's back-off at 10 s or less. If the case needs it, the observer connects last.
func (t *stallTrial) replacePods(ctx context.Context) error {
	for _, name := range t.zk.Members() {
		pod, err := t.zk.podNamed(ctx, name)
		if err != nil {
			return err
		}
		if reconnects := t.OnLeader && name == t.zk.Observer(0); !reconnects && serverStatus(pod).RestartCount < 2 {
			continue
		}
		if err := cluster.Client.Delete(ctx, pod); err != nil {
			return err
		}
		if err := t.prepare(ctx, t.shape); err != nil {
			return err
		}
	}
	return nil
}

func (t *stallTrial) currentEpoch(ctx context.Context) (int, error) {
	text, err := t.zk.Run(ctx, 0, "cat /data/version-2/currentEpoch")
	if err != nil {
		return 0, err
	}
	return strconv.Atoi(text)
}

func (t *stallTrial) inject(ctx context.Context) error {
	pod := t.victim()
	if t.Fault == chaos.OneWayPartition {
		args := []string{t.name}
		for _, peer := range t.before.Items {
			args = append(args, "--source "+pod.Status.PodIP+" --destination "+peer.Status.PodIP)
		}
		return onNode(ctx, "block", pod.Spec.NodeName, args...)
	}
	_, err := t.target().run(ctx, t.Inject)
	switch {
	case err != nil:
	case t.Port != 0:
		_, err = cluster.Exec(ctx, pod.Namespace, pod.Name, serverContainer, nil, "bash", "-c", fmt.Sprintf(": </dev/tcp/%s/%d", pod.Status.PodIP, t.Port))
	case t.NeedsVotes:
		other := t.members[chaos.Leader]
		if t.Role == chaos.Leader {
			other = t.members[chaos.Follower]
		}
		t.restarted = other.pod
		_, err = other.run(ctx, "kill")
	}
	return err
}

func (t *stallTrial) undo(ctx context.Context) error {
	if t.Fault == chaos.OneWayPartition {
		return onNode(ctx, "unblock", t.victim().Spec.NodeName, t.name)
	}
	_, err := t.target().run(ctx, t.Undo)
	return err
}

func (t *stallTrial) await(ctx context.Context, what string, check func(context.Context) error) error {
	return waitFor(ctx, stallTimeout, t.name+": "+what, check)
}

// awaitOutcome waits for what must happen while the fault lasts.
func (t *stallTrial) awaitOutcome(ctx context.Context) error {
	if t.Outcome == chaos.Reconnected {
		limit := detectionLimit // the status need not show a shorter fault
		if t.NeedsVotes {
			limit = recoveryLimit
		}
		err := t.await(ctx, "every member commits", t.allCommit)
		return errors.Join(err, exceeds("reconnecting", time.Since(t.injected), limit))
	}
	if err := t.await(ctx, "the member is unready and not Serving", t.detected); err != nil {
		return err
	}
	t.result.Detected = time.Since(t.injected)
	if t.Outcome == chaos.Named {
		defer pause(ctx, restartDelay)
		return t.await(ctx, "the status gives the reason", t.reports(func(m v1alpha1.MemberStatus) bool {
			return m.Reason == "NoProgress" || m.Reason == "NotJoining"
		}))
	}
	t.restarted = t.victim()
	if t.Outcome == chaos.Restarted {
		return t.await(ctx, "the member is restarted", t.restartedAsExpected)
	}
	return t.await(ctx, "another member leads", func(context.Context) error {
		if name, ok := t.zk.View().Leader(); !ok || name == t.victim().Name {
			return fmt.Errorf("the members are %s", states(t.zk.View()))
		}
		return nil
	})
}

// allCommit opens a session, which is a transaction, through each member.
func (t *stallTrial) allCommit(ctx context.Context) error {
	for _, name := range t.zk.Members() {
		if _, err := t.zk.getZnode(ctx, name, "/zookeeper"); err != nil {
			return err
		}
	}
	return nil
}

func (t *stallTrial) detected(ctx context.Context) error {
	pod, err := t.zk.podNamed(ctx, t.victim().Name)
	if err != nil {
		return err
	}
	if podReady(pod) {
		return errors.New("the Pod is Ready")
	}
	return t.reports(func(m v1alpha1.MemberStatus) bool { return m.Health != v1alpha1.MemberHealthServing })(ctx)
}

// reports returns a check of the victim's status.
func (t *stallTrial) reports(matches func(v1alpha1.MemberStatus) bool) func(context.Context) error {
	return func(ctx context.Context) error {
		m, err := t.zk.memberStatus(ctx, func(m v1alpha1.MemberStatus) bool { return m.Pod == t.victim().Name })
		if err == nil && !matches(m) {
			err = fmt.Errorf("%s is %s (%s: %s), and its last failure is %q", m.Pod, m.Health, m.Reason, m.Message, m.LastFailure.Reason)
		}
		return err
	}
}

func (t *stallTrial) restartedAsExpected(ctx context.Context) error {
	if t.restarted == nil {
		return t.zk.allUntouched(t.before.Items)(ctx)
	}
	return errors.Join(t.zk.compare(ctx, t.restarted, restartedOnce), t.zk.allUntouched(t.before.Items, t.restarted.Name)(ctx))
}

// verify waits until the ensemble is Ready, and checks restarts, elections and data.
func (t *stallTrial) verify(ctx context.Context) error {
	if err := t.await(ctx, "the ensemble is Ready", t.zk.healthySince(time.Now())); err != nil {
		return err
	}
	t.result.Ready = time.Since(t.injected)
	if err := t.zk.audit(ctx); err != nil {
		return err
	}
	t.zk.Log.Add(history.Entry{Kind: history.End, Text: t.name})
	epoch, err := t.currentEpoch(ctx)
	if err != nil {
		return err
	}
	if t.result.Elections = epoch - t.epoch; t.result.Elections > 1 {
		err = fmt.Errorf("the epoch rose from %d to %d", t.epoch, epoch)
	}
	if t.restarted == t.victim() {
		err = errors.Join(err, t.reports(func(m v1alpha1.MemberStatus) bool { return m.LastFailure.Reason == "NoProgress" })(ctx))
	}
	return errors.Join(err, t.restartedAsExpected(ctx))
}
