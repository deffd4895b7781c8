package plugin

import (
	"strings"
	"testing"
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
