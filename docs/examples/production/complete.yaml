# Five voters over three zones, with TLS, a private chroot and its login, restricted ports and encrypted continuous backups.
# It needs five nodes in three zones, a bucket, and the Secrets zk-s3 and zk-age.
# Set the namespace for metrics, the StorageClass, the bucket and the public key. See docs/production-checklist.md.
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
        maxSkew: 2               # the most voters in one zone: 1 for three voters, 3 for seven
                                 # raise it before you scale up, lower it after you scale down: see docs/operations/scaling.md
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
  authentication:
    requireAnyOf: [SASL]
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
---
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperZnode
metadata:
  name: app                      # one resource for each application
spec:
  ensemble: zk
  path: /app
---
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperZnode
metadata:
  name: root                     # keeps applications from creating znodes outside their chroots
spec:
  ensemble: zk
  path: /
  policy: Enforce
  acl: [{scheme: World, permissions: r}]
