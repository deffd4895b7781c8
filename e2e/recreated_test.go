//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"regexp"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

var (
	advisedAnnotation = regexp.MustCompile(`kubectl annotate .*$`)
	advisedRestore    = regexp.MustCompile(`kubectl zk (restore [^;]+);`)
)

// awaitBlockedStart waits until the ensemble is stalled without members, and returns the message.
func (e *Ensemble) awaitBlockedStart(ctx context.Context, reason string) string {
	GinkgoHelper()
	Await(ctx, 3*time.Minute, "the ensemble waits with the reason "+reason, func(ctx context.Context) error {
		return e.saysWhy(ctx, v1alpha1.ConditionStalled, "True", reason)
	})
	Expect(e.kubectlWith(ctx, "", "", "get", "pods", "-o", "name", "-l", v1alpha1.LabelEnsemble+"="+e.Name)).To(BeEmpty())
	return got(e.Get(ctx)).Status.Activity
}

var _ = Describe("An ensemble that was recreated from its manifest", Label("archive", "recreated", "s3"), func() {
	It("reports the earlier backups, and restores the chosen one from a download that precedes the outage", func(ctx SpecContext) {
		folder, s3 := pluginFolder(), startS3(ctx)
		zk := Unwatched(NewNamespace(ctx, "recreated"), "zk", Replicas(1), ArchivedTo(s3.bucket))
		zk.spec.Backup.Verify.Schedule = v1alpha1.ScheduleNever
		s3.createSecrets(ctx, zk)
		must(errors.Join(zk.Create(ctx), zk.startIdleProbe(ctx)))
		zk.AwaitReady(ctx)

		By("reusing the name of a backup")
		for _, path := range []string{"/first", "/second"} {
			got(zk.CreateZnode(ctx, 0, path, "kept"))
			zk.kubectlWith(ctx, "", "{apiVersion: zkensemble.dev/v1alpha1, kind: ZooKeeperBackup, metadata: {name: reused}, spec: {ensemble: zk}}", "replace", "--force", "-f", "-")
			zk.kubectl(ctx, "kubectl wait --for=condition=Complete zkb/reused --timeout=2m")
		}

		By("deleting the ensemble and its PVCs")
		earlier := string(got(zk.Get(ctx)).UID)[:8]
		zk.kubectl(ctx, "kubectl delete zke zk --cascade=foreground")
		zk.kubectl(ctx, "kubectl delete pvc --all")
		zk.kubectl(ctx, "kubectl delete secret s3 s3-authority")
		must(zk.Create(ctx))

		By("skipping the check of a store whose Secret is missing")
		Expect(zk.awaitBlockedStart(ctx, v1alpha1.ReasonCheckingStore)).To(ContainSubstring("not found"))
		zk.kubectl(ctx, advisedAnnotation.FindString(got(zk.Get(ctx)).Status.Activity))
		zk.AwaitReady(ctx)
		s3.createSecrets(ctx, zk)
		Await(ctx, 4*time.Minute, "the new ensemble has an archive", zk.backedUp("True", v1alpha1.ReasonArchiving))
		Eventually(ctx, func(ctx context.Context) string { return zk.plugin(ctx, folder, "", "status", "zk") }).
			WithTimeout(time.Minute).WithPolling(2 * time.Second).Should(MatchRegexp(`--source-uid\s+` + earlier))

		before, confirmation := zk.pods(ctx), v1alpha1.Confirmation(got(zk.Get(ctx)), 0)
		stalls := func(name, confirm, source string) string {
			zk.kubectlWith(ctx, "", fmt.Sprintf("{apiVersion: zkensemble.dev/v1alpha1, kind: ZooKeeperRestore, metadata: {name: %s}, "+
				"spec: {ensemble: zk, confirm: %s, from: Archive, archive: %s}}", name, confirm, source), "create", "-f", "-")
			zk.kubectl(ctx, "kubectl wait --for=condition=Stalled --timeout=2m zkr/"+name)
			return zk.kubectlWith(ctx, "", "", "get", "zkr", name, "-o", "wide")
		}
		Expect(stalls("unspecified", confirmation, "{ensemble: {name: zk}}")).To(MatchRegexp("SourceAmbiguous .*" + earlier))
		Expect(stalls("empty", "Manual", "{ensemble: {name: zk, uid: '"+confirmation[:8]+"'}}")).To(MatchRegexp("AwaitingConfirmation .* has 1 znode"))
		Expect(stalls("chosen", "Manual", "{base: reused, ensemble: {name: zk, uid: '"+earlier+"'}}")).To(MatchRegexp("AwaitingConfirmation .* has 5 znodes")) // with the root and two of the probe
		must(zk.allUntouched(before)(ctx))

		By("confirming one of two downloads while the store is down")
		s3.kubectl(ctx, "kubectl delete deployment/s3 --cascade=foreground")
		zk.kubectl(ctx, "kubectl annotate zkr chosen "+v1alpha1.AnnotationConfirm+"="+confirmation)
		zk.kubectl(ctx, "kubectl wait --for=condition=Complete zkr/chosen --timeout=4m")
		must(zk.holds(map[string]string{"/first": "kept", "/second": "kept"})(ctx))
		Expect(zk.kubectlWith(ctx, "", "", "get", "jobs")).NotTo(ContainSubstring("bootstrap"))
	}, NodeTimeout(15*time.Minute))

	It("comes back neither empty nor open", Label("lost"), func(ctx SpecContext) {
		folder, s3 := pluginFolder(), startS3(ctx)
		zk := Unwatched(NewNamespace(ctx, "comeback"), "zk", Replicas(1), ArchivedTo(s3.bucket))
		zk.spec.Backup.Verify.Schedule = v1alpha1.ScheduleNever
		s3.createSecrets(ctx, zk)
		must(errors.Join(zk.Create(ctx), zk.startIdleProbe(ctx)))
		writeAndLose := func(path string) (uid string) {
			zk.AwaitReady(ctx)
			got(zk.CreateZnode(ctx, 0, path, "kept"))
			zk.plugin(ctx, folder, "", "backup", "zk", "--to-archive", path[1:])
			uid = string(got(zk.Get(ctx)).UID)[:8]
			zk.kubectl(ctx, "kubectl delete zke zk --cascade=foreground")
			zk.kubectl(ctx, "kubectl delete pvc --all")
			must(zk.Create(ctx))
			return uid
		}

		By("starting empty")
		first := writeAndLose("/first")
		abandon := advisedAnnotation.FindString(zk.awaitBlockedStart(ctx, v1alpha1.ReasonEarlierBackupsFound))
		Expect(abandon).To(HaveSuffix("=" + first))
		Expect(zk.plugin(ctx, folder, "", "why", "zk")).To(ContainSubstring(v1alpha1.ReasonEarlierBackupsFound))
		zk.kubectl(ctx, abandon)

		By("losing it again with the annotation left in place, and restoring with the plugin")
		second := writeAndLose("/second")
		zk.kubectl(ctx, abandon)
		restore := advisedRestore.FindStringSubmatch(zk.awaitBlockedStart(ctx, v1alpha1.ReasonEarlierBackupsFound))
		Expect(restore).To(ContainElement(HaveSuffix("--source-uid " + second)))
		zk.plugin(ctx, folder, "", append(strings.Fields(restore[1]), "--yes")...)
		zk.AwaitReady(ctx)
		must(zk.holds(map[string]string{"/first": "", "/second": "kept"})(ctx))

		By("losing it again, and restoring with the manifest")
		third := writeAndLose("/third")
		zk.awaitBlockedStart(ctx, v1alpha1.ReasonEarlierBackupsFound)
		must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) {
			s.Bootstrap = v1alpha1.Bootstrap{From: v1alpha1.BootstrapArchive, Archive: &v1alpha1.ArchiveSource{Ensemble: v1alpha1.ArchivedEnsemble{Name: "zk", UID: third}}}
		}))
		zk.AwaitReady(ctx)
		must(zk.holds(map[string]string{"/second": "kept", "/third": "kept"})(ctx))

		By("recreating it on its PVC without a NetworkPolicy")
		zk.kubectl(ctx, "kubectl delete zke zk --cascade=foreground")
		zk.spec.Bootstrap, zk.spec.Network.Policy = v1alpha1.Bootstrap{}, v1alpha1.NetworkPolicyDisabled
		must(zk.Create(ctx))
		Expect(zk.awaitBlockedStart(ctx, v1alpha1.ReasonProtectionsMissing)).To(ContainSubstring("protected by network.clients"))
		must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Network.Policy = "" }))
		zk.AwaitReady(ctx)
		must(zk.holds(map[string]string{"/third": "kept"})(ctx))
	}, NodeTimeout(15*time.Minute))
})
