apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: zk-migration-ingress
  namespace: data
spec:
  ingress:
  - from:
    - podSelector:
        matchLabels:
          zkensemble.dev/ensemble: zk
    ports:
    - port: 2888
      protocol: TCP
    - port: 3888
      protocol: TCP
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: old
      app.kubernetes.io/name: zookeeper
  policyTypes:
  - Ingress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: zk-migration-egress
  namespace: data
spec:
  egress:
  - ports:
    - port: 2888
      protocol: TCP
    - port: 3888
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          zkensemble.dev/ensemble: zk
  podSelector:
    matchLabels:
      app.kubernetes.io/instance: old
      app.kubernetes.io/name: zookeeper
  policyTypes:
  - Egress
---
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  name: zk-egress
  namespace: data
spec:
  egress:
  - to:
    - podSelector:
        matchLabels:
          zkensemble.dev/ensemble: zk
  - ports:
    - port: 53
      protocol: UDP
    - port: 53
      protocol: TCP
  - ports:
    - port: 2888
      protocol: TCP
    - port: 3888
      protocol: TCP
    to:
    - podSelector:
        matchLabels:
          app.kubernetes.io/instance: old
          app.kubernetes.io/name: zookeeper
  podSelector:
    matchLabels:
      zkensemble.dev/ensemble: zk
  policyTypes:
  - Egress
---
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  annotations:
    zkensemble.dev/migration: '{"source":"old","path":"live","replicas":3,"services":[{"name":"old","selector":{"app.kubernetes.io/instance":"old","app.kubernetes.io/name":"zookeeper"},"ports":[{"name":"tcp-client","port":2181,"targetPort":"client"},{"name":"tcp-follower","port":2888,"targetPort":2888}],"targets":{"2181":"client"}}]}'
  name: zk
  namespace: data
spec:
  bootstrap:
    ensemble:
      servers:
      - server.1=old-0.old-headless.data.svc.cluster.local:2888:3888:participant;0.0.0.0:2181
      - server.2=old-1.old-headless.data.svc.cluster.local:2888:3888:participant;0.0.0.0:2181
      - server.3=old-2.old-headless.data.svc.cluster.local:2888:3888:participant;0.0.0.0:2181
    from: Ensemble
  config:
    extendedTypesEnabled: "true"
    initLimit: "10"
    jute.maxbuffer: "4194304"
  firstServerID: 21
  jvm:
    heapMiB: 1024
  network:
    clients:
    - podSelector:
        matchLabels:
          zkensemble.dev/ensemble: zk
  pod:
    resources:
      requests:
        memory: 1536Mi
  replicas: 3
  storage:
    data:
      size: 8Gi
      storageClassName: fast
  version: 3.9.7
