apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  tls:
    quorum:
      mode: Disabled
  version: 3.9.7
  replicas: 3
  storage:
    data:
      size: 10Gi
