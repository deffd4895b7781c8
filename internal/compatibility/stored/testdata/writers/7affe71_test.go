package data

import (
	"encoding/json"
	"os"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/zkensemble/zookeeper-operator/api/v1alpha1"
	"github.com/zkensemble/zookeeper-operator/controllers/ensemble/workload"
	"github.com/zkensemble/zookeeper-operator/internal/agentapi"
	"github.com/zkensemble/zookeeper-operator/internal/backup/backupcrypto"
	"github.com/zkensemble/zookeeper-operator/internal/backup/backupfile"
	"github.com/zkensemble/zookeeper-operator/internal/backup/backupspec"
	"github.com/zkensemble/zookeeper-operator/internal/plugin/cli"
	"github.com/zkensemble/zookeeper-operator/zkconfig"
)

// These tests are compiled into internal/plugin/data of the tree of that commit.

var fixtureStreams = cli.Streams{Out: os.Stdout, Err: os.Stderr, Now: time.Now}

func TestWriteRecords(t *testing.T) {
	e := &v1alpha1.ZooKeeperEnsemble{}
	e.Name, e.Namespace, e.UID = "zk", "default", "1c2d3e4f-0000-4000-8000-000000000001"
	e.Spec.Version, e.Spec.Replicas, e.Spec.Storage.Log = "3.9.7", 1, &v1alpha1.Volume{}
	e.Spec.Config = map[string]string{"preAllocSize": "4"}
	life, err := agentapi.ParseLife(os.Getenv("LIFE"))
	failOn(t, err)
	in := workload.Input{Ensemble: e, Replicas: 1, Life: life, Defaults: workload.AllDefaults(), OmitClientPorts: true}
	list := workload.FormationMembership(in)
	maps := map[string]*corev1.ConfigMap{
		"config":    {Data: map[string]string{agentapi.ZooCfg: workload.ConfigOf(e).With(in.Defaults).Properties.Render()}},
		"formation": workload.FormationRecord(e, agentapi.FormationOpen, list),
	}
	if life > 0 {
		maps["formation"] = workload.LifeRecord(in, 0, "")
	}
	if text := os.Getenv("COMMITTED"); text != "" {
		committed, err := zkconfig.ParseMembership(text)
		failOn(t, err)
		maps["formation"] = workload.InLife(workload.FormationRecord(e, agentapi.FormationClosed, list), life)
		maps["members"] = workload.InLife(workload.MembersRecord(e, committed), life)
	}
	if lines := os.Getenv("SOURCE"); lines != "" {
		e.Spec.FirstServerID = 21
		source, err := workload.ParseSource(e, lines)
		failOn(t, err)
		maps["formation"] = workload.MigrationRecord(e, source)
	}
	maps["formation"].Annotations = in.Defaults.Annotations()
	text, err := json.MarshalIndent(maps, "", "  ")
	failOn(t, err)
	failOn(t, os.WriteFile(os.Getenv("OUTPUT"), text, 0o600))
}

// TestWriteAgentFlags writes the flag of a new ensemble that affects its files: a new leader writes no snapshot.
func TestWriteAgentFlags(t *testing.T) {
	failOn(t, os.WriteFile(os.Getenv("OUTPUT"), []byte("--election-snapshot=false"), 0o600))
}

// fixtureEnsemble has every protection, and one credential that is not stored.
const fixtureEnsemble = `metadata: {namespace: default, name: zk}
spec:
  version: 3.9.7
  replicas: 5
  observers: {replicas: 1}
  profile: Kafka
  config: {maxClientCnxns: "200"}
  jvm: {heapMiB: 1024, flags: ["-XX:+UseG1GC"]}
  storage: {data: {size: 20Gi, storageClassName: fast}, log: {size: 5Gi}}
  placement: {antiAffinity: Required, nodeSelector: {pool: zookeeper}}
  network: {clients: [{podSelector: {matchLabels: {app: kafka}}}]}
  tls:
    quorum: {mode: Required}
    client: {mode: Required, secretName: zk-tls, clientCertificates: Required, clientCAs: {kind: ConfigMap, name: client-ca}}
  authentication: {requireAnyOf: [X509, SASL], sasl: {usersSecretName: zk-users}}
  services: {members: {}}
  backup: {store: {s3: {bucket: backups, credentialsSecret: zk-s3}}}
  pod:
    resources: {requests: {cpu: 500m, memory: 2Gi}}
    env: [{name: TZ, value: UTC}, {name: API_TOKEN, value: example}]
`

func fixtureRecord(t *testing.T) []byte {
	e := &v1alpha1.ZooKeeperEnsemble{}
	failOn(t, yaml.UnmarshalStrict([]byte(fixtureEnsemble), e))
	record, err := json.Marshal(backupspec.Of(e))
	failOn(t, err)
	return record
}

// TestWriteSpec writes the manifest, and the file that the operator mounts in the archiver.
func TestWriteSpec(t *testing.T) {
	failOn(t, os.WriteFile(os.Getenv("MANIFEST"), []byte(fixtureEnsemble), 0o600))
	failOn(t, os.WriteFile(os.Getenv("OUTPUT"), fixtureRecord(t), 0o600))
}

// TestWriteBackup does what kubectl zk backup does with the answer of an agent.
func TestWriteBackup(t *testing.T) {
	recipients, err := backupcrypto.ParseRecipients(strings.Fields(os.Getenv("RECIPIENT")))
	failOn(t, err)
	file, err := os.Create(os.Getenv("OUTPUT"))
	failOn(t, err)
	backup, err := backupfile.WithEnsemble(os.Stdin, fixtureRecord(t))
	failOn(t, err)
	_, err = compress(fixtureStreams, backup, file, recipients)
	failOn(t, err)
	failOn(t, file.Close())
}

func TestWriteExport(t *testing.T) {
	command := NewExportCommand(fixtureStreams, nil)
	command.SetArgs([]string{"-f", os.Getenv("BACKUP"), "--path", "/app", "-o", os.Getenv("OUTPUT")})
	failOn(t, command.ExecuteContext(t.Context()))
}

func failOn(t *testing.T, err error) {
	if err != nil {
		t.Fatal(err)
	}
}
