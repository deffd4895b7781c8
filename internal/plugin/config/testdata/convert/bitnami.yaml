USER-SUPPLIED VALUES:
global:
  storageClass: fast
  imagePullSecrets: [mirror]
fullnameOverride: old
image: {registry: mirror.example, repository: bitnami/zookeeper, tag: 3.8.4-debian-12-r9, pullPolicy: Always}
replicaCount: 5
minServerId: 10
heapSize: 2048
jvmFlags: >-
  -Xms1g -XX:+UseG1GC -XX:+UseConcMarkSweepGC -Djute.maxbuffer=4194304 -Dzookeeper.extendedTypesEnabled=true
  -javaagent:/agents/exporter.jar=9000 -Dstore.password=sesame
tickTime: 3000
maxClientCnxns: 0
autopurge: {snapRetainCount: 10, purgeInterval: 1}
fourlwCommandsWhitelist: srvr, mntr, ruok, conf
listenOnAllIPs: true
logLevel: warn
dataLogDir: /bitnami/zookeeper/log
auth:
  client: {enabled: true, serverUsers: kafka, serverPasswords: sesame}
  quorum: {enabled: true, learnerUser: peer, learnerPassword: sesame}
tls:
  client: {enabled: true, auth: need, existingSecret: stores, keystorePassword: sesame}
  quorum: {enabled: false, keystorePath: /unused.jks}
extraEnvVars:
  - {name: TZ, value: UTC}
  - {name: ZOO_MAX_SESSION_TIMEOUT, value: "90000"}
  - {name: ZOO_CFG_leader_maxConcurrentSnapSyncs, value: "5"}
  - {name: ZOO_RECONFIG_ENABLED, value: "yes"}
resources:
  requests: {cpu: 1, memory: 256Mi}
persistence:
  size: 20Gi
  annotations: {backup.example/daily: true}
  dataLogDir: {size: 100Mi}
podLabels: {team: data, app.kubernetes.io/name: zookeeper}
podAnnotations: {release: "{{ .Release.Name }}"}
podAntiAffinityPreset: hard
nodeAffinityPreset: {type: hard, key: pool, values: [stateful]}
tolerations:
  - {key: stateful, operator: Exists}
topologySpreadConstraints:
  - {maxSkew: 1, topologyKey: rack, whenUnsatisfiable: DoNotSchedule, labelSelector: {matchLabels: {team: data}}}
podSecurityContext: {enabled: true, fsGroup: 1001}
containerSecurityContext: {enabled: true, runAsUser: 1001}
extraVolumes:
  - {name: agents, configMap: {name: agents}}
  - {name: dumps, hostPath: {path: /dumps}}
extraVolumeMounts:
  - {name: agents, mountPath: /agents}
  - {name: dumps, mountPath: /dumps}
service:
  type: LoadBalancer
  loadBalancerSourceRanges: [10.0.0.0/8]
  externalTrafficPolicy: Local
  annotations: {lb.example/internal: "true"}
networkPolicy: {enabled: true, allowExternal: false}
volumePermissions: {enabled: true}
livenessProbe: {timeoutSeconds: 20}
sidecars:
  - {name: exporter, image: exporter}
metrics: {enabled: true}
replicaCuont: 7
