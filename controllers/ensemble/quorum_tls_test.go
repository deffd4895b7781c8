package ensemble

import (
	"bytes"
	"encoding/pem"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/types"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/keyring"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// speaking sets whether the members speak TLS with one another.
func speaking(mode v1alpha1.QuorumTLSMode) func(*v1alpha1.ZooKeeperEnsemble) {
	return func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.TLS.Quorum = &v1alpha1.QuorumTLS{Mode: mode} }
}

// toggleTLS has the members speak TLS with one another, or plain text again.
func toggleTLS(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
	h.Helper()
	if e.Spec.TLS.Quorum == nil {
		h.change(e, speaking(v1alpha1.QuorumTLSRequired))
	} else {
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.TLS = v1alpha1.TLS{} })
	}
}

// allSpeak reports whether every member runs, and speaks with the others in a way.
func (h *harness) allSpeak(way zkconfig.QuorumTLS) bool {
	h.Helper()
	pods := h.pods()
	for _, pod := range pods {
		if workload.QuorumTLSOf(&pod.Spec) != way || pod.DeletionTimestamp != nil {
			return false
		}
	}
	return len(pods) > 0
}

// ring is what is staged for the members.
func (h *harness) ring() keyring.Ring {
	h.Helper()
	var secret corev1.Secret
	h.get(workload.StagedTLSName("zk"), &secret)
	return keyring.Read(secret.Data)
}

// The members come to speak TLS in three rolls with one change of leader each, turn round in the
// middle, and none ever shuts out another one.
func TestMembersComeToSpeakTLS(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Observers.Replicas = 1 })
	if h.get(workload.StagedTLSName("zk"), &corev1.Secret{}) {
		t.Error("there is a key that nobody needs")
	}
	elections := h.invariants.elections
	h.change(e, speaking(v1alpha1.QuorumTLSRequired))
	h.awaitSettled(e)
	if got := h.invariants.elections - elections; got != 3 || !h.allSpeak(zkconfig.QuorumOnly) || e.Status.TLS.Quorum != "Only" {
		t.Errorf("the leader changed %d times, and the members speak %s", got, e.Status.TLS.Quorum)
	}

	h.change(e, speaking(v1alpha1.QuorumTLSDisabled))
	h.eventually("one member speaks otherwise", func() bool {
		pod := h.pods()["zk-0"]
		return !h.allSpeak(zkconfig.QuorumOnly) && pod != nil && workload.QuorumTLSOf(&pod.Spec) == zkconfig.QuorumOnly
	})
	h.change(e, speaking(v1alpha1.QuorumTLSRequired))
	h.awaitSettled(e)
	if !h.allSpeak(zkconfig.QuorumOnly) {
		t.Errorf("the members speak %s", e.Status.TLS.Quorum)
	}
}

// A key that is lost is followed by another one, and no member is restarted for it.
func TestALostKeyIsReplaced(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, speaking(v1alpha1.QuorumTLSRequired))
	before, last := h.pods(), h.ring().Shown
	if last == nil || !h.allSpeak(zkconfig.QuorumOnly) {
		t.Fatal("a new ensemble does not begin with TLS")
	}
	h.drop(workload.StagedTLSName("zk"), &corev1.Secret{})
	h.eventually("there is another key, and nobody accepts the last one", func() bool {
		now := h.ring()
		return now.Shown != nil && !bytes.Equal(now.Shown.Certificate, last.Certificate) && len(now.Accepted) == 1
	})
	h.awaitSettled(e)
	h.untouched(before)
}

// A member that does not take the next key holds the others back, and the status names it.
func TestAMemberThatDelaysAKeyIsNamed(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3, speaking(v1alpha1.QuorumTLSRequired))
	last := h.ring().Shown.Certificate
	h.servers.deafen(2)
	h.drop(workload.StagedTLSName("zk"), &corev1.Secret{})
	h.eventually("the status names it alone", func() bool {
		_, slow, _ := strings.Cut(e.Status.Activity, "load the staged key: ")
		return h.seen("zk", e) && strings.Contains(slow, "zk-1") && !strings.Contains(slow, "zk-0") && !strings.Contains(slow, "zk-2")
	})
	h.still(func() {
		if !bytes.Equal(h.servers.Agent(1).Quorum.Shown, last) {
			t.Error("a member shows a key that another one does not accept")
		}
	})
	h.servers.deafen(0)
	h.awaitSettled(e)
}

