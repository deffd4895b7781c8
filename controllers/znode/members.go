package znode

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"sync"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/utils/ptr"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/zkclient"
)

// members is what the voters and observers do for chroots, and what they are told to do.
type members struct {
	all []member
	// secret is nil if the ensemble is missing, is being deleted, or belongs to another operator.
	secret *chrootsSecret
	// withoutLauncher means that the spec turns the launcher off.
	withoutLauncher bool
}

type member struct {
	name string
	// pod is nil if it does not exist.
	pod *corev1.Pod
	// mounts means that the Pod, or else its template, mounts the Secret.
	mounts bool
	// down means that Kubernetes and the ensemble's status agree that the member has no clients.
	down bool
	// agent is nil if it did not respond.
	agent *agentapi.State
}

// observeMembers reads the Secret that the members mount, and asks their agents.
func (r *Reconciler) observeMembers(ctx context.Context, e *ensemble) (err error) {
	if e.UID == "" || e.foreign || kube.IsTerminating(e) {
		return nil
	}
	m := &e.members
	m.withoutLauncher = e.Spec.ReplayProtection == v1alpha1.ReplayProtectionDisabled
	if m.secret, err = r.readChrootsSecret(ctx, e); err != nil {
		return err
	}
	for _, name := range []string{e.Name, workload.ObserversName(e.Name)} {
		set := &appsv1.StatefulSet{}
		if _, err := r.Find(ctx, e.key(name), set); err != nil {
			return err
		}
		if !metav1.IsControlledBy(set, e) {
			continue
		}
		found, err := r.membersOf(ctx, e, set)
		if err != nil {
			return err
		}
		m.all = append(m.all, found...)
	}
	m.ask(ctx, func(*member) bool { return true })
	return nil
}

// membersOf returns the members of a StatefulSet, including those that are leaving.
func (r *Reconciler) membersOf(ctx context.Context, e *ensemble, set *appsv1.StatefulSet) (found []member, err error) {
	replicas := ptr.Deref(set.Spec.Replicas, 1)
	count, health := replicas, map[string]v1alpha1.MemberHealth{}
	for _, status := range e.Status.Members {
		if ordinal, ok := workload.Ordinal(status.Pod, set.Name); ok {
			count, health[status.Pod] = max(count, ordinal+1), status.Health
		}
	}
	for ordinal := range count {
		name, pod := fmt.Sprintf("%s-%d", set.Name, ordinal), &corev1.Pod{}
		switch exists, err := r.Find(ctx, e.key(name), pod); {
		case err != nil:
			return nil, err
		case exists && metav1.IsControlledBy(pod, set):
			ready := slices.ContainsFunc(pod.Status.Conditions, func(c corev1.PodCondition) bool {
				return c.Type == corev1.PodReady && c.Status == corev1.ConditionTrue
			})
			down := pod.Status.PodIP == "" || (!ready && (health[name] == v1alpha1.MemberHealthDown || health[name] == v1alpha1.MemberHealthNotServing))
			found = append(found, member{name: name, pod: pod, mounts: workload.MountsChroots(&pod.Spec), down: down})
		case exists: // it may be a server, but its agent is not trusted
			found = append(found, member{name: name, mounts: workload.MountsChroots(&pod.Spec)})
		case ordinal < replicas:
			found = append(found, member{name: name, mounts: workload.MountsChroots(&set.Spec.Template.Spec), down: true})
		}
	}
	return found, nil
}

// ask queries the agents of some members in parallel.
func (m *members) ask(ctx context.Context, wanted func(*member) bool) {
	ctx, cancel := context.WithTimeout(ctx, agentTimeout)
	defer cancel()
	var asking sync.WaitGroup
	for i := range m.all {
		if one := &m.all[i]; one.pod != nil && one.pod.Status.PodIP != "" && wanted(one) {
			asking.Go(func() {
				agent, err := zkclient.AskAgent(ctx, addressOf(one.pod, v1alpha1.AgentPort))
				if err == nil && agent.PodUID == string(one.pod.UID) {
					one.agent = agent
				}
			})
		}
	}
	asking.Wait()
}

