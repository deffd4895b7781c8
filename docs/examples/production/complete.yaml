# Five voters over three zones, with TLS, passwords, restricted ports and encrypted continuous backups.
# It needs five nodes in three zones, cert-manager with an Issuer, a bucket, and the Secrets zk-users, zk-s3 and zk-age.
# Set the issuer, the namespaces, the StorageClass, the bucket and the public key. See docs/production-checklist.md.
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: zk
spec:
  secretName: zk-certificate
  issuerRef: {kind: Issuer, name: company}
  dnsNames:                      # for the namespace default
    - "*.zk-servers.default.svc"
    - "*.zk-servers.default.svc.cluster.local"
    - zk
    - zk.default.svc
    - zk.default.svc.cluster.local
---
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  replicas: 5
  storage:                       # a class with low latency, volume expansion, WaitForFirstConsumer and Retain
    data: {size: 20Gi, autoExpandLimit: 100Gi, storageClassName: fast, accessMode: ReadWriteOncePod}
    log: {size: 20Gi, autoExpandLimit: 100Gi, storageClassName: fast, accessMode: ReadWriteOncePod}
  placement:
    antiAffinity: Required
    topologySpreadConstraints:
      - topologyKey: topology.kubernetes.io/zone
        whenUnsatisfiable: DoNotSchedule
        maxSkew: 2               # the most voters in one zone: 1 for three voters, 3 for seven; change it before you scale
        minDomains: 5            # the number of voters, which makes maxSkew a fixed limit
  update:
    settleSeconds: 30
  pod:
    resources:
      requests: {cpu: "1", memory: 4Gi}
      limits: {memory: 4Gi}
  tls:
    client:
      mode: Required
      secretName: zk-certificate
  authentication:
    requireAnyOf: [SASL]
    sasl: {usersSecretName: zk-users}
  network:
    clients:
      - podSelector:
          matchLabels: {zookeeper-client: "true"}
    metrics:
      - namespaceSelector:
          matchLabels: {kubernetes.io/metadata.name: monitoring}
  backup:
    store:
      s3: {bucket: zk-backups, region: eu-central-1, credentialsSecret: zk-s3}
    encryption:
      recipients:                # the spec is invalid until you enter the output of: age-keygen -y key.txt
        - age1xxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxxx
      identitySecret: zk-age
