package plugin

import (
	"context"
	"errors"
	"os"
	"path/filepath"
	"testing"
	"time"

	networkingv1 "k8s.io/api/networking/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/api/meta"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"k8s.io/cli-runtime/pkg/genericclioptions"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/envtest"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/kube"
)

// hungPods never completes a port-forward, like a node that has failed.
type hungPods struct{ *fakePods }

func (hungPods) PortForward(ctx context.Context, _ client.ObjectKey, _ int32) (string, error) {
	<-ctx.Done()
	return "", ctx.Err()
}

// listlessClient may not list anything.
type listlessClient struct{ client.Client }

func (listlessClient) List(context.Context, client.ObjectList, ...client.ListOption) error {
	return apierrors.NewForbidden(schema.GroupResource{}, "", errors.New("no Role"))
}

func TestStatus_DoesNotGuessTheSize(t *testing.T) {
	d := newFixture(t)
	pods := d.startMembers()
	d.run("", "status zk").expect(t, exitOK, "Data 18204 znodes, 41.0 MiB")
	pods.metrics[2] = pods.metrics[0] // which lacks the metrics
	d.run("", "status zk").expect(t, exitOK, "Data unknown (zk-2: the server is not serving requests)")
	pods.metrics[2] = ""
	d.expectStructured("status zk", `"tree":{"unknown":"zk-2: the Pod is not running"}`)
	d.Pods = hungPods{}
	d.run("", "status zk").expect(t, exitOK, "Data unknown (zk-2: no response within 3s)")
	d.editStatus(func(s *v1alpha1.ZooKeeperEnsembleStatus) { s.Leader = "" })
	d.run("", "status zk").expect(t, exitOK, "Data unknown (the ensemble has no leader)")
}

// The message depends on the wording of the API server's error, so the test uses the real one.
func TestStatus_SaysThatPortForwardingIsForbidden(t *testing.T) {
	d := newFixture(t)
	d.startMembers()
	viewer, err := sharedServer.env.AddUser(envtest.User{Name: "viewer"}, nil)
	d.must(err)
	kubeconfig, err := viewer.KubeConfig()
	d.must(err)
	flags := genericclioptions.NewConfigFlags(false)
	flags.KubeConfig = new(filepath.Join(t.TempDir(), "kubeconfig"))
	d.must(os.WriteFile(*flags.KubeConfig, kubeconfig, 0o600))
	cluster, err := kube.Connect(flags)
	d.must(err)
	d.Pods = cluster.Pods
	d.run("", "status zk").expect(t, exitOK, "Data unknown (you are not allowed to forward ports)")
}

func TestStatus_ShowsBackupsAndComparisons(t *testing.T) {
	d := newFixture(t)
	e := d.createEnsemble("zk")
	e.Spec.Backup = &v1alpha1.Backup{Store: v1alpha1.Store{Claim: &v1alpha1.ClaimStore{Name: "nfs"}}}
	d.must(d.Update(t.Context(), e))
	d.expectWords("status zk", exitFindings, "Backups continuous, state unknown (NotObserved) Last backup none recorded")
	for name, c := range map[string]struct {
		uid      string
		hours    time.Duration
		complete metav1.ConditionStatus
	}{
		"a-older": {string(e.UID), 9, "True"}, "b-last": {string(e.UID), 3, "True"}, "c-older": {string(e.UID), 15, "True"},
		"lost": {string(e.UID), 2, "False"}, "of-a-namesake": {"other", 1, "True"},
	} {
		b := &v1alpha1.ZooKeeperBackup{ObjectMeta: inDefault(name), Spec: v1alpha1.ZooKeeperBackupSpec{Ensemble: "zk"}}
		d.must(d.Create(t.Context(), b))
		t.Cleanup(func() { d.must(client.IgnoreNotFound(d.Delete(context.WithoutCancel(t.Context()), b))) })
		b.Status = v1alpha1.ZooKeeperBackupStatus{EnsembleUID: c.uid, Zxid: "0x100000007", Bytes: 2048, Time: &metav1.Time{Time: d.now.Add(-c.hours * time.Hour)}}
		meta.SetStatusCondition(&b.Status.Conditions, metav1.Condition{Type: v1alpha1.ConditionComplete, Status: c.complete, Reason: v1alpha1.ReasonStored})
		d.must(d.Status().Update(t.Context(), b))
	}
	d.editStatus(func(s *v1alpha1.ZooKeeperEnsembleStatus) {
		s.ObservedGeneration, s.Comparison.LastEqualTime = e.Generation, metav1.NewTime(d.now.Add(-5*time.Hour))
		meta.SetStatusCondition(&s.Conditions, metav1.Condition{Type: v1alpha1.ConditionBackedUp, Status: metav1.ConditionTrue, Reason: v1alpha1.ReasonArchiving})
	})
	d.expectWords("status zk", exitOK, "data equal 5h ago Backups continuous, up to date Last backup b-last, 2.0 KiB, last transaction 3h ago")
	d.expectStructured("status zk", `"backups":{"configured":true,"continuous":true,"last":{"name":"b-last",`)
	d.Client = listlessClient{d.Client}
	d.expectWords("status zk", exitOK, "Last backup unknown (you are not allowed to list ZooKeeperBackups)")
}

