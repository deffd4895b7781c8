package ensemble

import (
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/internal/state"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/controllers/kube"
	"github.com/zkensemble/zookeeper-operator/internal/testing/certs"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// requiresTLS has members refuse clients in plain text, and those without a certificate.
func requiresTLS(e *v1alpha1.ZooKeeperEnsemble) {
	e.Spec.ServerLines = ""
	e.Spec.TLS.Client = &v1alpha1.ClientTLS{
		Mode: v1alpha1.ClientTLSRequired, SecretName: userSecret, ClientCertificates: v1alpha1.ClientCertificatesOptional,
		ClientCAs: &v1alpha1.CertificateBundle{Kind: v1alpha1.BundleSecret, Name: userSecret},
	}
	e.Spec.Authentication.RequireAnyOf = []v1alpha1.Scheme{v1alpha1.SchemeX509}
}

func requiresAll(e *v1alpha1.ZooKeeperEnsemble) {
	requiresTLS(e)
	speaking(v1alpha1.QuorumTLSRequired)(e)
}

func requiresNothing(e *v1alpha1.ZooKeeperEnsemble) {
	e.Spec.TLS, e.Spec.Authentication = v1alpha1.TLS{}, v1alpha1.Authentication{}
}

// certified is a harness with a certificate for clients.
func certified(t *testing.T) *harness {
	t.Helper()
	h := newSteppedHarness(t)
	h.certify(time.Now().Add(80 * 24 * time.Hour))
	return h
}

// allAdmit reports whether every Pod lets clients in alike.
func (h *harness) allAdmit(access zkconfig.ClientAccess) bool {
	for _, pod := range h.pods() {
		if workload.AccessOf(&pod.Spec) != access {
			return false
		}
	}
	return true
}

var closedAccess = zkconfig.ClientAccess{TLS: true, TLSOnly: true, Authenticated: true}

func TestEverythingIsRequiredInThreeRollsAndOneReconfiguration(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e, service := h.settled(3, listsClientPorts), &corev1.Service{}
	foretold, _ := h.plan(e, func(s *v1alpha1.ZooKeeperEnsembleSpec) {
		next := e.DeepCopy()
		requiresAll(next)
		*s = next.Spec
	})
	if steps := strings.Join(foretold, " "); strings.Count(steps, "RestartMember") != 9 || foretold[3] != "UnlistClientPorts" {
		t.Errorf("kubectl zk plan tells %q", foretold)
	}
	elections := h.invariants.elections
	h.change(e, requiresAll)
	h.eventually("it is secure", func() bool {
		if h.get("zk", service); service.Spec.Ports[0].Port != v1alpha1.ClientPort && !h.allAdmit(closedAccess) {
			t.Fatal("the Service lost port 2181 before the members")
		}
		return h.reason(e, v1alpha1.ConditionSecure, metav1.ConditionTrue) != ""
	})
	if !h.allAdmit(closedAccess) || !h.allSpeak(zkconfig.QuorumOnly) {
		t.Error("it is said to be secure before every member is")
	}
	h.awaitSettled(e)
	if got := h.invariants.elections - elections; got != 3 || h.servers.Reconfigs() != 1 {
		t.Errorf("it took %d elections and %d reconfigurations", got, h.servers.Reconfigs())
	}
	if h.get("zk", service); len(service.Spec.Ports) != 1 || strings.Count(e.Status.ConnectString, ":2281") != 3 {
		t.Errorf("clients are told %s, and have the ports %+v", e.Status.ConnectString, service.Spec.Ports)
	}

	h.change(e, requiresNothing)
	h.awaitSettled(e)
	if !h.allAdmit(zkconfig.ClientAccess{}) || meta.FindStatusCondition(e.Status.Conditions, v1alpha1.ConditionSecure) != nil {
		t.Errorf("it is not as before: %+v", e.Status)
	}
}

// A line with a client port would open port 2181, or cost a member its loopback.
func TestNoChangeListsAClientPortAgain(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e := h.settled(3, requiresTLS)
	if h.servers.Reconfigs() > 0 {
		t.Error("a new ensemble was reconfigured")
	}
	for _, change := range []func(*v1alpha1.ZooKeeperEnsemble){
		func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas, e.Spec.Observers.Replicas = 5, 1 },
		func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Replicas = 3 },
		func(e *v1alpha1.ZooKeeperEnsemble) {
			e.Spec.Update.LeaderHandover, e.Spec.JVM.Flags = v1alpha1.LeaderHandoverQuorumPort, []string{"-Xss512k"}
		},
		func(*v1alpha1.ZooKeeperEnsemble) { h.drop(workload.MembersName("zk"), &corev1.ConfigMap{}) },
		func(e *v1alpha1.ZooKeeperEnsemble) {
			h.drop(workload.SuperuserName("zk"), &corev1.Secret{})
			e.Spec.Observers.Replicas = 0
		},
	} {
		h.change(e, change)
		h.turn()
		h.eventually("it is Ready", func() bool {
			if list := h.servers.Membership(); list.ListsClientPorts() || !h.allAdmit(closedAccess) {
				t.Fatalf("a member is open, with the list\n%s", list)
			}
			return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionTrue) != "" && e.Status.ObservedGeneration == e.Generation
		})
		h.awaitSettled(e)
	}
}

