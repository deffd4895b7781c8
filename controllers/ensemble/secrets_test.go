package ensemble

import (
	"fmt"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
)

// expiryKey is the key in [userSecret] with the expiry that the fake agents report.
const expiryKey = "expires"

// noMount makes a fake agent find no certificate, although the Secret is valid.
var noMount = corev1.EnvVar{Name: "NO_MOUNT", Value: "true"}

func (h *harness) certificateData(expires string) map[string][]byte {
	h.Helper()
	ca, err := certs.New("company")
	if err != nil {
		h.Fatal(err)
	}
	pair, err := ca.Issue("zookeeper", 24*time.Hour)
	if err != nil {
		h.Fatal(err)
	}
	return map[string][]byte{agentapi.Certificate: pair.Certificate, agentapi.PrivateKey: pair.Key, agentapi.ClientCAs: ca.PEM, expiryKey: []byte(expires)}
}

func (s *servers) access(id int64) agentapi.Access {
	if agent := s.Agent(id); agent != nil {
		return agent.Access
	}
	return agentapi.Access{}
}

// rejectClients makes the running servers of three members reject all clients until they restart.
func (h *harness) rejectClients(restartNeeded bool) {
	for id := int64(1); id <= 3; id++ {
		agent := *h.servers.Agent(id)
		agent.Access = agentapi.Access{Problem: "no users", AllClients: true, RestartNeeded: restartNeeded}
		h.servers.SetAgent(id, &agent)
	}
}

func TestUnusableMembersRecoverWithAnExhaustedBudget(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(3)
	for _, correct := range []func(){func() { h.rejectClients(true) }, func() { h.changeTemplate(e) }} {
		before := h.pods()
		h.rejectClients(false)
		h.untilWaits(e, v1alpha1.ReasonCertificateInvalid)
		h.still(func() { h.untouched(before) })
		if !h.available(e, metav1.ConditionFalse, v1alpha1.ReasonNoUsableMember) || !says(e, "no users (zk-0, zk-1, zk-2)") {
			t.Errorf("the status is %+v", e.Status)
		}
		correct()
		h.awaitSettled(e)
	}
}

func TestAnUnusableRevisionReachesOneMemberAndCanBeReverted(t *testing.T) {
	t.Parallel()
	for replicas, available := range map[int32]metav1.ConditionStatus{1: metav1.ConditionFalse, 3: metav1.ConditionTrue} {
		t.Run(fmt.Sprint(replicas), func(t *testing.T) {
			t.Parallel()
			h := certified(t)
			e := h.settled(replicas, requiresTLS)
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Pod.Env = []corev1.EnvVar{noMount} })
			h.untilWaits(e, v1alpha1.ReasonCertificateInvalid)
			h.still(func() {
				if h.reason(e, v1alpha1.ConditionAvailable, available) == "" || e.Status.UpdatedReplicas != 1 {
					t.Errorf("the status is %+v", e.Status)
				}
			})
			h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Pod.Env = nil })
			h.awaitSettled(e)
		})
	}
}

func TestAnEmptySuperuserSecretRestartsNoMember(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e, name, secret := h.settled(1), workload.SuperuserName("zk"), &corev1.Secret{}
	before := h.pods()
	h.get(name, secret)
	h.keepSecret(name, map[string][]byte{agentapi.Digest: secret.Data[agentapi.Digest]})
	h.eventually("a warning names the Secret", func() bool { return h.get("zk", e) && strings.Contains(strings.Join(e.Status.Warnings, ""), name) })
	h.keepSecret(name, nil)
	if h.untilStalls(e, v1alpha1.ReasonInvalidSpec); !says(e, name) {
		t.Errorf("the Secret is not named: %s", e.Status.Activity)
	}
	h.keepSecret(name, secret.Data)
	h.awaitSettled(e)
	h.untouched(before)
}
