package kube

import (
	"context"
	"errors"
	"io"
	"strings"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	rbacv1 "k8s.io/api/rbac/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/fake"
	"sigs.k8s.io/controller-runtime/pkg/client/interceptor"

	"github.com/zkensemble/zookeeper-operator/internal/testing/require"
	"github.com/zkensemble/zookeeper-operator/internal/zookeeper/treecompare"
)

// operatorIn returns an operator whose image is named after its namespace, and that may create a resource everywhere.
func operatorIn(namespace, resource string) []client.Object {
	global := metav1.ObjectMeta{Name: namespace, Labels: OperatorLabels}
	operator := &appsv1.Deployment{ObjectMeta: metav1.ObjectMeta{Namespace: namespace, Name: "operator", Labels: OperatorLabels}}
	operator.Spec.Template.Spec = corev1.PodSpec{ServiceAccountName: "operator", Containers: []corev1.Container{{Args: []string{"--agent-image=" + namespace}}}}
	return []client.Object{
		operator,
		&rbacv1.ClusterRole{ObjectMeta: global, Rules: []rbacv1.PolicyRule{{Resources: []string{resource}, Verbs: []string{"create"}}}},
		&rbacv1.ClusterRoleBinding{
			ObjectMeta: global, RoleRef: rbacv1.RoleRef{Name: namespace}, Subjects: []rbacv1.Subject{{Kind: rbacv1.ServiceAccountKind, Namespace: namespace, Name: "operator"}},
		},
	}
}

func TestOnlyAnOperatorOfTheNamespaceProvidesTheImage(t *testing.T) {
	others := append(operatorIn("a-tenant", "statefulsets")[:1], operatorIn("another", "events")...)
	for want, own := range map[string][]client.Object{"": nil, "system": operatorIn("system", "statefulsets")} {
		c := &Cluster{Client: fake.NewClientBuilder().WithObjects(others...).WithObjects(own...).Build(), Namespace: "app"}
		if got := c.OperatorAgentImage(t.Context()); got != want {
			t.Errorf("got the image %q, want %q", got, want)
		}
	}
}

func sourcePod(name string) *corev1.Pod {
	return &corev1.Pod{ObjectMeta: metav1.ObjectMeta{Namespace: "app", Name: name, Labels: map[string]string{"app": "old", appsv1.StatefulSetPodNameLabel: name}}}
}

func TestComparisonPoliciesIsolateNoFurtherPod(t *testing.T) {
	first, second := sourcePod("old-0"), sourcePod("old-1")
	job := &comparisonJob{servers: []comparedServer{{first, 2181}, {second, 2181}}, pod: comparisonPod(corev1.Container{}, first)}
	if specs := job.policies(nil); len(specs) > 0 {
		t.Errorf("without any policy: %+v", specs)
	}
	ingress := networkingv1.PolicyTypeIngress
	specs := job.policies([]networkingv1.NetworkPolicy{{Spec: networkingv1.NetworkPolicySpec{
		PodSelector: metav1.LabelSelector{MatchLabels: first.Labels}, PolicyTypes: []networkingv1.PolicyType{ingress},
	}}})
	if len(specs) != 1 || specs[0].OwnerReferences[0].Kind != "NetworkPolicy" {
		t.Fatalf("with one isolated server: %+v", specs)
	}
	if added := []networkingv1.NetworkPolicy{{Spec: specs[0].Spec}}; isolatedBy(added, first, ingress) == nil || isolatedBy(added, second, ingress) != nil {
		t.Errorf("the policy must select only the isolated server: %+v", specs[0])
	}
}

// scriptedLogs returns one text for each request. An empty one is a broken connection.
type scriptedLogs struct {
	PodAccess
	texts []string
}

func (s *scriptedLogs) Logs(context.Context, client.ObjectKey, *corev1.PodLogOptions) (io.ReadCloser, error) {
	text := s.texts[0]
	if s.texts = s.texts[1:]; text == "" {
		return nil, io.ErrUnexpectedEOF
	}
	return io.NopCloser(strings.NewReader(text)), nil
}

// The spec compare-pod runs the real Pod.
func TestOnlyAReportedResultCounts(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		phase             corev1.PodPhase
		logs              []string
		result, fallsBack bool
	}{
		"broken connection":  {corev1.PodRunning, []string{`{"progress":{"compared":1}}`, "", `{"result":{"totals":{"Missing":1}}}`}, true, false},
		"older agent":        {corev1.PodFailed, []string{"usage:"}, false, true},
		"unreachable server": {corev1.PodSucceeded, []string{`{"error":"timeout"}`}, false, true},
		"restarted server":   {corev1.PodSucceeded, []string{`{"progress":{"compared":1},"error":"restarted"}`}, false, false},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			api := fake.NewClientBuilder().WithObjects(append(operatorIn("system", "statefulsets"), sourcePod("old-0"))...).WithInterceptorFuncs(interceptor.Funcs{
				Create: func(ctx context.Context, api client.WithWatch, pod client.Object, _ ...client.CreateOption) error {
					pod.(*corev1.Pod).Status.Phase = c.phase
					return api.Create(ctx, pod)
				},
			}).Build()
			cluster := &Cluster{Client: api, Namespace: "app", Pods: &scriptedLogs{texts: c.logs}}
			result, err := cluster.compareInPod(t.Context(), []treecompare.Member{{Name: "old-0", Anonymous: true}}, nil, treecompare.Options{Progress: func(treecompare.Progress) {}})
			if (err == nil) != c.result || errors.Is(err, errNoPod) != c.fallsBack || (c.result && result.Equal()) {
				t.Errorf("got %+v, %v", result, err)
			}
			var pods corev1.PodList
			if require.NoError(t, api.List(t.Context(), &pods)); len(pods.Items) != 1 {
				t.Errorf("%d Pods are left, want only the server", len(pods.Items))
			}
		})
	}
}