// A Pod with the label of the ensemble is no member, and how it lets clients in is no example.
func TestAStrangersPodOpensNothing(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e := h.settled(1, requiresTLS)
	h.change(e, stopped)
	h.eventually("it is stopped", func() bool { return len(h.pods()) == 0 })
	for _, name := range []string{"zk-client", "zk-7"} {
		stranger := &corev1.Pod{
			ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: name, Labels: workload.EnsembleSelector("zk")},
			Spec:       corev1.PodSpec{Containers: []corev1.Container{{Name: "app", Image: "app"}}},
		}
		if err := h.Create(t.Context(), stranger); err != nil {
			t.Fatal(err)
		}
	}
	set := &appsv1.StatefulSet{}
	h.drop("zk", set)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeRun })
	h.eventually("the StatefulSet is made anew", func() bool { return h.get("zk", set) })
	if got := workload.AccessOf(&set.Spec.Template.Spec); got != closedAccess {
		t.Errorf("it lets clients in as %+v", got)
	}
}

// Who stops an ensemble to lock it finds no Pod of it open, and no Service that leads to port 2181.
func TestAnEnsembleThatIsLockedWhileStoppedStartsLocked(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e := h.settled(3)
	h.change(e, stopped)
	h.eventually("it is stopped", func() bool { return len(h.pods()) == 0 })
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { requiresTLS(e); e.Spec.Mode = v1alpha1.ModeRun })
	h.eventually("all is closed", func() bool {
		for name, pod := range h.pods() {
			if a := workload.AccessOf(&pod.Spec); !a.Authenticated || !a.TLSOnly && !a.Unadvertised {
				t.Fatalf("%s lets clients in as %+v", name, a)
			}
		}
		return len(h.pods()) == 3 && h.allAdmit(closedAccess)
	})
	h.awaitSettled(e)
}

// A StatefulSet that has never served is open while it is stopped. It gets its Pods again all the same.
func TestALockedEnsembleThatNeverServedIsStartedAgain(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e, set := h.ensemble(1, requiresTLS, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = []string{badFlag} }), &appsv1.StatefulSet{}
	h.eventually("there is a Pod", func() bool { return len(h.pods()) == 1 })
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.JVM.Flags = []string{badFlag, "-Xss512k"} })
	h.eventually("there is another revision", func() bool { return h.get("zk", set) && !state.StatusIsStale(set) && !state.RolledOut(set) })
	h.change(e, stopped)
	h.eventually("it is stopped", func() bool { return len(h.pods()) == 0 && h.get("zk", set) && *set.Spec.Replicas == 0 })
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeRun })
	h.eventually("there is a Pod again", func() bool { return len(h.pods()) == 1 })
}

