# The layout of Bitnami's chart: its names, labels, paths, user and NetworkPolicy.
# Each new Pod writes a static zoo.cfg to an emptyDir. A restarted container keeps the file.
apiVersion: v1
kind: Service
metadata:
  name: old-headless
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: old, app.kubernetes.io/component: zookeeper}
  ports:
    - {name: tcp-client, port: 2181, targetPort: client}
    - {name: tcp-follower, port: 2888, targetPort: follower}
    - {name: tcp-election, port: 3888, targetPort: election}
---
apiVersion: v1
kind: Service
metadata:
  name: old-client
spec:
  selector: {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: old, app.kubernetes.io/component: zookeeper}
  ports:
    - {name: tcp-client, port: 2181, targetPort: client}
    - {name: tcp-follower, port: 2888, targetPort: follower}
    - {name: tcp-election, port: 3888, targetPort: election}
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: old
spec:
  podSelector: &servers
    matchLabels: {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: old}
  policyTypes: [Ingress, Egress]
  egress: [{}]
  ingress:
    - ports: [{port: 2181}]
    - ports: [{port: 2888}, {port: 3888}]
      from: [{podSelector: *servers}]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: old
spec:
  replicas: 3
  serviceName: old-headless
  podManagementPolicy: Parallel
  selector:
    matchLabels: &labels {app.kubernetes.io/name: zookeeper, app.kubernetes.io/instance: old, app.kubernetes.io/component: zookeeper}
  template:
    metadata:
      labels: *labels
    spec:
      securityContext: {runAsUser: 1001, runAsGroup: 1001, fsGroup: 1001, runAsNonRoot: true, seccompProfile: {type: RuntimeDefault}}
      containers:
        - name: zookeeper
          image: docker.io/library/zookeeper:3.9.7
          command:
            - bash
            - -ec
            - |
              config=/opt/bitnami/zookeeper/conf/zoo.cfg data=/bitnami/zookeeper/data
              [ "$ZOO_RECONFIG_ENABLED" = yes ] && reconfig=true || reconfig=false
              mkdir -p $data
              echo $((${HOSTNAME##*-} + 1)) >$data/myid
              [ -e $config ] || printf '%s\n' tickTime=2000 initLimit=10 syncLimit=5 dataDir=$data clientPort=2181 maxClientCnxns=60 \
                maxSessionTimeout=40000 admin.enableServer=false reconfigEnabled=$reconfig '4lw.commands.whitelist=srvr, mntr, ruok' \
                'server.1=old-0.old-headless.NAMESPACE.svc.DOMAIN:2888:3888;2181' \
                'server.2=old-1.old-headless.NAMESPACE.svc.DOMAIN:2888:3888;2181' \
                'server.3=old-2.old-headless.NAMESPACE.svc.DOMAIN:2888:3888;2181' >$config
              trap 'kill $!' TERM
              java -Xmx192m -XX:TieredStopAtLevel=1 -cp "/conf:$(echo /apache-zookeeper-*/lib)/*" org.apache.zookeeper.server.quorum.QuorumPeerMain $config &
              wait $!
          env: [{name: ZOO_RECONFIG_ENABLED, value: "DYNAMIC"}]
          ports:
            - {name: client, containerPort: 2181}
            - {name: follower, containerPort: 2888}
            - {name: election, containerPort: 3888}
          resources:
            requests: {cpu: 50m, memory: 384Mi}
            limits: {memory: 384Mi}
          readinessProbe:
            exec:
              command: [bash, -c, 'exec 3<>/dev/tcp/127.0.0.1/2181 && echo ruok >&3 && [[ $(cat <&3) == imok ]]']
            periodSeconds: 3
            timeoutSeconds: 5
          securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
          volumeMounts:
            - {name: data, mountPath: /bitnami/zookeeper}
            - {name: empty-dir, mountPath: /opt/bitnami/zookeeper/conf, subPath: app-conf-dir}
      volumes:
        - {name: empty-dir, emptyDir: {}}
  volumeClaimTemplates:
    - metadata: {name: data}
      spec: {accessModes: [ReadWriteOnce], resources: {requests: {storage: 1Gi}}}
