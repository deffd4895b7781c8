# One server, for development. It is unavailable during every restart, and its data is on one disk.
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  replicas: 1
  storage:
    data: {size: 1Gi}
  pod:
    resources:
      requests: {cpu: 100m, memory: 384Mi}
      limits: {memory: 384Mi}
