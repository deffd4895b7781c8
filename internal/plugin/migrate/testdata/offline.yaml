apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  annotations:
    zkensemble.dev/migration: '{"source":"old","path":"offline","replicas":3,"services":[{"name":"old","selector":{"app.kubernetes.io/instance":"old","app.kubernetes.io/name":"zookeeper"},"ports":[{"name":"tcp-client","port":2181,"targetPort":"client"},{"name":"tcp-follower","port":2888,"targetPort":2888}],"targets":{"2181":"client"}}],"user":{"uid":1001,"gid":1001},"voters":[{"pod":"old-0","data":{"claim":"data-old-0","dir":"data/version-2"},"log":{"claim":"data-old-0","dir":"data/version-2"}},{"pod":"old-1","data":{"claim":"data-old-1","dir":"data/version-2"},"log":{"claim":"data-old-1","dir":"data/version-2"}},{"pod":"old-2","data":{"claim":"data-old-2","dir":"data/version-2"},"log":{"claim":"data-old-2","dir":"data/version-2"}}]}'
  name: zk
  namespace: data
spec:
  bootstrap:
    from: Backup
  config:
    initLimit: "10"
  firstServerID: 21
  jvm:
    heapMiB: 1024
  network:
    clients:
    - namespaceSelector: {}
    - ipBlock:
        cidr: 0.0.0.0/0
    - ipBlock:
        cidr: ::/0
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
