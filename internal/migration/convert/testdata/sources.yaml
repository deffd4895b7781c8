a default heap above the limit:
  input: "zookeeper: {replicaCount: 3, resources: {limits: {memory: 1Gi}}}"
  spec: {jvm.heapMiB: null, pod.resources.limits.memory: 1Gi}
  notes: [default heap of 1024 MiB, members get 614 MiB]
a request that did not limit the heap:
  input: |
    apiVersion: zookeeper.pravega.io/v1beta1
    kind: ZookeeperCluster
    metadata: {name: old}
    spec: {pod: {resources: {requests: {memory: 128Mi}}}}
  spec: {jvm.heapMiB: 1000, pod.resources: {requests: {memory: 1500Mi}}}
  notes: [raised to 1500Mi]
a limit that allows more than the default heap:
  input: |
    apiVersion: zookeeper.pravega.io/v1beta1
    kind: ZookeeperCluster
    metadata: {name: old}
    spec: {pod: {resources: {limits: {memory: 4Gi}}}, image: {tag: "0.2.15-patched@sha256:3.8.1"}}
  spec: {jvm.heapMiB: null, version: 3.9.7}
  never: [heap]
a label by which the source repels members:
  input: |
    apiVersion: zookeeper.pravega.io/v1beta1
    kind: ZookeeperCluster
    metadata: {name: old}
    spec:
      labels: {technology: zookeeper, team: search}
      pod:
        affinity:
          podAntiAffinity:
            requiredDuringSchedulingIgnoredDuringExecution:
            - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {technology: zookeeper}}}
  spec: {pod.labels: {team: search}, placement.antiAffinity: Required}
  notes: ["label technology: Not carried over"]
the members' own label in a required term:
  input: |
    tickTime: 2000
    affinity:
      podAntiAffinity:
        requiredDuringSchedulingIgnoredDuringExecution:
        - {topologyKey: kubernetes.io/hostname, labelSelector: {matchLabels: {app.kubernetes.io/name: zookeeper}}}
  notes: [can only start on other nodes]
the debug output of Helm:
  input: |
    NAME: coord
    USER-SUPPLIED VALUES:
    replicaCount: 3

    COMPUTED VALUES:
    fourlwCommandsWhitelist: srvr
    note: '{{ .Release.Name }}'
    replicaCount: 5

    HOOKS:
    MANIFEST:
    ---
    apiVersion: v1
    kind: Service
  spec: {replicas: 5}
an enabled subchart beside a disabled one:
  input: |
    platform:
      zookeeper: {autopurge: {purgeInterval: 1}}
      kafka: {zookeeper: {enabled: false}}
  error: does not set platform.zookeeper.replicaCount
a release of Pravega's operator:
  input: |
    apiVersion: helm.toolkit.fluxcd.io/v2
    kind: HelmRelease
    metadata: {name: operator}
    spec: {chart: {spec: {chart: zookeeper-operator}}, values: {replicaCount: 1}}
  error: kubectl get zookeepercluster
the values of Pravega's operator:
  input: "{watchNamespace: search, crd: {create: true}}"
  error: kubectl get zookeepercluster
CloudPirates' chart:
  input: "{replicaCount: 3, zookeeperConfig: {maxClientCnxns: 300}}"
  error: pass the output of helm template
untouched defaults:
  input: "{heapSize: 512, command: [/scripts/setup.sh], containerPorts: {client: 2181}, autopurge: {purgeInterval: 0}}"
  spec: {config: null}
  never: [command, containerPorts]
changed defaults:
  input: "{heapSize: 512, command: [/my/acls.sh], containerPorts: {client: 12181, follower: 2888}}"
  notes: ["command: Not carried over", "containerPorts.client: Not carried over"]
  never: [follower]
