package plugin

import (
	"context"
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/yaml"
)

func TestPlan_ExplainsCommonMistakes(t *testing.T) {
	const valid = "version: 3.9.7, storage: {data: {size: 10Gi}}, "
	for spec, c := range map[string]struct {
		code int
		want string
	}{
		"version: 3.9":                                              {exitFindings, "spec.version"},
		valid + "config: {maxClientCnxns: 200}":                     {exitFindings, `Write maxClientCnxns: "200"`},
		"version: 3.9.7, storage: {data: {size: 10GB}}":             {exitFindings, "spec.storage.data.size"},
		valid + "resources: {}":                                     {exitFindings, "Move it to spec.pod.resources"},
		valid + "pod: {runtimeClassName: absent}":                   {exitFindings, "Then: PodRefused"},
		valid + "pod: {imagePullSecrets: [{name: typo}]}":           {exitOK, "Secret typo does not exist"},
		valid + "tls: {client: {mode: Optional, secretName: typo}}": {exitOK, "Then: CertificateInvalid"},
	} {
		t.Run(c.want, func(t *testing.T) {
			d := newFixture(t)
			d.createEnsemble("zk")
			file := writeFile(t, "zk.yaml", "apiVersion: zkensemble.dev/v1alpha1\nkind: ZooKeeperEnsemble\nmetadata: {name: zk}\nspec: {"+spec+"}\n")
			got := d.run("", "plan -f "+file)
			if text := strings.Join(strings.Fields(got.out+got.err), " "); got.code != c.code || !strings.Contains(text, c.want) {
				t.Errorf("%+v", got)
			}
		})
	}
}

// planSpec runs plan for the ensemble zk with further fields.
func (d *fixture) planSpec(fields string) result {
	d.Helper()
	return d.run("{apiVersion: zkensemble.dev/v1alpha1, kind: ZooKeeperEnsemble, metadata: {name: zk}, "+
		"spec: {version: 3.9.7, storage: {data: {size: 10Gi}}, "+fields+"}}", "plan -f -")
}

func TestPlan_NamesMissingObjectsUnlessTheyAreOptional(t *testing.T) {
	got := newFixture(t).planSpec(`pod: {
  env: [{name: A, valueFrom: {secretKeyRef: {name: token, key: a}}}, {name: B, valueFrom: {secretKeyRef: {name: spare, key: a, optional: true}}}],
  volumes: [{name: files, mountPath: /mnt/files, configMap: {name: files}}]},
  backup: {store: {s3: {bucket: backups, region: us-east-1, credentialsSecret: keys}}}`)
	got.expect(t, exitOK, "Secret token does not exist", "ConfigMap files does not exist", "Secret keys does not exist")
	if strings.Contains(got.out, "spare") {
		t.Errorf("an optional Secret is reported: %s", got.out)
	}
}

func TestPlan_TriesThePodsOfANewEnsemble(t *testing.T) {
	d := newFixture(t)
	d.planSpec("pod: {runtimeClassName: absent}").expect(t, exitFindings, "would refuse the new Pods", "Then: PodRefused")
	d.planSpec("pod: {runtimeClassName: absent}, mode: Stop").expect(t, exitOK)
	d.Client = hasMirror{d.Client}
	if got := d.planSpec("observers: {replicas: 1}"); got.code != exitOK || strings.Contains(got.out, "refuse") {
		t.Errorf("%+v", got)
	}
	d.planSpec("image: other").expect(t, exitOK, "A policy refuses a trial Pod")
}

// hasPodQuota shows a quota with room for two more Pods. A real one would stay in the API server's cache for the next test.
type hasPodQuota struct{ client.Client }

func (c hasPodQuota) List(ctx context.Context, list client.ObjectList, options ...client.ListOption) error {
	if quotas, is := list.(*corev1.ResourceQuotaList); is {
		return yaml.Unmarshal([]byte("items: [{status: {hard: {pods: 5}, used: {pods: 3}}}]"), quotas)
	}
	return c.Client.List(ctx, list, options...)
}

func TestPlan_AddsNewMembersToAQuota(t *testing.T) {
	d := newFixture(t)
	d.createEnsemble("zk")
	d.Client = hasPodQuota{d.Client}
	d.planSpec("replicas: 5").expect(t, exitOK, "matches the spec")
	d.planSpec("replicas: 7").expect(t, exitFindings, "zk-5 would bring pods to 6", "Then: PodRefused")
	if got := d.planSpec("replicas: 7, jvm: {heapMiB: 300}"); got.code != exitFindings || strings.Contains(got.out, "PromotingMembers") {
		t.Errorf("the forecast continues after a refused scale-up: %+v", got)
	}
	d.planSpec("observers: {replicas: 3}").expect(t, exitFindings, "zk-observers-2 would bring")
	d.planSpec("replicas: 1, observers: {replicas: 3}").expect(t, exitOK, "matches the spec")
}

// lacksServiceAccount answers as the admission plugin ServiceAccount does, which the test's API server lacks.
type lacksServiceAccount struct{ client.Client }

func (c lacksServiceAccount) Create(ctx context.Context, o client.Object, options ...client.CreateOption) error {
	if _, is := o.(*corev1.Pod); is {
		return apierrors.NewForbidden(corev1.Resource("pods"), o.GetName(), errors.New("error looking up service account default/own"))
	}
	return c.Client.Create(ctx, o, options...)
}

func TestPlan_OnlyWarnsOfANewEnsemblesServiceAccount(t *testing.T) {
	d := newFixture(t)
	d.Client = lacksServiceAccount{d.Client}
	d.planSpec("pod: {serviceAccountName: own}").expect(t, exitOK, "ServiceAccount own does not exist")
}
