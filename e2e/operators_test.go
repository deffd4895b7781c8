//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"os/exec"
	"path/filepath"
	"strconv"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// The releases of the chart.
const (
	firstRelease  = "zookeeper-operator"
	secondRelease = "second"
)

var _ = Describe("A second operator that watches an ensemble's namespace", Ordered, Serial, func() {
	zk := Running("shared")

	It("ignores the ensemble until it is handed over, which restarts no Pod", Label("second-operator", "operators"), func(ctx SpecContext) {
		before, second := zk.pods(ctx), NewNamespace(ctx, secondRelease)
		writes := &auditReader{of: second}
		must(writes.begin(ctx, zk.cluster))
		over := zk.DisturbOperator("have another operator beside it, and instead of it")

		zk.addOperator(ctx, second)
		Await(ctx, time.Minute, "an event reports that the second operator ignores the ensemble", zk.hasIgnoredEvent)
		Hold(ctx, 20*time.Second, "the first operator manages the ensemble", func(ctx context.Context) error {
			return errors.Join(zk.managedBy(operatorNamespace, firstRelease)(ctx), zk.says(ctx, v1alpha1.ConditionReady, "True"),
				zk.isNot(ctx, v1alpha1.ConditionStalled), zk.allUntouched(before)(ctx))
		})

		zk.cluster.scaleOperator(ctx, 0)
		must(zk.Change(ctx, Retention(v1alpha1.RetentionDelete)))
		Await(ctx, 3*time.Minute, "the status says that the first one is gone", func(ctx context.Context) error {
			return zk.saysWhy(ctx, v1alpha1.ConditionStalled, "True", v1alpha1.ReasonOtherOperator)
		})
		written := got(writes.read(ctx, zk.cluster, zk.Namespace))
		Expect(written).NotTo(BeEmpty())
		for _, write := range written {
			Expect(write.Text).To(Or(HavePrefix("patch zookeeperensembles/status"), HavePrefix("create events")), "writes of the second one")
		}
		commands := zk.commands(ctx)
		Expect(commands).To(HaveLen(1), "commands in the status")
		zk.kubectl(ctx, commands[0])
		Await(ctx, time.Minute, "the second operator manages the ensemble", func(ctx context.Context) error {
			return errors.Join(zk.admits(ctx, second), zk.says(ctx, v1alpha1.ConditionReady, "True"), zk.isNot(ctx, v1alpha1.ConditionStalled))
		})

		zk.cluster.scaleOperator(ctx, 1)
		zk.cluster.AwaitOperator(ctx)
		Hold(ctx, 20*time.Second, "the first operator ignores the ensemble", zk.managedBy(second, secondRelease))
		zk.cluster.setTakeOver(ctx, true)
		Await(ctx, time.Minute, "the first one takes over", func(ctx context.Context) error {
			return errors.Join(zk.managedBy(operatorNamespace, firstRelease)(ctx), zk.admits(ctx, operatorNamespace))
		})
		zk.cluster.setTakeOver(ctx, false)
		zk.AwaitHealthy(ctx, healTimeout)
		must(zk.allUntouched(before)(ctx))
		over()
	}, NodeTimeout(10*time.Minute))
})

// addOperator installs a second release for the ensemble's namespace. After the spec, it removes that and restores the first operator.
func (e *Ensemble) addOperator(ctx context.Context, namespace string) {
	GinkgoHelper()
	values := e.cluster.secondReleaseFlags(ctx)
	DeferCleanup(func(ctx SpecContext) {
		e.cluster.scaleOperator(ctx, 1)
		e.cluster.AwaitOperator(ctx)
		e.cluster.setTakeOver(ctx, false)
		helm(ctx, "uninstall", secondRelease, "--namespace", namespace, "--ignore-not-found", "--wait")
	})
	helm(ctx, append([]string{"install", secondRelease, chartFolder(), "--namespace", namespace, "--wait", "--set", "watchNamespaces={" + e.Namespace + "}"}, values...)...)
}

