package observe

import (
	"cmp"
	"context"
	"fmt"
	"slices"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/keyring"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/plan"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// observeEncryption derives the quorum TLS mode from the Pods and StatefulSets, and reads the staged keys.
func (r *Observer) observeEncryption(ctx context.Context, snap *state.Snapshot) error {
	observeCertificate(snap)
	e := &snap.QuorumTLS
	e.Wanted, e.Settled = workload.WantedQuorumTLS(snap.Ensemble), snap.AllUpdatedAndServing()
	e.Enabled = e.Wanted != zkconfig.QuorumPlain
	for _, set := range []*appsv1.StatefulSet{snap.VoterSet, snap.ObserverSet} {
		if set != nil {
			way := workload.QuorumTLSOf(&set.Spec.Template.Spec)
			e.Templates[way], e.Settled = true, e.Settled && state.RolledOut(set)
			e.Enabled = e.Enabled || way != zkconfig.QuorumPlain
		}
	}
	for i := range snap.Members {
		if m := &snap.Members[i]; m.LivePod != nil {
			e.Add(m.LivePod, m.Health.Serves())
		}
	}
	if err := r.countOrphans(ctx, snap); err != nil {
		return err
	}
	forming := snap.Facts.Formation == plan.Open || snap.Facts.Formation == plan.Closed && snap.Facts.FromBackup && snap.MembersRecord == nil
	e.Forming = forming && !snap.AnyServes()
	if !e.Enabled {
		return nil
	}
	err := r.observeKeys(ctx, snap)
	snap.Facts.EncryptionChanges = !e.Reached() || !e.Ring.Meets(e.DesiredKey, time.Now()) || e.LaggingMembers != ""
	return err
}

// observeUserKey reads the Secret named by spec.tls.quorum.secretName. An invalid Secret does not stop
// members from serving: they keep their current key or start with one that the operator generates.
func (r *Observer) observeUserKey(ctx context.Context, snap *state.Snapshot) error {
	e, name := &snap.QuorumTLS, workload.QuorumSecretName(snap.Ensemble)
	if name == "" {
		e.DesiredKey.Given = e.Wanted == zkconfig.QuorumPlain // members keep their key while migrating to plaintext
		return nil
	}
	e.DesiredKey.Given = true
	secret := &corev1.Secret{}
	if _, err := r.FindLive(ctx, client.ObjectKey{Namespace: snap.Ensemble.Namespace, Name: name}, secret); err != nil {
		return err
	}
	if e.DesiredKey.Key, e.UserKeyErr = keyring.ReadGiven(secret.Data, time.Now()); e.UserKeyErr != nil {
		e.UserKeyErr = fmt.Errorf("the Secret %s of spec.tls.quorum.secretName: %w", name, e.UserKeyErr)
		snap.Facts.CertificateInvalid = true
	}
	return nil
}

// countOrphans counts member Pods that are still running after their StatefulSet was deleted, and that the
// recreated StatefulSet will adopt. Pods that merely have matching labels are ignored.
func (r *Observer) countOrphans(ctx context.Context, snap *state.Snapshot) error {
	var missing []string
	if snap.VoterSet == nil {
		missing = append(missing, snap.Ensemble.Name)
	}
	if snap.ObserverSet == nil && snap.Ensemble.Spec.Observers.Replicas > 0 {
		missing = append(missing, workload.ObserversName(snap.Ensemble.Name))
	}
	if missing == nil || mayBootstrap(snap) && !snap.Facts.EarlierEnsemble {
		return nil // no StatefulSet is missing, or no Pod was ever started
	}
	pods, err := state.ListLivePods(ctx, r.Live, snap.Ensemble)
	for i := range pods {
		pod := &pods[i]
		if !slices.ContainsFunc(missing, func(set string) bool { return createdByStatefulSet(set, pod) }) {
			continue
		}
		snap.Access.Present = append(snap.Access.Present, workload.AccessOf(&pod.Spec))
		if snap.QuorumTLS.Add(pod, false) != zkconfig.QuorumPlain {
			snap.QuorumTLS.KeyHolders = append(snap.QuorumTLS.KeyHolders, keyring.Member{}) // its keys are unknown
		}
	}
	return err
}

// createdByStatefulSet reports whether a Pod appears to have been created by the named StatefulSet.
func createdByStatefulSet(set string, pod *corev1.Pod) bool {
	_, named := workload.Ordinal(pod.Name, set)
	owner := metav1.GetControllerOf(pod)
	return named && workload.ConfigMapOfPod(pod) != "" && (owner == nil || owner.Kind == "StatefulSet" && owner.Name == set)
}

// observeKeys reads the staged keys and determines which members use them.
func (r *Observer) observeKeys(ctx context.Context, snap *state.Snapshot) (err error) {
	e := &snap.QuorumTLS
	if err := r.observeUserKey(ctx, snap); err != nil {
		return err
	}
	if e.Staged, err = find(ctx, r, snap, workload.StagedTLSName(snap.Ensemble.Name), &corev1.Secret{}); err != nil {
		return err
	}
	if e.Staged != nil {
		e.Ring = keyring.Read(e.Staged.Data)
	}
	for i := range snap.Members {
		if holder, holds := quorumKeyHolder(&snap.Members[i]); holds {
			e.KeyHolders = append(e.KeyHolders, holder)
		}
	}
	proves := e.Least() == zkconfig.QuorumAccept && e.Wanted > e.Least()
	e.LaggingMembers = snap.DescribeMembers(func(m *state.Member) bool {
		holder, holds := quorumKeyHolder(m)
		return holds && (e.Ring.Delays(holder) || proves && !e.Ring.IsUsedBy(holder))
	})
	// No member starts to connect with TLS until TLS has been verified with every member.
	e.Settled = e.Settled && (!proves || e.LaggingMembers == "")
	warnSlowKeys(snap)
	return nil
}

// quorumKeyHolder returns what is known about a member's keys, and whether its server may be running with TLS. A
// server that has not started yet will load whatever is staged when it starts.
func quorumKeyHolder(m *state.Member) (keyring.Member, bool) {
	agent := m.Report.Agent
	switch {
	case m.LivePod == nil || workload.QuorumTLSOf(&m.LivePod.Spec) == zkconfig.QuorumPlain || state.ServerNotRunning(m.LivePod):
		return keyring.Member{}, false
	case agent == nil:
		return keyring.Member{}, true
	default:
		return keyring.Member{Certificates: agent.Quorum}, agent.Phase == agentapi.Running
	}
}

// keyRotationTimeout is how long members may take to use the staged keys before a warning is raised. The kubelet
// refreshes a mounted Secret within two minutes.
const keyRotationTimeout = 10 * time.Minute

// lostKeyTimeout is the shorter timeout that applies while the key is lost and no new member can start.
const lostKeyTimeout = 3 * time.Minute

// warnSlowKeys warns about members that have not picked up the staged keys in time. A member that has just
// started has not reported its keys yet and causes no warning.
func warnSlowKeys(snap *state.Snapshot) {
	e := &snap.QuorumTLS
	within, meanwhile := keyRotationTimeout, "The last one goes on to work."
	if e.Ring.Shown == nil {
		within, meanwhile = lostKeyTimeout, "Until they do, no new member can start."
	}
	young := snap.AnyMember(func(m *state.Member) bool {
		return m.LivePod != nil && m.Report.Agent != nil && m.Report.Agent.Quorum == nil && containerUptime(m) < within
	})
	if cmp.Or(e.Ring.Next, e.Ring.Shown) == nil || e.LaggingMembers == "" || young || time.Since(kube.LastWritten(e.Staged)) < within {
		return
	}
	snap.Warnings = append(snap.Warnings, fmt.Sprintf("Some members do not use the key that is staged for TLS among them: %s. "+
		"%s Fix: Restart these servers in their Pods, one at a time: kubectl exec POD -c %s -- sh -c 'kill 1'.",
		e.LaggingMembers, meanwhile, workload.ServerContainer))
}
