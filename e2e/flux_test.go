//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"os/exec"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// The checks after an apply do not wait: they must hold as soon as Flux returns.
var _ = Describe("Flux's apply-and-wait library", Label("flux"), func() {
	It("waits for each kind of resource, and fails for a stalled one", func(ctx SpecContext) {
		zk := Unwatched(NewNamespace(ctx, "flux"), "zk", ArchivedTo(v1alpha1.Store{Claim: &v1alpha1.ClaimStore{Name: "store"}}))
		zk.spec.Backup.Verify.Schedule = v1alpha1.ScheduleNever
		flux := fluxApplier{tool(ctx, "flux-apply"), zk}
		ensemble := func() string {
			o := zk.object()
			o.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
			return string(got(yaml.Marshal(o)))
		}
		znode := func(acl string) string {
			return flux.manifest("ZooKeeperZnode", "orders", "path: /orders, policy: Enforce, acl: [{"+acl+"}]")
		}
		restore := func(name, confirm string) string {
			return flux.manifest(v1alpha1.RestoreKind, name, "confirm: "+confirm+", from: Archive, archive: {ensemble: {name: zk}, base: saved}")
		}
		backup := flux.manifest(v1alpha1.BackupKind, "saved", "")
		zk.kubectlWith(ctx, "", claimManifest, "apply", "-f", "-")
		must(zk.startIdleProbe(ctx))

		By("timing out for resources whose ensemble does not exist")
		flux.expectTimeout(ctx, flux.manifest("ZooKeeperZnode", "early", "path: /early, acl: [{scheme: World, permissions: r}]"))
		flux.expectTimeout(ctx, flux.manifest(v1alpha1.BackupKind, "early", ""))

		By("creating, stalling and updating an ensemble")
		flux.expectDone(ctx, ensemble(), "created", v1alpha1.ConditionReady)
		Expect(got(zk.Get(ctx)).Status.Members).To(And(HaveLen(3), HaveEach(HaveField("Health", BeEquivalentTo("Serving")))))
		flux.expectDone(ctx, ensemble(), "unchanged", v1alpha1.ConditionReady)
		zk.spec.Config = map[string]string{"maxClientCnxns": "many"}
		flux.expectStalled(ctx, ensemble(), v1alpha1.ReasonInvalidSpec)
		zk.spec.Config = nil
		flux.expectDone(ctx, ensemble(), "configured", v1alpha1.ConditionReady)
		CPU("60m")(&zk.spec)
		flux.expectDone(ctx, ensemble(), "configured", v1alpha1.ConditionReady)
		for _, ordinal := range zk.Ordinals() {
			Expect(got(zk.Pod(ctx, ordinal)).Spec.Containers[0].Resources.Requests.Cpu().String()).To(Equal("60m"), zk.Member(ordinal))
		}

		By("creating, updating and stalling a znode")
		flux.expectDone(ctx, znode("scheme: World, permissions: cdrwa"), "created", v1alpha1.ConditionReady)
		kept := got(zk.CreateZnode(ctx, 0, "/orders/kept", "before the backup"))
		flux.expectDone(ctx, znode("scheme: World, permissions: r"), "configured", v1alpha1.ConditionReady)
		Expect(zk.CreateZnode(ctx, 0, "/orders/refused", "")).Error().To(MatchError(ContainSubstring("not authenticated")))
		flux.expectStalled(ctx, znode("scheme: SASL, id: bob, permissions: r"), v1alpha1.ReasonSchemeUnavailable)

		By("taking a backup and restoring it")
		flux.expectDone(ctx, backup, "created", v1alpha1.ConditionComplete)
		got(zk.CreateZnode(ctx, 0, "/mistake", "after the backup"))
		flux.expectStalled(ctx, restore("unconfirmed", "another/0"), v1alpha1.ReasonConfirmMismatch)
		flux.expectDone(ctx, restore("confirmed", v1alpha1.Confirmation(got(zk.Get(ctx)), 0)), "created", v1alpha1.ConditionComplete)
		must(zk.holds(map[string]string{"/orders/kept": kept.Data, "/mistake": ""})(ctx))

		By("losing the backup in a change to an empty store")
		zk.kubectlWith(ctx, "", strings.Replace(claimManifest, "name: store", "name: empty", 1), "apply", "-f", "-")
		must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Backup.Store.Claim.Name = "empty" }))
		zk.kubectl(ctx, "kubectl wait zkb/saved --for=condition=Complete=false --timeout=3m")
		flux.expectStalled(ctx, backup, v1alpha1.ReasonBackupLost)
	}, NodeTimeout(15*time.Minute))
})

// fluxApplier applies one resource at a time, so that the wait for one cannot cover for another.
type fluxApplier struct {
	program  string
	ensemble *Ensemble
}

// manifest returns a resource that refers to the ensemble, with further fields of its spec.
func (f fluxApplier) manifest(kind, name, spec string) string {
	return fmt.Sprintf("apiVersion: %s\nkind: %s\nmetadata: {namespace: %s, name: %s}\nspec: {ensemble: %s, %s}",
		v1alpha1.GroupVersion, kind, f.ensemble.Namespace, name, f.ensemble.Name, spec)
}

func (f fluxApplier) apply(ctx context.Context, manifest string, timeout time.Duration) (string, error) {
	command := exec.CommandContext(ctx, f.program, timeout.String())
	command.Stdin = strings.NewReader(manifest)
	out, err := command.CombinedOutput()
	logf("flux-apply: %s", out)
	if err != nil {
		return "", fmt.Errorf("%w: %s", err, out)
	}
	return string(out), nil
}

// expectDone expects Flux to report an action, and to return only when a condition is true.
func (f fluxApplier) expectDone(ctx context.Context, manifest, action, condition string) {
	GinkgoHelper()
	Expect(f.apply(ctx, manifest, rollTimeout)).To(ContainSubstring(" " + action + "\n"))
	Expect(f.trueConditions(ctx, manifest)).To(HaveKey(condition))
}

func (f fluxApplier) expectStalled(ctx context.Context, manifest, reason string) {
	GinkgoHelper()
	Expect(f.apply(ctx, manifest, time.Minute)).Error().To(MatchError(ContainSubstring("failed early due to stalled resources")))
	Expect(f.trueConditions(ctx, manifest)).To(HaveKeyWithValue(v1alpha1.ConditionStalled, reason))
}

func (f fluxApplier) expectTimeout(ctx context.Context, manifest string) {
	GinkgoHelper()
	Expect(f.apply(ctx, manifest, 3*time.Second)).Error().To(MatchError(ContainSubstring("timeout waiting for")))
	Expect(f.trueConditions(ctx, manifest)).To(HaveKey(v1alpha1.ConditionReconciling))
}

// trueConditions returns the reasons of a resource's conditions that are true for its current spec, by type.
func (f fluxApplier) trueConditions(ctx context.Context, manifest string) map[string]string {
	GinkgoHelper()
	live := &unstructured.Unstructured{}
	must(yaml.Unmarshal([]byte(manifest), live))
	must(f.ensemble.cluster.Client.Get(ctx, client.ObjectKeyFromObject(live), live))
	var status struct{ Conditions []metav1.Condition }
	must(yaml.Unmarshal(got(yaml.Marshal(live.Object["status"])), &status))
	reasons := map[string]string{}
	for _, c := range status.Conditions {
		if c.Status == metav1.ConditionTrue && c.ObservedGeneration == live.GetGeneration() {
			reasons[c.Type] = c.Reason
		}
	}
	return reasons
}
