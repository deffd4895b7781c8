package ensemble

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/keyring"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// encryption is the current and desired state of TLS between members (quorum TLS).
type encryption struct {
	plan.Encryption
	// used is true if any member uses quorum TLS, may start to use it, or should use it.
	used bool
	// staged is the Secret that holds the members' keys, or nil if it does not exist.
	staged  *corev1.Secret
	ring    keyring.Ring     // contents of the Secret
	holders []keyring.Member // members whose server may be running with TLS
	slow    string           // members not yet observed to use the staged keys
	untried string           // members that must complete a client TLS handshake before the next step
	wish    keyring.Wish     // the key that members should present
	unfit   error            // why the user-provided key cannot be used
}

// String describes the progress of the TLS change.
func (e *encryption) String() string {
	if e.untried != "" {
		return "No way in is closed to clients before a TLS handshake with each member has worked; waiting for " + e.untried
	}
	line := "The members get another key with which they speak TLS to one another, and forget the last one"
	if !e.Reached() {
		line = e.progress()
	}
	if e.slow != "" {
		line += "; waiting for servers that were not seen to use what is staged for them: " + e.slow
	}
	return line
}

// progress describes the current and the desired quorum TLS mode.
func (e *encryption) progress() string {
	ways := map[zkconfig.QuorumTLS]string{
		zkconfig.QuorumPlain: "plain text", zkconfig.QuorumAccept: "plain text, and accept TLS",
		zkconfig.QuorumSpeak: "TLS, and accept plain text", zkconfig.QuorumOnly: "nothing but TLS",
	}
	return fmt.Sprintf("The members speak %s; they come to speak %s with one another by a rolling update for each step",
		ways[e.Least()], ways[e.Wanted])
}

// add counts a Pod and returns its quorum TLS mode.
func (e *encryption) add(pod *corev1.Pod, serves bool) zkconfig.QuorumTLS {
	way := workload.QuorumTLSOf(&pod.Spec)
	e.Pods[way]++
	if serves {
		e.Serving[way]++
	}
	e.used = e.used || way != zkconfig.QuorumPlain
	return way
}

// inUse reports whether any Pod or Pod template makes outgoing quorum connections with TLS.
func (e *encryption) inUse() bool {
	return e.Pods[zkconfig.QuorumSpeak]+e.Pods[zkconfig.QuorumOnly] > 0 || e.Templates[zkconfig.QuorumSpeak] || e.Templates[zkconfig.QuorumOnly]
}

// observeEncryption derives the quorum TLS mode from the Pods and StatefulSets, and reads the staged keys.
func (r *observerT) observeEncryption(ctx context.Context, seen *observed) error {
	seen.observeCertificate()
	e := &seen.encryption
	e.Wanted, e.Settled = workload.WantedQuorumTLS(seen.ensemble), seen.complete()
	e.used = e.Wanted != zkconfig.QuorumPlain
	for _, set := range []*appsv1.StatefulSet{seen.statefulSet, seen.observers} {
		if set != nil {
			way := workload.QuorumTLSOf(&set.Spec.Template.Spec)
			e.Templates[way], e.Settled = true, e.Settled && rolledOut(set)
			e.used = e.used || way != zkconfig.QuorumPlain
		}
	}
	for i := range seen.members {
		if m := &seen.members[i]; m.pod != nil {
			e.add(m.pod, m.Health.Serves())
		}
	}
	if err := r.countOrphans(ctx, seen); err != nil {
		return err
	}
	forming := seen.facts.Formation == plan.Open || seen.facts.Formation == plan.Closed && seen.facts.FromBackup && seen.record == nil
	e.Forming = forming && !seen.serves()
	if !e.used {
		return nil
	}
	err := r.observeKeys(ctx, seen)
	seen.facts.EncryptionChanges = !e.Reached() || !e.ring.Meets(e.wish, time.Now()) || e.slow != ""
	return err
}

// observeGivenKey reads the Secret named by spec.tls.quorum.secretName. An invalid Secret does not stop
// members from serving: they keep their current key or start with one that the operator generates.
func (r *observerT) observeGivenKey(ctx context.Context, seen *observed) error {
	e, name := &seen.encryption, workload.QuorumSecretName(seen.ensemble)
	if name == "" {
		e.wish.Given = e.Wanted == zkconfig.QuorumPlain // members keep their key while migrating to plaintext
		return nil
	}
	e.wish.Given = true
	secret := &corev1.Secret{}
	if _, err := r.FindLive(ctx, client.ObjectKey{Namespace: seen.ensemble.Namespace, Name: name}, secret); err != nil {
		return err
	}
	if e.wish.Key, e.unfit = keyring.ReadGiven(secret.Data, time.Now()); e.unfit != nil {
		e.unfit = fmt.Errorf("the Secret %s of spec.tls.quorum.secretName: %w", name, e.unfit)
		seen.facts.CertificateInvalid = true
	}
	return nil
}

// countOrphans counts member Pods that are still running after their StatefulSet was deleted, and that the
// recreated StatefulSet will adopt. Pods that merely have matching labels are ignored.
func (r *observerT) countOrphans(ctx context.Context, seen *observed) error {
	var missing []string
	if seen.statefulSet == nil {
		missing = append(missing, seen.ensemble.Name)
	}
	if seen.observers == nil && seen.ensemble.Spec.Observers.Replicas > 0 {
		missing = append(missing, workload.ObserversName(seen.ensemble.Name))
	}
	if missing == nil || seen.mayForm() && !seen.facts.EarlierEnsemble {
		return nil // no StatefulSet is missing, or no Pod was ever started
	}
	pods, err := livePods(ctx, r.Live, seen.ensemble)
	for i := range pods {
		pod := &pods[i]
		if !slices.ContainsFunc(missing, func(set string) bool { return wasMadeBy(set, pod) }) {
			continue
		}
		seen.access.Present = append(seen.access.Present, workload.AccessOf(&pod.Spec))
		if seen.encryption.add(pod, false) != zkconfig.QuorumPlain {
			seen.encryption.holders = append(seen.encryption.holders, keyring.Member{}) // its keys are unknown
		}
	}
	return err
}

