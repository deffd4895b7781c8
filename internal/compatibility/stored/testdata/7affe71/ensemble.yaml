metadata: {namespace: default, name: zk}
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
