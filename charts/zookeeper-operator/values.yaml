image:
  # -- Repository of the operator's image. It also carries the agent, so the ensembles' nodes pull it too.
  repository: ghcr.io/zkensemble/zookeeper-operator
  # -- Tag of the image. Defaults to the chart's appVersion.
  tag: ""
  # -- Digest of the image, such as sha256:..., instead of a tag.
  digest: ""
  # -- When the kubelet pulls the operator's image.
  pullPolicy: IfNotPresent

# -- Names of Secrets in the operator's namespace that let the kubelet pull the image, as a list of objects with a name.
imagePullSecrets: []

# -- Image that carries the agent, copied into every member's Pod. Defaults to the operator's own image.
agentImage: ""

# -- Number of operator Pods. With leader election one of them works and the others wait.
replicas: 1

# -- How the Deployment replaces its Pods. Without leader election it is always Recreate.
strategy: {}

# -- How many old ReplicaSets the Deployment keeps.
revisionHistoryLimit: 10

podDisruptionBudget:
  # -- Create a PodDisruptionBudget for the operator. One replica needs none: ensembles serve on while the operator is away.
  enabled: false
  # -- How many Pods of the operator may go at once, as a number or a percentage.
  maxUnavailable: 1

leaderElection:
  # -- Let one of several operators work at a time. Without it, run one replica and no second release.
  enabled: true

# -- DNS domain of the cluster. It is part of every server's address. A wrong one can be corrected as long as an ensemble has not served; one that has served keeps the domain that it has.
clusterDomain: cluster.local

# -- Namespaces to look after. Empty means all. With a list, the operator gets a Role in each of them instead of a ClusterRole.
watchNamespaces: []

# -- Take over every ensemble that another release or an operator in another namespace keeps, each once in the life of the operator's process. Set it when you move the installation, and unset it afterwards: as long as it is set, each restart of the operator takes back what was handed to another one.
takeOver: false

crds:
  # -- Install the custom resource definitions.
  enabled: true
  # -- Keep the custom resource definitions, and with them all ensembles, when the release is uninstalled.
  keep: true
  # -- Annotations of the custom resource definitions, such as sync options of Argo CD.
  annotations: {}

certManager:
  # -- Let the operator ask cert-manager for certificates, for `tls.client.issuerRef`. Whoever may create an ensemble can then use every ClusterIssuer.
  enabled: false

rbac:
  # -- Create roles and bindings.
  create: true
  # -- Allow reading nodes and StorageClasses: for FaultTolerant over zones, for what to do about a lost node, and to tell whether volumes can be expanded.
  nodes: true

  # -- Let the built-in role view look at ensembles, and edit and admin create, change and delete them too.
  aggregateClusterRoles: false

serviceAccount:
  # -- Create the service account.
  create: true
  # -- Name of the service account. Defaults to the release's name; required when it is not created.
  name: ""
  # -- Annotations of the service account.
  annotations: {}
  # -- Labels of the service account.
  labels: {}

networkPolicy:
  # -- Create a NetworkPolicy for the operator: in to its metrics, out to name servers, the API server and the members.
  enabled: false
  # -- Who may read the metrics, as peers of a NetworkPolicy. Empty means everybody.
  metricsFrom: []
  # -- Where the API server is, as peers of a NetworkPolicy. Empty means every address.
  apiServerTo: []
  # -- Ports of the API server. A policy sees the one behind the Service: `kubectl get endpointslice kubernetes -n default`.
  apiServerPorts: [443, 6443, 8443]

log:
  # -- Least severe level that is logged: debug, info, error, panic, or a number from 1 on for more detail.
  level: info
  # -- How log lines are written: json or console.
  encoding: json

metrics:
  # -- Serve metrics.
  enabled: true
  # -- Port of the metrics.
  port: 8080
  tls:
    # -- Secret with tls.crt and tls.key, to serve the operator's metrics by TLS. Empty means plain text.
    secretName: ""
    # -- Let in only clients with a certificate of an authority in that Secret's ca.crt.
    requireClientCertificate: false
  podMonitor:
    # -- Create two PodMonitors, which need the Prometheus operator: one for the operator, one for the members of all ensembles.
    enabled: false
    # -- How often Prometheus asks.
    interval: 30s
    # -- Labels by which your Prometheus selects PodMonitors.
    labels: {}
    # -- How Prometheus speaks TLS with the operator, as in a PodMonitor. Required with metrics.tls.secretName.
    tlsConfig: {}
    # -- Further relabelings of the targets, for both PodMonitors.
    relabelings: []
    # -- Relabelings of the samples, for both PodMonitors.
    metricRelabelings: []
  prometheusRule:
    # -- Create a PrometheusRule with the alerts, which needs the Prometheus operator.
    enabled: false
    # -- Labels by which your Prometheus selects PrometheusRules.
    labels: {}
    # -- Names of alerts to leave out.
    disabled: []
  dashboard:
    # -- Create a ConfigMap with the Grafana dashboard.
    enabled: false
    # -- Labels by which Grafana's sidecar finds dashboards.
    labels:
      grafana_dashboard: "1"
    # -- Annotations, such as grafana_folder.
    annotations: {}

# -- Resources of the operator's container.
resources:
  requests:
    cpu: 50m
    memory: 64Mi
  limits:
    memory: 256Mi

# -- GOMEMLIMIT of the operator, such as 160MiB. A lower one saves memory with many ensembles, and costs processor time. Defaults to two thirds of the limit of the container.
goMemoryLimit: ""

# -- Labels of all objects of the chart but the custom resource definition.
commonLabels: {}

# -- Annotations of the operator's Deployment.
deploymentAnnotations: {}

# -- Annotations of the operator's Pod.
podAnnotations: {}

# -- Labels of the operator's Pod. app.kubernetes.io/name stays: the ensembles' network policies know the operator by it.
podLabels: {}

# -- Labels that the operator's node must carry.
nodeSelector: {}

# -- Tolerations of the operator's Pod.
tolerations: []

# -- Affinity of the operator's Pod.
affinity: {}

# -- How the operator's Pods spread over nodes or zones. Several of them prefer different nodes by default.
topologySpreadConstraints: []

# -- PriorityClass of the operator's Pod.
priorityClassName: ""

# -- RuntimeClass of the operator's Pod.
runtimeClassName: ""

# -- With false, the operator's Pod gets a user namespace of its own.
hostUsers: true

# -- Security context of the operator's Pod and of the test's. Set runAsUser and runAsGroup to null where the cluster assigns them.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 65532
  runAsGroup: 65532
  seccompProfile:
    type: RuntimeDefault

# -- Security context of the operator's container and of the test's.
securityContext:
  allowPrivilegeEscalation: false
  readOnlyRootFilesystem: true
  capabilities:
    drop: [ALL]

# -- Further flags of the operator, such as --pprof-bind-address=localhost:6060. Flags that other values set are refused.
extraArgs: []

# -- Further environment variables of the operator.
extraEnv: []

# -- Further volumes of the operator's Pod.
volumes: []

# -- Further mounts of the operator's container.
volumeMounts: []