// chartFolder is the chart of this tree.
func chartFolder() string {
	GinkgoHelper()
	return filepath.Join(got(moduleRoot()), "charts", "zookeeper-operator")
}

// secondReleaseFlags returns the Helm flags for another release with the first one's image.
func (c *Cluster) secondReleaseFlags(ctx context.Context) []string {
	GinkgoHelper()
	image := got(c.Operator(ctx)).Spec.Containers[0].Image
	colon := strings.LastIndex(image, ":")
	return []string{
		"--set", "crds.enabled=false", "--set", "rbac.nodes=false", "--set", "clusterDomain=" + clusterDomain,
		"--set", "image.repository=" + image[:colon], "--set-string", "image.tag=" + image[colon+1:],
	}
}

func helm(ctx context.Context, args ...string) {
	GinkgoHelper()
	program := tool(ctx, "helm")
	out, err := exec.CommandContext(ctx, program, args...).CombinedOutput()
	logf("helm %s: %s", args[0], out)
	Expect(err).NotTo(HaveOccurred(), "helm %v: %s", args, out)
}

// hasIgnoredEvent returns nil once an event reports that an operator ignores the ensemble.
func (e *Ensemble) hasIgnoredEvent(ctx context.Context) error {
	events, err := e.cluster.Kube.EventsV1().Events(e.Namespace).List(ctx, metav1.ListOptions{})
	if err != nil {
		return err
	}
	for i := range events.Items {
		if events.Items[i].Reason == v1alpha1.ReasonOtherOperator {
			return nil
		}
	}
	return fmt.Errorf("none of %d events does", len(events.Items))
}

// managedBy returns a check that the StatefulSet's annotation names the given operator.
func (e *Ensemble) managedBy(namespace, release string) func(context.Context) error {
	return func(ctx context.Context) error {
		set, err := e.StatefulSet(ctx)
		if err != nil {
			return err
		}
		if named := set.Annotations[v1alpha1.AnnotationOperator]; named != namespace+"/"+release {
			return fmt.Errorf("the StatefulSet names %q", named)
		}
		return nil
	}
}

// admits returns nil if the NetworkPolicy allows a namespace to reach the agents.
func (e *Ensemble) admits(ctx context.Context, namespace string) error {
	policy, err := e.cluster.Kube.NetworkingV1().NetworkPolicies(e.Namespace).Get(ctx, e.Name, metav1.GetOptions{})
	if err == nil && !strings.Contains(policy.String(), namespace) {
		err = fmt.Errorf("the network policy admits %v", policy.Spec.Ingress)
	}
	return err
}

// upgradeOperator changes a chart value of the first operator, given as key=JSON.
func upgradeOperator(ctx context.Context, value string) {
	GinkgoHelper()
	helm(ctx, "upgrade", firstRelease, chartFolder(), "--namespace", operatorNamespace, "--reset-then-reuse-values", "--force-conflicts", "--wait", "--set-json", value)
	cluster.AwaitOperator(ctx)
}

// scaleOperator changes how many Pods the first operator has.
func (c *Cluster) scaleOperator(ctx context.Context, replicas int32) {
	GinkgoHelper()
	deployment := &appsv1.Deployment{}
	must(c.Client.Get(ctx, client.ObjectKey{Namespace: operatorNamespace, Name: firstRelease}, deployment))
	before := deployment.DeepCopy()
	deployment.Spec.Replicas = &replicas
	must(c.Client.Patch(ctx, deployment, client.MergeFrom(before)))
}

// setTakeOver sets the first operator's --take-over flag.
func (c *Cluster) setTakeOver(ctx context.Context, take bool) {
	GinkgoHelper()
	is := strconv.FormatBool(take)
	pod := got(c.Operator(ctx))
	if setArgument(&pod.Spec.Containers[0], takeOverFlag, is) == is {
		return
	}
	c.changeOperator(ctx, func(container *corev1.Container) { setArgument(container, takeOverFlag, is) })
}