// wasMadeBy reports whether a Pod appears to have been created by the named StatefulSet.
func wasMadeBy(set string, pod *corev1.Pod) bool {
	_, named := workload.Ordinal(pod.Name, set)
	owner := metav1.GetControllerOf(pod)
	return named && workload.ConfigMapOfPod(pod) != "" && (owner == nil || owner.Kind == "StatefulSet" && owner.Name == set)
}

// observeKeys reads the staged keys and determines which members use them.
func (r *observerT) observeKeys(ctx context.Context, seen *observed) (err error) {
	e := &seen.encryption
	if err := r.observeGivenKey(ctx, seen); err != nil {
		return err
	}
	if e.staged, err = find(ctx, r, seen, workload.StagedTLSName(seen.ensemble.Name), &corev1.Secret{}); err != nil {
		return err
	}
	if e.staged != nil {
		e.ring = keyring.Read(e.staged.Data)
	}
	for i := range seen.members {
		if holder, holds := seen.members[i].holdsKeys(); holds {
			e.holders = append(e.holders, holder)
		}
	}
	proves := e.Least() == zkconfig.QuorumAccept && e.Wanted > e.Least()
	e.slow = seen.list(func(m *observedMember) bool {
		holder, holds := m.holdsKeys()
		return holds && (e.ring.Delays(holder) || proves && !e.ring.IsUsedBy(holder))
	})
	// No member starts to connect with TLS until TLS has been verified with every member.
	e.Settled = e.Settled && (!proves || e.slow == "")
	seen.warnSlowKeys()
	return nil
}

// holdsKeys returns what is known about a member's keys, and whether its server may be running with TLS. A
// server that has not started yet will load whatever is staged when it starts.
func (m *observedMember) holdsKeys() (keyring.Member, bool) {
	agent := m.report.Agent
	switch {
	case m.pod == nil || workload.QuorumTLSOf(&m.pod.Spec) == zkconfig.QuorumPlain || doesNotRun(m.pod):
		return keyring.Member{}, false
	case agent == nil:
		return keyring.Member{}, true
	default:
		return keyring.Member{Certificates: agent.Quorum}, agent.Phase == agentapi.Running
	}
}

// keysWithin is how long members may take to use the staged keys before a warning is raised. The kubelet
// refreshes a mounted Secret within two minutes.
const keysWithin = 10 * time.Minute

// lossWithin is the shorter timeout that applies while the key is lost and no new member can start.
const lossWithin = 3 * time.Minute

// warnSlowKeys warns about members that have not picked up the staged keys in time. A member that has just
// started has not reported its keys yet and causes no warning.
func (seen *observed) warnSlowKeys() {
	e := &seen.encryption
	within, meanwhile := keysWithin, "The last one goes on to work."
	if e.ring.Shown == nil {
		within, meanwhile = lossWithin, "Until they do, no new member can start."
	}
	young := seen.any(func(m *observedMember) bool {
		return m.pod != nil && m.report.Agent != nil && m.report.Agent.Quorum == nil && m.runningFor() < within
	})
	if cmp.Or(e.ring.Next, e.ring.Shown) == nil || e.slow == "" || young || time.Since(kube.LastWritten(e.staged)) < within {
		return
	}
	seen.warnings = append(seen.warnings, fmt.Sprintf("Some members do not use the key that is staged for TLS among them: %s. "+
		"%s Fix: Restart these servers in their Pods, one at a time: kubectl exec POD -c %s -- sh -c 'kill 1'.",
		e.slow, meanwhile, workload.ServerContainer))
}

// errKeyLost indicates that the quorum key was lost and no new member can start until the next key is
// accepted.
var errKeyLost = errors.New("the members do not accept the next key yet")

// stageKeys performs the next step of key rotation. It returns an error while there is no key that a Pod can
// start with.
func (r *executorT) stageKeys(ctx context.Context, seen *observed) error {
	e := &seen.encryption
	switch {
	case !e.used:
		return nil
	case e.staged != nil && kube.IsTerminating(e.staged):
		return errKeyLost
	case e.staged != nil && !metav1.IsControlledBy(e.staged, seen.ensemble):
		return fmt.Errorf("%s %s is not the ensemble's own, and whoever made it has the key: delete it, and it is made anew",
			kube.KindOf(e.staged), e.staged.Name)
	}
	holders := e.holders
	if !e.inUse() || e.Forming {
		holders = nil // no need to wait for members until one uses TLS or has served with it
	}
	next, turned, err := e.ring.Turn(holders, e.wish, time.Now(), keyring.NewKey)
	switch {
	case err != nil:
		return err
	case turned && e.staged == nil:
		secret := workload.StagedTLSSecret(seen.ensemble, next.Data(nil))
		err = kube.Refused(kube.KindOf(secret), secret.Name, r.Create(ctx, secret))
	case turned:
		changed := e.staged.DeepCopy()
		changed.Data = next.Data(e.staged.Data)
		err = r.Change(ctx, e.staged, changed)
	}
	if err == nil && next.Shown == nil && seen.statefulSet != nil {
		return errKeyLost // a missing StatefulSet is still recreated for its Pods
	}
	return err
}
