# The layout of the Kubernetes tutorial: a static configuration without client ports, and separate data and log directories.
# No image of this ZooKeeper version is on the nodes, so each server waits for the spec to copy its libraries.
apiVersion: v1
kind: Service
metadata:
  name: old-headless
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app: old}
  ports:
    - {name: server, port: 2888}
    - {name: leader-election, port: 3888}
---
apiVersion: v1
kind: Service
metadata:
  name: old-client
spec:
  selector: {app: old}
  ports:
    - {name: client, port: 2181}
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: old
spec:
  replicas: REPLICAS
  serviceName: old-headless
  podManagementPolicy: Parallel
  selector:
    matchLabels: {app: old}
  template:
    metadata:
      labels: {app: old}
    spec:
      securityContext: {runAsUser: 1000, fsGroup: 1000, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: zookeeper
          image: docker.io/library/zookeeper:3.9.7
          command:
            - bash
            - -ec
            - |
              cd /var/lib/zookeeper
              mkdir -p data/log
              echo $((${HOSTNAME##*-} + 1)) >data/myid
              printf '%s\n' clientPort=2181 dataDir=$PWD/data dataLogDir=$PWD/data/log tickTime=2000 initLimit=10 syncLimit=5 \
                maxClientCnxns=60 autopurge.snapRetainCount=3 >/tmp/zoo.cfg
              for ((n = 0; n < REPLICAS && REPLICAS > 1; n++)); do
                host=old-$n.old-headless.NAMESPACE.svc.DOMAIN
                until getent hosts $host; do sleep 1; done
                echo "server.$((n + 1))=$host:2888:3888" >>/tmp/zoo.cfg
              done
              until [ -e lib/complete ]; do sleep 0.2; done
              exec java -Xmx192m -XX:TieredStopAtLevel=1 -Dzookeeper.admin.enableServer=false -cp "$PWD/lib/*" \
                org.apache.zookeeper.server.quorum.QuorumPeerMain /tmp/zoo.cfg
          ports:
            - {name: client, containerPort: 2181}
            - {name: server, containerPort: 2888}
            - {name: leader-election, containerPort: 3888}
          resources:
            requests: {cpu: 50m, memory: 384Mi}
            limits: {memory: 384Mi}
          readinessProbe:
            tcpSocket: {port: client}
            periodSeconds: 3
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: datadir, mountPath: /var/lib/zookeeper}
  volumeClaimTemplates:
    - metadata: {name: datadir}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