// While a Pod may come back with port 2181, the Service leads there.
func TestTheHeldRevisionKeepsItsPortInTheService(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e, set, service := h.settled(3), &appsv1.StatefulSet{}, &corev1.Service{}
	h.change(e, requiresTLS)
	h.eventually("the Service loses port 2181", func() bool { return h.get("zk", service) && service.Spec.Ports[0].Port != v1alpha1.ClientPort })
	if h.get("zk", set); !state.RolledOut(set) {
		t.Error("a Pod that is deleted comes back with it")
	}
	h.changeTemplate(e)
	h.eventually("a later roll is over", func() bool {
		if h.get("zk", service); service.Spec.Ports[0].Port == v1alpha1.ClientPort {
			t.Fatal("the port is back")
		}
		return h.reason(e, v1alpha1.ConditionReady, metav1.ConditionTrue) != "" && e.Status.ObservedGeneration == e.Generation
	})
}

func stopped(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Mode = v1alpha1.ModeStop }

func TestNothingIsClosedWhileClientsHaveNoOtherWayIn(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(1)
	h.change(e, requiresTLS)
	h.untilWaits(e, v1alpha1.ReasonCertificateInvalid)
	h.still(func() {
		if !h.allAdmit(zkconfig.ClientAccess{TLS: true}) || h.servers.Reconfigs() > 0 {
			t.Error("port 2181 is being closed, and no client accepts the certificate")
		}
	})
	h.certify(time.Now().Add(80 * 24 * time.Hour))
	if h.awaitSettled(e); !h.allAdmit(closedAccess) {
		t.Error("it is Ready, and open")
	}
}

// The operator gets in without the authorities of clients, so no proof of its own stops this roll.
func TestARollTakesNoAuthorityFromClients(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e := h.settled(3, requiresTLS)
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.TLS.Client.ClientCAs.Name = noBundle })
	h.untilWaits(e, v1alpha1.ReasonCertificateInvalid)
	h.still(func() {
		if h.get("zk", e); e.Status.UpdatedReplicas != 0 {
			t.Errorf("%d members accept no client", e.Status.UpdatedReplicas)
		}
	})
	h.change(e, requiresTLS)
	h.awaitSettled(e)
}

// A server can be well and have its certificate, and yet complete no handshake, as by wrong ciphers.
func TestNothingRestsOnATLSPortThatNobodyHasReached(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e := h.settled(3)
	broken := func(e *v1alpha1.ZooKeeperEnsemble) { requiresTLS(e); e.Spec.Pod.Env = []corev1.EnvVar{noHandshake} }
	h.change(e, broken)
	h.untilWaits(e, v1alpha1.ReasonEncryptionChanging)
	h.still(func() {
		if !h.allAdmit(zkconfig.ClientAccess{TLS: true}) || h.servers.Reconfigs() > 0 {
			t.Error("port 2181 is being closed")
		}
	})
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { e.Spec.Pod.Env = nil })
	h.awaitSettled(e)

	h.change(e, broken)
	h.untilWaits(e, v1alpha1.ReasonSettling)
	h.still(func() {
		if h.get("zk", e); e.Status.UpdatedReplicas != 1 {
			t.Errorf("%d members let no client in", e.Status.UpdatedReplicas)
		}
	})
}

