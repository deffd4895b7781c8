//go:build e2e

package e2e

import (
	"context"
	"fmt"
	"strconv"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

// assignedID is the first ID of the namespace's range. No image has a passwd entry for it.
const assignedID = 1000680000

// restrictedV2 imitates what OpenShift's restricted-v2 does about IDs in the namespace %[1]s, whose range
// begins at %[2]d, and serves OpenShift's API group. The namespace's Pod security standard does the rest.
// %[3]s is the API version of the mutating policy.
const restrictedV2 = `
apiVersion: apiextensions.k8s.io/v1
kind: CustomResourceDefinition
metadata: {name: securitycontextconstraints.security.openshift.io}
spec:
  group: security.openshift.io
  scope: Cluster
  names: {kind: SecurityContextConstraints, plural: securitycontextconstraints}
  versions: [{name: v1, served: true, storage: true, schema: {openAPIV3Schema: {type: object}}}]
---
apiVersion: %[3]s
kind: MutatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  reinvocationPolicy: Never
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  mutations:
    - patchType: ApplyConfiguration
      applyConfiguration:
        expression: >-
          Object{spec: Object.spec{securityContext: Object.spec.securityContext{
            runAsUser: object.spec.?securityContext.?runAsUser.orValue(%[2]d),
            fsGroup: object.spec.?securityContext.?fsGroup.orValue(%[2]d)}}}
---
apiVersion: %[3]s
kind: MutatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s}
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicy
metadata: {name: %[1]s}
spec:
  matchConstraints:
    namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: %[1]s}}
    resourceRules: [{apiGroups: [""], apiVersions: [v1], operations: [CREATE], resources: [pods]}]
  validations:
    - message: an ID is outside the range
      expression: >-
        object.spec.?securityContext.?fsGroup.orValue(0) == %[2]d &&
        object.spec.?securityContext.?runAsUser.orValue(0) == %[2]d &&
        object.spec.containers.all(c, !c.?securityContext.?runAsUser.hasValue()) &&
        object.spec.?initContainers.orValue([]).all(c, !c.?securityContext.?runAsUser.hasValue())
---
apiVersion: admissionregistration.k8s.io/v1
kind: ValidatingAdmissionPolicyBinding
metadata: {name: %[1]s}
spec: {policyName: %[1]s, validationActions: [Deny]}
`

var _ = Describe("A cluster that assigns user IDs as OpenShift does", Serial, Label("openshift"), func() {
	It("admits the operator, members, the archiver, a Job and the shell", func(ctx SpecContext) {
		folder, store := pluginFolder(), v1alpha1.Store{Claim: &v1alpha1.ClaimStore{Name: "store"}}
		zk := Unwatched(NewNamespace(ctx, "openshift"), "assigned", Replicas(1), Observing(1), ArchivedTo(store))
		manifest := fmt.Sprintf(restrictedV2, zk.Namespace, assignedID, cluster.mutatingPolicyVersion())
		DeferCleanup(func(ctx SpecContext) {
			zk.kubectlWith(ctx, "", manifest, "delete", "--ignore-not-found", "-f", "-")
			old := got(cluster.Operator(ctx)) // it has cached the API group
			cluster.KillOperator(ctx)
			cluster.AwaitOperator(ctx, old.Name)
		}, NodeTimeout(5*time.Minute))
		zk.kubectlWith(ctx, "", manifest, "apply", "-f", "-")
		awaitCRD(ctx, "securitycontextconstraints.security.openshift.io")

		operator := &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: zk.Namespace, Name: "operator"}, Spec: got(cluster.operatorDeployment(ctx)).Spec.Template.Spec}
		operator.Spec.ServiceAccountName, operator.Spec.DeprecatedServiceAccount = "", ""
		Eventually(ctx, func(ctx context.Context) error {
			return cluster.Client.Create(ctx, harmlessPod(zk.Namespace, "fixed", "true"), client.DryRunAll)
		}).WithTimeout(policyTimeout).WithPolling(time.Second).Should(MatchError(ContainSubstring("outside the range")))
		Await(ctx, policyTimeout, "the operator's Pod is admitted", func(ctx context.Context) error {
			return cluster.Client.Create(ctx, operator.DeepCopy(), client.DryRunAll)
		})

		zk.kubectlWith(ctx, "", claimManifest, "apply", "-f", "-")
		must(zk.Create(ctx))
		zk.AwaitReady(ctx)
		Expect(zk.Run(ctx, 0, `! grep "^[^:]*:[^:]*:$(id -u):" /etc/passwd && id -u`)).To(ContainSubstring(strconv.Itoa(assignedID)))
		Expect(zk.plugin(ctx, folder, "", "shell", zk.Name, "--", "ls", "/")).To(ContainSubstring("[zookeeper]"))
		zk.awaitVerified(ctx)
		const required = "jsonpath={..podAffinity.requiredDuringSchedulingIgnoredDuringExecution[*].topologyKey}"
		Expect(zk.kubectlWith(ctx, "", "", "get", "job", zk.Name+"-verify", "-o", required)).To(Equal(corev1.LabelHostname), "the store is ReadWriteOnce")
	}, NodeTimeout(15*time.Minute))
})
