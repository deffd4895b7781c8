//go:build e2e

package e2e

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"strings"
	"time"

	. "github.com/onsi/ginkgo/v2"
	. "github.com/onsi/gomega"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
)

const pravegaResource = "zookeeperclusters.zookeeper.pravega.io"

var _ = Describe("A ZookeeperCluster of Solr's operator", Serial, Label("pravega-adapter"), func() {
	It("is created, scaled, changed and deleted, and Solr loses no session or document", func(ctx SpecContext) {
		const name = "search-solrcloud-zookeeper"
		namespace := NewNamespace(ctx, "pravega-adapter")
		doomed := &Ensemble{Namespace: namespace + "-deleted"}
		must(cluster.Client.Create(ctx, &corev1.Namespace{ObjectMeta: metav1.ObjectMeta{Name: doomed.Namespace}}))
		servePravega(ctx, namespace, doomed.Namespace)
		zk := Unwatched(namespace, name)
		kubectl := func(verb string, arguments ...string) string {
			GinkgoHelper()
			return zk.kubectlWith(ctx, "", "", append([]string{verb, pravegaResource + "/" + name}, arguments...)...)
		}

		By("creating it")
		zk.kubectlWith(ctx, "", pravegaCluster(name, 3), "create", "-f", "-")
		kubectl("wait", "--for=condition=PodsReady", "--timeout="+beginTimeout.String())
		zk.Name = kubectl("get", "-o", `jsonpath={.metadata.annotations.zkensemble\.dev/ensemble}`)
		hosts := make([]string, 3)
		for i := range hosts {
			hosts[i] = fmt.Sprintf("%s-%d.%s-headless.%s.svc.%s:2181", name, i, name, namespace, clusterDomain)
		}
		solr := zk.StartApplication(ctx, "solr", solrNode, strings.Join(hosts, ",")+"/solr")
		solr.AwaitStart(ctx)
		baseline, pods := got(solr.State(ctx)), zk.pods(ctx)
		Expect(baseline.Sessions).To(HaveEach(Not(BeZero())))

		change := func(spec string, replicas int32) {
			GinkgoHelper()
			By("changing it to " + spec)
			generation := got(zk.Get(ctx)).Generation
			kubectl("patch", "--type=merge", "-p", `{"spec":`+spec+`}`)
			zk.spec.Replicas = replicas
			Await(ctx, scaleTimeout, "the ensemble has applied the change", func(ctx context.Context) error {
				if live, err := zk.Get(ctx); err != nil || live.Generation == generation {
					return errors.Join(err, errors.New("its spec is unchanged"))
				}
				return errors.Join(zk.says(ctx, v1alpha1.ConditionReady, "True"), zk.podsReady(ctx))
			})
			kubectl("wait", "--for=condition=PodsReady", "--timeout=1m")
			kubectl("wait", fmt.Sprint("--for=jsonpath={.status.readyReplicas}=", replicas), "--timeout=1m")
			solr.expectState(ctx, baseline)
		}
		change(`{"replicas":5}`, 5)
		for _, host := range []string{name + "-client", name + "-4." + name + "-headless"} {
			solr.awaitServer(ctx, host)
		}
		change(`{"replicas":3}`, 3)
		must(zk.allUntouched(pods)(ctx))
		change(`{"config":{"maxClientCnxns":200}}`, 3)
		Expect(got(zk.Get(ctx)).Spec.Config).To(HaveKeyWithValue("maxClientCnxns", "200"))
		for _, pod := range pods {
			Expect(got(zk.podNamed(ctx, pod.Name)).UID).NotTo(Equal(pod.UID), "the Pod %s", pod.Name)
		}

		By("deleting another one with its namespace")
		doomed.kubectlWith(ctx, "", pravegaCluster(name, 1), "create", "-f", "-")
		doomed.kubectlWith(ctx, "", "", "wait", pravegaResource+"/"+name, "--for=condition=Served", "--timeout=1m")
		doomed.kubectl(ctx, "kubectl delete rolebindings --all") // the deletion of the namespace may begin with these
		doomed.kubectl(ctx, "kubectl delete namespace "+doomed.Namespace+" --timeout=2m")

		By("deleting it")
		kubectl("delete", "--timeout=1m")
		Await(ctx, 2*time.Minute, "the ensemble, its Services and its PVCs are deleted", func(ctx context.Context) error {
			ensembles, services, claims := &v1alpha1.ZooKeeperEnsembleList{}, &corev1.ServiceList{}, &corev1.PersistentVolumeClaimList{}
			in := client.InNamespace(namespace)
			err := errors.Join(cluster.Client.List(ctx, ensembles, in), cluster.Client.List(ctx, services, in), cluster.Client.List(ctx, claims, in))
			if len(ensembles.Items)+len(services.Items)+len(claims.Items) > 0 {
				return fmt.Errorf("%d ensembles, %d Services and %d PVCs remain", len(ensembles.Items), len(services.Items), len(claims.Items))
			}
			return err
		})
	}, NodeTimeout(15*time.Minute))
})

