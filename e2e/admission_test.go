//go:build e2e

package e2e

import (
	"context"
	"errors"
	"fmt"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	admissionv1 "k8s.io/api/admissionregistration/v1"
	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"k8s.io/apimachinery/pkg/runtime"
	"k8s.io/apimachinery/pkg/runtime/schema"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// rejectionTimeout is how soon the status must explain a rejected Pod. Kubernetes retries several times before it records an event.
const rejectionTimeout = 30 * time.Second

var _ = Describe("A namespace with a ResourceQuota and a LimitRange", func() {
	It("is reported as rejecting Pods until the server's resources satisfy it", Label("admission"), func(ctx SpecContext) {
		namespace := NewNamespace(ctx, "quota")
		must(cluster.Client.Create(ctx, &corev1.ResourceQuota{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "compute"},
			Spec: corev1.ResourceQuotaSpec{Hard: corev1.ResourceList{
				corev1.ResourceRequestsCPU: resource.MustParse("2"), corev1.ResourceLimitsCPU: resource.MustParse("4"),
				corev1.ResourceRequestsMemory: resource.MustParse("2Gi"), corev1.ResourceLimitsMemory: resource.MustParse("2Gi"),
			}},
		}))
		must(cluster.Client.Create(ctx, &corev1.LimitRange{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "sizes"},
			Spec: corev1.LimitRangeSpec{Limits: []corev1.LimitRangeItem{{
				Type:                 corev1.LimitTypeContainer,
				Min:                  corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("100Mi")},
				MaxLimitRequestRatio: corev1.ResourceList{corev1.ResourceMemory: resource.MustParse("1")},
			}}},
		}))
		zk := Unwatched(namespace, "frugal")
		asked := zk.spec.Pod.Resources.Requests[corev1.ResourceMemory]
		zk.spec.Pod.Resources.Requests[corev1.ResourceMemory] = resource.MustParse("64Mi")
		must(zk.Create(ctx))
		Await(ctx, rejectionTimeout, "the status quotes the minimum and the ratio", func(ctx context.Context) error {
			return zk.mentions(ctx, "frugal-0", "minimum memory usage per Container is 100Mi", "memory max limit to request ratio per Container is 1")
		})
		must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Pod.Resources.Requests[corev1.ResourceMemory] = asked }))
		Await(ctx, rejectionTimeout, "the status quotes the quota", func(ctx context.Context) error {
			return zk.mentions(ctx, "frugal-0", "must specify limits.cpu")
		})
		must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) {
			s.Pod.Resources.Limits[corev1.ResourceCPU] = resource.MustParse("1")
		}))
		zk.AwaitReady(ctx)
	}, NodeTimeout(6*time.Minute))
})

var _ = Describe("A namespace that enforces the restricted Pod security standard", Ordered, func() {
	zk := Running("modest")

	It("is reported when a change violates it, which restarts no member", Label("admission"), func(ctx SpecContext) {
		before, from := zk.pods(ctx), time.Now()
		must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) {
			s.Pod.SecurityContext = &corev1.PodSecurityContext{RunAsNonRoot: new(false), RunAsUser: new(int64(0))}
		}))
		Await(ctx, time.Minute, "the status quotes the standard", func(ctx context.Context) error {
			return errors.Join(zk.mentions(ctx, "violates PodSecurity"), zk.says(ctx, v1alpha1.ConditionStalled, "True"))
		})
		Hold(ctx, 10*time.Second, "the members are left alone and serve", func(ctx context.Context) error {
			return errors.Join(zk.allUntouched(before)(ctx), zk.says(ctx, v1alpha1.ConditionAvailable, "True"), zk.writesLately(ctx))
		})
		must(zk.Change(ctx, func(s *v1alpha1.ZooKeeperEnsembleSpec) { s.Pod.SecurityContext = nil }))
		zk.AwaitHealthy(ctx, 2*time.Minute)
		must(zk.allUntouched(before)(ctx))
		Expect(zk.Since(from).LeaderChanges).To(BeZero(), "leader changes")
	}, NodeTimeout(6*time.Minute))
})

