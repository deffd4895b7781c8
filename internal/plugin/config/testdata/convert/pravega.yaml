apiVersion: zookeeper.pravega.io/v1beta1
kind: ZookeeperCluster
metadata: {name: old, namespace: data}
spec:
  replicas: 5
  image: {repository: pravega/zookeeper, tag: 0.2.15}
  labels: {app: old, team: data}
  ports:
    - {name: client, containerPort: 2182}
    - {name: quorum, containerPort: 2888}
    - {name: admin-server, containerPort: 8080}
  config:
    syncLimit: 4
    maxCnxns: 0
    autoPurgeSnapRetainCount: 7
    additionalConfig: {extendedTypesEnabled: "true", tcpKeepAlive: "true"}
  persistence:
    reclaimPolicy: Delete
    spec:
      storageClassName: fast
      accessModes: [ReadWriteOnce]
      resources: {requests: {storage: 30Gi}}
  pod:
    serviceAccountName: zookeeper
    terminationGracePeriodSeconds: 60
    resources:
      limits: {memory: 2Gi}
    env:
      - {name: ZK_SERVER_HEAP, value: "1200"}
      - {name: SERVER_JVMFLAGS, value: -Djute.maxbuffer=2097152}
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
          - topologyKey: kubernetes.io/hostname
            labelSelector: {matchExpressions: [{key: app, operator: In, values: [old]}]}
          - topologyKey: kubernetes.io/hostname
            labelSelector: {matchLabels: {app: broker}}
  clientService:
    annotations: {team: data}
  containers:
    - {name: exporter, image: exporter}
  probes:
    readinessProbe: {periodSeconds: 30}
status:
  readyReplicas: 5
