# ZooKeeper as in the Kubernetes tutorial (Running ZooKeeper, A Distributed
# System Coordinator): two Services, a disruption budget, and a StatefulSet with
# ordered Pods, the default rolling update and a probe that asks ruok. What
# differs from the tutorial is described in docs/benchmarks.md.
apiVersion: v1
kind: Service
metadata:
  name: plain-hs
  labels: {app.kubernetes.io/name: plain}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  ports:
    - {port: 2888, name: server}
    - {port: 3888, name: leader-election}
  selector: {app.kubernetes.io/name: plain}
---
apiVersion: v1
kind: Service
metadata:
  name: plain-cs
  labels: {app.kubernetes.io/name: plain}
spec:
  ports:
    - {port: 2181, name: client}
  selector: {app.kubernetes.io/name: plain}
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: plain-pdb
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {app.kubernetes.io/name: plain}
---
# What the operator writes for a new ensemble, without what only it can serve:
# dynamic reconfiguration and blank disks that ask before they vote.
apiVersion: v1
kind: ConfigMap
metadata:
  name: plain-config
data:
  zoo.cfg: |
    dataDir=/data
    tickTime=2000
    initLimit=30
    syncLimit=5
    autopurge.snapRetainCount=3
    autopurge.purgeInterval=6
    fastleader.maxNotificationInterval=5000
    leader.maxTimeToWaitForEpoch=2000
    connectToLearnerMasterLimit=2
    forceSync=yes
    skipACL=no
    snapshot.trust.empty=false
    standaloneEnabled=false
    admin.enableServer=false
    4lw.commands.whitelist=srvr,mntr,ruok,isro
    server.1=plain-0.plain-hs.rollbench.svc.cluster.local:2888:3888;2181
    server.2=plain-1.plain-hs.rollbench.svc.cluster.local:2888:3888;2181
    server.3=plain-2.plain-hs.rollbench.svc.cluster.local:2888:3888;2181
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: plain
spec:
  replicas: 3
  serviceName: plain-hs
  podManagementPolicy: OrderedReady
  updateStrategy: {type: RollingUpdate}
  selector:
    matchLabels: {app.kubernetes.io/name: plain}
  template:
    metadata:
      labels: {app.kubernetes.io/name: plain}
    spec:
      affinity:
        podAntiAffinity:
          requiredDuringSchedulingIgnoredDuringExecution:
            - labelSelector:
                matchLabels: {app.kubernetes.io/name: plain}
              topologyKey: kubernetes.io/hostname
      securityContext: {runAsUser: 1000, fsGroup: 1000}
      containers:
        - name: zookeeper
          image: docker.io/library/zookeeper:3.9.7
          command:
            - bash
            - -c
            - echo $((${HOSTNAME##*-} + 1)) >/data/myid && exec zkServer.sh start-foreground /config/zoo.cfg
          env:
            - {name: ZK_SERVER_HEAP, value: "614"}
            - {name: JMXDISABLE, value: "true"}
          ports:
            - {containerPort: 2181, name: client}
            - {containerPort: 2888, name: server}
            - {containerPort: 3888, name: leader-election}
          resources:
            requests: {cpu: 100m, memory: 1Gi}
            limits: {memory: 1Gi}
          readinessProbe: &imok
            exec:
              command:
                - bash
                - -c
                - exec 3<>/dev/tcp/127.0.0.1/2181 && echo ruok >&3 && [[ $(cat <&3) == imok ]]
            initialDelaySeconds: 10
            timeoutSeconds: 5
          livenessProbe: *imok
          volumeMounts:
            - {name: datadir, mountPath: /data}
            - {name: config, mountPath: /config}
      volumes:
        - name: config
          configMap: {name: plain-config}
  volumeClaimTemplates:
    - metadata:
        name: datadir
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: {storage: 2Gi}