// Members take the key of a user and its renewal, go on beside garbage, and come back to a key of the
// operator. None is restarted for any of it.
func TestMembersShowTheKeyOfAUser(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	company, err := certs.New("company")
	if err != nil {
		t.Fatal(err)
	}
	e := h.ensemble(3, speaking(v1alpha1.QuorumTLSRequired), func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.TLS.Quorum.SecretName = "ours" })
	h.untilWaits(e, v1alpha1.ReasonCertificateInvalid)
	if h.reason(e, v1alpha1.ConditionAvailable, metav1.ConditionTrue) == "" || !strings.Contains(e.Status.Activity, "Secret ours") {
		t.Errorf("without the Secret: %+v", e.Status)
	}
	before := h.pods()
	var given []byte
	showsGiven := func() bool { return bytes.Equal(h.servers.Agent(1).Quorum.Shown, given) }
	for range 2 {
		pair, err := company.Issue("zookeeper", time.Hour)
		if err != nil {
			t.Fatal(err)
		}
		block, _ := pem.Decode(pair.Certificate)
		given = block.Bytes
		h.keepSecret("ours", map[string][]byte{corev1.TLSCertKey: pair.Certificate, corev1.TLSPrivateKeyKey: pair.Key})
		h.eventually("members show it", showsGiven)
		h.awaitSettled(e)
	}
	h.keepSecret("ours", map[string][]byte{corev1.TLSCertKey: []byte("garbage"), corev1.TLSPrivateKeyKey: []byte("hunter2")})
	if h.untilWaits(e, v1alpha1.ReasonCertificateInvalid); !showsGiven() || strings.Contains(e.Status.Activity, "hunter2") {
		t.Errorf("beside garbage: %s", e.Status.Activity)
	}
	h.change(e, speaking(v1alpha1.QuorumTLSRequired))
	if h.awaitSettled(e); showsGiven() || len(h.ring().Accepted) != 1 {
		t.Error("the key of the user is still shown or accepted")
	}
	h.untouched(before)
}

// Whoever may create Secrets has no key that members use.
func TestAForeignKeyIsNeverUsed(t *testing.T) {
	t.Parallel()
	for name, immutable := range map[string]bool{"one that can be emptied": false, "one that cannot": true} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			h := newSteppedHarness(t)
			h.invariants.refuses = immutable
			key, err := keyring.NewKey(time.Now())
			if err != nil {
				t.Fatal(err)
			}
			planted := &corev1.Secret{
				ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: workload.StagedTLSName("zk"), Labels: workload.Labels("zk")},
				Data:       keyring.Ring{Shown: key, Accepted: [][]byte{key.Certificate}}.Data(nil),
				Immutable:  &immutable,
			}
			if err := h.Create(t.Context(), planted); err != nil {
				t.Fatal(err)
			}
			e := h.ensemble(1, speaking(v1alpha1.QuorumTLSRequired))
			if immutable {
				h.eventually("a person is asked to delete it", func() bool {
					h.get(e.Name, e)
					return strings.Contains(e.Status.Activity, planted.Name)
				})
				if len(h.pods()) > 0 {
					t.Error("a member was started")
				}
				h.drop(planted.Name, planted)
			}
			h.awaitSettled(e)
			if now := h.ring(); now.Shown == nil || bytes.Equal(now.Shown.Certificate, key.Certificate) {
				t.Errorf("the members show %+v", now.Shown)
			}
		})
	}
}

// Members whose StatefulSet is deleted are no new ensemble: they come to speak TLS as others do.
func TestMembersWithoutAStatefulSetAreNotShutOut(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	h.drop("zk", &appsv1.StatefulSet{})
	for _, pod := range h.pods() {
		if err := h.Patch(t.Context(), pod, client.RawPatch(types.MergePatchType, []byte(`{"metadata":{"ownerReferences":null}}`))); err != nil {
			t.Fatal(err)
		}
	}
	h.caughtUp()
	h.change(e, speaking(v1alpha1.QuorumTLSRequired))
	h.awaitSettled(e)
	if !h.allSpeak(zkconfig.QuorumOnly) {
		t.Errorf("the members speak %s", e.Status.TLS.Quorum)
	}
}