func TestStatus_ANetworkOfAllAddressesRestrictsNoClient(t *testing.T) {
	d := newFixture(t)
	e := d.createEnsemble("zk")
	e.Spec.Network.Clients = []networkingv1.NetworkPolicyPeer{{IPBlock: &networkingv1.IPBlock{CIDR: "0.0.0.0/0"}}}
	d.must(d.Update(t.Context(), e))
	d.expectStructured("status zk", `"clientsRestricted":false`)
}

func TestStatus_ShowsSecuritySettings(t *testing.T) {
	d := newFixture(t)
	e := d.createEnsemble("zk")
	e.Spec.TLS = v1alpha1.TLS{
		Quorum: &v1alpha1.QuorumTLS{Mode: v1alpha1.QuorumTLSRequired}, Client: &v1alpha1.ClientTLS{Mode: v1alpha1.ClientTLSRequired, SecretName: "tls"},
	}
	e.Spec.Authentication = v1alpha1.Authentication{RequireAnyOf: []v1alpha1.Scheme{v1alpha1.SchemeSASL}, SASL: &v1alpha1.SASL{UsersSecretName: "users"}}
	e.Spec.Network.Clients = []networkingv1.NetworkPolicyPeer{{IPBlock: &networkingv1.IPBlock{CIDR: "10.0.0.0/8"}}}
	d.must(d.Update(t.Context(), e))
	d.editStatus(func(s *v1alpha1.ZooKeeperEnsembleStatus) { s.TLS.Quorum = "Accept" })
	d.expectWords("status zk", exitFindings, "these security settings may not be in effect.")
	d.expectWords("status zk", exitFindings, "Quorum TLS Required, but not in effect yet (stage: Accept) Client TLS Required, but not all members serve TLS yet")
	d.editStatus(func(s *v1alpha1.ZooKeeperEnsembleStatus) {
		s.TLS = v1alpha1.TLSStatus{Quorum: "Only", ConnectString: "zk:2281"}
	})
	d.expectWords("status zk", exitFindings,
		"Quorum TLS Required Client TLS Required Authentication DIGEST-MD5; clients need SASL Network policy Enabled; the client port is open to spec.network.clients")
	d.expectStructured("status zk", `"security":{"quorumTLS":"Required","clientTLS":"Required","clientCertificates":"Ignored",`+
		`"authentication":["DIGEST-MD5"],"authenticationRequired":["SASL"],"networkPolicy":"Enabled","clientsRestricted":true,"pending":true}`)
	d.editStatus(func(s *v1alpha1.ZooKeeperEnsembleStatus) { s.ObservedGeneration = e.Generation })
	d.expectStructured("status zk", `"pending":false`)
}
