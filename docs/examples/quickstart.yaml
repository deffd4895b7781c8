# Three ZooKeeper servers, on three nodes if there are so many. Everything that is not said here has a
# default that is safe for production, except that small resources are asked for
# so that it also fits on a laptop.
apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.5
  replicas: 3
  storage:
    data:
      size: 1Gi
  pod:
    resources:
      requests: {cpu: 100m, memory: 512Mi}
      limits: {memory: 512Mi}