var _ = Describe("A mutating admission policy", Ordered, func() {
	zk := Watched("mutated")

	It("is reported in the status and causes no update loop", Label("admission"), func(ctx SpecContext) {
		cluster.Mutate(ctx, zk.Namespace)
		must(zk.Create(ctx))
		zk.AwaitHealthy(ctx, beginTimeout)
		Await(ctx, statusLag, "the status names the field", func(ctx context.Context) error {
			return zk.mentions(ctx, "StatefulSet "+zk.Name, "terminationGracePeriodSeconds")
		})
		// Every spec ends with a check that the operator has stopped writing.
		Hold(ctx, 40*time.Second, "it stays Ready", func(ctx context.Context) error { return zk.says(ctx, v1alpha1.ConditionReady, "True") })
		zk.expectRoll(ctx, func() error { return zk.Change(ctx, CPU("60m")) })
		Expect(*got(zk.Pod(ctx, 0)).Spec.TerminationGracePeriodSeconds).To(Equal(int64(mutatedGrace)), "the mutated grace period")
	}, NodeTimeout(8*time.Minute))
})

// mutatedGrace is the termination grace period, in seconds, that the policy sets.
const mutatedGrace = 45

// mutatingPolicyVersion returns the served version of MutatingAdmissionPolicy: v1 from Kubernetes 1.36, and
// v1beta1 before. Both have the same fields.
func (c *Cluster) mutatingPolicyVersion() schema.GroupVersion {
	GinkgoHelper()
	kind := schema.GroupKind{Group: admissionv1.GroupName, Kind: "MutatingAdmissionPolicy"}
	mapping, err := c.Client.RESTMapper().RESTMapping(kind)
	Expect(err).NotTo(HaveOccurred(), "this spec needs MutatingAdmissionPolicy: use Kubernetes 1.36 or later, or run make down cluster without NODE_IMAGE")
	return mapping.GroupVersionKind.GroupVersion()
}

// Mutate installs a policy that mutates every StatefulSet in a namespace until the spec ends.
func (c *Cluster) Mutate(ctx context.Context, namespace string) {
	GinkgoHelper()
	const expression = `Object{spec: Object.spec{template: Object.spec.template{spec: Object.spec.template.spec{terminationGracePeriodSeconds: %d}}}}`
	policy := &admissionv1.MutatingAdmissionPolicy{
		ObjectMeta: metav1.ObjectMeta{Name: namespace},
		Spec: admissionv1.MutatingAdmissionPolicySpec{
			MatchConstraints: &admissionv1.MatchResources{ResourceRules: []admissionv1.NamedRuleWithOperations{
				ruleFor(admissionv1.Create, "apps", "statefulsets"), ruleFor(admissionv1.Update, "apps", "statefulsets"),
			}},
			FailurePolicy:      new(admissionv1.Fail),
			ReinvocationPolicy: admissionv1.NeverReinvocationPolicy,
			Mutations: []admissionv1.Mutation{{
				PatchType:          admissionv1.PatchTypeApplyConfiguration,
				ApplyConfiguration: &admissionv1.ApplyConfiguration{Expression: fmt.Sprintf(expression, mutatedGrace)},
			}},
		},
	}
	binding := &admissionv1.MutatingAdmissionPolicyBinding{
		ObjectMeta: metav1.ObjectMeta{Name: namespace},
		Spec:       admissionv1.MutatingAdmissionPolicyBindingSpec{PolicyName: namespace, MatchResources: only(namespace)},
	}
	for _, typed := range []client.Object{policy, binding} {
		object := &unstructured.Unstructured{Object: got(runtime.DefaultUnstructuredConverter.ToUnstructured(typed))}
		object.SetGroupVersionKind(c.mutatingPolicyVersion().WithKind(got(c.Client.GroupVersionKindFor(typed)).Kind))
		must(c.Client.Create(ctx, object))
		DeferCleanup(func(ctx SpecContext) { must(client.IgnoreNotFound(c.Client.Delete(ctx, object))) })
	}
	Await(ctx, policyTimeout, "the policy takes effect", func(ctx context.Context) error {
		labels, spec := map[string]string{"suite": "asks"}, harmlessPod(namespace, "asked", "true").Spec
		spec.RestartPolicy = corev1.RestartPolicyAlways
		set := &appsv1.StatefulSet{
			ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "asked"},
			Spec: appsv1.StatefulSetSpec{
				Replicas: new(int32(0)), Selector: &metav1.LabelSelector{MatchLabels: labels},
				Template: corev1.PodTemplateSpec{ObjectMeta: metav1.ObjectMeta{Labels: labels}, Spec: spec},
			},
		}
		if err := c.Client.Create(ctx, set, client.DryRunAll); err != nil {
			return err
		}
		if grace := set.Spec.Template.Spec.TerminationGracePeriodSeconds; grace == nil || *grace != mutatedGrace {
			return fmt.Errorf("the grace period is %v", grace)
		}
		return nil
	})
}
