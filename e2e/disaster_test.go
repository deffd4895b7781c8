//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/internal/testing/doccommands"
)

const disasterPage, lostVolume = "operations/disaster-recovery.md", "One member's volume is lost"

func sectionOnDisaster(heading string) []doccommands.Command {
	return slices.DeleteFunc(commandsOf(disasterPage), func(c doccommands.Command) bool { return c.Heading != heading })
}

// confirmed answers the prompt of replace-member, for which a spec has no terminal.
var confirmed = []string{"replace-member", "replace-member --yes"}

// testedSections are the page's sections that have a spec.
var testedSections []string

// testSection declares the spec for a section, which must run all of its commands.
func testSection(zk *Ensemble, heading string, spec func(SpecContext, *pageRunner)) {
	GinkgoHelper()
	testedSections = append(testedSections, heading)
	It(heading, func(ctx SpecContext) {
		spec(ctx, newPageRunner(sectionOnDisaster(heading), zk.Namespace, pluginFolder()))
	}, NodeTimeout(12*time.Minute))
}

var _ = Describe("The disaster recovery page", Label("documents", "disaster"), func() {
	It("has no untested command", Label("disaster-page", "gate"), func() {
		Expect(commandsOf(disasterPage)).To(HaveEach(HaveField("Heading", BeElementOf(testedSections))))
	})

	Describe("covers data failures:", Ordered, func() {
		zk := Running("zk")

		testSection(zk, lostVolume, func(ctx SpecContext, r *pageRunner) {
			zk.expectNewVolume(ctx, zk.Disturb("lose a volume", 2), func() { r.runRemaining(ctx, confirmed...) })
		})

		testSection(zk, "One member's data is damaged", func(ctx SpecContext, r *pageRunner) {
			over, others := zk.Disturb("damage a disk", 2), zk.pods(ctx)
			must(zk.Change(ctx, RepairPolicy(v1alpha1.RepairManual)))
			must(zk.Signal(ctx, 2, "STOP"))
			got(zk.Run(ctx, 2, "echo 0 >/data/version-2/currentEpoch"))
			must(zk.Signal(ctx, 2, "KILL"))
			Await(ctx, time.Minute, "the status gives the cause, and the others serve", func(ctx context.Context) error {
				return errors.Join(zk.hasReason(ctx, 2, "InconsistentEpoch"), zk.saysWhy(ctx, v1alpha1.ConditionStalled, "True", v1alpha1.ReasonRepairNeeded),
					zk.says(ctx, v1alpha1.ConditionAvailable, "True"))
			})
			Expect(r.runCommand(ctx, "kubectl zk why")).To(ContainSubstring("/data/version-2/currentEpoch"))

			damaged := got(zk.claims(ctx))["data-zk-2"].Spec.VolumeName
			zk.expectNewVolume(ctx, over, func() { r.runRemaining(ctx, confirmed...) })
			must(zk.Change(ctx, RepairPolicy(v1alpha1.RepairAutomatic)))
			must(zk.allUntouched(others, "zk-2")(ctx))
			zk.kubectl(ctx, "kubectl wait --for=jsonpath={.status.phase}=Released pv/"+damaged)
			zk.kubectl(ctx, "kubectl patch pv "+damaged+` -p {"spec":{"persistentVolumeReclaimPolicy":"Delete"}}`)
		})

		testSection(zk, "Protections of retained PVCs", func(ctx SpecContext, r *pageRunner) { r.runRemaining(ctx) })

		testSection(zk, "The ensemble was deleted", func(ctx SpecContext, r *pageRunner) {
			zk.writeManifest(r.folder)
			_, over := zk.saveAndDelete(ctx)
			Expect(strings.Count(r.runCommand(ctx, "get pvc"), "Bound")).To(Equal(3))
			r.runRemaining(ctx)
			zk.AwaitHealthy(ctx, healTimeout)
			over()
		})

		testSection(zk, "The objects of a namespace were restored", func(ctx SpecContext, r *pageRunner) {
			zk.writeManifest(r.folder)
			_, over := zk.saveAndDelete(ctx)
			Expect(strings.Count(r.runCommand(ctx, "get pvc"), "Bound")).To(Equal(3))
			r.runCommand(ctx, "apply")
			r.runUntil(ctx, " -w", v1alpha1.ReasonAsSpecified, beginTimeout)
			zk.AwaitHealthy(ctx, healTimeout)
			over()
		})

		testSection(zk, "A majority of the volumes is lost", func(ctx SpecContext, r *pageRunner) {
			over := zk.Disturb("lose two disks and recover", zk.Ordinals()...)
			must(zk.Signal(ctx, 2, "STOP"))
			kept := got(zk.CreateZnode(ctx, 0, "/kept", "on the last disk")) // and so is each write that is acknowledged from now on
			must(zk.Signal(ctx, 1, "STOP"))
			first, second := got(zk.Pod(ctx, 1)), got(zk.Pod(ctx, 2))
			r.runCommand(ctx, "delete pvc")
			r.runCommand(ctx, "delete pod")
			zk.AwaitNewPod(ctx, first, 2*time.Minute)
			zk.AwaitNewPod(ctx, second, 2*time.Minute)
			offered := zk.awaitMajorityLost(ctx, "empty")
			end := regexp.MustCompile(`up to (0x\w+) of (\S+Z)`).FindStringSubmatch(got(zk.Get(ctx)).Status.Activity)
			Expect(offered).To(ContainSubstring("=0@" + end[1] + "/life-0,lost=1.2"))

			Expect(r.runCommand(ctx, "kubectl zk backup")).To(ContainSubstring("the data of " + end[1]))
			r.runCommand(ctx, "kubectl cp")
			r.runCommand(ctx, "kubectl zk recover", "recover zk", "recover zk --yes", "0x500000007", end[1], "2026-12-22T08:15:00Z", end[2])
			zk.awaitNewDataGeneration(ctx, 0)
			r.runCommand(ctx, "kubectl wait")
			over()
			got(zk.CreateZnode(ctx, 0, "/later", "than the copy of the folder"))

			zk.Retire(ctx)
			r.runCommand(ctx, "kubectl zk restore", "--in-place", "--in-place --yes") // there is no terminal to answer at
			zk.AwaitReady(ctx)
			must(zk.holds(map[string]string{"/kept": kept.Data, "/later": ""})(ctx))
		})
	})

	Describe("covers node failures:", Ordered, Serial, Label("node-failure"), func() {
		MoveDNSToControlPlane()
		zk := Running("zk")

		It("recovery is rejected while a partitioned voter still runs, and the quorum returns", Label("recovery"), func(ctx SpecContext) {
			zk.moveOperatorToFirstMember(ctx)
			folder, node, lost := pluginFolder(), got(zk.Pod(ctx, 2)).Spec.NodeName, got(zk.Pod(ctx, 1))
			over := zk.Disturb("cut one voter off, and lose the disk of another", zk.Ordinals()...)
			heal := cluster.PartitionNode(ctx, node)
			cluster.AwaitNode(ctx, node, false)
			must(zk.LoseVolumes(ctx, 1, DataVolume))
			zk.AwaitNewPod(ctx, lost, 2*time.Minute)
			Await(ctx, time.Minute, "the survivor waits", zk.alone(0))

			saved := zk.plugin(ctx, folder, "", "backup", zk.Name, "--member", "zk-0", "--output", filepath.Join(folder, "zk-0.tar.gz"))
			end := regexp.MustCompile(`the data of (0x\w+)`).FindStringSubmatch(saved)[1]
			survivor := got(zk.Pod(ctx, 0))
			zk.expectRecoveryRejected(ctx, fmt.Sprintf("kubectl annotate zke zk %s=0@%s/life-0,lost=1.2", v1alpha1.AnnotationRecoverFrom, end),
				"so they do not count as lost: zk-2")
			Hold(ctx, 15*time.Second, "nothing is stopped, and no majority is called lost", func(ctx context.Context) error {
				return errors.Join(zk.compare(ctx, survivor, untouched), zk.saysWhy(ctx, v1alpha1.ConditionReady, "False", v1alpha1.ReasonQuorumLost))
			})

			heal()
			zk.AwaitHealthy(ctx, 3*time.Minute)
			over()
			Expect(got(zk.Get(ctx)).Status.Life).To(BeZero(), "the data generation, although the annotation is still set")
			must(zk.compare(ctx, survivor, untouched))
			zk.kubectl(ctx, "kubectl annotate zke zk "+v1alpha1.AnnotationRecoverFrom+"-")
		}, NodeTimeout(10*time.Minute))

		testSection(zk, "A node is dead", func(ctx SpecContext, r *pageRunner) {
			zk.moveOperatorToFirstMember(ctx)
			node, over := got(zk.Pod(ctx, 2)).Spec.NodeName, zk.Disturb("power off its node", 2)
			on := cluster.PowerOff(ctx, node)
			DeferCleanup(cluster.RemoveOutOfServiceTaint, node)
			cluster.AwaitNode(ctx, node, false)
			zk.expectNewVolume(ctx, over, func() {
				r.runCommand(ctx, "taint", "worker-3", node)
				newPageRunner(sectionOnDisaster(lostVolume), zk.Namespace, r.folder).runRemaining(ctx, confirmed...)
			})
			on()
			r.runCommand(ctx, "taint", "worker-3", node)
		})
	})
})