func TestSecureNamesWhatIsOpen(t *testing.T) {
	t.Parallel()
	h := certified(t)
	e := h.settled(1, requiresAll)
	state := *h.servers.Agent(1)
	state.PlaintextOpen = true
	h.servers.SetAgent(1, &state)
	h.untilWaits(e, v1alpha1.ReasonRestartNeeded)
	if got := h.reason(e, v1alpha1.ConditionSecure, metav1.ConditionFalse); got != v1alpha1.ReasonClientPlaintext {
		t.Errorf("with a port that stayed open, Secure is false for the reason %q", got)
	}
	h.servers.LoseAnswers(1, 1000)
	h.eventually("silence confirms nothing", func() bool { return h.reason(e, v1alpha1.ConditionSecure, metav1.ConditionUnknown) != "" })
	h.servers.LoseAnswers(1, 0)
	for _, c := range []struct {
		change       editing
		reason, says string
	}{
		{func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.TLS.Client.Mode = "Optional" }, v1alpha1.ReasonClientPlaintext, "can read"},
		{func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Authentication.RequireAnyOf = nil }, v1alpha1.ReasonClientPlaintext, "can write"},
		{func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.TLS.Client.Mode = "Required" }, v1alpha1.ReasonAnonymousClients, "can write"},
		{func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.TLS.Client.ClientCertificates = "Required" }, v1alpha1.ReasonAuthenticated, "require TLS and authentication"},
		{func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.TLS.Quorum = nil }, v1alpha1.ReasonQuorumPlaintext, "can write"},
	} {
		h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) { c.change(&e.Spec) })
		h.awaitSettled(e)
		if got := kube.ConditionIn(e.Status.Conditions, v1alpha1.ConditionSecure); got.Reason != c.reason || !strings.Contains(got.Message, c.says) {
			t.Errorf("want %s and %q, got %+v", c.reason, c.says, got)
		}
	}
}

func TestOtherUsersRollTheMembersAndUnfitOnesDoNot(t *testing.T) {
	t.Parallel()
	h := newSteppedHarness(t)
	e := h.settled(1)
	before := h.pods()
	refused := func(words string) {
		h.Helper()
		h.eventually("the status says: "+words, func() bool {
			return h.reason(e, v1alpha1.ConditionStalled, metav1.ConditionTrue) == v1alpha1.ReasonInvalidSpec && strings.Contains(e.Status.Activity, words)
		})
		if h.untouched(before); strings.Contains(e.Status.Activity, "hunter2") {
			t.Errorf("the status has a password: %s", e.Status.Activity)
		}
	}
	rolled := func() {
		h.Helper()
		h.eventually("the member is restarted", func() bool { pod := h.pods()["zk-0"]; return pod != nil && pod.UID != before["zk-0"].UID })
		h.awaitSettled(e)
		before = h.pods()
	}
	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Authentication.SASL = &v1alpha1.SASL{UsersSecretName: "users"}
	})
	refused("sasl.usersSecretName")
	h.keepSecret("users", map[string][]byte{"alice": []byte("hers")})
	rolled()
	h.keepSecret("users", map[string][]byte{"alice": []byte("hers"), "bob": []byte("hunter2\n")})
	refused("user bob: the password has a line break")
	h.keepSecret("users", map[string][]byte{"alice": []byte("hers"), "bob": []byte("hunter2")})
	rolled()
	state := *h.servers.Agent(1)
	state.Credentials = "of a Secret that was missing"
	h.servers.SetAgent(1, &state)
	h.untilWaits(e, v1alpha1.ReasonRestartNeeded)

	h.change(e, func(e *v1alpha1.ZooKeeperEnsemble) {
		e.Spec.Authentication.SASL = &v1alpha1.SASL{Kerberos: &v1alpha1.Kerberos{Principal: "zookeeper/_HOST@A", KeytabSecretName: "keys", Krb5ConfigMapName: "realm"}}
	})
	refused("kerberos.keytabSecretName")
	h.keepSecret("keys", map[string][]byte{"keytab": {5, 2}})
	refused("has no key for zookeeper/*@A")
	h.keepSecret("keys", map[string][]byte{"keytab": []byte(certs.Keytab)})
	refused("kerberos.krb5ConfigMapName")
	realm := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Namespace: h.namespace, Name: "realm"}, Data: map[string]string{"krb5.conf": "[realms]"}}
	if err := h.Create(t.Context(), realm); err != nil {
		t.Fatal(err)
	}
	rolled()
}

// toggled is a cycle that has members require something of clients, or nothing again.
func toggled(requires func(*v1alpha1.ZooKeeperEnsemble)) func(*harness, *v1alpha1.ZooKeeperEnsemble) {
	return func(h *harness, e *v1alpha1.ZooKeeperEnsemble) {
		h.Helper()
		if e.Spec.TLS.Client != nil {
			h.change(e, requiresNothing)
			return
		}
		h.certify(time.Now().Add(80 * 24 * time.Hour))
		h.change(e, requires)
	}
}