// servePravega makes the operator serve ZookeeperClusters in some namespaces until the spec ends. It replaces the operator's
// Pod both times, and leaves the CRD installed.
func servePravega(ctx context.Context, namespaces ...string) {
	GinkgoHelper()
	in := &Ensemble{Namespace: namespaces[0]}
	DeferCleanup(func(ctx SpecContext) {
		in.kubectlWith(ctx, "", "", "delete", pravegaResource, "--all", "--timeout=1m") // its finalizer needs the adapter
		upgradeOperator(ctx, `pravega={"namespaces":[],"installCRD":false}`)
	})
	upgradeOperator(ctx, fmt.Sprintf(`pravega={"namespaces":%s,"installCRD":true}`, got(json.Marshal(namespaces))))
	awaitCRD(ctx, pravegaResource)
}

// pravegaCluster returns the manifest that Solr's operator writes for small servers with reclaimPolicy: Delete.
func pravegaCluster(name string, replicas int) string {
	return fmt.Sprintf(`apiVersion: zookeeper.pravega.io/v1beta1
kind: ZookeeperCluster
metadata:
  name: %[1]s
  labels: {solr-cloud: search, technology: zookeeper}
spec:
  replicas: %[2]d
  image: {repository: pravega/zookeeper, tag: 0.2.14, pullPolicy: IfNotPresent}
  labels: {app: %[1]s, release: %[1]s, solr-cloud: search, technology: zookeeper}
  ports:
    - {name: client, containerPort: 2181}
    - {name: quorum, containerPort: 2888}
    - {name: leader-election, containerPort: 3888}
    - {name: metrics, containerPort: 7000}
    - {name: admin-server, containerPort: 8080}
  config: {initLimit: 10, tickTime: 2000, syncLimit: 2, globalOutstandingLimit: 1000, preAllocSize: 65536,
    snapCount: 10000, commitLogCount: 500, snapSizeLimitInKb: 4194304, maxClientCnxns: 60,
    minSessionTimeout: 4000, maxSessionTimeout: 40000, autoPurgeSnapRetainCount: 3, autoPurgePurgeInterval: 1}
  probes:
    readinessProbe: {initialDelaySeconds: 10, periodSeconds: 10, failureThreshold: 3, successThreshold: 1, timeoutSeconds: 10}
    livenessProbe: {initialDelaySeconds: 10, periodSeconds: 10, failureThreshold: 3, successThreshold: 0, timeoutSeconds: 10}
  maxUnavailableReplicas: 1
  adminServerService: {}
  clientService: {}
  headlessService: {}
  storageType: persistence
  persistence:
    reclaimPolicy: Delete
    spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 256Mi}}}
  pod:
    labels: {app: %[1]s, release: %[1]s}
    serviceAccountName: default
    terminationGracePeriodSeconds: 30
    affinity:
      podAntiAffinity:
        preferredDuringSchedulingIgnoredDuringExecution:
          - weight: 20
            podAffinityTerm:
              topologyKey: kubernetes.io/hostname
              labelSelector: {matchExpressions: [{key: app, operator: In, values: [%[1]s]}]}
    resources: {requests: {cpu: 50m, memory: 384Mi}, limits: {memory: 384Mi}}
    env: [{name: SERVER_JVMFLAGS, value: "-XX:TieredStopAtLevel=1"}]
`, name, replicas)
}