// writeManifest writes the ensemble to the file zk.yaml, which the page's commands apply.
func (e *Ensemble) writeManifest(folder string) {
	GinkgoHelper()
	manifest := e.object()
	manifest.SetGroupVersionKind(v1alpha1.GroupVersion.WithKind(v1alpha1.Kind))
	must(os.WriteFile(filepath.Join(folder, "zk.yaml"), got(yaml.Marshal(manifest)), 0o600))
}

// expectNewVolume runs a procedure that replaces zk-2's volume, and expects the ensemble to recover.
func (e *Ensemble) expectNewVolume(ctx context.Context, over, procedure func()) {
	GinkgoHelper()
	pod, claim := got(e.Pod(ctx, 2)), got(e.ClaimUID(ctx, 2, DataVolume))
	procedure()
	e.AwaitNewPod(ctx, pod, 3*time.Minute)
	e.AwaitHealthy(ctx, healTimeout)
	over()
	Expect(e.ClaimUID(ctx, 2, DataVolume)).NotTo(Equal(claim))
}

// moveOperatorToFirstMember moves the operator to the first member's node. Losing its own node would stop it for minutes.
func (e *Ensemble) moveOperatorToFirstMember(ctx SpecContext) {
	GinkgoHelper()
	moved := e.DisturbOperator("move the operator")
	e.cluster.MoveOperator(ctx, got(e.Pod(ctx, 0)).Spec.NodeName)
	e.AwaitHealthy(ctx, healTimeout)
	moved()
}
