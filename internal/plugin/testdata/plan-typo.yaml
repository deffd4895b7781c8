apiVersion: zkensemble.dev/v1alpha1
kind: ZooKeeperEnsemble
metadata:
  name: zk
spec:
  version: 3.9.7
  replica: 3
  storage:
    data:
      size: 10Gi