// hasStarted reports whether the member's server has reported everything that it supports.
func (m *member) hasStarted() bool {
	return m.agent != nil && (m.agent.Epoch != 0 || m.agent.Replay.Reason != "")
}

// lacksGuards and lacksLogins are false while a server starts.
func (m *member) lacksGuards() bool { return m.hasStarted() && !m.agent.Chroots.Guards }

func (m *member) lacksLogins() bool {
	return m.agent != nil && !m.agent.Chroots.Logins && (m.hasStarted() || m.agent.Chroots.NoLogins != "")
}

// isSilent returns whether the member may have clients although its agent does not respond.
func (m *member) isSilent() bool { return m.agent == nil && !m.down }

// guarded reports whether the members are told to refuse clients if they cannot enforce guards.
func (m *members) guarded() bool { return m.secret != nil && m.secret.stored.chroots.Guarded }

// whyNoGuards returns why a member could serve clients without enforcing guards, or "". A member that is down counts
// as enforcing them, because it reads the Secret when it starts.
func (m *members) whyNoGuards() string {
	if why := m.whyUnsupported((*member).lacksGuards, "enforce guards"); why != "" || m.guarded() {
		return why
	}
	return m.whyUnconfirmed()
}

// whyNoLogins returns why a member cannot accept any generated login, or "".
func (m *members) whyNoLogins() string {
	return m.whyUnsupported((*member).lacksLogins, "accept generated logins")
}

func (m *members) whyUnsupported(lacks func(*member) bool, what string) string {
	switch {
	case m.secret == nil:
		return "The ensemble does not exist, or is being deleted"
	case m.secret.conflict != "":
		return m.secret.conflict
	case m.withoutLauncher:
		return "The servers cannot " + what + " without the launcher. Remove replayProtection: Disabled from the ensemble's spec"
	}
	for i := range m.all {
		switch one := &m.all[i]; {
		case !one.mounts:
			return fmt.Sprintf("The member %s cannot %s until the rolling update after the operator's upgrade has replaced its Pod", one.name, what)
		case lacks(one):
			cause := cmp.Or(one.agent.Replay.Reason, one.agent.Chroots.NoLogins, "see its log")
			return fmt.Sprintf("The member %s cannot %s: %s", one.name, what, kube.RelayedMessage(cause))
		}
	}
	return ""
}

// whyUnconfirmed returns "" if every member that may have clients has responded, and at least one server runs.
func (m *members) whyUnconfirmed() string {
	if i := slices.IndexFunc(m.all, func(one member) bool { return one.isSilent() }); i >= 0 {
		return fmt.Sprintf("The agent of the member %s does not respond", m.all[i].name)
	}
	if !slices.ContainsFunc(m.all, func(one member) bool { return one.agent != nil && one.agent.Chroots.Guards }) {
		return "No server is running"
	}
	return ""
}

// isBehind reports whether a running server has not loaded the passwords that the Secret has had since a version.
// A version above the stored one is from before the Secret was restored.
func (m *members) isBehind(one *member, since int64) bool {
	return one.agent != nil && one.agent.Chroots.Logins && (one.agent.Chroots.Version < since || one.agent.Chroots.Version > m.secret.stored.chroots.Version)
}

// whyNotLoaded returns why a member may use other passwords than those that the Secret has had since a version, or "".
// Once all members have confirmed a version, one that stops responding still counts.
func (m *members) whyNotLoaded(since int64) string {
	if why := m.whyNoLogins(); why != "" {
		return why
	}
	for i := range m.all {
		if m.isBehind(&m.all[i], since) {
			return fmt.Sprintf("The member %s has not loaded the Secret %s yet. That takes seconds, or up to 90 seconds if the operator may not patch Pods", m.all[i].name, m.secret.name)
		}
	}
	if since <= m.secret.stored.sources.Confirmed {
		return ""
	}
	return m.whyUnconfirmed()
}

// askAgain queries the members that had not loaded the stored Secret when this reconcile began.
func (m *members) askAgain(ctx context.Context) {
	m.ask(ctx, func(one *member) bool { return m.isBehind(one, m.secret.stored.chroots.Version) })
}
